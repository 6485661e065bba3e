// Makes a running process install a seccomp filter, after which only the calls that may change or sync a file (ADR 18), or that read
// or wait for a wall clock (ADR 19), stop for the tracer. No filter can be removed, and without a tracer those calls would fail, so the tracer then
// stays attached.
//
// The tracer replaces a call of one thread with one of the three that install the filter, and afterwards lets the thread repeat its own.
//
// Most writes go to sockets and event descriptors, which a filter can tell from files only by their numbers. So it
// stops the writes to the numbers that files have had. When a file gets another number, the process goes back to
// stopping at every call, until it has added a filter with that number (ADR 18).
#include "filter.h"
#include "../base/paths.h"
#include "../base/registers.h"
#include "clock.h"
#include "deadlines.h"
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>

/** Writes to descriptors from this one on always stop. That bounds the number of filters. */
#define LOW_DESCRIPTORS 64
/** Each filter slows every write, and files are opened in bursts. So a thread makes this many calls before it adds a filter. */
#define CALM_CALLS 32
#define ALL_DESCRIPTORS UINT64_MAX
#define OPENS_TO_CHANGE (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)

// The instructions of a seccomp filter. A jump names how many it skips if its condition holds, and how many otherwise.
#define LOAD(offset) (struct sock_filter) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset)
#define LOAD_ARGUMENT(index) LOAD(offsetof(struct seccomp_data, args) + sizeof(uint64_t) * (index))
#define IF_EQUAL(value, skipped, otherwise) (struct sock_filter) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, skipped, otherwise)
#define IF_ANY_BIT(bits, skipped, otherwise) (struct sock_filter) BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, bits, skipped, otherwise)
#define RETURN(action) (struct sock_filter) BPF_STMT(BPF_RET | BPF_K, action)

bool is_filter_wanted;

/** The conditions under which a call stops. All but the first compare the call's `argument` with a `value` or with the open files. */
enum condition { ALWAYS, IF_BITS, IF_VALUE, IF_FILE, IF_FUTEX_DEADLINE };
static const struct stopped_call {
  int number;
  enum condition condition;
  int argument;
  uint32_t value;
} calls[] = {
    {SYS_write, IF_FILE, 0, 0},
    {SYS_writev, IF_FILE, 0, 0},
    {.number = SYS_dup},
    {.number = SYS_dup2},
    {.number = SYS_dup3},
    {SYS_fcntl, IF_VALUE, 1, F_DUPFD},
    {SYS_fcntl, IF_VALUE, 1, F_DUPFD_CLOEXEC},
    {SYS_prctl, IF_VALUE, 0, PR_SET_SECCOMP},
    {.number = SYS_seccomp},
    {.number = SYS_pwrite64},
    {.number = SYS_pwritev},
    {.number = SYS_pwritev2},
    {.number = SYS_sendfile},
    {.number = SYS_splice},
    {.number = SYS_copy_file_range},
    {SYS_ioctl, IF_VALUE, 1, CLONE_FILE},
    {SYS_ioctl, IF_VALUE, 1, CLONE_RANGE},
    {.number = SYS_fallocate},
    {.number = SYS_ftruncate},
    {.number = SYS_truncate},
    {.number = SYS_creat},
    {SYS_open, IF_BITS, 1, OPENS_TO_CHANGE},
    {SYS_openat, IF_BITS, 2, OPENS_TO_CHANGE},
    {.number = OPENAT2},
    {.number = SYS_mkdir},
    {.number = SYS_mkdirat},
    {.number = SYS_link},
    {.number = SYS_linkat},
    {.number = SYS_symlink},
    {.number = SYS_symlinkat},
    {.number = SYS_unlink},
    {.number = SYS_unlinkat},
    {.number = SYS_rmdir},
    {.number = SYS_rename},
    {.number = SYS_renameat},
    {.number = SYS_renameat2},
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
    {SYS_clock_gettime, IF_VALUE, 0, CLOCK_REALTIME},
    {SYS_clock_gettime, IF_VALUE, 0, CLOCK_REALTIME_COARSE},
    {SYS_clock_gettime, IF_VALUE, 0, CLOCK_REALTIME_ALARM},
    {SYS_clock_gettime, IF_VALUE, 0, CLOCK_TAI},
    {.number = SYS_gettimeofday},
    {.number = SYS_time},
    {SYS_clock_nanosleep, IF_BITS, 1, TIMER_ABSTIME},
    {SYS_futex, IF_FUTEX_DEADLINE, 1, FUTEX_WALL_CLOCK},
};
#define CALL_COUNT (sizeof calls / sizeof *calls)

#define STOP RETURN(SECCOMP_RET_TRACE)
#define LOAD_CALL LOAD(offsetof(struct seccomp_data, nr))

/** Writes the instructions that stop one call if its condition holds, and returns their end. */
static struct sock_filter *add_decision(struct sock_filter *next, const struct stopped_call *call, uint64_t files) {
  if (is_clock_call(call->number)) {
    *next++ = LOAD_ARGUMENT(2);
    *next++ = IF_EQUAL(STUB_MARK, 0, 1);
    *next++ = RETURN(SECCOMP_RET_ALLOW);
  }
  if (call->condition != ALWAYS) *next++ = LOAD_ARGUMENT(call->argument);
  if (call->condition == IF_BITS) *next++ = IF_ANY_BIT(call->value, 0, 1);
  if (call->condition == IF_VALUE) *next++ = IF_EQUAL(call->value, 0, 1);
  if (call->condition == IF_FUTEX_DEADLINE) {
    // The C library names the wall clock also in a wait without a deadline, which is frequent.
    *next++ = IF_ANY_BIT(call->value, 0, 3);
    *next++ = LOAD_ARGUMENT(3);
    *next++ = IF_EQUAL(0, 1, 0);
  }
  if (call->condition == IF_FILE) {
    for (; files; files &= files - 1) *next++ = IF_EQUAL(__builtin_ctzl(files), __builtin_popcountl(files), 0);
    *next++ = IF_ANY_BIT(~(LOW_DESCRIPTORS - 1), 0, 1);
  }
  *next++ = STOP;
  // The next row may be about another value in the same call.
  if (call->condition != ALWAYS) *next++ = call->condition == IF_VALUE ? LOAD_CALL : RETURN(SECCOMP_RET_ALLOW);
  return next;
}

/** Copies the filter to this address of the tracee. Returns false when that fails. */
static bool write_filter(const struct tracee *tracee, uint64_t address) {
  struct program {
    struct sock_fprog head;
    struct sock_filter code[5 + CALL_COUNT * (5 + LOW_DESCRIPTORS)];
  } program = {};
  struct sock_filter *next = program.code;
  *next++ = LOAD(offsetof(struct seccomp_data, arch));
  *next++ = IF_EQUAL(ARCHITECTURE, 1, 0);
  *next++ = STOP;
  *next++ = LOAD_CALL;
  for (const struct stopped_call *call = calls; call < calls + CALL_COUNT; call++) {
    bool is_for_sandbox = call->number == SYS_prctl || call->number == SYS_seccomp;
    bool is_for_clocks = is_clock_call(call->number) || is_wait_call(call->number);
    if (!is_for_sandbox && !(is_for_clocks ? stops_clocks : stops_files)) continue;
    struct sock_filter *test = next;
    next = add_decision(test + 1, call, tracee->files);
    *test = IF_EQUAL(call->number, 0, next - test - 1);
  }
  *next++ = RETURN(SECCOMP_RET_ALLOW);
  program.head.len = next - program.code;
  program.head.filter = (struct sock_filter *)(address + offsetof(struct program, code));
  ssize_t bytes = (char *)next - (char *)&program;
  struct iovec own = {&program, bytes}, other = {(void *)address, bytes};
  return bytes <= PAGE_BYTES && process_vm_writev(tracee->thread, &own, 1, &other, 1, 0) == bytes;
}

static bool is_writable_file(const struct tracee *tracee, int descriptor) {
  char link[MAX_LINK];
  struct stat file;
  snprintf(link, sizeof link, "/proc/%d/fd/%d", tracee->thread, descriptor);
  // The link itself has the rights of the descriptor. A descriptor that the tracer may not inspect counts as a file, so that its writes stop.
  if (lstat(link, &file) < 0 || (file.st_mode & S_IWUSR && stat(link, &file) < 0)) return errno != ENOENT;
  return S_ISREG(file.st_mode);
}

static uint64_t find_files(const struct tracee *tracee) {
  uint64_t files = 0;
  for (int descriptor = 0; descriptor < LOW_DESCRIPTORS; descriptor++)
    if (is_writable_file(tracee, descriptor)) files |= 1ul << descriptor;
  return files;
}

bool may_open_file(const struct tracee *tracee) {
  long call = tracee->call;
  if (call == SYS_fcntl) return (int)tracee->arguments[1] == F_DUPFD || (int)tracee->arguments[1] == F_DUPFD_CLOEXEC;
  if (call == SYS_open || call == SYS_openat) return tracee->arguments[call == SYS_open ? 1 : 2] & OPENS_TO_CHANGE;
  return call == SYS_creat || call == OPENAT2 || call == SYS_dup || call == SYS_dup2 || call == SYS_dup3;
}

void filter_add_file(const struct tracee *tracee, int64_t descriptor) {
  if (tracee->role < STALE_FILTER || descriptor < 0 || descriptor >= LOW_DESCRIPTORS) return;
  if (tracee->files >> descriptor & 1 || !is_writable_file(tracee, descriptor)) return;
  trace_set_role(tracee->process, STALE_FILTER, tracee->files | 1ul << descriptor);
}

void filter_notice_sandbox(const struct tracee *tracee) {
  bool installs = tracee->call == SYS_seccomp || (tracee->call == SYS_prctl && tracee->arguments[0] == PR_SET_SECCOMP);
  if (installs && is_target(tracee) && !tracee->setup.is_in_call)
    trace_set_role(tracee->process, UNFILTERED, ALL_DESCRIPTORS);
}

/** Returns whether the thread has other seccomp filters than the tracer. It may then have a sandbox of its own, which may kill it for a call of ours. */
static bool has_more_filters(pid_t thread) {
  return status_field(thread, "\nSeccomp:", 10) != status_field(getpid(), "\nSeccomp:", 10) ||
         status_field(thread, "\nSeccomp_filters:", 10) != status_field(getpid(), "\nSeccomp_filters:", 10);
}

static bool replace_call(struct tracee *tracee, long number, const uint64_t arguments[6]) {
  tracee->setup.is_in_call = swap_call(tracee->thread, number, arguments, &tracee->setup.registers);
  return tracee->setup.is_in_call;
}

bool filter_on_entry(struct tracee *tracee) {
  if (tracee->call == FOREIGN_CALL) return false;
  if (tracee->role == NEW_TARGET && has_more_filters(tracee->thread))
    trace_set_role(tracee->process, UNFILTERED, ALL_DESCRIPTORS);
  else if (tracee->role == NEW_TARGET || (tracee->role == STALE_FILTER && ++tracee->calm_calls > CALM_CALLS)) {
    trace_set_role(tracee->process, UNFILTERED, tracee->files | find_files(tracee));
    tracee->setup.step = MAP_PAGE;
  }
  switch (tracee->setup.step) {
  case MAP_PAGE:
    // The filter gets a page of its own, because the stack of a goroutine may have no room for it.
    return replace_call(tracee, SYS_mmap, (uint64_t[6]){0, PAGE_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1});
  case DROP_PRIVILEGES:
    return replace_call(tracee, SYS_prctl, (uint64_t[6]){PR_SET_NO_NEW_PRIVS, 1});
  case INSTALL:
    trace_for(FOR_FILTER, true);
    // The filter is for all threads. It comes without the slow defences against Spectre that some kernels turn on with a filter.
    uint64_t flags = SECCOMP_FILTER_FLAG_TSYNC | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
    return replace_call(tracee, SYS_seccomp, (uint64_t[6]){SECCOMP_SET_MODE_FILTER, flags, tracee->setup.page});
  default:
    return false;
  }
}

void filter_on_exit(struct tracee *tracee, int64_t result) {
  repeat_call(tracee->thread, &tracee->setup.registers);
  tracee->setup.is_in_call = false;
  enum setup_step step = tracee->setup.step;
  if (step == NO_SETUP) return;
  if (step == MAP_PAGE) tracee->setup.page = result;
  bool has_succeeded = step == MAP_PAGE ? result > 0 && write_filter(tracee, result) : result == 0;
  if (has_succeeded && step == INSTALL) trace_set_role(tracee->process, FILTERED, tracee->files);
  // After a failure the process goes on to stop at every call, which is only slower.
  tracee->setup.step = has_succeeded && step != INSTALL ? step + 1 : NO_SETUP;
}
