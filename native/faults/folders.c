// Records each change of a folder until the folder is synced, with what the changed names meant before. A deleted file is kept as a
// hard link, or as a copy if it is on another mount.
// runtime/host/folder-changes.ts reads the table, and undoes changes after a power loss (ADR 18).
//
// The tracer may be killed at any moment. So a change is recorded before its call runs. Undoing a change that never
// happened does nothing.
#include "folders.h"
#include "../base/paths.h"
#include "shadow.h"
#include "watch.h"
#include <linux/fs.h>
#include <sys/mman.h>
#include <time.h>

/** Beyond these bounds, the oldest change counts as synced. */
#define MAX_CHANGES 4096
#define MAX_KEPT_BYTES (1 << 30)
/** This bit marks a number that stands for a deleted inode, because the kernel may use the inode's own number again. */
#define DELETED (1ul << 63)

enum kind { CREATION, DELETION, RENAME };
struct entry {
  /** The folder is 0 for an entry that needs no undo. The inode and its mode are 0 if the name did not exist. */
  uint64_t folder, inode;
  uint32_t mode, owner;
  char name[NAME_MAX + 1];
};
struct change {
  /** Changes are numbered from 1. A free slot has 0. */
  uint64_t number, kind, kept_bytes;
  /** Only a rename has a source. */
  struct entry target, source;
};
/** The table is a shared mapping of a file, which the tracer of the node's next process continues. */
static struct table {
  /** These number the latest change, the latest that a journal would have committed, and the latest that was dropped at a bound. */
  uint64_t latest, committed, forgotten;
  uint64_t used_slots;
  struct change changes[MAX_CHANGES];
} *table;
#define EACH_SLOT for (struct change *each = table->changes; each < table->changes + table->used_slots; each++)

/** For each slot, this is the process that made its change, or 0 if that was before this tracer started. */
static pid_t writers[MAX_CHANGES];
/** This is the change whose call is under way. No other call that stops for the tracer begins meanwhile. */
static struct change *running;
/** This is true if that call removes the last name of a file of which only a copy is kept. */
static bool frees_inode;
static struct timespec committed_at;

bool folders_open() { return (table = map_file(unsynced_path("folders"), sizeof *table)); }

void folders_close() {
  if (table) munmap(table, sizeof *table);
  table = nullptr;
  running = nullptr;
}

static const char *kept_path(uint64_t number) {
  char name[32];
  snprintf(name, sizeof name, "kept-%lu", number);
  return unsynced_path(name);
}

static void mark_deleted(uint64_t inode, uint64_t number) {
  EACH_SLOT {
    uint64_t *uses[] = {&each->target.folder, &each->target.inode, &each->source.folder, &each->source.inode};
    for (size_t index = 0; index < sizeof uses / sizeof *uses; index++)
      if (*uses[index] == inode) *uses[index] = DELETED | number;
  }
}

static void release(struct change *change) {
  uint64_t number = __atomic_exchange_n(&change->number, 0, __ATOMIC_SEQ_CST);
  struct stat kept;
  if (change == running) running = nullptr;
  if (change->kind == CREATION || lstat(kept_path(number), &kept) < 0) return;
  if (kept.st_nlink == 1 && kept.st_ino == change->target.inode) mark_deleted(kept.st_ino, number);
  unlink(kept_path(number));
}

static struct change *find_oldest(ino_t folder) {
  struct change *oldest = nullptr;
  EACH_SLOT {
    bool is_in_folder = folder == ALL_FILES || each->target.folder == folder || each->source.folder == folder;
    if (each->number && is_in_folder && (!oldest || each->number < oldest->number)) oldest = each;
  }
  return oldest;
}

void folders_commit() {
  table->committed = table->latest;
  // The times of files come from this clock.
  clock_gettime(CLOCK_REALTIME_COARSE, &committed_at);
}

bool has_changed_since_commit(const struct stat *file) {
  return (file->st_ctim.tv_sec - committed_at.tv_sec) * 1e9 + (file->st_ctim.tv_nsec - committed_at.tv_nsec) >= 0;
}

void folders_sync(ino_t folder) {
  folders_commit();
  for (struct change *change; (change = find_oldest(folder));) {
    // A file that has moved to another folder is safe only when that one is synced.
    if (folder != ALL_FILES && change->target.folder != folder) change->source.folder = 0;
    else release(change);
    // Nobody can sync a folder that is gone for good.
    if (!change->number && S_ISDIR(change->target.mode) && change->target.inode & DELETED)
      folders_sync(change->target.inode);
  }
  if (folder == ALL_FILES) table->forgotten = 0;
}

void folders_sync_changed_by(pid_t process) {
  EACH_SLOT {
    if (!each->number || writers[each - table->changes] != process) continue;
    uint64_t target = each->target.folder, source = each->source.folder;
    folders_sync(target);
    if (source) folders_sync(source);
  }
}

static struct change *take_slot() {
  for (;;) {
    struct change *slot = nullptr;
    uint64_t kept_bytes = 0;
    EACH_SLOT {
      if (each->number) kept_bytes += each->kept_bytes;
      else slot = each;
    }
    if (!slot && table->used_slots < MAX_CHANGES) slot = &table->changes[table->used_slots++];
    if (slot && kept_bytes <= MAX_KEPT_BYTES) return slot;
    slot = find_oldest(ALL_FILES);
    table->forgotten = slot->number;
    release(slot);
  }
}

/** A name that a call has as an argument. If the name is outside of the data, `entry.folder` is 0 and `path` is empty. */
struct place {
  struct entry entry;
  uint64_t bytes, links;
  char path[PATH_MAX + NAME_MAX + 1];
};

static struct place find_place(const struct tracee *tracee, int base, uint64_t address) {
  struct place place = {};
  char path[PATH_MAX] = "", link[MAX_LINK];
  peek(tracee, address, path, sizeof path - 2);
  for (size_t end = strlen(path); end > 1 && path[end - 1] == '/';) path[--end] = '\0';
  char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
  if (strlen(name) > NAME_MAX || !name[0] || strcmp(name, ".") == 0 || strcmp(name, "..") == 0) return place;
  strcpy(place.entry.name, name);
  strcpy(name, ".");
  struct stat folder, file = {};
  int opened = open_as(tracee, base, path, link);
  const char *found = fstat(opened, &folder) == 0 ? path_in_data(link, &folder) : nullptr;
  fstatat(opened, place.entry.name, &file, AT_SYMLINK_NOFOLLOW);
  close(opened);
  if (found) snprintf(place.path, sizeof place.path, "%s/%s", found, place.entry.name);
  place.entry.folder = found ? folder.st_ino : 0;
  place.entry.inode = file.st_ino;
  place.entry.mode = file.st_mode;
  place.entry.owner = file.st_uid;
  place.bytes = file.st_blocks * 512;
  place.links = file.st_nlink;
  return place;
}

static void record(struct tracee *tracee, enum kind kind, const struct place *target, struct entry source) {
  if (!target->entry.folder) {
    if (target->links == 1) tracee->deleted_outside = target->entry.inode;
    return;
  }
  struct change *change = take_slot();
  uint64_t number = ++table->latest;
  bool keeps_file = target->entry.inode && !S_ISDIR(target->entry.mode);
  char kept[PATH_MAX + 128];
  strcpy(kept, kept_path(number));
  bool needs_copy = keeps_file && link(target->path, kept) < 0 && errno != ENOENT;
  if (needs_copy && !shadow_check(errno == EXDEV && shadow_copy_file(target->path, kept))) return;
  frees_inode = needs_copy && target->links == 1;
  *change = (struct change){0, kind, target->bytes, target->entry, source};
  __atomic_store_n(&change->number, number, __ATOMIC_SEQ_CST);
  writers[change - table->changes] = writer;
  running = change;
  tracee->is_changing_folder = true;
}

void folders_before_creation(struct tracee *tracee, int base, uint64_t path) {
  struct place place = find_place(tracee, base, path);
  if (!place.entry.inode) record(tracee, CREATION, &place, (struct entry){});
}

void folders_before_deletion(struct tracee *tracee, int base, uint64_t path) {
  struct place place = find_place(tracee, base, path);
  if (place.entry.inode) record(tracee, DELETION, &place, (struct entry){});
}

static bool is_exchange(const struct tracee *tracee) {
  return tracee->call == SYS_renameat2 && tracee->arguments[4] & RENAME_EXCHANGE;
}

void folders_before_rename(struct tracee *tracee, int from_base, uint64_t from, int to_base, uint64_t to) {
  struct place source = find_place(tracee, from_base, from), target = find_place(tracee, to_base, to);
  if (source.entry.inode == target.entry.inode) return;
  if (target.entry.folder || !is_exchange(tracee)) record(tracee, RENAME, &target, source.entry);
  if (source.entry.folder && !target.entry.folder) record(tracee, DELETION, &source, (struct entry){});
}

const char *renamed_path(const struct tracee *tracee) {
  static struct place target;
  if (tracee->call == SYS_rename) target = find_place(tracee, AT_FDCWD, tracee->arguments[1]);
  else if (tracee->call == SYS_renameat || tracee->call == SYS_renameat2) target = find_place(tracee, tracee->arguments[2], tracee->arguments[3]);
  else return nullptr;
  return target.entry.folder ? target.path : nullptr;
}

void folders_after_call(const struct tracee *tracee, int64_t result) {
  forget_outside_files();
  if (!running) return;
  bool is_folder = S_ISDIR(running->target.mode), is_rmdir = tracee->call == SYS_rmdir || tracee->call == SYS_unlinkat;
  if (result < 0) release(running);
  // An undo would bring the folder back without its files.
  else if (is_folder && running->kind == DELETION && !is_rmdir) shadow_problem = "has moved a folder out of its data";
  else if ((is_folder || frees_inode) && !is_exchange(tracee)) mark_deleted(running->target.inode, running->number);
  running = nullptr;
}
