// Starts the process of a node, and serves its requests for faults: `trellis-native above|beside PROGRAM [ARGUMENT...]`.
//
//   above    This process stays the parent of the program, passes signals on, and ends as the program ends. Yama lets only an
//            ancestor trace the processes of a client.
//   beside   The program keeps the pid, and the tracer is its child. This mode is for a node that starts no client.
//
// The program finds a socket at the descriptor in TRELLIS_NATIVE_FD. It sends lines "VERB ARGUMENTS", and gets a line for each: "ok", or
// the reason why not.
//
// `trellis-native parent` has no program at first. It gets those lines at descriptor 4, and starts the programs of
// a client as its supervisor requests them (programs.c).
//
// `trellis-native freeze` runs no node and traces nothing (freeze.c).
#include "base/node.h"
#include "base/paths.h"
#include "base/tracees.h"
#include "faults/breakpoints.h"
#include "faults/clock.h"
#include "faults/disk.h"
#include "faults/failpoints.h"
#include "faults/unsynced.h"
#include "freeze.h"
#include "programs.h"
#include "trace.h"
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <time.h>

/** While something is due, the tracer sleeps at most this long, because the clock of the machine may be set meanwhile. */
#define MAX_SLEEP_MS 1000
/** This signal announces a request. It is not passed on, and its low number puts it ahead of a flood of SIGCHLD. */
#define REQUEST_SIGNAL SIGPIPE

static bool is_parent;

/** Has the kernel kill this process when its parent ends. */
static void die_with(pid_t parent) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(EXIT_UNUSABLE);
}

/** "check" finds out whether the kernel lets the tracer trace. */
static const char *check_request(const char *) {
  char text[64];
  int major = 0, minor = 0;
  read_text(text, sizeof text, "/proc/sys/kernel/osrelease");
  if (sscanf(text, "%d.%d", &major, &minor) == 2 && major * 1000 + minor < 5003) return "this fault needs Linux 5.3 or newer";
  // The kernel opens the memory of a process only for one that may trace it.
  pid_t probe = is_parent ? fork() : node;
  if (probe == 0) _exit(pause());
  if (probe < 0) return problem("fork: %s", strerror(errno));
  int memory = open(problem("/proc/%d/mem", probe), O_RDONLY);
  if (is_parent && kill(probe, SIGKILL) == 0) waitpid(probe, nullptr, 0);
  if (memory < 0) return "this fault needs ptrace, which the kernel forbids; set kernel.yama.ptrace_scope to 1";
  close(memory);
  if (ptrace(PTRACE_CONT, getpid(), 0, 0) < 0 && errno != ESRCH) return "this fault needs ptrace; allow it in the seccomp profile";
  if (access("/proc/thread-self/children", R_OK) < 0) return "this kernel does not list child processes; use one with CONFIG_PROC_CHILDREN";
  return nullptr;
}

/**
 * The requests of the tracer. `request` serves a line with its verb, and returns nullptr or the reason why it failed. `step` runs in
 * every turn of the main loop, for example to end a fault on time. It returns when it is due again, or INFINITY.
 */
static const struct part {
  const char *verb;
  const char *(*request)(const char *arguments);
  double (*step)();
} parts[] = {
    {"check", check_request, nullptr},
    {"open", open_request, nullptr},
    {"data", data_request, nullptr},
    {"clock", clock_request, clock_step},
    {"ahead", ahead_request, nullptr},
    {"skewed", skewed_request, nullptr},
    {"disk", disk_request, disk_step},
    {"failpoint", failpoint_request, failpoint_step},
    {"hold", hold_request, nullptr},
    {"phase", phase_request, nullptr},
    {"code", code_request, code_step},
    {"program", program_request, nullptr},
    {"function", function_request, nullptr},
    {"continue", continue_request, nullptr},
    {"unsynced", unsynced_request, unsynced_step},
    {"synced", synced_request, nullptr},
    {"preparing", preparing_request, nullptr},
    // This step comes last, because it continues the threads that the others have stopped.
    {"", nullptr, trace_step},
};
#define EACH_PART for (const struct part *part = parts; part < parts + sizeof parts / sizeof *parts; part++)

static void answer(int channel, char *line) {
  const char *verb = strsep(&line, " "), *reason = "unknown request";
  EACH_PART if (part->request && strcmp(verb, part->verb) == 0) reason = part->request(line ? line : "");
  dprintf(channel, "%s\n", reason ? reason : "ok");
}

/** Runs all steps. Returns the milliseconds until one is due again, or -1 if none will be. */
static int step_all() {
  double next = INFINITY;
  EACH_PART {
    double due = part->step ? part->step() : INFINITY;
    if (due < next) next = due;
  }
  if (next == INFINITY) return -1;
  double left = next - now_ms();
  if (left > MAX_SLEEP_MS) return MAX_SLEEP_MS;
  return left > 0 ? (int)left + 1 : 0;
}

/** Reads from the channel, and answers each whole line. Returns false when the other end is closed, or has sent a line that is too long. */
static bool read_requests(int channel) {
  static char buffer[MAX_LINE];
  static size_t length;
  ssize_t count = read(channel, buffer + length, sizeof buffer - length);
  if (count <= 0) return false;
  length += count;
  for (char *end; (end = memchr(buffer, '\n', length));) {
    *end++ = '\0';
    answer(channel, buffer);
    length -= end - buffer;
    memmove(buffer, end, length);
  }
  return length < sizeof buffer;
}

/** Serves one request of each channel. Returns false when there was none. */
static bool serve_channels(struct pollfd channels[2]) {
  if (poll(channels, 2, 0) == 0) return false;
  // No program outlives its supervisor.
  if (channels[1].revents && !programs_take_request()) kill(0, SIGKILL);
  if (channels[0].revents && !read_requests(channels[0].fd)) {
    close(channels[0].fd);
    channels[0].fd = notice_channel = -1;
  }
  return true;
}

/** Runs the main loop. It waits only for signals, because a `poll` at each stop of a tracee would take a fifth of the tracer's time. */
[[noreturn]] static void serve(int channel, const sigset_t *blocked) {
  struct pollfd channels[] = {{channel, POLLIN, 0}, {is_parent ? PROGRAMS_CHANNEL : -1, POLLIN, 0}};
  notice_channel = channel;
  handle_waiting_events = trace_take_events;
  for (int index = 0; index < 1 + is_parent; index++) {
    int end = channels[index].fd;
    if (fcntl(end, F_SETOWN, getpid()) < 0 || fcntl(end, F_SETSIG, REQUEST_SIGNAL) < 0 ||
        fcntl(end, F_SETFL, fcntl(end, F_GETFL) | O_ASYNC) < 0)
      fail("the channel for requests");
  }
  for (int number = REQUEST_SIGNAL;;) {
    while (number == REQUEST_SIGNAL && serve_channels(channels)) step_all();
    int left = step_all();
    number = sigtimedwait(blocked, nullptr, left < 0 ? nullptr : &(struct timespec){left / 1000, left % 1000 * 1000000});
    // A pause sends SIGCONT to the tracer alone.
    if (number < 0 || number == SIGCHLD || number == REQUEST_SIGNAL || number == SIGCONT) continue;
    if (is_above) kill(node, number);
    programs_signal(number);
  }
}

static void begin(pid_t process) {
  // A pause stops all processes of a node except the one with this name (foundation/process/freeze.ts).
  prctl(PR_SET_NAME, "trellis-tracer");
  node = process;
}

[[noreturn]] static void serve_supervisor(const sigset_t *blocked) {
  // The tracer kills its process group at the end, so it must have its own.
  if (getpgrp() != getpid() && setpgid(0, 0) < 0) fail("setpgid");
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  begin(getpid());
  serve(PROGRAMS_CHANNEL + 1, blocked);
}

int main(int count, char **words) {
  if (count == 2 && strcmp(words[1], "freeze") == 0) freeze_serve();
  is_parent = count == 2 && strcmp(words[1], "parent") == 0;
  is_above = count > 2 && strcmp(words[1], "above") == 0;
  if (!is_parent && !is_above && (count <= 2 || strcmp(words[1], "beside") != 0)) {
    fputs("usage: trellis-native above|beside PROGRAM [ARGUMENT...] | parent | freeze\n", stderr);
    return EXIT_UNUSABLE;
  }
  sigset_t all, before;
  // The `sigfillset` of musl leaves out a signal that is SIGRTMIN to other programs.
  memset(&all, 0xff, sizeof all);
  sigprocmask(SIG_BLOCK, &all, &before);
  if (is_parent) serve_supervisor(&all);
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) < 0) fail("socketpair");
  // Orphans of a client stay descendants of the tracer.
  if (is_above) prctl(PR_SET_CHILD_SUBREAPER, 1);
  pid_t parent = getpid(), child = fork();
  if (child < 0) fail("fork");
  if (child == 0) die_with(parent);
  if ((child == 0) == is_above) {
    if (!is_above) prctl(PR_SET_PTRACER, child);
    close(ends[0]);
    char number[16];
    snprintf(number, sizeof number, "%d", ends[1]);
    setenv("TRELLIS_NATIVE_FD", number, 1);
    if (is_above) {
      // The tracer leads the process group, and its number stands for the node.
      snprintf(number, sizeof number, "%d", parent);
      setenv("TRELLIS_NATIVE_ABOVE", number, 1);
    }
    sigprocmask(SIG_SETMASK, &before, nullptr);
    execute(words + 2);
    fail(words[2]);
  }
  close(ends[1]);
  // Nodes are found by their arguments. The tracer erases its own, so that it is not taken for a node.
  for (int index = 1; index < count; index++) memset(words[index], 0, strlen(words[index]));
  begin(is_above ? child : parent);
  serve(ends[0], &all);
}
