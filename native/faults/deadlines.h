#pragma once
#include "../base/tracees.h"

/** The kernel's headers call this flag FUTEX_CLOCK_REALTIME. */
#define FUTEX_WALL_CLOCK 256
/** Returns whether the call with this number may wait until a time of the wall clock. */
bool is_wait_call(long number);
/** Changes the deadline of such a call to true time. The tracee's clock is off by `offset_us`. */
void deadline_on_entry(struct tracee *tracee, int64_t offset_us);
/** Writes the program's own deadline back. */
void deadline_on_exit(struct tracee *tracee);
