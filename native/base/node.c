#include "node.h"
#include <stdarg.h>
#include <sys/resource.h>

pid_t node;
bool is_above, is_node_target;
char data_folder[PATH_MAX], own_folder[PATH_MAX];
struct counters *counters;
enum phase phase = RUNNING;
int notice_channel = -1;

/** Ends this process with the exit code or the signal in a wait status. */
[[noreturn]] static void end_as(int status) {
  if (WIFEXITED(status)) _exit(WEXITSTATUS(status));
  int number = WTERMSIG(status);
  sigset_t only;
  sigemptyset(&only);
  sigaddset(&only, number);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  signal(number, SIG_DFL);
  sigprocmask(SIG_UNBLOCK, &only, nullptr);
  kill(getpid(), number);
  // The first process of a PID namespace cannot signal itself.
  _exit(128 + number);
}

void node_on_ended(pid_t pid, int status) {
  if (is_above && pid == node) end_as(status);
}

/** "open IS_NODE_TARGET FOLDER" is the first request. The folder is the tracer's own. */
const char *open_request(const char *arguments) {
  is_node_target = arguments[0] == '1';
  if (strlen(arguments) < 3 || !realpath(arguments + 2, data_folder)) return problem("%s: %s", arguments, strerror(errno));
  if (snprintf(own_folder, PATH_MAX, "%s/", data_folder) >= PATH_MAX) return "the path of the data folder is too long";
  strrchr(data_folder, '/')[1] = '\0';
  counters = map_file(problem("%scounters", own_folder), sizeof *counters);
  return counters ? nullptr : problem("%scounters: %s", own_folder, strerror(errno));
}

void send_notice(const char *format, ...) {
  char text[512];
  va_list values;
  va_start(values, format);
  vsnprintf(text, sizeof text, format, values);
  va_end(values);
  dprintf(notice_channel, "!%s\n", text);
}
