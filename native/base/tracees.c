// Keeps the table of tracees, and attaches the tracer to the node and its descendants. The tracer is attached only while a fault needs
// it, or while a seccomp filter of ours is in force. Tracees stop at system calls only for faults of the disk and the clock.
#include "tracees.h"
#include <dirent.h>

#define STOP_WITHIN_MS 2000
/** With EXITKILL no process outlives the tracer in the middle of a changed call, or syncs without being seen. */
#define OPTIONS                                                                                                         \
  (PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEVFORKDONE | \
   PTRACE_O_TRACEEXEC | PTRACE_O_TRACESECCOMP | PTRACE_O_EXITKILL)

struct tracee tracees[MAX_TRACEES];
int tracee_count;
unsigned trace_users;
bool stops_files, stops_clocks;
void (*handle_waiting_events)();
static bool are_commands_traced;
static const char *attach_problem;

static bool needs_every_call(unsigned some_users, const struct tracee *tracee) {
  if (tracee->role == FILTERED) return false;
  if (some_users & FOR_FILES) return is_target(tracee);
  return some_users & FOR_CLOCK && is_of_client(tracee);
}

bool stops_at_every_call(const struct tracee *tracee) { return needs_every_call(trace_users, tracee); }

uint64_t status_field(pid_t thread, const char *name, int base) {
  char text[8192];
  read_text(text, sizeof text, "/proc/%d/status", thread);
  const char *field = strstr(text, name);
  return field && !strstr(text, "\nState:\tZ") ? strtoull(field + strlen(name), nullptr, base) : 0;
}

uint64_t auxiliary_value(pid_t thread, uint64_t type) {
  uint64_t entries[128] = {};
  read_text((char *)entries, sizeof entries, "/proc/%d/auxv", thread);
  for (size_t index = 0; index < sizeof entries / sizeof *entries; index += 2)
    if (entries[index] == type) return entries[index + 1];
  return 0;
}

bool is_still_stopped(const struct tracee *tracee) {
  unsigned long unused;
  return ptrace(PTRACE_GETEVENTMSG, tracee->thread, 0, &unused) == 0;
}

bool is_first_stopped(const struct tracee *tracee) {
  for (const struct tracee *other = tracees; other < tracee; other++)
    if (other->process == tracee->process && other->is_stopped) return false;
  return tracee->is_stopped;
}

static bool has_in_environment(pid_t process, const char *text) {
  static char environment[1 << 18];
  return memmem(environment, read_text(environment, sizeof environment, "/proc/%d/environ", process), text, strlen(text));
}

bool is_exempt(pid_t process) { return has_in_environment(process, "TRELLIS_NATIVE_EXEMPT="); }

bool is_command(pid_t process) { return has_in_environment(process, "TRELLIS_NATIVE_EXEMPT=command"); }

bool is_left_alone(pid_t process) { return is_exempt(process) && !(are_commands_traced && is_command(process)); }

static void each_thread(pid_t process, void (*visit)(pid_t thread, pid_t process)) {
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/task", process);
  DIR *threads = opendir(path);
  if (!threads) return;
  for (struct dirent *entry; (entry = readdir(threads));)
    if (atoi(entry->d_name) > 0) visit(atoi(entry->d_name), process);
  closedir(threads);
}

static pid_t processes[MAX_TRACEES], tracer;
static int process_count;

static void add_children(pid_t thread, pid_t process) {
  char children[8192], *rest = children;
  read_text(children, sizeof children, "/proc/%d/task/%d/children", process, thread);
  // A space follows each number. Without the space the list was cut off there, and the rest of the number would name another process.
  for (pid_t child; (child = strtol(rest, &rest, 10)) > 0 && *rest == ' ' && process_count < MAX_TRACEES;)
    if (child != node && child != tracer && !is_left_alone(child)) processes[process_count++] = child;
}

/** Calls `visit` for the node and each of its descendants, except those that the tracer leaves alone. */
static void each_process(void (*visit)(pid_t process)) {
  tracer = getpid();
  processes[0] = node;
  process_count = node != tracer;
  // The tracer's own children are the programs that it has started, and their orphans.
  add_children(tracer, tracer);
  for (int index = 0; index < process_count; index++) {
    visit(processes[index]);
    each_thread(processes[index], add_children);
  }
}

struct tracee *find_tracee(pid_t thread) {
  for (int index = 0; index < tracee_count; index++)
    if (tracees[index].thread == thread) return &tracees[index];
  return nullptr;
}

void trace_set_role(pid_t process, enum role role, uint64_t files) {
  for (struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++) {
    if (tracee->process != process) continue;
    bool stopped_at_every_call = stops_at_every_call(tracee);
    tracee->role = role;
    tracee->files = files;
    tracee->calm_calls = 0;
    tracee->setup.step = NO_SETUP;
    if (!stopped_at_every_call && stops_at_every_call(tracee) && !tracee->is_stopped) ptrace(PTRACE_INTERRUPT, tracee->thread, 0, 0);
  }
}

enum role role_after(enum role role) { return role == FILTERED || role == STALE_FILTER ? STALE_FILTER : NEW_TARGET; }

/** Returns the entry for a new thread. It takes its role from the other threads of its process, or else from the parent. */
static struct tracee new_tracee(pid_t thread, pid_t process, pid_t parent) {
  struct tracee tracee = {.thread = thread, .process = process, .call = -1};
  tracee.role = process == node && !is_node_target ? STARTER : NEW_TARGET;
  for (const struct tracee *other = tracees; other < tracees + tracee_count; other++) {
    if (other->process == parent) tracee.role = is_target(other) ? role_after(other->role) : other->role;
    if (other->process != process) continue;
    tracee.role = other->role;
    tracee.files = other->files;
    break;
  }
  return tracee;
}

struct tracee *add_tracee(pid_t thread, pid_t process, pid_t parent) {
  if (tracee_count == MAX_TRACEES) {
    fprintf(stderr, "trellis-native: faults cannot be applied to more than %d threads\n", MAX_TRACEES);
    _exit(1);
  }
  tracees[tracee_count] = new_tracee(thread, process, parent);
  return &tracees[tracee_count++];
}

void forget_tracee(struct tracee *tracee) {
  if (tracee) *tracee = tracees[--tracee_count];
}

static void seize(pid_t thread, pid_t process) {
  if (find_tracee(thread)) return;
  int error = ptrace(PTRACE_SEIZE, thread, 0, OPTIONS) == 0 ? 0 : errno;
  // The kernel itself attaches a thread that a tracee has just started, and the request then fails.
  if (!error || (pid_t)status_field(thread, "\nTracerPid:", 10) == getpid()) add_tracee(thread, process, 0);
  else if (status_field(thread, "\nTgid:", 10) != 0)
    attach_problem = problem("process %d cannot be traced (%s); end any debugger, and allow ptrace", process, strerror(error));
}

bool trace_child(pid_t child) {
  if (!trace_users) return true;
  if (ptrace(PTRACE_SEIZE, child, 0, OPTIONS) < 0) return false;
  add_tracee(child, child, 0)->role = STARTER;
  return true;
}

static void seize_process(pid_t process) {
  each_thread(process, seize);
  if (are_commands_traced && is_command(process)) trace_set_role(process, EXEMPT, 0);
}

static void seize_all() {
  // A thread may start another before it is seized.
  for (int known = -1; known != tracee_count;) {
    known = tracee_count;
    each_process(seize_process);
  }
}

void trace_commands() {
  are_commands_traced = true;
  seize_all();
}

/** Makes new filters stop the calls that this user needs. A filter that does not stop them becomes stale. */
static void require_stops_for(enum trace_user user) {
  bool *stops = user == FOR_CLOCK ? &stops_clocks : &stops_files;
  if (*stops) return;
  *stops = true;
  for (const struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++)
    if (tracee->role == FILTERED || tracee->setup.step != NO_SETUP) trace_set_role(tracee->process, STALE_FILTER, tracee->files);
}

const char *trace_for(enum trace_user user, bool is_needed) {
  unsigned before = trace_users;
  trace_users = is_needed ? trace_users | user : trace_users & ~user;
  attach_problem = nullptr;
  if (trace_users && !before) seize_all();
  if (attach_problem) trace_users = before;
  if (!trace_users) stops_files = stops_clocks = false;
  if (trace_users & user & (FOR_FILES | FOR_CLOCK)) require_stops_for(user);
  for (struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++) {
    if (!is_needed && user == FOR_DISK && tracee->held_until > 0) tracee->held_until = now_ms();
    bool begins = !needs_every_call(before, tracee) && stops_at_every_call(tracee);
    if ((begins || !trace_users) && !tracee->is_stopped) ptrace(PTRACE_INTERRUPT, tracee->thread, 0, 0);
  }
  return attach_problem;
}

/** Two kinds of threads cannot stop: a main thread that has ended before the others, and a thread that waits after vfork for its child. */
static bool cannot_stop(const struct tracee *tracee) {
  char text[256];
  read_text(text, sizeof text, "/proc/%d/status", tracee->thread);
  return strstr(text, "\nState:\tZ") || (tracee->is_in_vfork && strstr(text, "\nState:\tD"));
}

bool trace_stop_all() {
  for (double deadline = now_ms() + STOP_WITHIN_MS; now_ms() < deadline; usleep(200)) {
    handle_waiting_events();
    bool are_stopped = true;
    for (struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++) {
      if (tracee->is_stopped) continue;
      ptrace(PTRACE_INTERRUPT, tracee->thread, 0, 0);
      are_stopped = are_stopped && cannot_stop(tracee);
    }
    if (are_stopped) return true;
  }
  return false;
}

void trace_interrupt_client() {
  for (struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++)
    if (is_of_client(tracee) && !tracee->is_stopped) ptrace(PTRACE_INTERRUPT, tracee->thread, 0, 0);
}
