// Runs the process of a node, and takes requests for it: `trellis-native above|beside PROGRAM [ARGUMENT...]`.
//
//   above    This process stays the parent of the program, passes signals on, and ends as the program ends. Yama lets only an
//            ancestor trace the processes of a client.
//   beside   The program keeps the pid, and the tracer is its child. For a node that starts no client.
//
// The program finds a socket at the descriptor in TRELLIS_NATIVE_FD. It sends lines "VERB ARGUMENTS", and gets a line for each: "ok", or
// the reason why not.
//
// `trellis-native parent` has no program at first. It gets those lines at descriptor 4, and starts the programs of
// a client as its supervisor requests them (programs.c).
//
// `trellis-native freeze` runs no node and traces nothing (freeze.c).
#include "native.h"
#include <poll.h>
#include <stdarg.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <time.h>

/** A request holds at most one path. */
#define MAX_LINE 8192
/** The exit code of a node that cannot run. */
#define EXIT_UNUSABLE 3
/** The longest sleep while something is due: the clock may be set. */
#define MAX_SLEEP_MS 1000
/** Announces a request. It is not passed on, and its low number puts it ahead of a flood of SIGCHLD. */
#define REQUEST_SIGNAL SIGPIPE

pid_t node;
bool is_node_target;
char data_folder[PATH_MAX], own_folder[PATH_MAX];
struct counters *counters;
static bool is_above, is_parent;

double now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

const char *problem(const char *format, ...) {
  static char text[MAX_LINE];
  va_list values;
  va_start(values, format);
  vsnprintf(text, sizeof text, format, values);
  va_end(values);
  return text;
}

size_t read_text(char *text, size_t size, const char *path_format, ...) {
  char path[PATH_MAX];
  va_list values;
  va_start(values, path_format);
  vsnprintf(path, sizeof path, path_format, values);
  va_end(values);
  size_t length = 0;
  int file = open(path, O_RDONLY);
  for (ssize_t count; file >= 0 && (count = read(file, text + length, size - 1 - length)) > 0;) length += count;
  if (file >= 0) close(file);
  text[length] = '\0';
  return length;
}

void *map_file(const char *path, size_t size) {
  int file = open(path, O_RDWR | O_CREAT, 0600);
  if (file < 0) return NULL;
  errno = posix_fallocate(file, 0, size);
  if (errno == EOPNOTSUPP && ftruncate(file, size) == 0) errno = 0;
  void *mapped = errno ? MAP_FAILED : mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  close(file);
  return mapped == MAP_FAILED ? NULL : mapped;
}

_Noreturn void fail(const char *what) {
  fprintf(stderr, "trellis-native: %s: %s\n", what, strerror(errno));
  _exit(EXIT_UNUSABLE);
}

void execute(char **command) {
  execvp(command[0], command);
  if (errno != ENOEXEC) return;
  size_t count = 1;
  while (command[count - 1]) count++;
  char *shell[] = {"/bin/sh", "-c", "exec \"$0\" \"$@\""}, **words = malloc(sizeof shell + count * sizeof *words);
  if (!words) return;
  memcpy(mempcpy(words, shell, sizeof shell), command, count * sizeof *words);
  execv(shell[0], words);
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

void on_ended(pid_t pid, int status) {
  if (is_above && pid == node) end_as(status);
  programs_on_ended(pid, status);
}

/** "open IS_NODE_TARGET FOLDER" is the first request. The folder is the tracer's own. */
static const char *open_request(const char *arguments) {
  is_node_target = arguments[0] == '1';
  if (strlen(arguments) < 3 || !realpath(arguments + 2, data_folder)) return problem("%s: %s", arguments, strerror(errno));
  if (snprintf(own_folder, PATH_MAX, "%s/", data_folder) >= PATH_MAX) return "the path of the data folder is too long";
  strrchr(data_folder, '/')[1] = '\0';
  counters = map_file(problem("%scounters", own_folder), sizeof *counters);
  return counters ? NULL : problem("%scounters: %s", own_folder, strerror(errno));
}

/** "check" finds out whether the kernel lets the tracer trace. */
static const char *check_request(const char *arguments) {
  (void)arguments;
  char text[64];
  int major = 0, minor = 0;
  read_text(text, sizeof text, "/proc/sys/kernel/osrelease");
  if (sscanf(text, "%d.%d", &major, &minor) == 2 && major * 1000 + minor < 5003) return "this fault needs Linux 5.3 or newer";
  // The kernel opens the memory of a process only for one that may trace it.
  pid_t probe = is_parent ? fork() : node;
  if (probe == 0) _exit(pause());
  if (probe < 0) return problem("fork: %s", strerror(errno));
  int memory = open(problem("/proc/%d/mem", probe), O_RDONLY);
  if (is_parent && kill(probe, SIGKILL) == 0) waitpid(probe, NULL, 0);
  if (memory < 0) return "this fault needs ptrace, which the kernel forbids; set kernel.yama.ptrace_scope to 1";
  close(memory);
  if (ptrace(PTRACE_CONT, getpid(), 0, 0) < 0 && errno != ESRCH) return "this fault needs ptrace; allow it in the seccomp profile";
  if (access("/proc/thread-self/children", R_OK) < 0) return "this kernel does not list child processes; use one with CONFIG_PROC_CHILDREN";
  return NULL;
}

/** Each part of the tracer: its request, and what ends its fault in time. `step` returns when it is due again, or INFINITY. */
static const struct part {
  const char *verb;
  const char *(*request)(const char *arguments);
  double (*step)(void);
} parts[] = {
    {"check", check_request, NULL},
    {"open", open_request, NULL},
    {"data", data_request, NULL},
    {"clock", clock_request, clock_step},
    {"ahead", ahead_request, NULL},
    {"skewed", skewed_request, NULL},
    {"disk", disk_request, disk_step},
    {"failpoint", failpoint_request, failpoint_step},
    {"hold", hold_request, NULL},
    {"phase", phase_request, NULL},
    {"code", code_request, breakpoints_step},
    {"program", program_request, NULL},
    {"function", function_request, NULL},
    {"continue", continue_request, NULL},
    {"unsynced", unsynced_request, unsynced_step},
    {"synced", synced_request, NULL},
    {"preparing", preparing_request, NULL},
    // Last, because it continues the threads that the others have stopped.
    {"", NULL, trace_step},
};
#define EACH_PART for (const struct part *part = parts; part < parts + sizeof parts / sizeof *parts; part++)

static int notice_channel = -1;

void send_notice(const char *format, ...) {
  char text[512];
  va_list values;
  va_start(values, format);
  vsnprintf(text, sizeof text, format, values);
  va_end(values);
  dprintf(notice_channel, "!%s\n", text);
}

static void answer(int channel, char *line) {
  const char *verb = strsep(&line, " "), *reason = "unknown request";
  EACH_PART if (part->request && strcmp(verb, part->verb) == 0) reason = part->request(line ? line : "");
  dprintf(channel, "%s\n", reason ? reason : "ok");
}

/** Returns the milliseconds until something is due, or -1. */
static int step_all(void) {
  double next = INFINITY;
  EACH_PART {
    double due = part->step ? part->step() : INFINITY;
    if (due < next) next = due;
  }
  double left = next - now_ms();
  return next == INFINITY ? -1 : left > MAX_SLEEP_MS ? MAX_SLEEP_MS : left > 0 ? (int)left + 1 : 0;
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

/** Waits only for signals, because a `poll` at each stop of a tracee would take a fifth of the tracer's time. */
static _Noreturn void serve(int channel, const sigset_t *blocked) {
  struct pollfd channels[] = {{channel, POLLIN, 0}, {is_parent ? PROGRAMS_CHANNEL : -1, POLLIN, 0}};
  notice_channel = channel;
  for (int index = 0; index < 1 + is_parent; index++) {
    int end = channels[index].fd;
    if (fcntl(end, F_SETOWN, getpid()) < 0 || fcntl(end, F_SETSIG, REQUEST_SIGNAL) < 0 ||
        fcntl(end, F_SETFL, fcntl(end, F_GETFL) | O_ASYNC) < 0)
      fail("the channel for requests");
  }
  for (int number = REQUEST_SIGNAL;;) {
    while (number == REQUEST_SIGNAL && serve_channels(channels)) step_all();
    int left = step_all();
    number = sigtimedwait(blocked, NULL, left < 0 ? NULL : &(struct timespec){left / 1000, left % 1000 * 1000000});
    // A pause sends SIGCONT to the tracer alone.
    if (number < 0 || number == SIGCHLD || number == REQUEST_SIGNAL || number == SIGCONT) continue;
    if (is_above) kill(node, number);
    programs_signal(number);
  }
}

static void begin(pid_t process) {
  // By this name a pause knows the process that it must not stop (foundation/process/freeze.ts).
  prctl(PR_SET_NAME, "trellis-tracer");
  node = process;
}

static _Noreturn void serve_supervisor(const sigset_t *blocked) {
  // It kills its process group at the end, so it must have its own.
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
    sigprocmask(SIG_SETMASK, &before, NULL);
    execute(words + 2);
    fail(words[2]);
  }
  close(ends[1]);
  // Nodes are found by their arguments, and the tracer is none.
  for (int index = 1; index < count; index++) memset(words[index], 0, strlen(words[index]));
  begin(is_above ? child : parent);
  serve(ends[0], &all);
}
