#pragma once
#include "../base/tracees.h"

const char *clock_request(const char *arguments);
const char *ahead_request(const char *arguments);
const char *skewed_request(const char *arguments);
double clock_step();
/** Returns whether the call with this number reads a clock. */
bool is_clock_call(long number);
/** Returns whether `clock_on_exit` adds an offset to the time that the tracee's call returns. */
bool clock_changes_result(const struct tracee *tracee);
/** `instruction` is the address from which the call was made. */
void clock_on_entry(struct tracee *tracee, int64_t instruction);
void clock_on_exit(const struct tracee *tracee, int64_t result);
/** Gives the offset to a process that has begun another program, before its first instruction runs. */
void clock_on_exec(pid_t process);
