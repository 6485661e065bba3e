// Makes a running process install a seccomp filter, after which only the calls that may change or sync a file stop for the tracer
// (ADR 65). No filter can be removed, and without a tracer those calls would fail, so the tracer then stays attached.
//
// The tracer replaces a call of one thread with one of the three that install the filter, and afterwards lets the thread repeat its own.
#include "native.h"
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/uio.h>

/** The length of the instruction `syscall`. */
#define SYSCALL_BYTES 2

bool is_filter_wanted;

/** A call stops if its `argument` has one of the `bits`. Without any bits it always stops. */
static const struct stopped_call {
  int number, argument;
  uint32_t bits;
} calls[] = {
    {.number = SYS_write},
    {.number = SYS_writev},
    {.number = SYS_pwrite64},
    {.number = SYS_pwritev},
    {.number = SYS_pwritev2},
    {.number = SYS_sendfile},
    {.number = SYS_splice},
    {.number = SYS_copy_file_range},
    {.number = SYS_fallocate},
    {.number = SYS_ftruncate},
    {.number = SYS_truncate},
    {.number = SYS_creat},
    {SYS_open, 1, O_TRUNC},
    {SYS_openat, 2, O_TRUNC},
    {.number = OPENAT2},
    {SYS_mmap, 3, MAP_SHARED},
    {SYS_mprotect, 2, PROT_WRITE},
    {SYS_pkey_mprotect, 2, PROT_WRITE},
    {SYS_msync, 2, MS_SYNC},
    {.number = SYS_fsync},
    {.number = SYS_fdatasync},
    {.number = SYS_sync_file_range},
    {.number = SYS_sync},
    {.number = SYS_syncfs},
    {.number = SYS_io_submit},
    {.number = IO_URING_SETUP},
    {.number = IO_URING_ENTER},
};
#define CALL_COUNT (sizeof calls / sizeof *calls)

/** Copies the filter to this address of the thread. Returns false when that fails. */
static bool write_filter(pid_t thread, uint64_t address) {
  struct program {
    struct sock_fprog head;
    struct sock_filter code[5 + 5 * CALL_COUNT];
  } program = {0};
  struct sock_filter *next = program.code, stop = RETURN(SECCOMP_RET_TRACE | FILTER_MARK);
  *next++ = LOAD(offsetof(struct seccomp_data, arch));
  *next++ = IF_EQUAL(X86_64, 1, 0);
  *next++ = stop;
  *next++ = LOAD(offsetof(struct seccomp_data, nr));
  for (const struct stopped_call *call = calls; call < calls + CALL_COUNT; call++) {
    *next++ = IF_EQUAL(call->number, 0, call->bits ? 4 : 1);
    if (call->bits) {
      *next++ = LOAD_ARGUMENT(call->argument);
      *next++ = IF_ANY_BIT(call->bits, 1, 0);
      *next++ = RETURN(SECCOMP_RET_ALLOW);
    }
    *next++ = stop;
  }
  *next++ = RETURN(SECCOMP_RET_ALLOW);
  program.head.len = next - program.code;
  program.head.filter = (struct sock_filter *)(address + offsetof(struct program, code));
  struct iovec own = {&program, sizeof program}, other = {(void *)address, sizeof program};
  return process_vm_writev(thread, &own, 1, &other, 1, 0) == sizeof program;
}

/** Such a process has inherited our filter, or has a sandbox of its own, which may kill it for a call of ours. */
static bool has_more_filters(pid_t thread) {
  return status_field(thread, "\nSeccomp:", 10) != status_field(getpid(), "\nSeccomp:", 10) ||
         status_field(thread, "\nSeccomp_filters:", 10) != status_field(getpid(), "\nSeccomp_filters:", 10);
}

static bool replace_call(struct tracee *tracee, long number, const uint64_t arguments[6]) {
  if (ptrace(PTRACE_GETREGS, tracee->thread, 0, &tracee->setup.registers) < 0) return false;
  struct user_regs_struct registers = tracee->setup.registers;
  registers.orig_rax = number;
  registers.rdi = arguments[0];
  registers.rsi = arguments[1];
  registers.rdx = arguments[2];
  registers.r10 = arguments[3];
  registers.r8 = arguments[4];
  registers.r9 = arguments[5];
  tracee->setup.is_in_call = ptrace(PTRACE_SETREGS, tracee->thread, 0, &registers) == 0;
  return tracee->setup.is_in_call;
}

bool filter_on_entry(struct tracee *tracee) {
  if (!is_filter_wanted || tracee->call == FOREIGN_CALL) return false;
  if (tracee->role == NEW_TARGET) {
    trace_set_role(tracee->process, UNFILTERED);
    if (!has_more_filters(tracee->thread)) tracee->setup.step = MAP_PAGE;
  }
  switch (tracee->setup.step) {
  case MAP_PAGE:
    // The stack of a goroutine may have no room for the filter.
    return replace_call(tracee, SYS_mmap, (uint64_t[6]){0, PAGE_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1});
  case DROP_PRIVILEGES:
    return replace_call(tracee, SYS_prctl, (uint64_t[6]){PR_SET_NO_NEW_PRIVS, 1});
  case INSTALL:
    trace_for(FOR_FILTER, true);
    // For all threads, and without the slow defences against Spectre that some kernels turn on with a filter.
    uint64_t flags = SECCOMP_FILTER_FLAG_TSYNC | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
    return replace_call(tracee, SYS_seccomp, (uint64_t[6]){SECCOMP_SET_MODE_FILTER, flags, tracee->setup.page});
  default:
    return false;
  }
}

void filter_on_exit(struct tracee *tracee, int64_t result) {
  struct user_regs_struct *registers = &tracee->setup.registers;
  registers->rax = registers->orig_rax;
  registers->rip -= SYSCALL_BYTES;
  ptrace(PTRACE_SETREGS, tracee->thread, 0, registers);
  tracee->setup.is_in_call = false;
  enum setup_step step = tracee->setup.step;
  if (step == MAP_PAGE) tracee->setup.page = result;
  bool has_succeeded = step == MAP_PAGE ? result > 0 && write_filter(tracee->thread, result) : result == 0;
  if (has_succeeded && step == INSTALL) trace_set_role(tracee->process, FILTERED);
  // After a failure the process goes on to stop at every call, which is only slower.
  tracee->setup.step = has_succeeded && step != INSTALL ? step + 1 : NO_SETUP;
}
