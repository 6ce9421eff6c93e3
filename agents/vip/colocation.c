#include "agents/vip/colocation.h"

#include <dirent.h>
#include <stdio.h>
#include <string.h>

#include "agents/common/cib.h"
#include "agents/common/followers.h"
#include "agents/common/netns.h"
#include "agents/common/paths.h"
#include "agents/vip/vip_look.h"
#include "agents/vip/vip_param.h"

enum { XPATH_BYTES = 2048 };

#define IS_FALSE                                                               \
    "[contains(' false no n off 0 ',concat(' "                                 \
    "',translate(.,'AEFLNOS','aeflnos'),' '))]"
#define CRITICAL "meta_attributes/nvpair[@name='critical']/@value"
#define INHERITED "ancestor-or-self::*[" CRITICAL "][1]/" CRITICAL
#define SELF "//primitive[@id='%s']/ancestor-or-self::*"

/* `directory`: the database's name, or its beginning and a tilde (places_resource_dir). A
 * constraint's `influence` defaults to the resource's `critical`. */
static bool moves_primary(const struct ocf *ocf, const char *directory)
{
    const int len = (int)strcspn(directory, "~");
    char xpath[XPATH_BYTES];

    return snprintf(
               xpath, sizeof xpath,
               "/cib/configuration/constraints/rsc_colocation"
               "[@score='INFINITY' or @score='+INFINITY']"
               "[@with-rsc-role='Promoted' or @with-rsc-role='Master']"
               "[@rsc=" SELF "/@id]"
               "[not(@influence" IS_FALSE ")]"
               "[@influence or @rsc=" SELF "[not(" INHERITED IS_FALSE ")]"
               "[" INHERITED " or not(//rsc_defaults/" CRITICAL IS_FALSE
               ")]/@id]"
               "[@with-rsc=//primitive[starts-with(concat(@id,' '),'%.*s%s')]"
               "/ancestor::*/@id]",
               ocf_instance(ocf), ocf_instance(ocf), len, directory,
               directory[len] == '~' ? "" : " ") < (int)sizeof xpath &&
           cib_find(xpath, ocf_part_ms(ocf, 3, 4)) == CIB_FOUND;
}

/* Without `nic`, it withdraws the earlier reports. */
static void report_link(const struct ocf *ocf, const char *nic,
                        const char *netns)
{
    DIR *dir = opendir(paths_run_dir());

    if (dir == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        if (entry->d_name[0] == '.')
            continue;
        if (nic == NULL || (followers_is_promoted(entry->d_name) &&
                            moves_primary(ocf, entry->d_name)))
            followers_need_link(ocf, entry->d_name, nic, netns);
    }
    closedir(dir);
}

void colocation_note(const struct ocf *ocf, bool here)
{
    DIR *dir = opendir(paths_run_dir());

    if (dir == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        if (entry->d_name[0] != '.')
            followers_colocate(ocf, entry->d_name,
                               here && followers_is_promoted(entry->d_name) &&
                                       moves_primary(ocf, entry->d_name)
                                   ? ocf_text(ocf, VIP_IP)
                                   : NULL);
    }
    closedir(dir);
}

int colocation_watch(struct ocf *ocf, int (*action)(struct ocf *ocf))
{
    int home = netns_home(), code = action(ocf);
    const char *nic = "";
    struct vip vip = {.nowhere = true};

    /* Any other error means a wrong parameter, which is as wrong on the next node. */
    if ((code == OCF_ERR_GENERIC || code == OCF_NOT_RUNNING) &&
        !ocf_is_probe(ocf) && ocf_number(ocf, VIP_CHECK_LINK_STATUS) != 0)
        nic = vip_look_find_nic(ocf, &vip);
    netns_return(home);
    if (*nic != '\0')
        report_link(ocf, nic, vip.asked.netns);
    else if (code == OCF_SUCCESS)
        report_link(ocf, NULL, NULL);
    return code;
}
