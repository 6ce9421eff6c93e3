#include "agents/database/rules/judgement.h"

enum { NOTED_MS = 2000, LINK_NOTED_MS = 300, LINK_UNFIT_MS = 800 };

static uint64_t least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static bool is_noted(const struct judgement *judgement, enum pulse_fault fault)
{
    return judgement->lasted_ms[fault] >=
           (fault == PULSE_LINK ? LINK_NOTED_MS
                                : least(NOTED_MS, judgement->timeout_ms / 2));
}

static bool is_unfit(const struct judgement *judgement, enum pulse_fault fault)
{
    return judgement->lasted_ms[fault] >=
           (fault == PULSE_LINK ? LINK_UNFIT_MS : judgement->timeout_ms);
}

struct pulse_view judgement_update(struct judgement *judgement, uint64_t now_ms,
                                   const uint64_t since_ms[PULSE_FAULTS])
{
    uint64_t passed_ms = now_ms - judgement->now_ms;
    struct pulse_view view = {.fault = PULSE_WELL};

    if (passed_ms >= JUDGEMENT_GAP_MS)
        passed_ms = 0;
    judgement->now_ms = now_ms;
    for (enum pulse_fault i = PULSE_SERVER; i <= PULSE_LINK; i++)
        judgement->lasted_ms[i] =
            since_ms[i] == 0 ? 0
                             : least(judgement->lasted_ms[i] + passed_ms,
                                     now_ms - since_ms[i]);
    if (is_noted(judgement, PULSE_DISK))
        judgement->lasted_ms[PULSE_SERVER] = 0;
    for (enum pulse_fault i = PULSE_SERVER; i <= PULSE_LINK && !view.unfit;
         i++) {
        view.unfit = is_unfit(judgement, i);
        if (view.unfit || (view.fault == PULSE_WELL && is_noted(judgement, i)))
            view.fault = i;
    }
    if (view.fault != PULSE_WELL)
        judgement->recovered_ms = now_ms + JUDGEMENT_RECOVERY_MS;
    else
        view.recovering = now_ms < judgement->recovered_ms;
    return view;
}
