// Keeps an undo log for each file in the data folder that has changes without a sync. runtime/host/lose-data.ts applies the logs
// after a power loss.
//
// A change is logged before its call runs, and a log is deleted before the call that synced the file returns. So the logs are right
// whenever the processes are killed. In any doubt a log is deleted: a power loss may keep any write, but never loses a synced one.
#include "native.h"
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>

/** Beyond these bounds a file counts as written back. Each file takes two of the usual 1,024 descriptors. */
#define MAX_FILES 256
#define MAX_LOG_BYTES (16 << 20)
/** Linux writes a file back when its first change is this old (vm.dirty_expire_centisecs). */
#define WRITE_BACK_MS 30000
#define ALL_FILES ((ino_t)-1)
/** From the kernel's headers, which older systems lack. */
enum { IO_URING_SETUP = 425, IO_URING_ENTER = 426, OPENAT2 = 437, SETUP_SQPOLL = 2, ENTER_SQ_WAKEUP = 2, WRITE_SYNCED = 2 | 4 };

/** A log is named "DEVICE-INODE" and is a list of these, each followed by `length` bytes that the file had at `offset`. */
struct change {
  double at, size_before, offset, length, is_write;
};

static struct log {
  /** 0 for a free entry. */
  ino_t inode;
  dev_t device;
  /** The open file keeps its inode from being reused. */
  int file, log;
  double since, bytes;
} logs[MAX_FILES];
static double until;
/** Why syncs of this node cannot be seen. */
static const char *unobservable;

static const char *path_of(const struct log *log) {
  static char path[PATH_MAX + 64];
  int length = snprintf(path, sizeof path, "%sunsynced/", own_folder);
  if (log) snprintf(path + length, sizeof path - length, "%lu-%lu", log->device, log->inode);
  return path;
}

static void delete_log(struct log *log) {
  // Otherwise a power loss would undo what is synced. The tracees end with the tracer.
  if (unlink(path_of(log)) < 0 && errno != ENOENT) {
    perror("trellis-native: an undo log cannot be deleted");
    _exit(1);
  }
  close(log->file);
  close(log->log);
  log->inode = 0;
}

void unsynced_on_synced(ino_t inode) {
  for (struct log *log = logs; inode && log < logs + MAX_FILES; log++)
    if (log->inode && (inode == ALL_FILES || inode == log->inode)) delete_log(log);
}

void unsynced_on_unseen(void) { unsynced_on_synced(ALL_FILES); }

static void end_watch(void) {
  unsynced_on_synced(ALL_FILES);
  rmdir(path_of(NULL));
  until = 0;
  trace_for(FOR_UNSYNCED, false);
}

static void mark_unobservable(const char *reason) {
  unobservable = reason;
  end_watch();
}

static const char URING[] = "it uses io_uring, whose syncs Trellis cannot see; turn that off in the client";

/** "unsynced UNTIL". The folder of the logs exists while the tracer watches. */
const char *unsynced_request(const char *arguments) {
  bool begins = until == 0;
  until = atof(arguments);
  if (until <= now_ms() || unobservable) {
    const char *reason = until > now_ms() ? unobservable : NULL;
    end_watch();
    return reason;
  }
  if (mkdir(path_of(NULL), 0700) < 0 && errno != EEXIST) return until = 0, problem("%s: %s", path_of(NULL), strerror(errno));
  const char *reason = trace_for(FOR_UNSYNCED, true);
  if (reason) return end_watch(), reason;
  // The first stop of a thread counts as a sync of all files, so it should come before the answer.
  if (begins) trace_stop_all();
  // This thread of the kernel takes requests without a system call.
  for (int index = 0; begins && index < tracee_count; index++) {
    char name[16];
    read_text(name, sizeof name, "/proc/%d/comm", tracees[index].thread);
    if (starts_with(name, "iou-sqp")) mark_unobservable(URING);
  }
  return unobservable;
}

double unsynced_step(void) {
  if (until > now_ms()) return until;
  if (until != 0) end_watch();
  return INFINITY;
}

/** Returns the log of the file, which it begins if there is none. NULL when that fails. */
static struct log *log_of(const char *link, const struct stat *file) {
  struct log *log = NULL, *oldest = logs;
  for (struct log *each = logs; each < logs + MAX_FILES; each++) {
    if (each->inode && now_ms() - each->since > WRITE_BACK_MS) delete_log(each);
    if (each->inode == file->st_ino && each->device == file->st_dev) return each;
    if (!each->inode) log = each;
    else if (each->since < oldest->since) oldest = each;
  }
  if (!log) delete_log(log = oldest);
  *log = (struct log){file->st_ino, file->st_dev, open(link, O_RDONLY), -1, now_ms(), 0};
  struct stat opened;
  struct statvfs disk;
  // Another thread may have closed the descriptor meanwhile.
  bool is_same = fstat(log->file, &opened) == 0 && opened.st_ino == file->st_ino;
  if (is_same && fstatvfs(log->file, &disk) == 0 && !(disk.f_flag & ST_SYNCHRONOUS))
    log->log = open(path_of(log), O_WRONLY | O_CREAT | O_TRUNC, 0600);
  if (log->log >= 0) return log;
  delete_log(log);
  return NULL;
}

/** Logs the size of the file, and what it has in the range that is about to change. */
static void log_change(const char *link, const struct stat *file, uint64_t offset, uint64_t length, bool is_write) {
  struct log *log = S_ISREG(file->st_mode) ? log_of(link, file) : NULL;
  if (!log) return;
  uint64_t size = file->st_size, rest = offset < size ? size - offset : 0;
  if (length > rest) length = rest;
  struct change change = {now_ms(), size, offset, length, is_write};
  log->bytes += sizeof change + length;
  char *old = log->bytes <= MAX_LOG_BYTES ? malloc(length + 1) : NULL;
  bool is_logged = old && pread(log->file, old, length, offset) == (ssize_t)length &&
                   writev(log->log, (struct iovec[]){{&change, sizeof change}, {old, length}}, 2) == (ssize_t)(sizeof change + length);
  free(old);
  if (!is_logged) delete_log(log);
}

/** Copies memory of the tracee. What cannot be read is 0. */
static void peek(const struct tracee *tracee, uint64_t address, void *target, size_t size) {
  char path[MAX_LINK];
  snprintf(path, sizeof path, "/proc/%d/mem", tracee->thread);
  int memory = open(path, O_RDONLY);
  ssize_t count = pread(memory, target, size, address);
  if (count < 0) count = 0;
  memset((char *)target + count, 0, size - count);
  close(memory);
}

static void on_write(struct tracee *tracee, const char *link, const struct stat *file) {
  const uint64_t *arguments = tracee->arguments;
  long call = tracee->call;
  char info[256];
  uint64_t offset, length = arguments[2];
  unsigned flags;
  read_text(info, sizeof info, "/proc/%d/fdinfo/%d", tracee->thread, (int)arguments[0]);
  if (sscanf(info, "pos: %lu flags: %o", &offset, &flags) != 2 || flags & (O_DSYNC | O_DIRECT) ||
      (call == SYS_pwritev2 && arguments[5] & WRITE_SYNCED)) {
    tracee->synced = file->st_ino;
    return;
  }
  if (call != SYS_write && call != SYS_writev && (int64_t)arguments[3] >= 0) offset = arguments[3];
  if (flags & O_APPEND) offset = file->st_size;
  if (call != SYS_write && call != SYS_pwrite64) {
    struct iovec parts[IOV_MAX];
    size_t count = arguments[2] < IOV_MAX ? arguments[2] : IOV_MAX;
    peek(tracee, arguments[1], parts, count * sizeof *parts);
    for (length = 0; count > 0;) length += parts[--count].iov_len;
  }
  log_change(link, file, offset, length, true);
}

static void on_truncate(const char *link, uint64_t size) {
  struct stat file;
  if (is_on_disk(link, &file) && (uint64_t)file.st_size != size) log_change(link, &file, size, UINT64_MAX, false);
}

static void on_truncate_path(const struct tracee *tracee, int folder, uint64_t address, uint64_t size) {
  char name[PATH_MAX] = "", link[MAX_LINK];
  peek(tracee, address, name, sizeof name - 1);
  snprintf(link, sizeof link, folder == AT_FDCWD ? "/proc/%d/cwd" : "/proc/%d/fd/%d", tracee->thread, folder);
  int base = open(link, O_PATH), file = openat(base, name, O_PATH);
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  on_truncate(link, size);
  close(base);
  close(file);
}

/** Node.js batches its calls of epoll_ctl in a ring. Newer kernels list the requests that wait in a ring. */
static bool submits_only_epoll(const struct tracee *tracee) {
  static char info[1 << 16];
  uint32_t left = tracee->arguments[1];
  if (left > 0) read_text(info, sizeof info, "/proc/%d/fdinfo/%d", tracee->thread, (int)tracee->arguments[0]);
  for (const char *next = info; left > 0 && (next = strstr(next + 1, "opcode:")); left--)
    if (!starts_with(next, "opcode:EPOLL") && !starts_with(next, "opcode:29,")) return false;
  return left == 0 && !(tracee->arguments[3] & ENTER_SQ_WAKEUP);
}

void unsynced_before_call(struct tracee *tracee) {
  const uint64_t *arguments = tracee->arguments;
  char link[MAX_LINK];
  struct stat file;
  uint32_t flags;
  enum access access = access_of(tracee, link);
  // A watch may begin before a synchronous write returns.
  if (until == 0) tracee->synced = access == OTHER ? 0 : ALL_FILES;
  else if (access == WRITES) {
    if (is_on_disk(link, &file)) on_write(tracee, link, &file);
  } else if (access != OTHER) tracee->synced = stat(link, &file) == 0 ? file.st_ino : ALL_FILES;
  else switch (tracee->call) {
    case SYS_sync:
    case SYS_syncfs:
    case SYS_msync:
      tracee->synced = ALL_FILES;
      break;
    case SYS_ftruncate:
      snprintf(link, sizeof link, "/proc/%d/fd/%d", tracee->thread, (int)arguments[0]);
      on_truncate(link, arguments[1]);
      break;
    case SYS_truncate:
      on_truncate_path(tracee, AT_FDCWD, arguments[0], arguments[1]);
      break;
    case SYS_creat:
    case SYS_open:
      if (tracee->call == SYS_creat || arguments[1] & O_TRUNC) on_truncate_path(tracee, AT_FDCWD, arguments[0], 0);
      break;
    case SYS_openat:
    case OPENAT2:
      flags = arguments[2];
      if (tracee->call == OPENAT2) peek(tracee, arguments[2], &flags, sizeof flags);
      if (flags & O_TRUNC) on_truncate_path(tracee, arguments[0], arguments[1], 0);
      break;
    case IO_URING_SETUP:
      peek(tracee, arguments[1] + 8, &flags, sizeof flags);
      if (flags & SETUP_SQPOLL) mark_unobservable(URING);
      break;
    case IO_URING_ENTER:
      if (!submits_only_epoll(tracee)) mark_unobservable(URING);
      break;
    case SYS_io_submit:
      mark_unobservable("it uses Linux AIO, whose syncs Trellis cannot see; turn that off in the client");
      break;
    case FOREIGN_CALL:
      mark_unobservable("it is a 32-bit program, whose syncs Trellis cannot see; use a 64-bit build");
    }
}
