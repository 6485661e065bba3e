// What the parts of the tracer share. README.md says how they fit together.
#define _GNU_SOURCE
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <math.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

/** A block of a file system, and the smallest page of memory. */
#define PAGE_BYTES 4096
/** Older C libraries lack the names of these calls. */
enum { IO_URING_SETUP = 425, IO_URING_ENTER = 426, OPENAT2 = 437 };
/** The requests FICLONE and FICLONERANGE of `ioctl`. */
enum { CLONE_FILE = 0x40049409, CLONE_RANGE = 0x4020940d };

// The instructions of a seccomp filter. A jump names how many it skips if its condition holds, and how many otherwise.
#define LOAD(offset) (struct sock_filter) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset)
#define LOAD_ARGUMENT(index) LOAD(offsetof(struct seccomp_data, args) + sizeof(uint64_t) * (index))
#define IF_EQUAL(value, skipped, otherwise) (struct sock_filter) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, skipped, otherwise)
#define IF_ANY_BIT(bits, skipped, otherwise) (struct sock_filter) BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, bits, skipped, otherwise)
#define RETURN(action) (struct sock_filter) BPF_STMT(BPF_RET | BPF_K, action)

// main.c

/** The process of the node. With `parent` there is none, and this is the tracer itself. */
extern pid_t node;
/** False when faults act only on the descendants of that process. */
extern bool is_node_target;
/** The node's data folder, and the tracer's own folder in it. Both have no symbolic links and end with a slash. */
extern char data_folder[PATH_MAX], own_folder[PATH_MAX];
/** Totals in a shared mapping of a file, so that they outlast the processes. runtime/host/native.ts reads them in this order. */
extern struct counters {
  double delayed_calls, failed_calls;
} *counters;

static inline bool starts_with(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }
/** Milliseconds since the epoch. */
double now_ms(void);
/** Formats the reason why a request failed. The text is valid until the next call. */
const char *problem(const char *format, ...) __attribute__((format(printf, 1, 2)));
/** Reads the start of a file, as a string that is empty after an error. Returns its length. */
size_t read_text(char *text, size_t size, const char *path_format, ...) __attribute__((format(printf, 3, 4)));
/** Returns a shared mapping of a file, which it creates if needed. Returns NULL and sets errno when it cannot. */
void *map_file(const char *path, size_t size);
/** Prints what has failed with the text of errno, and ends as a node that cannot run. */
_Noreturn void fail(const char *what);
/** Like `execvp` of glibc, which gives a script without `#!` to the shell. That of musl does not. */
void execute(char **command);
/** Sends a line that nobody has asked for on the channel for requests. */
void send_notice(const char *format, ...) __attribute__((format(printf, 1, 2)));
/** Called with the wait status of each process that has ended. */
void on_ended(pid_t pid, int status);

// freeze.c

_Noreturn void freeze_serve(void);

// programs.c

/** The descriptor of the socket on which the supervisor requests programs. */
#define PROGRAMS_CHANNEL 3
/** Reads one request, and ignores it if it is malformed. Returns false when the supervisor is gone. */
bool programs_take_request(void);
void programs_on_ended(pid_t pid, int status);
/** Sends the signal to each program. */
void programs_signal(int number);

// clock.c

/** As bits: CLOCK_REALTIME with its coarse and alarm variants, and CLOCK_TAI. */
#define WALL_CLOCKS 0x921
/** The third argument with which our code in the vDSO asks the kernel for the time. It clears the register afterwards. */
#define STUB_MARK 0x7e111500

struct tracee;
bool is_clock_call(long number);
/** Whether `clock_on_exit` adds an offset to the time that the tracee's call returns. */
bool clock_changes_result(const struct tracee *tracee);
void clock_on_entry(struct tracee *tracee, int64_t instruction);
void clock_on_exit(const struct tracee *tracee, int64_t result);
const char *clock_request(const char *arguments);
const char *ahead_request(const char *arguments);
const char *skewed_request(const char *arguments);
double clock_step(void);
/** Called when a tracee has begun another program, before its first instruction. */
void clock_on_exec(pid_t process);

// One file for each processor defines these:
//   ARCHITECTURE                         how seccomp and ptrace name its calls
//   NEXT_INSTRUCTION, RESULT, ARGUMENTS  its registers
//   instruction_t, BREAKPOINT            the start of an instruction, and what replaces that to stop a thread
//   BREAKPOINT_ADVANCES                  the bytes by which that thread is then past the instruction
//   set_call_number, rewind_call         make a thread at the entry of a call run another, and its own again
//   CLOCK_FUNCTIONS, the stub            the functions of the vDSO, and the code that replaces them
//   with_jump, JUMP_BYTES                the first word of a function that jumps forward by `distance` bytes

#define TEXT(words) #words
#define VALUE(name) TEXT(name)
#if defined(__x86_64__)
#include "x64.h"
#elif defined(__aarch64__)
#include "arm64.h"
#else
#error "The tracer needs Linux on x86-64 or arm64."
#endif

// registers.c

uint64_t next_instruction(pid_t thread);
void set_next_instruction(pid_t thread, uint64_t address);
void set_result(pid_t thread, int64_t result);
/** Makes a thread at the entry of a call run another one. At the exit of that, `repeat_call` begins its own again. */
bool swap_call(pid_t thread, long number, const uint64_t values[6], struct user_regs_struct *saved);
void repeat_call(pid_t thread, struct user_regs_struct *saved);

// trace.c

/** A process can have only one tracer, so all parts share one. It is attached while one of them needs it. */
enum trace_user { FOR_CLOCK = 1, FOR_DISK = 2, FOR_UNSYNCED = 4, FOR_FILTER = 8, FOR_FAILPOINT = 16, FOR_HOLD = 32, FOR_CODE = 64 };
/** The users that need the calls on files. */
#define FOR_FILES (FOR_DISK | FOR_UNSYNCED | FOR_FAILPOINT)

/** The number of every call of a 32-bit program. */
#define FOREIGN_CALL -2

/** What a process is to the faults that change system calls. They act on all but the first two. */
enum role {
  /** It only starts programs, or has not called exec yet. It never has the filter of filter.c. */
  STARTER,
  /** It has TRELLIS_NATIVE_EXEMPT in its environment, but has inherited a filter or follows a jump of the time, and so needs the tracer. */
  EXEMPT,
  /** The tracer has not tried yet to give it the filter. */
  NEW_TARGET,
  /** Its filter may spare a descriptor that now leads to a file, or the calls that a new fault needs. */
  STALE_FILTER,
  /** It is installing the filter, or cannot get it. */
  UNFILTERED,
  FILTERED,
};
enum setup_step { NO_SETUP, MAP_PAGE, DROP_PRIVILEGES, INSTALL };

struct tracee {
  pid_t thread, process;
  /** This and `files` are the same for all threads of a process. */
  enum role role;
  /** As bits, the low descriptors whose writes the filter stops. */
  uint64_t files;
  /** Its calls since they last changed. */
  int calm_calls;
  bool is_stopped, is_in_group_stop, is_in_vfork;
  /** To deliver when it continues. */
  int signal;
  /** Its system call, between entry and exit. Otherwise the number is -1. */
  long call;
  uint64_t arguments[6];
  /** It is stopped at the entry of that call, until `held_until`. */
  bool is_entering;
  double held_until;
  /** The call is skipped and fails with this errno. */
  int error;
  /** As bits, the failpoints that hold the client when the call returns. */
  unsigned failpoints;
  /** The call has a record in folders.c. */
  bool is_changing_folder;
  /** The file outside of the data whose last name the call removes, or 0. */
  ino_t deleted_outside;
  /** What counts as synced when the call returns. Unless it is exact, that is all from `from` on. The inode is 0 for other calls. */
  struct synced_write {
    ino_t inode;
    uint64_t from;
    bool is_exact;
  } synced;
  /** The deadline that its call has at this address, as the program wrote it. The address is 0 while it is unchanged. */
  struct {
    uint64_t address;
    struct timespec own;
  } deadline;
  /** It installs the filter for its process. During a call of ours, `registers` are those of its own. */
  struct {
    enum setup_step step;
    bool is_in_call;
    uint64_t page;
    struct user_regs_struct registers;
  } setup;
  /** It has just begun a program, and waits for the table of its breakpoints until then. */
  double awaits_table_until;
};
/** A client has some dozen threads. */
#define MAX_TRACEES 4096
/** All threads of the node and its descendants, while the tracer is attached. */
extern struct tracee tracees[];
extern int tracee_count;

static inline bool is_target(const struct tracee *tracee) { return tracee->role >= NEW_TARGET; }
/** A node of ours that runs a client is a target too, but neither a failpoint nor the client's clock acts on it. */
static inline bool is_of_client(const struct tracee *tracee) { return is_target(tracee) && tracee->process != node; }
/** Also ends a setup of the filter that is under way. */
void trace_set_role(pid_t process, enum role role, uint64_t files);
/** Returns a number in /proc/THREAD/status; 0 when the thread has ended. */
uint64_t status_field(pid_t thread, const char *name, int base);
/** Returns an entry of the vector that the kernel gave the program at its start; 0 when the thread has ended. */
uint64_t auxiliary_value(pid_t thread, uint64_t type);
/** False when a tracee was killed during its stop. */
bool is_still_stopped(const struct tracee *tracee);
/** True for one stopped thread of each process. One that waits after vfork is not stopped, but its child is, and has the same memory. */
bool is_first_stopped(const struct tracee *tracee);
/** Whether it has TRELLIS_NATIVE_EXEMPT in its environment. */
bool is_exempt(pid_t process);
/** Whether that variable is `command`. Such a process is spared by faults, but has the time of the chain. */
bool is_command(pid_t process);
/** Traces the commands that run, and from now on all that start. The tracer must be attached. */
void trace_commands(void);
/** Attaches or detaches as needed. Returns NULL, or the reason why it cannot attach. */
const char *trace_for(enum trace_user user, bool is_needed);
/** Traces a new child of the tracer if that is attached. Returns false and sets errno when it cannot. */
bool trace_child(pid_t child);
/** Stops all tracees; they continue when the tracer returns to its loop. False when one does not stop within two seconds. */
bool trace_stop_all(void);
/** Makes all threads of the client stop soon. They wait until `failpoint_hold_end`. */
void trace_interrupt_client(void);
/** Takes the events of tracees and children, and continues those that are due. Returns when the next is due, or INFINITY. */
double trace_step(void);

// deadlines.c

/** FUTEX_CLOCK_REALTIME of the kernel's headers. */
#define FUTEX_WALL_CLOCK 256
/** Whether the call may wait until a time of the wall clock. */
bool is_wait_call(long number);
/** Gives such a call the true time of its deadline, if the tracee's clock is off by this offset. */
void deadline_on_entry(struct tracee *tracee, int64_t offset_us);
void deadline_on_exit(struct tracee *tracee);

// filter.c

/** While it is true, and during a clock fault, each target gets the filter at its next call. */
extern bool is_filter_wanted;
/** Makes the filters stop the calls that this user needs, from now on. A filter that does not becomes stale. */
void filter_serve(enum trace_user user);
/** Forgets those users. No filter may be in force. */
void filter_serve_none(void);
/** Whether the call may return a descriptor through which a file can be written. */
bool may_open_file(const struct tracee *tracee);
/** Makes the writes to this descriptor stop, if it leads to a file. */
void filter_add_file(const struct tracee *tracee, int64_t descriptor);
/** Called before each call, to notice a process that installs a filter of its own. */
void filter_notice_sandbox(const struct tracee *tracee);
/** Returns true when it has replaced the call. */
bool filter_on_entry(struct tracee *tracee);
void filter_on_exit(struct tracee *tracee, int64_t result);

// paths.c

/** Enough for /proc/THREAD/fd/DESCRIPTOR. */
#define MAX_LINK 48
/** Copies memory of the tracee. What cannot be read is 0. */
void peek(const struct tracee *tracee, uint64_t address, void *target, size_t size);
/** Opens a path as the tracee's `openat` would, and sets `link` to the link of the returned descriptor in /proc. */
int open_as(const struct tracee *tracee, int folder, const char *path, char link[static MAX_LINK]);
/** A part of a file that is mapped as shared. */
struct mapping {
  const char *path;
  ino_t inode;
  uint64_t from, to;
  bool is_writable;
};
typedef void mapping_visitor(const struct tracee *tracee, struct mapping mapping);
/** Visits what the thread has mapped at these addresses. Returns false and sets errno when it cannot. */
bool each_mapping(const struct tracee *tracee, uint64_t address, uint64_t length, mapping_visitor *visit);
const char *data_request(const char *path);
/** Visits all that is in the data folders, until `visit` returns true. */
void each_data_file(bool (*visit)(const char *path, const struct stat *file));
/** Returns the path in the data folder of what a link in /proc leads to, or NULL. It is valid until the next call. */
const char *path_in_data(const char *link, const struct stat *file);
/** The same for a link to a regular file or a folder. */
const char *data_path_of(const char *link);
/** Returns the part of such a path below its data folder, or `.` for that folder. */
const char *relative_to_data(const char *path);
/** Whether the file is on the file system of a data folder. */
bool is_beside_data(const struct stat *file);
/** Forgets which inodes were not found in the data folder. */
void forget_outside_files(void);

// disk.c

enum access { OTHER, WRITES, SYNCS };
/** Returns what the tracee's call does to a file, and sets `link` to that file's link in /proc. */
enum access access_of(const struct tracee *tracee, char link[static MAX_LINK]);
const char *disk_request(const char *arguments);
double disk_step(void);
/** Decides whether the call waits, and whether it fails. */
void disk_on_entry(struct tracee *tracee);

// failpoints.c

/** As many as a node holds faults. */
#define MAX_FAILPOINTS 16
/** What the client does now, in the order of api/observing/life-phases.ts. */
extern enum phase { ANY_PHASE = -1, STARTING, CATCHING_UP, RUNNING, STOPPING } phase;

const char *failpoint_request(const char *arguments);
const char *hold_request(const char *arguments);
const char *phase_request(const char *arguments);
double failpoint_step(void);
/** Returns until when this thread of the client is held, which may be in the past. */
double failpoint_hold_end(const struct tracee *tracee);
/** Returns as bits the failpoints that wait for a function now. */
unsigned failpoints_due_at_functions(void);
/** Called when a thread begins a function at which these failpoints, as bits, were set. */
void failpoint_on_function(const struct tracee *tracee, unsigned slots);
void failpoint_on_entry(struct tracee *tracee);
void failpoint_on_exit(struct tracee *tracee);

// breakpoints.c

const char *code_request(const char *arguments);
const char *program_request(const char *arguments);
const char *function_request(const char *arguments);
const char *continue_request(const char *arguments);
double breakpoints_step(void);
/** Makes the next step set the breakpoints that are wanted by then. */
void breakpoints_update(void);
/** Called when a phase begins. Each new block begins the phase of running again. */
void breakpoints_on_phase(bool has_changed);
/** Takes the failpoint in this slot from all functions. */
void breakpoints_forget(int slot);
void breakpoints_on_exec(struct tracee *tracee);
/** A child has the breakpoints of its parent. It does nothing if it was called for this child before. */
void breakpoints_on_fork(pid_t parent, pid_t child);
/** Called when a process has ended, or has left its program for another. */
void breakpoints_on_end(pid_t process);
/** Returns true when the tracee's SIGTRAP came from a breakpoint of ours. It can then continue without the signal. */
bool breakpoints_on_trap(const struct tracee *tracee);

// unsynced.c

const char *unsynced_request(const char *arguments);
const char *synced_request(const char *arguments);
const char *preparing_request(const char *arguments);
/** The process whose call is being noted. */
extern pid_t writer;
/** Called when a process has ended with code 0, or has begun another program. */
void unsynced_after_program(pid_t process, bool is_exec);
double unsynced_step(void);
/** The call is about to run. */
void unsynced_before_call(struct tracee *tracee);
void unsynced_after_call(const struct tracee *tracee, int64_t result);
/** Returns the path of a file in the folder of the watch. It is valid until the next call. */
const char *unsynced_path(const char *name);

// folders.c

/** Opens the table of changes, or continues that of the last process. Returns false and sets errno when it cannot. */
bool folders_open(void);
void folders_close(void);
/** These take each path as the tracee has passed it: the descriptor of a folder, and the address of a string. */
void folders_before_creation(struct tracee *tracee, int base, uint64_t path);
void folders_before_deletion(struct tracee *tracee, int base, uint64_t path);
void folders_before_rename(struct tracee *tracee, int from_base, uint64_t from, int to_base, uint64_t to);
/** Returns the new path if the tracee's call is a rename into the data, or NULL. It is valid until the next call. */
const char *renamed_path(const struct tracee *tracee);
void folders_after_call(const struct tracee *tracee, int64_t result);
/** Notes that a file system with a journal would have all changes so far on its disk. */
void folders_commit(void);
bool has_changed_since_commit(const struct stat *file);
/** Notes that the changes of this folder are on the disk. */
void folders_sync(ino_t folder);
/** Does the same for each folder that this process has changed. */
void folders_sync_changed_by(pid_t process);

// shadow.c

#define ALL_FILES ((ino_t)-1)
/** Why the shadows are no longer right, or NULL. They must then be deleted before any tracee continues. */
extern const char *shadow_problem;
/** Copies a file with its shadow. Returns false and sets errno when it cannot. */
bool shadow_copy_file(const char *from, const char *to);
/** Returns `has_succeeded`, and makes the first failure the problem. */
bool shadow_check(bool has_succeeded);
/** Takes over the shadows that the node's last process has left. */
void shadow_continue_all(void);
bool has_shadow(const struct stat *file);
/** OVERWRITTEN: only bytes for which the disk already has blocks. */
enum file_state { UNCHANGED, OVERWRITTEN, REALLOCATED };
enum file_state shadow_state(const struct stat *file);
/** Saves the size of the file, and what it has in this range of bytes. */
void shadow_before_change(const char *link, const struct stat *file, uint64_t from, uint64_t to);
/** Saves all of a file that is about to be writable through a mapping. */
void shadow_before_mapping(const char *link, const struct stat *file);
/** Notes that the pages with this range of bytes are on the disk. */
void shadow_sync(ino_t inode, uint64_t from, uint64_t to);
/** Does the same for each whole file that this process was the last to change. */
void shadow_sync_changed_by(pid_t process);
/** Deletes the shadows of deleted files, and those of synced files if there are many. */
void shadow_delete_unused(void);
void shadow_delete_all(void);
