#pragma once
#include "../base/tracees.h"

const char *unsynced_request(const char *arguments);
const char *synced_request(const char *arguments);
const char *preparing_request(const char *arguments);
double unsynced_step();
/** Must be called when a process has ended with code 0, or has begun another program. */
void unsynced_after_program(pid_t process, bool is_exec);
/** Notes what the tracee's call is about to change or to sync. */
void unsynced_before_call(struct tracee *tracee);
void unsynced_after_call(const struct tracee *tracee, int64_t result);
