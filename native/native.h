// What the parts of the tracer share. README.md says how they fit together.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <math.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

// main.c

/** The process of Trellis that sends the requests: a node or a sidecar. */
extern pid_t node;
/** False for a sidecar, which is no part of the machine that faults act on. */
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
/** Prints what has failed with the text of errno, and ends as a node that cannot run. */
_Noreturn void fail(const char *what);
/** Called with the wait status of each process that has ended. */
void on_ended(pid_t pid, int status);

// launcher.c

/** Serves the sidecar that listens at this Unix socket. */
_Noreturn void launcher(const char *path);

// clock.c

/** As bits: CLOCK_REALTIME with its coarse and alarm variants and CLOCK_TAI, and those of CLOCK_MONOTONIC and CLOCK_BOOTTIME. */
#define WALL_CLOCKS 0x921
#define STEADY_CLOCKS 0x2d2
/** The third argument with which our code in the vDSO asks the kernel for the time. */
#define STUB_MARK 0x7e111500

/** Traces the node for `user`, so that its clocks can be changed. Returns NULL, or the reason why they cannot. */
const char *clock_attach(int user);
/** Returns the offset that a clock fault gives this process. */
int64_t clock_offset_us(pid_t process);
const char *clock_request(const char *arguments);
const char *skewed_request(const char *arguments);
double clock_step(void);
/** Called when a tracee has begun another program, before its first instruction. */
void clock_on_exec(pid_t process);

// trace.c

/** A process can have only one tracer, so all parts share one. It is attached while one of them needs it. */
enum trace_user { FOR_CLOCK = 1, FOR_DISK = 2, FOR_UNSYNCED = 4, FOR_LAPSE = 8 };

/** The number of every call of a 32-bit program. */
#define FOREIGN_CALL -2
#define X86_64 0xc000003e
#define REGISTER(name) __builtin_offsetof(struct user_regs_struct, name)

struct tracee {
  pid_t thread, process;
  bool is_stopped, is_in_group_stop, is_in_vfork;
  /** It may be in a system call whose start the tracer did not see. */
  bool is_unseen;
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
  /** The file that counts as synced when the call returns, or 0. */
  ino_t synced;
  /** The call runs with `copy` in the place of its time limit. */
  const struct timed_call *shortened;
  uint64_t copy;
};
/** All threads of the node and its descendants, while the tracer is attached. */
extern struct tracee tracees[];
extern int tracee_count;

/** Whether faults act on this process: all but a sidecar. */
bool is_target(pid_t process);
/** Whether it has TRELLIS_NATIVE_EXEMPT in its environment. */
bool is_exempt(pid_t process);
/** Calls `visit` for the node and each of its descendants, except those with TRELLIS_NATIVE_EXEMPT in their environment. */
void each_process(void (*visit)(pid_t process));
/** Attaches or detaches as needed. Returns NULL, or the reason why it cannot attach. */
const char *trace_for(enum trace_user user, bool is_needed);
/** Stops all tracees; they continue when the tracer returns to its loop. False when one does not stop within two seconds. */
bool trace_stop_all(void);
/** Takes the events of tracees and children, and continues those that are due. Returns when the next is due, or INFINITY. */
double trace_step(void);

// lapse.c

/** Each kind of clock runs `factor` times as fast from its origin on, which is in nanoseconds. */
extern struct lapse {
  int64_t factor, wall_origin, steady_origin;
} lapse;
/** Sets `lapse` from the environment. Returns false when that asks for none. */
bool lapse_configure(void);
/** Makes the timed calls of this process and of its descendants stop for their tracer. Returns false and sets errno when it cannot. */
bool lapse_filter_calls(void);
/** Notes that a process does not follow the faster clock. */
void lapse_note_escape(pid_t process, const char *what);
const char *lapse_request(const char *arguments);
void lapse_on_entry(struct tracee *tracee, uint64_t stack);
void lapse_on_exit(struct tracee *tracee, int64_t result);

// disk.c

/** Enough for /proc/THREAD/fd/DESCRIPTOR. */
#define MAX_LINK 48
/** FILLS: it writes bytes that do not come from memory. */
enum access { OTHER, WRITES, FILLS, SYNCS };
/** Returns what the tracee's call does to a file, and sets `link` to that file's link in /proc. */
enum access access_of(const struct tracee *tracee, char link[static MAX_LINK]);
/** Whether a link in /proc leads to a file or folder that faults act on. If so, it sets `file`. */
bool is_on_disk(const char *link, struct stat *file);
const char *disk_request(const char *arguments);
double disk_step(void);
/** Decides whether the call waits, and whether it fails. */
void disk_on_entry(struct tracee *tracee);

// unsynced.c

const char *unsynced_request(const char *arguments);
double unsynced_step(void);
/** The call is about to run. */
void unsynced_before_call(struct tracee *tracee);
void unsynced_on_synced(ino_t inode);
/** A thread has returned from a call that may have synced any file. */
void unsynced_on_unseen(void);
