#pragma once
#include "../base/tracees.h"

const char *code_request(const char *arguments);
const char *program_request(const char *arguments);
const char *function_request(const char *arguments);
const char *continue_request(const char *arguments);
/** Sets the wanted breakpoints in the processes that may lack some. `due_failpoints` has a bit for each failpoint that waits for a function. */
void breakpoints_set_wanted(unsigned due_failpoints);
/** Must be called when a phase begins. Each new block begins the phase RUNNING again, and `has_changed` is then false. */
void breakpoints_on_phase(bool has_changed);
/** Removes the failpoint in this slot from all functions. */
void breakpoints_forget(int slot);
/** Reports a process that has begun a program, and makes it wait for the table of that program. */
void breakpoints_on_exec(struct tracee *tracee);
/** Notes that a child has the breakpoints of its parent. A second call for the same child does nothing. */
void breakpoints_on_fork(pid_t parent, pid_t child);
/** Forgets a process that has ended, or has left its program for another. */
void breakpoints_on_end(pid_t process);
/**
 * Returns true if the tracee's SIGTRAP came from a breakpoint of ours, so that it can continue without the signal. It then sets
 * `failpoints` to the bits of the failpoints that were set at this place.
 */
bool breakpoints_on_trap(const struct tracee *tracee, unsigned *failpoints);
