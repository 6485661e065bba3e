// Makes a running process install a seccomp filter, after which only the calls that may change or sync a file stop for the tracer
// (ADR 65). No filter can be removed, and without a tracer those calls would fail, so the tracer then stays attached.
//
// The tracer replaces a call of one thread with one of the three that install the filter, and afterwards lets the thread repeat its own.
//
// Most writes go to sockets, which a filter can tell from files only by their numbers. So it spares the sockets that are open when it is
// installed. Before one is closed, the process goes back to stopping at every call, until it has added a filter without that number.
#include "native.h"
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/uio.h>

/** The length of the instruction `syscall`. */
#define SYSCALL_BYTES 2
/** The sockets to spare are sought among this many descriptors. */
#define SEARCHED_DESCRIPTORS 1024

bool is_filter_wanted;

/** When a call stops. All but the first depend on its `argument`. */
enum condition { ALWAYS, IF_BITS, IF_SPARED, UNLESS_SPARED };
static const struct stopped_call {
  int number;
  enum condition condition;
  int argument;
  uint32_t bits;
} calls[] = {
    {SYS_write, UNLESS_SPARED, 0, 0},
    {SYS_writev, UNLESS_SPARED, 0, 0},
    {SYS_close, IF_SPARED, 0, 0},
    {SYS_dup2, IF_SPARED, 1, 0},
    {SYS_dup3, IF_SPARED, 1, 0},
    {.number = CLOSE_RANGE},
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
    {SYS_open, IF_BITS, 1, O_TRUNC},
    {SYS_openat, IF_BITS, 2, O_TRUNC},
    {.number = OPENAT2},
    {SYS_mmap, IF_BITS, 3, MAP_SHARED},
    {SYS_mprotect, IF_BITS, 2, PROT_WRITE},
    {SYS_pkey_mprotect, IF_BITS, 2, PROT_WRITE},
    {SYS_msync, IF_BITS, 2, MS_SYNC},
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

#define STOP RETURN(SECCOMP_RET_TRACE | FILTER_MARK)

/** Writes the instructions that decide on one call, and returns their end. */
static struct sock_filter *add_decision(struct sock_filter *next, const struct stopped_call *call, const struct spared *spared) {
  if (call->condition != ALWAYS) {
    *next++ = LOAD_ARGUMENT(call->argument);
    if (call->condition == IF_BITS) *next++ = IF_ANY_BIT(call->bits, 1, 0);
    else
      for (int index = 0; index < spared->count; index++) *next++ = IF_EQUAL(spared->descriptors[index], spared->count - index, 0);
    *next++ = call->condition == UNLESS_SPARED ? STOP : RETURN(SECCOMP_RET_ALLOW);
  }
  *next++ = call->condition == UNLESS_SPARED ? RETURN(SECCOMP_RET_ALLOW) : STOP;
  return next;
}

/** Copies the filter to this address of the tracee. Returns false when that fails. */
static bool write_filter(const struct tracee *tracee, uint64_t address) {
  struct program {
    struct sock_fprog head;
    struct sock_filter code[5 + CALL_COUNT * (4 + MAX_SPARED)];
  } program = {0};
  struct sock_filter *next = program.code;
  *next++ = LOAD(offsetof(struct seccomp_data, arch));
  *next++ = IF_EQUAL(X86_64, 1, 0);
  *next++ = STOP;
  *next++ = LOAD(offsetof(struct seccomp_data, nr));
  for (const struct stopped_call *call = calls; call < calls + CALL_COUNT; call++) {
    struct sock_filter *test = next;
    next = add_decision(test + 1, call, &tracee->spared);
    *test = IF_EQUAL(call->number, 0, next - test - 1);
  }
  *next++ = RETURN(SECCOMP_RET_ALLOW);
  program.head.len = next - program.code;
  program.head.filter = (struct sock_filter *)(address + offsetof(struct program, code));
  ssize_t bytes = (char *)next - (char *)&program;
  struct iovec own = {&program, bytes}, other = {(void *)address, bytes};
  return bytes <= PAGE_BYTES && process_vm_writev(tracee->thread, &own, 1, &other, 1, 0) == bytes;
}

static bool is_closing(const struct tracee *tracee, uint32_t descriptor) {
  uint32_t first = tracee->arguments[0], second = tracee->arguments[1];
  if (tracee->call == CLOSE_RANGE) return first <= descriptor && descriptor <= second;
  return tracee->call == SYS_close ? first == descriptor : (tracee->call == SYS_dup2 || tracee->call == SYS_dup3) && second == descriptor;
}

/** Returns descriptors that lead to sockets, pipes and the like, and that no thread is about to close. */
static struct spared find_spared(const struct tracee *tracee) {
  struct spared spared = {0};
  for (int descriptor = 0; descriptor < SEARCHED_DESCRIPTORS && spared.count < MAX_SPARED; descriptor++) {
    char link[MAX_LINK];
    struct stat file;
    snprintf(link, sizeof link, "/proc/%d/fd/%d", tracee->thread, descriptor);
    bool is_spared = stat(link, &file) == 0 && !S_ISREG(file.st_mode) && !S_ISDIR(file.st_mode);
    for (const struct tracee *other = tracees; is_spared && other < tracees + tracee_count; other++)
      is_spared = other->process != tracee->process || !is_closing(other, descriptor);
    if (is_spared) spared.descriptors[spared.count++] = descriptor;
  }
  return spared;
}

void filter_on_close(const struct tracee *tracee) {
  struct spared rest = {0};
  for (int index = 0; index < tracee->spared.count; index++)
    if (!is_closing(tracee, tracee->spared.descriptors[index])) rest.descriptors[rest.count++] = tracee->spared.descriptors[index];
  if (rest.count < tracee->spared.count) trace_set_role(tracee->process, STALE_FILTER, rest);
}

/** Such a process may have a sandbox of its own, which may kill it for a call of ours. */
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
  if (tracee->role == NEW_TARGET && has_more_filters(tracee->thread)) trace_set_role(tracee->process, UNFILTERED, tracee->spared);
  else if (tracee->role == NEW_TARGET || tracee->role == STALE_FILTER) {
    // The older filters of a process stay, so a new one cannot spare more than they do.
    trace_set_role(tracee->process, UNFILTERED, tracee->role == NEW_TARGET ? find_spared(tracee) : tracee->spared);
    tracee->setup.step = MAP_PAGE;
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
  if (step == NO_SETUP) return;
  if (step == MAP_PAGE) tracee->setup.page = result;
  bool has_succeeded = step == MAP_PAGE ? result > 0 && write_filter(tracee, result) : result == 0;
  if (has_succeeded && step == INSTALL) trace_set_role(tracee->process, FILTERED, tracee->spared);
  // After a failure the process goes on to stop at every call, which is only slower.
  tracee->setup.step = has_succeeded && step != INSTALL ? step + 1 : NO_SETUP;
}
