#pragma once
#include "processor.h"

/** Returns the address at which a stopped thread will continue, or 0 if its registers cannot be read. */
uint64_t next_instruction(pid_t thread);
void set_next_instruction(pid_t thread, uint64_t address);
/** Changes the result of the system call at whose exit the thread is stopped. */
void set_result(pid_t thread, int64_t result);
/** Makes a thread at the entry of a system call run another call. Its registers are stored in `saved`. Returns false on failure. */
bool swap_call(pid_t thread, long number, const uint64_t values[6], struct user_regs_struct *saved);
/** Makes the thread begin its own call again. It must be stopped at the exit of the call that `swap_call` has put in. */
void repeat_call(pid_t thread, struct user_regs_struct *saved);
