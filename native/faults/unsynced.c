// Watches what the processes of a node do to the files in its data folder, and tells shadow.c and folders.c.
//
// A change is noted before its call runs, and a sync at the latest before its call returns. So whenever the processes are killed, a power
// loss drops nothing that they know to be synced. Where that cannot be seen, the watch goes blind: it keeps all writes, and says why.
#include "unsynced.h"
#include "../base/node.h"
#include "../base/paths.h"
#include "disk.h"
#include "filter.h"
#include "folders.h"
#include "shadow.h"
#include "watch.h"
#include <dirent.h>
#include <linux/falloc.h>
#include <sys/mman.h>
#include <sys/resource.h>

/** The kernel's headers of older systems lack these values. */
enum { SETUP_SQPOLL = 2, ENTER_SQ_WAKEUP = 2, WRITE_SYNCED = 2 | 4, WRITE_APPENDED = 16 };
#define TO_THE_END UINT64_MAX
#define MAX_OUTSIDE_NOTES 4096
/** Unused shadows are deleted this often. A shadow keeps its file open, so the space of a deleted file is not freed before. */
#define CLEAN_EVERY_MS 10000

static double until, cleaned_at;
static bool is_blind, is_preparing;
/** Until a file of the data folder is mapped for reading, `mprotect` cannot make one writable. */
static bool has_read_only_mapping;
/** The notes "written" and "outside-INODE" show whether the node keeps its data where the watch sees it. */
static bool has_written;
static int outside_notes;

static bool write_note(const char *name, const char *text) {
  int file = open(unsynced_path(name), O_WRONLY | O_CREAT | O_TRUNC, 0600);
  bool is_written = write(file, text, strlen(text)) == (ssize_t)strlen(text);
  close(file);
  return is_written;
}

static void stop_tracing() {
  shadow_delete_all();
  folders_close();
  is_filter_wanted = has_read_only_mapping = false;
  trace_for(FOR_UNSYNCED, false);
}

static void end_watch() {
  unlink(unsynced_path("since"));
  stop_tracing();
  DIR *folder = opendir(unsynced_path(""));
  for (struct dirent *entry; folder && (entry = readdir(folder));) unlinkat(dirfd(folder), entry->d_name, 0);
  if (folder) closedir(folder);
  rmdir(unsynced_path(""));
  until = outside_notes = 0;
  is_blind = has_written = false;
}

/** Gives up the watch, and notes why. The reason continues a sentence that begins with the name of the node. */
static void go_blind(const char *reason) {
  if (is_blind || until == 0) return;
  is_blind = true;
  if (write_note("blind", reason)) stop_tracing();
  else end_watch();
}

static bool is_watching() { return until != 0 && !is_blind; }

/** Goes blind because a file of the thread in /proc could not be read, unless the thread or its descriptor is just gone. */
static void on_unreadable(const struct tracee *tracee) {
  if (errno != ENOENT && is_still_stopped(tracee)) go_blind("has a process whose files the tracer may not see");
}

/** Returns whether the link leads to a regular file. It also fills `file`. */
static bool is_file(const struct tracee *tracee, const char *link, struct stat *file) {
  if (stat(link, file) == 0) return S_ISREG(file->st_mode);
  on_unreadable(tracee);
  return false;
}

static bool is_data(const char *link, const struct stat *file) { return has_shadow(file) || path_in_data(link, file); }

static const char *outside_note(ino_t inode) {
  static char name[32];
  snprintf(name, sizeof name, "outside-%lu", inode);
  return name;
}

/** Notes that the tracee writes to a file, and returns whether a power loss acts on that. */
static bool note_write(const struct tracee *tracee, const char *link, const struct stat *file) {
  if (is_data(link, file)) {
    has_written = has_written || write_note("written", "");
    return true;
  }
  // The built-in node writes only its log outside of the data.
  if (tracee->process == node || file->st_nlink == 0 || outside_notes == MAX_OUTSIDE_NOTES) return false;
  char path[PATH_MAX] = "";
  const char *note = outside_note(file->st_ino);
  if (access(unsynced_path(note), F_OK) < 0 && readlink(link, path, sizeof path - 1) > 0)
    outside_notes += write_note(note, path);
  return false;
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
  if (!is_file(tracee, link, &file) || !note_write(tracee, link, &file)) return;
  read_text(info, sizeof info, "/proc/%d/fdinfo%s", tracee->thread, strrchr(link, '/'));
  if (sscanf(info, "pos: %lu flags: %o", &position, &flags) != 2) {
    on_unreadable(tracee);
    return;
  }
  // O_SYNC includes this flag.
  bool is_synchronous = flags & O_DSYNC || own_flags & WRITE_SYNCED;
  if (is_synchronous) folders_commit();
  struct range range = range_of(tracee);
  bool is_allocation = tracee->call == SYS_fallocate, appends = !is_allocation && (flags & O_APPEND || own_flags & WRITE_APPENDED);
  uint64_t from = appends ? (uint64_t)file.st_size : range.offset < 0 ? position : (uint64_t)range.offset;
  if (!is_synchronous || has_shadow(&file))
    shadow_before_change(link, &file, from, range.length > TO_THE_END - from ? TO_THE_END : from + range.length);
  // Another thread may move the position or the end of the file before the call runs.
  if (is_synchronous)
    tracee->synced = (struct synced_write){file.st_ino, from, .is_exact = !appends && !is_allocation && range.offset >= 0};
}

void unsynced_after_call(const struct tracee *tracee, int64_t result) {
  if (tracee->is_changing_folder) folders_after_call(tracee, result);
  if (tracee->deleted_outside && result == 0)
    outside_notes -= unlink(unsynced_path(outside_note(tracee->deleted_outside))) == 0;
  const struct synced_write *write = &tracee->synced;
  if (write->inode && result >= 0) shadow_sync(write->inode, write->from, write->is_exact ? write->from + result : TO_THE_END);
  if (shadow_problem) go_blind(shadow_problem);
}

static void on_truncate(const struct tracee *tracee, const char *link, uint64_t size) {
  struct stat file;
  if (is_file(tracee, link, &file) && (uint64_t)file.st_size != size && is_data(link, &file))
    shadow_before_change(link, &file, size, TO_THE_END);
}

/** A clone gives a file the blocks of another one. Like a write, it needs a sync. */
static void on_clone(const struct tracee *tracee) {
  char link[MAX_LINK];
  struct stat file;
  struct { uint64_t source, source_offset, length, offset; } range = {};
  snprintf(link, sizeof link, "/proc/%d/fd/%d", tracee->thread, (int)tracee->arguments[0]);
  if ((uint32_t)tracee->arguments[1] == CLONE_RANGE) peek(tracee, tracee->arguments[2], &range, sizeof range);
  bool has_end = range.length > 0 && range.length <= TO_THE_END - range.offset;
  if (is_file(tracee, link, &file) && note_write(tracee, link, &file))
    shadow_before_change(link, &file, range.offset, has_end ? range.offset + range.length : TO_THE_END);
}

static void on_truncate_path(const struct tracee *tracee, int folder, uint64_t address, uint64_t size) {
  char name[PATH_MAX] = "", link[MAX_LINK];
  peek(tracee, address, name, sizeof name - 1);
  int file = open_as(tracee, folder, name, link);
  on_truncate(tracee, link, size);
  close(file);
}

static void on_open(struct tracee *tracee, int folder, uint64_t address, uint32_t flags) {
  if (flags & O_CREAT) folders_before_creation(tracee, folder, address);
  if (flags & O_TRUNC && !tracee->is_changing_folder) on_truncate_path(tracee, folder, address, 0);
}

static void on_map(const struct tracee *tracee, const char *link, bool is_writable) {
  struct stat file;
  if (!is_file(tracee, link, &file)) return;
  if (!is_writable) has_read_only_mapping |= is_data(link, &file);
  else if (note_write(tracee, link, &file)) shadow_before_mapping(link, &file);
}

/** Returns whether a sync of this descriptor is for another file system, or fails because it was opened with O_PATH. */
static bool is_futile_sync(const char *link) {
  struct stat file;
  if (lstat(link, &file) == 0 && !(file.st_mode & (S_IRUSR | S_IWUSR))) return true;
  return stat(link, &file) == 0 && !has_shadow(&file) && !is_beside_data(&file) && !path_in_data(link, &file);
}

static void on_sync(const struct tracee *tracee, const char *link) {
  // The descriptor may have come through a socket.
  filter_add_file(tracee, (int)tracee->arguments[0]);
  if (is_futile_sync(link)) return;
  struct stat file = {};
  if (is_file(tracee, link, &file)) {
    // ext4 commits its journal if the inode has changed. For `fdatasync`, the times of the file do not count.
    enum file_state state = shadow_state(&file);
    if (state == UNCHANGED ? has_changed_since_commit(&file) : state == REALLOCATED || tracee->call == SYS_fsync)
      folders_commit();
    shadow_sync(file.st_ino, 0, TO_THE_END);
  } else if (S_ISDIR(file.st_mode)) folders_sync(file.st_ino);
}

static void sync_all() {
  shadow_sync(ALL_FILES, 0, TO_THE_END);
  folders_sync(ALL_FILES);
}

static void watch_mappings(const struct tracee *tracee, uint64_t address, uint64_t length, mapping_visitor *visit) {
  if (!each_mapping(tracee, address, length, visit)) on_unreadable(tracee);
}

static void watch_mapping(const struct tracee *tracee, struct mapping mapping) {
  if (!is_watching()) return;
  char link[MAX_LINK];
  int file = open_as(tracee, AT_FDCWD, mapping.path, link);
  on_map(tracee, link, mapping.is_writable);
  close(file);
}

static void watch_as_writable(const struct tracee *tracee, struct mapping mapping) {
  mapping.is_writable = true;
  watch_mapping(tracee, mapping);
}

static void sync_mapping(const struct tracee *, struct mapping mapping) {
  struct stat file;
  folders_commit();
  shadow_sync(mapping.inode, mapping.from, mapping.to);
  // On an overlay file system, the list may show another inode than `stat`.
  if (stat(mapping.path, &file) == 0 && file.st_ino != mapping.inode) shadow_sync(file.st_ino, mapping.from, mapping.to);
}

static const char URING[] = "uses io_uring, whose syncs Trellis cannot see; turn that off in the client";

/** The interface of io_uring defines where its requests are mapped, their size, and the operation in their first byte. */
enum { REQUESTS_OFFSET = 0x10000000, REQUEST_BYTES = 64, EPOLL_OPERATION = 29 };

/** Returns the number after a label in the text of an fdinfo, or 0. */
static uint64_t info_number(const char *info, const char *label) {
  const char *found = strstr(info, label);
  return found ? strtoull(found + strlen(label), nullptr, 0) : 0;
}

/** Returns the address at which the thread has mapped the requests of a ring, or 0. It remembers the last rings. */
static uint64_t requests_of_ring(const struct tracee *tracee, uint64_t ring) {
  static struct { uint64_t ring, address; } known[64];
  size_t slot = ring % (sizeof known / sizeof *known);
  if (known[slot].ring == ring) return known[slot].address;
  char line[PATH_MAX + 128];
  snprintf(line, sizeof line, "/proc/%d/maps", tracee->thread);
  FILE *maps = fopen(line, "r");
  if (!maps) return 0;
  uint64_t address = 0, start, offset, inode;
  while (!address && fgets(line, sizeof line, maps)) {
    if (!strstr(line, "[io_uring]") || sscanf(line, "%lx-%*x %*s %lx %*s %lu", &start, &offset, &inode) != 3) continue;
    if (inode == ring && offset == REQUESTS_OFFSET) address = start;
  }
  fclose(maps);
  if (!address) return 0;
  known[slot].ring = ring;
  return known[slot].address = address;
}

/** Returns whether the next requests in the memory of a ring are all for epoll. Memory that cannot be read gives zeros. */
static bool holds_only_epoll(const struct tracee *tracee, const char *info, uint32_t count) {
  uint64_t head = info_number(info, "\nSqHead:"), mask = info_number(info, "\nSqMask:");
  uint64_t requests = mask > 0 ? requests_of_ring(tracee, info_number(info, "\nino:")) : 0;
  if (!requests || count > mask + 1) return false;
  for (uint32_t index = 0; index < count; index++) {
    uint8_t operation;
    peek(tracee, requests + ((head + index) & mask) * REQUEST_BYTES, &operation, sizeof operation);
    if (operation != EPOLL_OPERATION) return false;
  }
  return true;
}

/**
 * Node.js batches its calls of epoll_ctl in a ring. Newer kernels list the requests that wait in a ring, but Linux 6.18
 * lists none for a ring without an array of indexes, as Node.js makes it. Such a ring has them in order.
 */
static bool submits_only_epoll(const struct tracee *tracee) {
  static char info[1 << 16];
  uint32_t left = tracee->arguments[1];
  if (left > 0) {
    read_text(info, sizeof info, "/proc/%d/fdinfo/%d", tracee->thread, (int)tracee->arguments[0]);
    const char *next = strstr(info, "opcode:");
    if (!next && holds_only_epoll(tracee, info, left)) left = 0;
    for (; left > 0 && next; next = strstr(next + 1, "opcode:"), left--)
      if (!starts_with(next, "opcode:EPOLL") && !starts_with(next, "opcode:29,")) return false;
  }
  return left == 0 && !(tracee->arguments[3] & ENTER_SQ_WAKEUP);
}

/** Handles the calls that `access_of` does not know. Each of them must also be in the table of filter.c. */
static void on_other_call(struct tracee *tracee) {
  const uint64_t *arguments = tracee->arguments;
  char link[MAX_LINK];
  uint32_t flags, page = getpagesize();
  switch (tracee->call) {
  case SYS_sync:
  case SYS_syncfs:
    snprintf(link, sizeof link, "/proc/%d/fd/%d", tracee->thread, (int)arguments[0]);
    if (tracee->call == SYS_sync || !is_futile_sync(link)) sync_all();
    break;
  case SYS_msync:
    // The kernel refuses an address within a page, and syncs whole pages, which have up to 64 KiB on arm64.
    if (arguments[2] & MS_SYNC && arguments[0] % page == 0)
      watch_mappings(tracee, arguments[0], (arguments[1] + page - 1) / page * page, sync_mapping);
    break;
  case SYS_mmap:
    snprintf(link, sizeof link, "/proc/%d/fd/%d", tracee->thread, (int)arguments[4]);
    if (arguments[3] & MAP_SHARED && !(arguments[3] & MAP_ANONYMOUS)) on_map(tracee, link, arguments[2] & PROT_WRITE);
    break;
  case SYS_mprotect:
  case SYS_pkey_mprotect:
    if (has_read_only_mapping && arguments[2] & PROT_WRITE) watch_mappings(tracee, arguments[0], arguments[1], watch_as_writable);
    break;
  case SYS_ftruncate:
    snprintf(link, sizeof link, "/proc/%d/fd/%d", tracee->thread, (int)arguments[0]);
    on_truncate(tracee, link, arguments[1]);
    break;
  case SYS_ioctl:
    if ((uint32_t)arguments[1] == CLONE_FILE || (uint32_t)arguments[1] == CLONE_RANGE) on_clone(tracee);
    break;
  case SYS_truncate:
    on_truncate_path(tracee, AT_FDCWD, arguments[0], arguments[1]);
    break;
  case SYS_creat:
  case SYS_open:
    on_open(tracee, AT_FDCWD, arguments[0], tracee->call == SYS_creat ? O_CREAT | O_TRUNC : arguments[1]);
    break;
  case SYS_openat:
  case OPENAT2:
    flags = arguments[2];
    if (tracee->call == OPENAT2) peek(tracee, arguments[2], &flags, sizeof flags);
    on_open(tracee, arguments[0], arguments[1], flags);
    break;
  case SYS_mkdir:
  case SYS_link:
  case SYS_symlink:
    folders_before_creation(tracee, AT_FDCWD, arguments[tracee->call == SYS_mkdir ? 0 : 1]);
    break;
  case SYS_mkdirat:
    folders_before_creation(tracee, arguments[0], arguments[1]);
    break;
  case SYS_symlinkat:
    folders_before_creation(tracee, arguments[1], arguments[2]);
    break;
  case SYS_linkat:
    folders_before_creation(tracee, arguments[2], arguments[3]);
    break;
  case SYS_unlink:
  case SYS_rmdir:
    folders_before_deletion(tracee, AT_FDCWD, arguments[0]);
    break;
  case SYS_unlinkat:
    folders_before_deletion(tracee, arguments[0], arguments[1]);
    break;
  case SYS_rename:
    folders_before_rename(tracee, AT_FDCWD, arguments[0], AT_FDCWD, arguments[1]);
    break;
  case SYS_renameat:
  case SYS_renameat2:
    folders_before_rename(tracee, arguments[0], arguments[1], arguments[2], arguments[3]);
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
  writer = tracee->process;
  char link[MAX_LINK];
  enum access access = access_of(tracee, link);
  if (access == WRITES) on_write(tracee, link);
  else if (access == OTHER) on_other_call(tracee);
  // A sync covers only what was written before it began, so its end needs no stop. sync_file_range promises nothing.
  else if (tracee->call != SYS_sync_file_range) on_sync(tracee, link);
  if (shadow_problem) go_blind(shadow_problem);
}

/** Finds the mappings and the rings through which a process can change a file without a further call. All tracees must be stopped. */
static void inspect_tracees() {
  for (const struct tracee *tracee = tracees; tracee < tracees + tracee_count && is_watching(); tracee++) {
    if (!is_target(tracee)) continue;
    writer = tracee->process;
    char name[16];
    read_text(name, sizeof name, "/proc/%d/comm", tracee->thread);
    // This thread of the kernel takes requests without a system call.
    if (starts_with(name, "iou-sqp")) go_blind(URING);
    else if (is_first_stopped(tracee)) watch_mappings(tracee, 0, TO_THE_END, watch_mapping);
  }
  if (shadow_problem) go_blind(shadow_problem);
}

/** Notes when the watch began. If the node's last process has begun it, that time stays. Returns false on failure. */
static bool note_beginning() {
  char now[32];
  snprintf(now, sizeof now, "%.0f", now_ms());
  unlink(unsynced_path("settled"));
  return access(unsynced_path("since"), F_OK) == 0 || write_note("since", now);
}

static const char *begin_watch() {
  struct rlimit files;
  if (getrlimit(RLIMIT_NOFILE, &files) == 0) setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max});
  // The watch of the last process may have left the folder.
  mkdir(unsynced_path(""), 0700);
  is_blind = access(unsynced_path("blind"), F_OK) == 0;
  if (is_blind) return nullptr;
  const char *reason = trace_for(FOR_UNSYNCED, true);
  if (reason) return reason;
  // All threads have to stop once, because a synchronous write that is already under way would not be seen.
  if (!trace_stop_all()) return "a process of the node still waits for its disk";
  if (!folders_open() || !note_beginning()) return problem("%s: %s", unsynced_path(""), strerror(errno));
  is_filter_wanted = true;
  shadow_continue_all();
  inspect_tracees();
  return nullptr;
}

/** "unsynced UNTIL" begins or extends the watch, and a time in the past ends it. The folder of the shadows exists while the watch lasts. */
const char *unsynced_request(const char *arguments) {
  bool begins = until == 0;
  until = atof(arguments);
  bool is_over = until <= now_ms();
  const char *reason = begins && !is_over ? begin_watch() : nullptr;
  if (is_over || reason) end_watch();
  else shadow_delete_unused();
  return reason;
}

/** "synced" makes all that was written so far count as being on the disk. */
const char *synced_request(const char *) {
  if (is_watching()) sync_all();
  if (shadow_problem) go_blind(shadow_problem);
  return nullptr;
}

/**
 * "preparing 1" or "preparing 0". In between, an entrypoint prepares the start of its client. Scripts never sync, so what a process has
 * written then counts as synced when it ends well or starts another program. The client does neither (ADR 27).
 */
const char *preparing_request(const char *arguments) {
  is_preparing = arguments[0] == '1';
  return nullptr;
}

static void sync_changed_by(pid_t process) {
  shadow_sync_changed_by(process);
  folders_sync_changed_by(process);
}

void unsynced_after_program(pid_t process, bool is_exec) {
  if (!is_preparing || !is_watching()) return;
  sync_changed_by(process);
  pid_t parent = is_exec ? status_field(process, "\nPPid:", 10) : 0;
  if (parent) sync_changed_by(parent);
  if (shadow_problem) go_blind(shadow_problem);
}

double unsynced_step() {
  if (now_ms() > cleaned_at + CLEAN_EVERY_MS) {
    shadow_delete_unused();
    cleaned_at = now_ms();
  }
  if (until > now_ms()) return until;
  if (until != 0) end_watch();
  return INFINITY;
}
