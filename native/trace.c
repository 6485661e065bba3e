// Handles the events of the tracees: system calls, new programs, new processes, signals and exits. It passes each event to the faults
// that need it, and then decides when and how the tracee continues.
#include "trace.h"
#include "base/node.h"
#include "base/registers.h"
#include "base/tracees.h"
#include "faults/breakpoints.h"
#include "faults/clock.h"
#include "faults/deadlines.h"
#include "faults/disk.h"
#include "faults/failpoints.h"
#include "faults/filter.h"
#include "faults/unsynced.h"
#include "programs.h"

/** A delayed call checks this often whether the pause of its process is over. */
#define PAUSE_POLL_MS 20

/** This is the start of the kernel's struct ptrace_syscall_info, which older C libraries lack. */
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
  if (info->place == IN_ENTRY && (is_filter_wanted || trace_users & FOR_CLOCK) && filter_on_entry(tracee)) return;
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
  struct call_info info = {};
  if (ptrace(GET_SYSCALL_INFO, tracee->thread, sizeof info, &info) < 0) return;
  // At the exit of a call, the kernel puts the result where the number was.
  if (info.place == IN_EXIT) on_exit_from_call(tracee, info.number);
  else on_entry(tracee, &info);
}

static void on_exec(struct tracee *tracee) {
  pid_t process = tracee->process;
  enum role role = tracee->role;
  bool is_spared = is_exempt(process), may_have_filter = trace_users & FOR_FILTER && role != STARTER;
  if (is_spared) role = EXEMPT;
  else if (role != STARTER || process != node) role = role_after(role);
  unsigned long former = process;
  ptrace(PTRACE_GETEVENTMSG, process, 0, &former);
  *tracee = (struct tracee){.thread = process, .process = process, .role = role, .is_stopped = true, .call = -1};
  // The thread that called exec has taken the number of its process.
  if ((pid_t)former != process) forget_tracee(find_tracee(former));
  unsynced_after_program(process, true);
  breakpoints_on_end(process);
  // Without a tracer, the calls that a filter stops would fail.
  if (is_spared && !may_have_filter && is_left_alone(process)) {
    ptrace(PTRACE_DETACH, process, 0, 0);
    forget_tracee(find_tracee(process));
    return;
  }
  clock_on_exec(process);
  breakpoints_on_exec(find_tracee(process));
}

/** Adds a thread that a tracee has started. */
static struct tracee *add_started(pid_t thread) {
  pid_t process = status_field(thread, "\nTgid:", 10), parent = status_field(thread, "\nPPid:", 10);
  if (thread == process) breakpoints_on_fork(parent, process);
  return add_tracee(thread, process, parent);
}

/** Passes the breakpoints on to a child. The child's own first stop may come before this event, or only after its parent has ended. */
static void on_fork(const struct tracee *parent) {
  unsigned long child;
  if (ptrace(PTRACE_GETEVENTMSG, parent->thread, 0, &child) < 0 || find_tracee(child) || status_field(child, "\nTgid:", 10) != child) return;
  breakpoints_on_fork(parent->process, child);
}

/** Handles one event of a tracee or a child. Returns false when there is none. */
static bool take_event() {
  int status;
  pid_t thread = waitpid(-1, &status, __WALL | WNOHANG);
  if (thread <= 0) return false;
  struct tracee *tracee = find_tracee(thread);
  if (!WIFSTOPPED(status)) {
    bool has_succeeded = tracee && tracee->process == thread && status == 0;
    forget_tracee(tracee);
    if (has_succeeded) unsynced_after_program(thread, false);
    breakpoints_on_end(thread);
    node_on_ended(thread, status);
    programs_on_ended(thread, status);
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
  else if (event == 0 && !(number == SIGTRAP && failpoint_on_trap(tracee))) tracee->signal = number;
  return true;
}

void trace_take_events() {
  while (take_event()) {}
}

/** Continues a stopped tracee. It stops again at the exit of its call only if a fault needs that. */
static void resume(struct tracee *tracee) {
  // A call that has to fail becomes `getpid`. The usual way to skip it is the number -1, but a container's seccomp filter rejects that.
  if (tracee->is_entering && tracee->error) set_call_number(tracee->thread, SYS_getpid);
  else if (tracee->is_entering) unsynced_before_call(tracee);
  bool needs_exit = tracee->error || tracee->synced.inode || tracee->setup.is_in_call || tracee->deadline.address ||
                    tracee->is_changing_folder || tracee->deleted_outside || tracee->failpoints || clock_changes_result(tracee) ||
                    (trace_users & FOR_FILTER && may_open_file(tracee));
  bool sees_next = needs_exit || stops_at_every_call(tracee);
  int request = sees_next ? PTRACE_SYSCALL : trace_users ? PTRACE_CONT : PTRACE_DETACH;
  if (tracee->is_in_group_stop && request != PTRACE_DETACH) request = PTRACE_LISTEN;
  ptrace(request, tracee->thread, 0, (long)tracee->signal);
  tracee->is_stopped = tracee->is_entering = false;
  tracee->signal = 0;
  tracee->held_until = 0;
  if (!sees_next) tracee->call = -1;
  if (request == PTRACE_DETACH) forget_tracee(tracee);
}

/** A pause leaves a SIGSTOP pending, because it also sends one to a process that has stopped (foundation/process/freeze.ts). */
static bool is_paused(const struct tracee *tracee) { return status_field(tracee->thread, "\nShdPnd:", 16) >> (SIGSTOP - 1) & 1; }

/** Other calls wait while a folder is being changed, so that changes and syncs are recorded in their true order. */
static bool is_any_folder_changing() {
  for (int index = 0; index < tracee_count; index++)
    if (tracees[index].is_changing_folder) return true;
  return false;
}

double trace_step() {
  trace_take_events();
  double now = now_ms(), next = INFINITY;
  for (int index = tracee_count - 1; index >= 0; index--) {
    struct tracee *tracee = &tracees[index];
    if (!tracee->is_stopped || (tracee->is_entering && is_any_folder_changing())) continue;
    double hold_end = tracee->awaits_table_until > now ? tracee->awaits_table_until : failpoint_hold_end(tracee);
    bool is_held = hold_end > now && is_of_client(tracee);
    // Like a delayed call, a held thread also waits for the end of a pause that has begun meanwhile.
    if (is_held && tracee->held_until == 0) tracee->held_until = now;
    double due = is_held ? hold_end : tracee->held_until;
    if (due > 0 && due <= now && is_paused(tracee)) due = now + PAUSE_POLL_MS;
    if (due <= now) resume(tracee);
    else if (due < next) next = due;
  }
  return next;
}
