#pragma once
#include "base/system.h"

/** Handles all events of tracees and children that are waiting. The tracees stay stopped. */
void trace_take_events();
/** Handles those events, and continues the tracees that are due. Returns when the next one is due, or INFINITY. */
double trace_step();
