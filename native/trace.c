// The one tracer of a node. It is attached only while a fault needs it, or a seccomp filter of ours is in force. It stops at
// system calls only for faults of the disk and the clock.
#include "native.h"
#include <dirent.h>

#define STOP_WITHIN_MS 2000
/** How often a delayed call checks whether the pause of its process is over. */
#define PAUSE_POLL_MS 20
/** With EXITKILL no process outlives the tracer in the middle of a changed call, or syncs without being seen. */
#define OPTIONS                                                                                                         \
  (PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEVFORKDONE | \
   PTRACE_O_TRACEEXEC | PTRACE_O_TRACESECCOMP | PTRACE_O_EXITKILL)

struct tracee tracees[MAX_TRACEES];
int tracee_count;
static unsigned users;
static bool are_commands_traced;
static const char *attach_problem;

/** Without the filter, the tracer finds the calls of interest only by stopping at all. */
static bool needs_every_call(unsigned some_users, const struct tracee *tracee) {
  return tracee->role != FILTERED && (some_users & FOR_FILES ? is_target(tracee) : some_users & FOR_CLOCK && is_of_client(tracee));
}

static bool stops_at_every_call(const struct tracee *tracee) { return needs_every_call(users, tracee); }

uint64_t status_field(pid_t thread, const char *name, int base) {
  char text[8192];
  read_text(text, sizeof text, "/proc/%d/status", thread);
  const char *field = strstr(text, name);
  return field && !strstr(text, "\nState:\tZ") ? strtoull(field + strlen(name), NULL, base) : 0;
}

uint64_t auxiliary_value(pid_t thread, uint64_t type) {
  uint64_t entries[128] = {0};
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

static bool is_left_alone(pid_t process) { return is_exempt(process) && !(are_commands_traced && is_command(process)); }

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
  // A space follows each number. Without it the list was cut there, and the number is that of another process.
  for (pid_t child; (child = strtol(rest, &rest, 10)) > 0 && *rest == ' ' && process_count < MAX_TRACEES;)
    if (child != node && child != tracer && !is_left_alone(child)) processes[process_count++] = child;
}

/** Calls `visit` for the node and each of its descendants, except those that the tracer leaves alone. */
static void each_process(void (*visit)(pid_t process)) {
  tracer = getpid();
  processes[0] = node;
  process_count = node != tracer;
  // The programs that the tracer has started, and their orphans.
  add_children(tracer, tracer);
  for (int index = 0; index < process_count; index++) {
    visit(processes[index]);
    each_thread(processes[index], add_children);
  }
}

static struct tracee *find(pid_t thread) {
  for (int index = 0; index < tracee_count; index++)
    if (tracees[index].thread == thread) return &tracees[index];
  return NULL;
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

/** Returns the role of a target after fork or exec, after which the tracer no longer knows what its filter spares. */
static enum role role_after(enum role role) { return role == FILTERED || role == STALE_FILTER ? STALE_FILTER : NEW_TARGET; }

/** `parent`: the process that has just started this one, or 0. */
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

static struct tracee *add(pid_t thread, pid_t process, pid_t parent) {
  if (tracee_count == MAX_TRACEES) {
    fprintf(stderr, "trellis-native: faults cannot be applied to more than %d threads\n", MAX_TRACEES);
    _exit(1);
  }
  tracees[tracee_count] = new_tracee(thread, process, parent);
  return &tracees[tracee_count++];
}

static void forget(struct tracee *tracee) {
  if (tracee) *tracee = tracees[--tracee_count];
}

static void seize(pid_t thread, pid_t process) {
  if (find(thread)) return;
  int error = ptrace(PTRACE_SEIZE, thread, 0, OPTIONS) == 0 ? 0 : errno;
  // The kernel has attached a thread that a tracee has just started.
  if (!error || (pid_t)status_field(thread, "\nTracerPid:", 10) == getpid()) add(thread, process, 0);
  else if (status_field(thread, "\nTgid:", 10) != 0)
    attach_problem = problem("process %d cannot be traced (%s); end any debugger, and allow ptrace", process, strerror(error));
}

bool trace_child(pid_t child) {
  if (!users) return true;
  if (ptrace(PTRACE_SEIZE, child, 0, OPTIONS) < 0) return false;
  add(child, child, 0)->role = STARTER;
  return true;
}

static void seize_process(pid_t process) {
  each_thread(process, seize);
  if (are_commands_traced && is_command(process)) trace_set_role(process, EXEMPT, 0);
}

static void seize_all(void) {
  // A thread may start another before it is seized.
  for (int known = -1; known != tracee_count;) {
    known = tracee_count;
    each_process(seize_process);
  }
}

void trace_commands(void) {
  are_commands_traced = true;
  seize_all();
}

const char *trace_for(enum trace_user user, bool is_needed) {
  unsigned before = users;
  users = is_needed ? users | user : users & ~user;
  attach_problem = NULL;
  if (users && !before) seize_all();
  if (attach_problem) users = before;
  if (!users) filter_serve_none();
  if (users & user & (FOR_FILES | FOR_CLOCK)) filter_serve(user);
  for (struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++) {
    if (!is_needed && user == FOR_DISK && tracee->held_until > 0) tracee->held_until = now_ms();
    bool begins = !needs_every_call(before, tracee) && stops_at_every_call(tracee);
    if ((begins || !users) && !tracee->is_stopped) ptrace(PTRACE_INTERRUPT, tracee->thread, 0, 0);
  }
  return attach_problem;
}

/** The start of the kernel's struct ptrace_syscall_info, which older C libraries lack. */
struct call_info {
  uint8_t place;
  uint32_t architecture;
  uint64_t instruction, stack, number, arguments[6];
};
#define GET_SYSCALL_INFO 0x420e
#define IN_ENTRY 1
#define IN_EXIT 2

static void on_entry(struct tracee *tracee, const struct call_info *info) {
  // A call may stop twice before it runs: at its entry, and then for a filter.
  bool is_first_stop = info->place == IN_ENTRY || tracee->call == -1;
  tracee->call = info->architecture == ARCHITECTURE ? (long)info->number : FOREIGN_CALL;
  memcpy(tracee->arguments, info->arguments, sizeof info->arguments);
  filter_notice_sandbox(tracee);
  if (info->place == IN_ENTRY && (is_filter_wanted || users & FOR_CLOCK) && filter_on_entry(tracee)) return;
  tracee->is_entering = is_first_stop && is_target(tracee);
  if (!tracee->is_entering) return;
  clock_on_entry(tracee, info->instruction);
  disk_on_entry(tracee);
  failpoint_on_entry(tracee);
}

static void on_exit_from_call(struct tracee *tracee, int64_t result) {
  if (tracee->setup.is_in_call) filter_on_exit(tracee, result);
  else if (may_open_file(tracee)) filter_add_file(tracee, result);
  else clock_on_exit(tracee, result);
  deadline_on_exit(tracee);
  if (tracee->error) set_result(tracee->thread, -tracee->error);
  unsynced_after_call(tracee, result);
  failpoint_on_exit(tracee);
  tracee->call = -1;
  tracee->error = 0;
  tracee->synced.inode = tracee->deleted_outside = 0;
  tracee->is_changing_folder = false;
}

static void on_call(struct tracee *tracee) {
  struct call_info info = {0};
  if (ptrace(GET_SYSCALL_INFO, tracee->thread, sizeof info, &info) < 0) return;
  // At the exit, the result has the place of the number.
  if (info.place == IN_EXIT) on_exit_from_call(tracee, info.number);
  else on_entry(tracee, &info);
}

static void on_exec(struct tracee *tracee) {
  pid_t process = tracee->process;
  enum role role = tracee->role;
  bool is_spared = is_exempt(process), may_have_filter = users & FOR_FILTER && role != STARTER;
  if (is_spared) role = EXEMPT;
  else if (role != STARTER || process != node) role = role_after(role);
  unsigned long former = process;
  ptrace(PTRACE_GETEVENTMSG, process, 0, &former);
  *tracee = (struct tracee){.thread = process, .process = process, .role = role, .is_stopped = true, .call = -1};
  // The thread that called exec has taken the number of its process.
  if ((pid_t)former != process) forget(find(former));
  unsynced_after_program(process, true);
  breakpoints_on_end(process);
  // Without a tracer, the calls that a filter stops would fail.
  if (is_spared && !may_have_filter && is_left_alone(process)) {
    ptrace(PTRACE_DETACH, process, 0, 0);
    forget(find(process));
    return;
  }
  clock_on_exec(process);
  breakpoints_on_exec(find(process));
}

/** Adds a thread that a tracee has started. */
static struct tracee *add_started(pid_t thread) {
  pid_t process = status_field(thread, "\nTgid:", 10), parent = status_field(thread, "\nPPid:", 10);
  if (thread == process) breakpoints_on_fork(parent, process);
  return add(thread, process, parent);
}

/** The first stop of the child may come before this event, or after the end of its parent. */
static void on_fork(const struct tracee *parent) {
  unsigned long child;
  if (ptrace(PTRACE_GETEVENTMSG, parent->thread, 0, &child) < 0 || find(child) || status_field(child, "\nTgid:", 10) != child) return;
  breakpoints_on_fork(parent->process, child);
}

/** Returns false when there is no event. */
static bool take_event(void) {
  int status;
  pid_t thread = waitpid(-1, &status, __WALL | WNOHANG);
  if (thread <= 0) return false;
  struct tracee *tracee = find(thread);
  if (!WIFSTOPPED(status)) {
    bool has_succeeded = tracee && tracee->process == thread && status == 0;
    forget(tracee);
    if (has_succeeded) unsynced_after_program(thread, false);
    breakpoints_on_end(thread);
    on_ended(thread, status);
    return true;
  }
  if (!tracee) tracee = add_started(thread);
  int event = status >> 16, number = WSTOPSIG(status);
  tracee->is_stopped = true;
  tracee->is_in_vfork = event == PTRACE_EVENT_VFORK;
  tracee->is_in_group_stop = event == PTRACE_EVENT_STOP && number != SIGTRAP;
  if (number == (SIGTRAP | 0x80) || event == PTRACE_EVENT_SECCOMP) on_call(tracee);
  else if (event == PTRACE_EVENT_EXEC) on_exec(tracee);
  else if (event == PTRACE_EVENT_FORK || event == PTRACE_EVENT_VFORK) on_fork(tracee);
  else if (event == 0 && !(number == SIGTRAP && breakpoints_on_trap(tracee))) tracee->signal = number;
  return true;
}

/** A first thread that has ended before the others cannot stop, nor can one that waits after vfork for its child, which is stopped. */
static bool cannot_stop(const struct tracee *tracee) {
  char text[256];
  read_text(text, sizeof text, "/proc/%d/status", tracee->thread);
  return strstr(text, "\nState:\tZ") || (tracee->is_in_vfork && strstr(text, "\nState:\tD"));
}

bool trace_stop_all(void) {
  for (double deadline = now_ms() + STOP_WITHIN_MS; now_ms() < deadline; usleep(200)) {
    while (take_event()) {}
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

void trace_interrupt_client(void) {
  for (struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++)
    if (is_of_client(tracee) && !tracee->is_stopped) ptrace(PTRACE_INTERRUPT, tracee->thread, 0, 0);
}

static void resume(struct tracee *tracee) {
  // A container's seccomp filter would reject the usual number -1.
  if (tracee->is_entering && tracee->error) set_call_number(tracee->thread, SYS_getpid);
  else if (tracee->is_entering) unsynced_before_call(tracee);
  bool needs_exit = tracee->error || tracee->synced.inode || tracee->setup.is_in_call || tracee->deadline.address ||
                    tracee->is_changing_folder || tracee->deleted_outside || tracee->failpoints || clock_changes_result(tracee) ||
                    (users & FOR_FILTER && may_open_file(tracee));
  bool sees_next = needs_exit || stops_at_every_call(tracee);
  int request = sees_next ? PTRACE_SYSCALL : users ? PTRACE_CONT : PTRACE_DETACH;
  if (tracee->is_in_group_stop && request != PTRACE_DETACH) request = PTRACE_LISTEN;
  ptrace(request, tracee->thread, 0, (long)tracee->signal);
  tracee->is_stopped = tracee->is_entering = false;
  tracee->signal = 0;
  tracee->held_until = 0;
  if (!sees_next) tracee->call = -1;
  if (request == PTRACE_DETACH) forget(tracee);
}

/** A pause leaves a SIGSTOP pending, because it also sends one to a process that has stopped (foundation/process/freeze.ts). */
static bool is_paused(const struct tracee *tracee) { return status_field(tracee->thread, "\nShdPnd:", 16) >> (SIGSTOP - 1) & 1; }

/** Other calls wait for a change of a folder, so that changes and syncs are recorded in the order that they have. */
static bool is_any_folder_changing(void) {
  for (int index = 0; index < tracee_count; index++)
    if (tracees[index].is_changing_folder) return true;
  return false;
}

double trace_step(void) {
  while (take_event()) {}
  double now = now_ms(), next = INFINITY;
  for (int index = tracee_count - 1; index >= 0; index--) {
    struct tracee *tracee = &tracees[index];
    if (!tracee->is_stopped || (tracee->is_entering && is_any_folder_changing())) continue;
    double hold_end = tracee->awaits_table_until > now ? tracee->awaits_table_until : failpoint_hold_end(tracee);
    bool is_held = hold_end > now && is_of_client(tracee);
    // Like a delayed call, it then also waits for the end of a pause that has begun meanwhile.
    if (is_held && tracee->held_until == 0) tracee->held_until = now;
    double due = is_held ? hold_end : tracee->held_until;
    if (due > 0 && due <= now && is_paused(tracee)) due = now + PAUSE_POLL_MS;
    if (due <= now) resume(tracee);
    else if (due < next) next = due;
  }
  return next;
}
