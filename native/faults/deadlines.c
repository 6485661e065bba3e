// A program may ask the kernel to wait until a time of the wall clock, as `pthread_cond_timedwait` does. It has computed that time from
// its own clock, and the kernel compares it with the true one. So the tracer takes the offset out of the deadline for the length of the call.
#include "deadlines.h"
#include "../base/paths.h"
#include <time.h>

#define NS_PER_SECOND 1000000000
/** A later deadline means that there is none. It is left alone, so that it cannot overflow. */
#define LATEST_SECOND (1ll << 40)

bool is_wait_call(long number) { return number == SYS_futex || number == SYS_clock_nanosleep; }

/** Returns the address of the call's deadline if that is a time of the wall clock, and otherwise 0. */
static uint64_t find_deadline(const struct tracee *tracee) {
  const uint64_t *arguments = tracee->arguments;
  if (tracee->call == SYS_futex) return arguments[1] & FUTEX_WALL_CLOCK ? arguments[3] : 0;
  bool is_on_wall_clock = tracee->call == SYS_clock_nanosleep && (int)arguments[0] == CLOCK_REALTIME;
  return is_on_wall_clock && arguments[1] & TIMER_ABSTIME ? arguments[2] : 0;
}

static bool write_time(pid_t thread, uint64_t address, struct timespec time) {
  struct iovec own = {&time, sizeof time}, other = {(void *)address, sizeof time};
  return process_vm_writev(thread, &own, 1, &other, 1, 0) == sizeof time;
}

void deadline_on_entry(struct tracee *tracee, int64_t offset_us) {
  uint64_t address = find_deadline(tracee);
  if (!address) return;
  struct timespec own;
  peek(tracee, address, &own, sizeof own);
  if (own.tv_sec <= 0 || own.tv_sec > LATEST_SECOND || own.tv_nsec < 0 || own.tv_nsec >= NS_PER_SECOND) return;
  // One second is borrowed, so that the fraction stays positive.
  int64_t fraction = own.tv_nsec - offset_us % 1000000 * 1000 + NS_PER_SECOND;
  int64_t seconds = own.tv_sec - offset_us / 1000000 - 1 + fraction / NS_PER_SECOND;
  if (!write_time(tracee->thread, address, (struct timespec){seconds > 0 ? seconds : 0, fraction % NS_PER_SECOND})) return;
  tracee->deadline.address = address;
  tracee->deadline.own = own;
}

void deadline_on_exit(struct tracee *tracee) {
  if (tracee->deadline.address) write_time(tracee->thread, tracee->deadline.address, tracee->deadline.own);
  tracee->deadline.address = 0;
}
