#pragma once
#include "../base/tracees.h"

/** While this is true, and during a clock fault, each target gets the filter at its next call. */
extern bool is_filter_wanted;
/** Returns whether the call may return a descriptor through which a file can be written. */
bool may_open_file(const struct tracee *tracee);
/** Makes the writes to this descriptor stop, if it leads to a file. */
void filter_add_file(const struct tracee *tracee, int64_t descriptor);
/** Notices a process that installs a seccomp filter of its own. It must be called before each call. */
void filter_notice_sandbox(const struct tracee *tracee);
/** Takes the next step in installing the filter, if one is due. Returns true if it has replaced the tracee's call. */
bool filter_on_entry(struct tracee *tracee);
/** Takes the result of a call that `filter_on_entry` has put in, and lets the tracee repeat its own call. */
void filter_on_exit(struct tracee *tracee, int64_t result);
