#pragma once
#include "../base/tracees.h"

const char *failpoint_request(const char *arguments);
const char *hold_request(const char *arguments);
const char *phase_request(const char *arguments);
double failpoint_step();
/** Sets the breakpoints that the coverage and the failpoints at functions want now. */
double code_step();
/** Returns until when this thread of the client is held. That time may be in the past. */
double failpoint_hold_end(const struct tracee *tracee);
/** Returns true if the tracee's SIGTRAP came from a breakpoint of ours. It then holds the thread if a failpoint waits there. */
bool failpoint_on_trap(const struct tracee *tracee);
void failpoint_on_entry(struct tracee *tracee);
void failpoint_on_exit(struct tracee *tracee);
