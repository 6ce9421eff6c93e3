#include <ctype.h>
#include <string.h>

#include "lib/ocf.h"

/* As text, not as a request or an escape of roff. */
static void put_text(FILE *out, const char *text)
{
    if (*text == '.' || *text == '\'')
        fputs("\\&", out);
    for (; *text != '\0'; text++) {
        if (*text == '\\')
            fputs("\\e", out);
        else if (*text == '-')
            fputs("\\-", out);
        else
            fputc(*text, out);
    }
}

static void put_param(FILE *out, const struct ocf_param *param)
{
    char allowed[OCF_REASON_MAX];

    fputs(".TP\n.B ", out);
    put_text(out, param->name);
    fputs("\n", out);
    put_text(out, param->shortdesc);
    fputs(".\n", out);
    put_text(out, param->longdesc);
    fputs("\n", out);
    if (param->type != OCF_TYPE_STRING || param->allowed != NULL) {
        ocf_allowed(param, allowed, sizeof allowed);
        fputs("Allowed: ", out);
        put_text(out, allowed);
        fputs(".\n", out);
    }
    if ((param->flags & OCF_REQUIRED) != 0)
        fputs("Required.\n", out);
    else if (param->fallback != NULL)
        fprintf(out, "Default: %s.\n", param->fallback);
    if ((param->flags & OCF_RELOADABLE) != 0)
        fputs("Pacemaker applies a change without a restart.\n", out);
    if ((param->flags & OCF_AT_START) != 0)
        fputs("A change waits for hotwarm restart.\n", out);
}

static void put_action(FILE *out, const struct ocf_action *action)
{
    fprintf(out, ".TP\n.B %s%s%s%s\n", action->name,
            action->role != NULL || action->depth != NULL ? " (" : "",
            action->role != NULL    ? action->role
            : action->depth != NULL ? action->depth
                                    : "",
            action->role != NULL || action->depth != NULL ? ")" : "");
    fprintf(out, "timeout %u s", action->timeout_s);
    if (action->interval_s != 0)
        fprintf(out, ", interval %u s", action->interval_s);
    fputs("\n", out);
}

/* What Pacemaker is told without being asked: nothing but a name. */
static void put_example(FILE *out, const struct ocf_agent *agent)
{
    fprintf(out,
            ".SH EXAMPLE\n.nf\npcs resource create my\\-%s "
            "ocf:hotwarm:%s",
            agent->name, agent->name);
    for (size_t i = 0; i < agent->param_count; i++) {
        if ((agent->params[i].flags & OCF_REQUIRED) != 0)
            fprintf(out, " %s=…", agent->params[i].name);
    }
    fputs("\n.fi\n", out);
}

void ocf_manual(const struct ocf_agent *agent, FILE *out)
{
    fputs(".TH OCF_HOTWARM_", out);
    for (const char *at = agent->name; *at != '\0'; at++)
        fputc(toupper((unsigned char)*at), out);
    fprintf(out, " 7 \"\" \"hotwarm %s\" \"OCF resource agents\"\n",
            agent->version);
    fprintf(out, ".SH NAME\nocf_hotwarm_%s \\- ", agent->name);
    put_text(out, agent->shortdesc);
    fputs("\n.SH DESCRIPTION\n", out);
    put_text(out, agent->longdesc);
    fputs("\n.SH PARAMETERS\n", out);
    for (size_t i = 0; i < agent->param_count; i++)
        put_param(out, &agent->params[i]);
    fputs(".SH ACTIONS\n"
          "With their recommended times:\n",
          out);
    for (size_t i = 0; i < agent->action_count; i++) {
        if (!agent->actions[i].internal)
            put_action(out, &agent->actions[i]);
    }
    put_example(out, agent);
    fputs(".SH SEE ALSO\n.BR hotwarm (8),\n.BR pcs (8)\n", out);
}
