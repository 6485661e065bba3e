// A tracee is a thread that the tracer is attached to with ptrace. A "call" is always a system call.
#pragma once
#include "node.h"
#include "processor.h"

/** A process can have only one tracer, so all faults share one. It is attached while one of these users needs it. */
enum trace_user { FOR_CLOCK = 1, FOR_DISK = 2, FOR_UNSYNCED = 4, FOR_FILTER = 8, FOR_FAILPOINT = 16, FOR_HOLD = 32, FOR_CODE = 64 };
/** These users need the calls on files. */
#define FOR_FILES (FOR_DISK | FOR_UNSYNCED | FOR_FAILPOINT)

/** Every call of a 32-bit program gets this number. */
#define FOREIGN_CALL -2
/** A node can have this many faults at a time. Each failpoint has a slot, and a set of failpoints has a bit for each slot. */
#define MAX_FAILPOINTS 16

/** How the faults that change calls treat a process. They act on all roles but the first two. "The filter" is that of faults/filter.c. */
enum role {
  /** The process only starts programs, or has not called exec yet. It never has the filter. */
  STARTER,
  /** It has TRELLIS_NATIVE_EXEMPT in its environment. It still needs the tracer if it has inherited a filter, or follows a jump of the time. */
  EXEMPT,
  /** The tracer has not tried yet to give it the filter. */
  NEW_TARGET,
  /** Its filter may let calls pass that should stop: writes to a descriptor that now leads to a file, or the calls that a new fault needs. */
  STALE_FILTER,
  /** It is installing the filter, or cannot get it. */
  UNFILTERED,
  FILTERED,
};
/** The calls with which a process installs the filter, in their order. */
enum setup_step { NO_SETUP, MAP_PAGE, DROP_PRIVILEGES, INSTALL };

struct tracee {
  pid_t thread, process;
  /** `role` and `files` are the same for all threads of a process. */
  enum role role;
  /** This has a bit for each low descriptor whose writes the filter stops. */
  uint64_t files;
  /** The thread has made this many calls since `role` or `files` last changed. */
  int calm_calls;
  bool is_stopped, is_in_group_stop, is_in_vfork;
  /** The thread gets this signal when it continues. */
  int signal;
  /** This is the number of the thread's call between its entry and its exit, and otherwise -1. */
  long call;
  uint64_t arguments[6];
  /** The thread is stopped at the entry of that call. It stays there until `held_until`. */
  bool is_entering;
  double held_until;
  /** Unless this is 0, the call is skipped and fails with this errno. */
  int error;
  /** This has a bit for each failpoint that holds the client when the call returns. */
  unsigned failpoints;
  /** faults/folders.c has recorded the call as a change of a folder. */
  bool is_changing_folder;
  /** If the call removes the last name of a file outside of the data, this is the file's inode. Otherwise it is 0. */
  ino_t deleted_outside;
  /**
   * If the call is a synchronous write, this part of the file counts as synced when the call returns. The part has the length of the
   * write if `is_exact`, and otherwise reaches to the end of the file. The inode is 0 for all other calls.
   */
  struct synced_write {
    ino_t inode;
    uint64_t from;
    bool is_exact;
  } synced;
  /** If the tracer has changed the deadline of the call, this is its address and its original value. Otherwise the address is 0. */
  struct {
    uint64_t address;
    struct timespec own;
  } deadline;
  /** This is how far the thread has come in installing the filter. While it runs a call of ours, `registers` are those of its own call. */
  struct {
    enum setup_step step;
    bool is_in_call;
    uint64_t page;
    struct user_regs_struct registers;
  } setup;
  /** A thread that has just begun a program waits until this time for the table of its breakpoints. */
  double awaits_table_until;
};
/** This is far more than the few dozen threads of a client. */
#define MAX_TRACEES 4096
/** While the tracer is attached, these are all threads of the node and of its descendants. */
extern struct tracee tracees[];
extern int tracee_count;
/** This has the bit of each `trace_user` that needs the tracer now. */
extern unsigned trace_users;
/** These say whether a fault has needed the calls on files, and the calls on clocks. A new filter stops those calls. */
extern bool stops_files, stops_clocks;
/**
 * Handles all waiting events of the tracees. `trace_stop_all` needs that, but the events are handled by the faults, which depend on
 * this file. So main.c sets this pointer at the start.
 */
extern void (*handle_waiting_events)();

static inline bool is_target(const struct tracee *tracee) { return tracee->role >= NEW_TARGET; }
/** A built-in node that runs a client is a target too, but neither a failpoint nor the client's clock acts on it. */
static inline bool is_of_client(const struct tracee *tracee) { return is_target(tracee) && tracee->process != node; }

/** Returns nullptr if the thread is not traced. */
struct tracee *find_tracee(pid_t thread);
/** Adds a thread that is already attached. `parent` is the process that has just started its process, or 0. */
struct tracee *add_tracee(pid_t thread, pid_t process, pid_t parent);
/** Removes a tracee from the table, and moves the last one into its place. It ignores nullptr. */
void forget_tracee(struct tracee *tracee);
/** Sets the role of all threads of the process. It also ends a setup of the filter that is under way. */
void trace_set_role(pid_t process, enum role role, uint64_t files);
/** Returns the role of a target after fork or exec, after which the tracer no longer knows which calls its filter lets pass. */
enum role role_after(enum role role);
/** Returns whether the tracee must stop at every call. Without the filter, that is the only way to find the calls of interest. */
bool stops_at_every_call(const struct tracee *tracee);

/** Returns a number in /proc/THREAD/status, or 0 if the thread has ended. */
uint64_t status_field(pid_t thread, const char *name, int base);
/** Returns an entry of the auxiliary vector, which the kernel gave the program at its start. Returns 0 if the thread has ended. */
uint64_t auxiliary_value(pid_t thread, uint64_t type);
/** Returns false if the tracee was killed during its stop. */
bool is_still_stopped(const struct tracee *tracee);
/**
 * Returns true for one stopped thread of each process. A thread that waits after vfork is not stopped, but its child is, and has the
 * same memory.
 */
bool is_first_stopped(const struct tracee *tracee);
/** Returns whether the process has TRELLIS_NATIVE_EXEMPT in its environment. */
bool is_exempt(pid_t process);
/** Returns whether that variable has the value `command`. Faults spare such a process, but it has the time of the chain. */
bool is_command(pid_t process);
/** Returns whether the tracer does not attach to the process. */
bool is_left_alone(pid_t process);

/** Says whether a user needs the tracer, and attaches or detaches it accordingly. Returns nullptr, or the reason why it cannot attach. */
const char *trace_for(enum trace_user user, bool is_needed);
/** Traces the commands that run now, and all that start later. The tracer must be attached. */
void trace_commands();
/** Traces a new child of the tracer, if the tracer is attached. Returns false and sets errno when it cannot. */
bool trace_child(pid_t child);
/** Stops all tracees until the tracer returns to its loop. Returns false if one does not stop within two seconds. */
bool trace_stop_all();
/** Makes all threads of the client stop soon. They then wait for as long as a failpoint holds them. */
void trace_interrupt_client();
