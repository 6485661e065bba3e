// Reads and changes the registers of a stopped thread, on any processor.
#include "registers.h"

static bool transfer(int request, pid_t thread, struct user_regs_struct *registers) {
  return ptrace(request, thread, (long)NT_PRSTATUS, &(struct iovec){registers, sizeof *registers}) == 0;
}

static struct user_regs_struct current;
static typeof(current.RESULT) *const arguments[] = {ARGUMENTS(current)};

uint64_t next_instruction(pid_t thread) { return transfer(PTRACE_GETREGSET, thread, &current) ? current.NEXT_INSTRUCTION : 0; }

void set_next_instruction(pid_t thread, uint64_t address) {
  if (!transfer(PTRACE_GETREGSET, thread, &current)) return;
  current.NEXT_INSTRUCTION = address;
  transfer(PTRACE_SETREGSET, thread, &current);
}

void set_result(pid_t thread, int64_t result) {
  if (!transfer(PTRACE_GETREGSET, thread, &current)) return;
  current.RESULT = result;
  transfer(PTRACE_SETREGSET, thread, &current);
}

bool swap_call(pid_t thread, long number, const uint64_t values[6], struct user_regs_struct *saved) {
  if (!transfer(PTRACE_GETREGSET, thread, saved)) return false;
  current = *saved;
  for (int index = 0; index < 6; index++) *arguments[index] = values[index];
  return transfer(PTRACE_SETREGSET, thread, &current) && set_call_number(thread, number);
}

void repeat_call(pid_t thread, struct user_regs_struct *saved) {
  rewind_call(saved);
  transfer(PTRACE_SETREGSET, thread, saved);
}
