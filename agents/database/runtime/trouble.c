/* trouble: database_trouble of driver.h. */
#include <errno.h>
#include <stdarg.h>

#include "agents/database/driver.h"
#include "lib/shorten.h"

int database_trouble(const struct database *database, const char *format, ...)
{
    va_list list;

    va_start(list, format);
    shorten_vformat(database->trouble, DRIVER_TROUBLE_BYTES, format, list);
    va_end(list);
    return EBUSY;
}
