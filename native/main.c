// Runs the process of a node, and takes requests for it: `trellis-native above|beside PROGRAM [ARGUMENT...]`.
//
//   above    This process stays the parent of the program, passes signals on, and ends as the program ends. Yama lets only an
//            ancestor trace the processes of a client.
//   beside   The program keeps the pid, and the helper is its child. For a node that starts no client.
//
// The program finds a socket at the descriptor in TRELLIS_NATIVE_FD. It sends lines "ID VERB", and gets "ID ok" or "ID error TEXT".
#define _GNU_SOURCE
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/** A request holds at most one path. */
#define MAX_LINE 8192
/** The exit code of a node that cannot run. */
#define EXIT_UNUSABLE 3

static _Noreturn void fail(const char *what) {
  fprintf(stderr, "trellis-native: %s: %s\n", what, strerror(errno));
  _exit(EXIT_UNUSABLE);
}

static void die_with(pid_t parent) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(EXIT_UNUSABLE);
}

static _Noreturn void end_as(int status) {
  if (WIFEXITED(status)) _exit(WEXITSTATUS(status));
  int number = WTERMSIG(status);
  sigset_t only;
  sigemptyset(&only);
  sigaddset(&only, number);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  signal(number, SIG_DFL);
  sigprocmask(SIG_UNBLOCK, &only, NULL);
  kill(getpid(), number);
  // The first process of a PID namespace cannot signal itself.
  _exit(128 + number);
}

static void answer(int channel, char *line) {
  const char *id = strsep(&line, " "), *verb = line ? strsep(&line, " ") : "";
  dprintf(channel, "%s %s\n", id, strcmp(verb, "hello") == 0 ? "ok" : "error unknown request");
}

/** Returns false when the other end is closed, or has sent a line that is too long. */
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

static _Noreturn void serve(int channel, const sigset_t *blocked, pid_t node, bool is_above) {
  struct pollfd watched[] = {{signalfd(-1, blocked, 0), POLLIN, 0}, {channel, POLLIN, 0}};
  if (watched[0].fd < 0) fail("signalfd");
  for (;;) {
    if (poll(watched, 2, -1) < 0) continue;
    if (watched[1].revents && !read_requests(channel)) {
      close(channel);
      watched[1].fd = -1;
    }
    struct signalfd_siginfo received;
    if (!watched[0].revents || read(watched[0].fd, &received, sizeof received) <= 0 || !is_above) continue;
    int number = received.ssi_signo, status;
    if (number == SIGCHLD) {
      for (pid_t ended; (ended = waitpid(-1, &status, WNOHANG)) > 0;)
        if (ended == node) end_as(status);
    } else if (number != SIGPIPE) kill(node, number);
  }
}

int main(int count, char **words) {
  bool is_above = count > 2 && strcmp(words[1], "above") == 0;
  if (!is_above && (count <= 2 || strcmp(words[1], "beside") != 0)) {
    fputs("usage: trellis-native above|beside PROGRAM [ARGUMENT...]\n", stderr);
    return EXIT_UNUSABLE;
  }
  sigset_t all, before;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, &before);
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) < 0) fail("socketpair");
  // Orphans of a client stay descendants of the helper.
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
    sigprocmask(SIG_SETMASK, &before, NULL);
    execvp(words[2], words + 2);
    fail(words[2]);
  }
  close(ends[1]);
  // Nodes are found by their arguments, and the helper is none.
  for (int index = 1; index < count; index++) memset(words[index], 0, strlen(words[index]));
  serve(ends[0], &all, is_above ? child : parent, is_above);
}
