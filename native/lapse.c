// Runs a node in a time lapse (ADR 55). clock.c makes its clocks faster, and this file makes its waits as much shorter: a seccomp filter
// stops the system calls that have a time limit, and the tracer replaces that argument until the call returns.
#include "native.h"
#include <linux/futex.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>

#define SECOND 1000000000LL
/** Longer times stand for "never", and would overflow as nanoseconds. */
#define MAX_SECONDS 8000000000LL
/** A copy of a time goes so far below the stack pointer. The first 128 bytes belong to the running function. */
#define BELOW_STACK 192
/** IORING_ENTER_EXT_ARG, which older systems lack. */
#define RING_HAS_TIMEOUT 8

struct lapse lapse = {.factor = 1};
/** What a process has done that cannot be made faster. */
static char escape[256];

/** TIMER: an interval and a time. CLOCK, RING and ALARM cannot be changed. */
enum form { MILLISECONDS, TIMESPEC, TIMEVAL, TIMER, CLOCK, RING, ALARM };
static const struct timed_call {
  int number;
  enum form form;
  /** The argument with the time, and one that is 0 in calls that need not stop. */
  int time, needed;
} calls[] = {
    {SYS_futex, TIMESPEC, 3, 3},
    {SYS_clock_gettime, CLOCK, 0, 2},
    {SYS_epoll_pwait, MILLISECONDS, 3, 3},
    {SYS_epoll_wait, MILLISECONDS, 3, 3},
    // Go's scheduler sleeps for microseconds all the time. Unlike a program's own sleep, it does not ask for the remainder.
    {SYS_nanosleep, TIMESPEC, 0, 1},
    {SYS_gettimeofday, CLOCK, 0, 2},
    {SYS_time, CLOCK, 0, 2},
    {SYS_poll, MILLISECONDS, 2, 2},
    {SYS_ppoll, TIMESPEC, 2, 2},
    {SYS_select, TIMEVAL, 4, 4},
    {SYS_pselect6, TIMESPEC, 4, 4},
    {SYS_clock_nanosleep, TIMESPEC, 2, 2},
    {SYS_rt_sigtimedwait, TIMESPEC, 2, 2},
    {SYS_timerfd_settime, TIMER, 2, 2},
    {SYS_timer_settime, TIMER, 2, 2},
    {SYS_setsockopt, TIMEVAL, 3, 3},
    {EPOLL_PWAIT2, TIMESPEC, 3, 3},
    {FUTEX_WAITV, TIMESPEC, 3, 3},
    {SYS_semtimedop, TIMESPEC, 3, 3},
    {SYS_alarm, ALARM, 0, 0},
    {SYS_setitimer, ALARM, 0, 1},
    {IO_URING_ENTER, RING, 0, 4},
};
#define CALL_COUNT (sizeof calls / sizeof *calls)

bool lapse_configure(void) {
  const char *text = getenv("TRELLIS_TIME_LAPSE");
  long long factor, origin_ms;
  if (!text || sscanf(text, "%lld %lld", &factor, &origin_ms) != 2 || factor < 2) return false;
  struct timespec steady;
  clock_gettime(CLOCK_MONOTONIC, &steady);
  lapse = (struct lapse){factor, origin_ms * 1000000, steady.tv_sec * SECOND};
  return true;
}

bool lapse_filter_calls(void) {
  struct sock_filter code[5 + 6 * CALL_COUNT], *next = code;
  *next++ = LOAD(offsetof(struct seccomp_data, arch));
  *next++ = IF_EQUAL(ARCHITECTURE, 1, 0);
  *next++ = RETURN(SECCOMP_RET_ALLOW);
  *next++ = LOAD(offsetof(struct seccomp_data, nr));
  for (const struct timed_call *call = calls; call < calls + CALL_COUNT; call++) {
    *next++ = IF_EQUAL(call->number, 0, 5);
    *next++ = LOAD_ARGUMENT(call->needed);
    *next++ = IF_EQUAL(call->form == CLOCK ? STUB_MARK : 0, 2, 0);
    *next++ = IF_EQUAL(call->form == CLOCK ? STUB_MARK : UINT32_MAX, 1, 0);
    *next++ = RETURN(SECCOMP_RET_TRACE);
    *next++ = RETURN(SECCOMP_RET_ALLOW);
  }
  *next++ = RETURN(SECCOMP_RET_ALLOW);
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){next - code, code}) == 0;
}

void lapse_note_escape(pid_t process, const char *what) {
  char name[32];
  if (escape[0] || !read_text(name, sizeof name, "/proc/%d/comm", process)) return;
  snprintf(escape, sizeof escape, "%s %s", strtok(name, "\n"), what);
}

/** "lapse" asks whether all processes have followed so far. */
const char *lapse_request(const char *arguments) {
  (void)arguments;
  return escape[0] ? escape : NULL;
}

enum meaning { NO_TIME, DURATION, DEADLINE };

static enum meaning meaning_of(long number, const uint64_t arguments[6]) {
  switch (number) {
  case SYS_futex: {
    int operation = arguments[1] & FUTEX_CMD_MASK;
    return operation == FUTEX_WAIT ? DURATION : operation == FUTEX_WAIT_BITSET || operation == FUTEX_LOCK_PI ? DEADLINE : NO_TIME;
  }
  case SYS_clock_nanosleep:
  case SYS_timerfd_settime:
  case SYS_timer_settime:
    return arguments[1] & TIMER_ABSTIME ? DEADLINE : DURATION;
  case SYS_setsockopt:
    return (int)arguments[1] == SOL_SOCKET && ((int)arguments[2] == SO_RCVTIMEO || (int)arguments[2] == SO_SNDTIMEO) ? DURATION : NO_TIME;
  case FUTEX_WAITV:
    return DEADLINE;
  default:
    return DURATION;
  }
}

/** A timespec or a timeval. */
struct time {
  int64_t seconds, fraction;
};
static int64_t fractions_of(enum form form) { return form == TIMEVAL ? 1000000 : SECOND; }
static struct time time_of(int64_t count, int64_t fractions) { return (struct time){count / fractions, count % fractions}; }

/** Rounds up, so that no wait ends early. 0 and what is invalid keep their meaning. */
static struct time to_true_time(struct time time, enum form form, enum meaning meaning, pid_t process) {
  int64_t fractions = fractions_of(form), origin = 0;
  if (time.seconds < 0 || time.seconds > MAX_SECONDS || time.fraction < 0 || time.fraction >= fractions) return time;
  int64_t count = time.seconds * fractions + time.fraction;
  if (count == 0) return time;
  if (meaning == DEADLINE) {
    // A timer's call does not name its clock, but no machine has been up for half the time since 1970.
    bool is_wall = count > lapse.wall_origin / 2;
    origin = is_wall ? lapse.wall_origin : lapse.steady_origin;
    if (is_wall) count -= 1000 * clock_offset_us(process);
  }
  return time_of(origin + (count - origin + lapse.factor - 1) / lapse.factor, fractions);
}

static bool transfer(__typeof__(process_vm_readv) *direction, pid_t thread, uint64_t address, struct time *times, size_t count) {
  size_t bytes = count * sizeof *times;
  return direction(thread, &(struct iovec){times, bytes}, 1, &(struct iovec){(void *)address, bytes}, 1, 0) == (ssize_t)bytes;
}

void lapse_on_entry(struct tracee *tracee, uint64_t stack) {
  const struct timed_call *call = calls;
  while (call < calls + CALL_COUNT && call->number != tracee->call) call++;
  // The program may have a filter of its own.
  if (call == calls + CALL_COUNT) return;
  const uint64_t *arguments = tracee->arguments;
  uint64_t value = arguments[call->time];
  if (call->form == CLOCK) {
    if (reads_clock_itself(tracee, WALL_CLOCKS | STEADY_CLOCKS)) lapse_note_escape(tracee->process, "reads the time with a system call of its own");
    return;
  }
  if (call->form == ALARM) {
    struct itimerval timer = {0};
    if (call->number == SYS_setitimer && (int)value == ITIMER_REAL) peek(tracee, arguments[1], &timer, sizeof timer);
    if (call->number == SYS_alarm || timerisset(&timer.it_value)) lapse_note_escape(tracee->process, "waits with alarm or setitimer");
    return;
  }
  if (call->form == RING) {
    if (arguments[3] & RING_HAS_TIMEOUT) lapse_note_escape(tracee->process, "waits with io_uring");
    return;
  }
  if (call->form == MILLISECONDS) {
    if ((int)value <= 1) return;
    value = ((int)value + lapse.factor - 1) / lapse.factor;
  } else {
    enum meaning meaning = meaning_of(call->number, arguments);
    struct time times[2];
    size_t count = call->form == TIMER ? 2 : 1;
    if (meaning == NO_TIME || !transfer(process_vm_readv, tracee->thread, value, times, count)) return;
    for (size_t index = 0; index < count; index++)
      times[index] = to_true_time(times[index], call->form, index == count - 1 ? meaning : DURATION, tracee->process);
    // The original may be constant, or shared with other threads.
    value = (stack - BELOW_STACK) & ~15ULL;
    if (!transfer(process_vm_writev, tracee->thread, value, times, count)) return;
  }
  set_argument(tracee->thread, call->time, value);
  tracee->shortened = call;
  tracee->copy = value;
}

/** Gives the program what the kernel says is left of a wait, in its own time. */
static void return_remainder(const struct tracee *tracee, uint64_t from, uint64_t to) {
  struct time left;
  int64_t fractions = fractions_of(tracee->shortened->form);
  if (!to || !transfer(process_vm_readv, tracee->thread, from, &left, 1) || left.seconds > MAX_SECONDS / lapse.factor) return;
  left = time_of((left.seconds * fractions + left.fraction) * lapse.factor, fractions);
  transfer(process_vm_writev, tracee->thread, to, &left, 1);
}

void lapse_on_exit(struct tracee *tracee, int64_t result) {
  const struct timed_call *call = tracee->shortened;
  uint64_t original = tracee->arguments[call->time];
  // A system call keeps these registers, and one that a signal has interrupted begins again with them.
  restore_argument(tracee->thread, call->time, original);
  bool is_sleep = call->number == SYS_nanosleep || call->number == SYS_clock_nanosleep;
  // An interrupted sleep has written its remainder.
  if (is_sleep && result == -ERESTART_RESTARTBLOCK) return_remainder(tracee, tracee->arguments[call->time + 1], tracee->arguments[call->time + 1]);
  if (call->number == SYS_select || call->number == SYS_pselect6 || call->number == SYS_ppoll) return_remainder(tracee, tracee->copy, original);
  tracee->shortened = NULL;
}
