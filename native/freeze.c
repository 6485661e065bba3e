// `trellis-native freeze` keeps processes stopped for as long as it lives. However it ends, the kernel continues them (ADR 28).
//
// It reads these lines, and answers each with "ok":
//
//   lease MS   The kernel kills this process after so many milliseconds, unless another lease comes first.
//   stop PID   Stops that process.
//
// It ends with its input.
#include "freeze.h"
#include <sys/resource.h>
#include <time.h>

#define MAX_PROCESSES 16384

static int pipes[MAX_PROCESSES][2];
static size_t pipe_count;

/**
 * Has the kernel send SIGCONT to the process when this one ends. Returns false if there is no such process.
 *
 * When one end of a pipe closes, the owner of the other end gets a signal (fcntl(2)). Either end may close first, so
 * the stopped process is made the owner of both.
 * The kernel remembers the process and not its number, so the signal cannot reach a later process with the same pid.
 */
static bool continue_at_exit(pid_t pid) {
  for (size_t index = 0; index < pipe_count; index++)
    if (fcntl(pipes[index][0], F_GETOWN) == pid) return true;
  errno = EMFILE;
  if (pipe_count == MAX_PROCESSES || pipe(pipes[pipe_count]) < 0) fail("too many processes");
  int *ends = pipes[pipe_count++];
  for (int index = 0; index < 2; index++) {
    if (fcntl(ends[index], F_SETOWN, pid) < 0) return false;
    if (fcntl(ends[index], F_SETSIG, SIGCONT) < 0 || fcntl(ends[index], F_SETFL, O_ASYNC) < 0) fail("fcntl");
  }
  return true;
}

static void stop(pid_t pid) {
  if (continue_at_exit(pid) && kill(pid, SIGSTOP) < 0 && errno != ESRCH) fail("SIGSTOP");
}

static void lease(timer_t timer, int ms) {
  struct itimerspec once = {.it_value = {ms / 1000, ms % 1000 * 1000000L}};
  if (timer_settime(timer, 0, &once, nullptr) < 0) fail("timer_settime");
}

static void allow_all_descriptors() {
  struct rlimit limit;
  if (getrlimit(RLIMIT_NOFILE, &limit) < 0) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
}

[[noreturn]] void freeze_serve() {
  allow_all_descriptors();
  // SIGKILL ends this process even while it is stopped itself.
  struct sigevent expiry = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL};
  timer_t timer;
  if (timer_create(CLOCK_MONOTONIC, &expiry, &timer) < 0) fail("timer_create");
  char verb[8];
  for (int number; scanf("%7s %d", verb, &number) == 2 && number > 0;) {
    if (strcmp(verb, "lease") == 0) lease(timer, number);
    else if (strcmp(verb, "stop") == 0) stop(number);
    else break;
    dprintf(STDOUT_FILENO, "ok\n");
  }
  // Children go first, so that no parent finds one stopped.
  while (pipe_count > 0) close(pipes[--pipe_count][0]);
  _exit(0);
}
