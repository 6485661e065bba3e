// Watches what the processes of a node do to the files in its data folder, and tells shadow.c (ADR 65).
//
// A change is noted before its call runs, and a sync at the latest before its call returns. So whenever the processes are killed, a power
// loss drops nothing that they know to be synced. Where that cannot be seen, the watch goes blind: it keeps all writes, and says why.
#include "native.h"
#include <linux/falloc.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/uio.h>

/** From the kernel's headers, which older systems lack. */
enum { SETUP_SQPOLL = 2, ENTER_SQ_WAKEUP = 2, WRITE_SYNCED = 2 | 4, WRITE_APPENDED = 16 };
#define TO_THE_END UINT64_MAX

static double until;
static bool is_blind;
/** Until a file of the data folder is mapped for reading, `mprotect` cannot make one writable. */
static bool has_read_only_mapping;
/** Whether the notes "written" and "outside" exist. They show whether the node keeps its data where the watch sees it. */
static bool has_written, has_synced_outside;

const char *unsynced_path(const char *name) {
  static char path[PATH_MAX + 128];
  snprintf(path, sizeof path, "%sunsynced/%s", own_folder, name);
  return path;
}

static bool write_note(const char *name, const char *text) {
  int file = open(unsynced_path(name), O_WRONLY | O_CREAT | O_TRUNC, 0600);
  bool is_written = write(file, text, strlen(text)) == (ssize_t)strlen(text);
  close(file);
  return is_written;
}

static void stop_tracing(void) {
  shadow_delete_all();
  is_filter_wanted = has_read_only_mapping = false;
  trace_for(FOR_UNSYNCED, false);
}

static void end_watch(void) {
  unlink(unsynced_path("since"));
  unlink(unsynced_path("settled"));
  stop_tracing();
  unlink(unsynced_path("blind"));
  unlink(unsynced_path("written"));
  unlink(unsynced_path("outside"));
  rmdir(unsynced_path(""));
  until = 0;
  is_blind = has_written = has_synced_outside = false;
}

/** The reason continues a sentence that begins with the name of the node. */
static void go_blind(const char *reason) {
  if (is_blind || until == 0) return;
  is_blind = true;
  if (write_note("blind", reason)) stop_tracing();
  else end_watch();
}

static bool is_watching(void) { return until != 0 && !is_blind; }

/** Called after a file of the thread in /proc could not be read. That is no loss if the thread or its descriptor is gone. */
static void on_unreadable(const struct tracee *tracee) {
  if (errno != ENOENT && is_still_stopped(tracee)) go_blind("has a process whose files the tracer may not see");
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

/** Whether the link leads to a regular file. If so, it sets `file`. */
static bool is_file(const struct tracee *tracee, const char *link, struct stat *file) {
  if (stat(link, file) == 0) return S_ISREG(file->st_mode);
  on_unreadable(tracee);
  return false;
}

/** The same for a file that a power loss acts on. A write to a socket costs only one `stat`. */
static bool is_watched(const struct tracee *tracee, const char *link, struct stat *file) {
  return is_file(tracee, link, file) && (has_shadow(file) || is_on_disk(link, file));
}

static void note_write(void) { has_written = has_written || write_note("written", ""); }

/** Sets `link` to a link to the file. Returns a descriptor that the caller must close. */
static int link_to(int folder, const char *path, char link[static MAX_LINK]) {
  int file = openat(folder, path, O_PATH);
  snprintf(link, MAX_LINK, "/proc/self/fd/%d", file);
  return file;
}

static uint64_t total_length(const struct tracee *tracee, uint64_t address, uint64_t count) {
  struct iovec parts[IOV_MAX];
  if (count > IOV_MAX) return 0;
  peek(tracee, address, parts, count * sizeof *parts);
  uint64_t length = 0;
  for (size_t index = 0; index < count; index++) length += parts[index].iov_len;
  return length;
}

/** The bytes that a call changes. The offset is negative where the position of the descriptor counts. */
struct range {
  int64_t offset;
  uint64_t length;
};

static struct range range_of(const struct tracee *tracee) {
  const uint64_t *arguments = tracee->arguments;
  int64_t offset = -1;
  switch (tracee->call) {
  case SYS_write:
    return (struct range){-1, arguments[2]};
  case SYS_pwrite64:
    return (struct range){arguments[3], arguments[2]};
  case SYS_writev:
    return (struct range){-1, total_length(tracee, arguments[1], arguments[2])};
  case SYS_pwritev:
  case SYS_pwritev2:
    return (struct range){arguments[3], total_length(tracee, arguments[1], arguments[2])};
  case SYS_sendfile:
    return (struct range){-1, arguments[3]};
  case SYS_fallocate:
    if (arguments[1] & (FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE)) return (struct range){arguments[2], TO_THE_END};
    return (struct range){arguments[2], arguments[1] & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE) ? arguments[3] : 0};
  default:
    // These are splice and copy_file_range.
    if (arguments[3]) peek(tracee, arguments[3], &offset, sizeof offset);
    return (struct range){offset, arguments[4]};
  }
}

static void on_write(struct tracee *tracee, const char *link) {
  struct stat file;
  char info[256];
  uint64_t position;
  unsigned flags, own_flags = tracee->call == SYS_pwritev2 ? tracee->arguments[5] : 0;
  if (!is_watched(tracee, link, &file)) return;
  note_write();
  read_text(info, sizeof info, "/proc/%d/fdinfo%s", tracee->thread, strrchr(link, '/'));
  if (sscanf(info, "pos: %lu flags: %o", &position, &flags) != 2) {
    on_unreadable(tracee);
    return;
  }
  struct range range = range_of(tracee);
  bool is_allocation = tracee->call == SYS_fallocate, appends = !is_allocation && (flags & O_APPEND || own_flags & WRITE_APPENDED);
  uint64_t from = appends ? (uint64_t)file.st_size : range.offset < 0 ? position : (uint64_t)range.offset;
  shadow_before_change(link, &file, from, range.length > TO_THE_END - from ? TO_THE_END : from + range.length);
  // O_SYNC includes this flag. Another thread may move the position or the end of the file before the call runs.
  if (flags & O_DSYNC || own_flags & WRITE_SYNCED)
    tracee->synced = (struct synced_write){file.st_ino, from, .is_exact = !appends && !is_allocation && range.offset >= 0};
}

void unsynced_after_call(const struct tracee *tracee, int64_t result) {
  const struct synced_write *write = &tracee->synced;
  if (write->inode && result >= 0) shadow_sync(write->inode, write->from, write->is_exact ? write->from + result : TO_THE_END);
  if (shadow_problem) go_blind(shadow_problem);
}

static void on_truncate(const struct tracee *tracee, const char *link, uint64_t size) {
  struct stat file;
  if (is_watched(tracee, link, &file) && (uint64_t)file.st_size != size) shadow_before_change(link, &file, size, TO_THE_END);
}

static void on_truncate_path(const struct tracee *tracee, int folder, uint64_t address, uint64_t size) {
  char name[PATH_MAX] = "", link[MAX_LINK];
  peek(tracee, address, name, sizeof name - 1);
  snprintf(link, sizeof link, folder == AT_FDCWD ? "/proc/%d/cwd" : "/proc/%d/fd/%d", tracee->thread, folder);
  int base = open(link, O_PATH), file = link_to(base, name, link);
  on_truncate(tracee, link, size);
  close(base);
  close(file);
}

static void on_map(const struct tracee *tracee, const char *link, bool is_writable) {
  struct stat file;
  if (!is_watched(tracee, link, &file)) return;
  if (is_writable) {
    note_write();
    shadow_before_mapping(link, &file);
  } else has_read_only_mapping = true;
}

static void on_sync(const char *link, const struct stat *file) {
  shadow_sync(file->st_ino, 0, TO_THE_END);
  if (has_synced_outside || file->st_nlink == 0 || has_shadow(file)) return;
  char path[PATH_MAX] = "";
  if (readlink(link, path, sizeof path - 1) > 0 && !starts_with(path, data_folder)) has_synced_outside = write_note("outside", path);
}

/** A part of a file that is mapped as shared. */
struct mapping {
  const char *path;
  ino_t inode;
  uint64_t from, to;
  bool is_writable;
};

/** Visits what the thread has mapped at these addresses. */
static void each_mapping(const struct tracee *tracee, uint64_t address, uint64_t length, void (*visit)(const struct tracee *, struct mapping)) {
  char line[PATH_MAX + 128], rights[5];
  snprintf(line, sizeof line, "/proc/%d/maps", tracee->thread);
  FILE *maps = fopen(line, "r");
  if (!maps) {
    on_unreadable(tracee);
    return;
  }
  uint64_t last = address + length, start, end, offset, inode;
  for (int path_at; is_watching() && fgets(line, sizeof line, maps);) {
    if (sscanf(line, "%lx-%lx %4s %lx %*s %lu %n", &start, &end, rights, &offset, &inode, &path_at) != 5) continue;
    if (start >= last) break;
    if (end <= address || rights[3] != 's' || line[path_at] != '/') continue;
    line[strcspn(line, "\n")] = '\0';
    uint64_t from = offset + (address > start ? address - start : 0), to = offset + (last < end ? last : end) - start;
    visit(tracee, (struct mapping){line + path_at, inode, from, to, rights[1] == 'w'});
  }
  fclose(maps);
}

static void watch_mapping(const struct tracee *tracee, struct mapping mapping) {
  char link[MAX_LINK];
  int file = link_to(AT_FDCWD, mapping.path, link);
  on_map(tracee, link, mapping.is_writable);
  close(file);
}

static void watch_as_writable(const struct tracee *tracee, struct mapping mapping) {
  mapping.is_writable = true;
  watch_mapping(tracee, mapping);
}

static void sync_mapping(const struct tracee *tracee, struct mapping mapping) {
  (void)tracee;
  struct stat file;
  shadow_sync(mapping.inode, mapping.from, mapping.to);
  // On an overlay file system, the list may show another inode than `stat`.
  if (stat(mapping.path, &file) == 0 && file.st_ino != mapping.inode) shadow_sync(file.st_ino, mapping.from, mapping.to);
}

static const char URING[] = "uses io_uring, whose syncs Trellis cannot see; turn that off in the client";

/** Node.js batches its calls of epoll_ctl in a ring. Newer kernels list the requests that wait in a ring. */
static bool submits_only_epoll(const struct tracee *tracee) {
  static char info[1 << 16];
  uint32_t left = tracee->arguments[1];
  if (left > 0) read_text(info, sizeof info, "/proc/%d/fdinfo/%d", tracee->thread, (int)tracee->arguments[0]);
  for (const char *next = info; left > 0 && (next = strstr(next + 1, "opcode:")); left--)
    if (!starts_with(next, "opcode:EPOLL") && !starts_with(next, "opcode:29,")) return false;
  return left == 0 && !(tracee->arguments[3] & ENTER_SQ_WAKEUP);
}

/** Each call here must be in the table of filter.c. */
static void on_other_call(const struct tracee *tracee) {
  const uint64_t *arguments = tracee->arguments;
  char link[MAX_LINK];
  uint32_t flags;
  switch (tracee->call) {
  case SYS_sync:
  case SYS_syncfs:
    shadow_sync(ALL_FILES, 0, TO_THE_END);
    break;
  case SYS_msync:
    if (arguments[2] & MS_SYNC) each_mapping(tracee, arguments[0], arguments[1], sync_mapping);
    break;
  case SYS_mmap:
    snprintf(link, sizeof link, "/proc/%d/fd/%d", tracee->thread, (int)arguments[4]);
    if (arguments[3] & MAP_SHARED && !(arguments[3] & MAP_ANONYMOUS)) on_map(tracee, link, arguments[2] & PROT_WRITE);
    break;
  case SYS_mprotect:
  case SYS_pkey_mprotect:
    if (has_read_only_mapping && arguments[2] & PROT_WRITE) each_mapping(tracee, arguments[0], arguments[1], watch_as_writable);
    break;
  case SYS_ftruncate:
    snprintf(link, sizeof link, "/proc/%d/fd/%d", tracee->thread, (int)arguments[0]);
    on_truncate(tracee, link, arguments[1]);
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
    if (flags & SETUP_SQPOLL) go_blind(URING);
    break;
  case IO_URING_ENTER:
    if (!submits_only_epoll(tracee) && is_still_stopped(tracee)) go_blind(URING);
    break;
  case SYS_io_submit:
    go_blind("uses Linux AIO, whose syncs Trellis cannot see; turn that off in the client");
    break;
  case FOREIGN_CALL:
    go_blind("runs a 32-bit program, whose syncs Trellis cannot see; use a 64-bit build");
  }
}

void unsynced_before_call(struct tracee *tracee) {
  if (!is_watching()) return;
  char link[MAX_LINK];
  struct stat file;
  enum access access = access_of(tracee, link);
  if (access == WRITES) on_write(tracee, link);
  else if (access == OTHER) on_other_call(tracee);
  // A sync covers only what was written before it began, so its end needs no stop. sync_file_range promises nothing.
  else if (tracee->call != SYS_sync_file_range && is_file(tracee, link, &file)) on_sync(link, &file);
  if (shadow_problem) go_blind(shadow_problem);
}

/** Finds what needs no further call to change a file. All tracees must be stopped. */
static void inspect_tracees(void) {
  for (const struct tracee *tracee = tracees; tracee < tracees + tracee_count && is_watching(); tracee++) {
    if (!is_target(tracee)) continue;
    char name[16];
    read_text(name, sizeof name, "/proc/%d/comm", tracee->thread);
    // This thread of the kernel takes requests without a system call.
    if (starts_with(name, "iou-sqp")) go_blind(URING);
    else if (is_first_stopped(tracee)) each_mapping(tracee, 0, TO_THE_END, watch_mapping);
  }
  if (shadow_problem) go_blind(shadow_problem);
}

/** After a power loss nothing is unsynced, so the watch of the next process continues the one that has "settled". */
static bool note_beginning(void) {
  char settled[PATH_MAX + 128], now[32];
  strcpy(settled, unsynced_path("settled"));
  snprintf(now, sizeof now, "%.0f", now_ms());
  return rename(settled, unsynced_path("since")) == 0 || write_note("since", now);
}

static const char *begin_watch(void) {
  struct rlimit files;
  if (getrlimit(RLIMIT_NOFILE, &files) == 0) setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max});
  // The watch of the last process may have left the folder.
  mkdir(unsynced_path(""), 0700);
  const char *reason = trace_for(FOR_UNSYNCED, true);
  if (reason) return reason;
  // Otherwise a synchronous write could be under way, unseen.
  if (!trace_stop_all()) return "a process of the node still waits for its disk";
  if (!note_beginning()) return problem("%s: %s", unsynced_path(""), strerror(errno));
  is_filter_wanted = true;
  inspect_tracees();
  return NULL;
}

/** "unsynced UNTIL". The folder of the shadows exists while the watch lasts. An end in the past ends it. */
const char *unsynced_request(const char *arguments) {
  bool begins = until == 0;
  until = atof(arguments);
  bool is_over = until <= now_ms();
  const char *reason = begins && !is_over ? begin_watch() : NULL;
  if (is_over || reason) end_watch();
  else shadow_delete_unused();
  return reason;
}

double unsynced_step(void) {
  if (until > now_ms()) return until;
  if (until != 0) end_watch();
  return INFINITY;
}
