// Keeps a shadow of each file with unsynced changes: the size that it has on the disk, and the pages that are different there.
// runtime/host/shadows.ts writes the shadows back after a power loss.
//
// The tracer may be killed between any two of its own calls. So a page is written before its mark, and marks before the header.
#include "shadow.h"
#include "../base/paths.h"
#include "watch.h"
#include <sys/sendfile.h>
#include <sys/statvfs.h>

/** A shadow takes up to three descriptors. Half of the shadows may belong to the deleted files that folders.c keeps. */
#define MAX_SHADOWS 8192
/** Up to this number, a synced file keeps its shadow for its next write, because creating one is costly. */
#define FEW_SHADOWS 64
/** This bounds the pages and marks of all shadows together. */
#define MAX_BYTES (512 << 20)
/** A shadow has this size while its file has no unsynced change. */
#define CLEAN UINT64_MAX

/** The index of a shadow is named "DEVICE-INODE". It has this header, and then a mark of one byte for each page. */
struct header {
  double opened_at, size, is_mapped, shortest;
};
/** A SAVED page is in the image, "DEVICE-INODE.pages", at its own offset. An UNSAVED page is unchanged. In a mapped file it is all zeros. */
enum mark { UNSAVED, SAVED, ZEROS };

static struct shadow {
  dev_t device;
  ino_t inode;
  /** The open file keeps its inode from being reused. The image is -1 until it is needed. */
  int file, index, image;
  double opened_at;
  /** This process was the last to change the file. It is 0 if that was before this tracer started. */
  pid_t writer;
  /** `size` is the file's size on the disk, and `shortest` the smallest size that the file has had since. */
  uint64_t size, shortest;
  /** Any page of a mapped file may change without a call, so all its pages are saved. */
  bool is_mapped;
  /** The file was opened with O_TMPFILE and had no name, but may get one. */
  bool was_nameless;
  uint8_t *marks;
  uint64_t mark_count, marked_pages;
} shadows[MAX_SHADOWS];
static int shadow_count;
static uint64_t used_bytes;
const char *shadow_problem;

static const char TOO_MUCH[] = "has more than 512 MiB that it has mapped, or overwritten without a sync";

static uint64_t smaller(uint64_t one, uint64_t other) { return one < other ? one : other; }
static uint64_t pages_in(uint64_t bytes) { return bytes / PAGE_BYTES + (bytes % PAGE_BYTES != 0); }

bool shadow_check(bool has_succeeded) {
  static char text[128];
  if (has_succeeded || shadow_problem) return has_succeeded;
  snprintf(text, sizeof text, "has a file of which the tracer could not keep a copy (%s)", strerror(errno));
  shadow_problem = text;
  return false;
}

static bool reserve(uint64_t bytes) {
  if (used_bytes + bytes > MAX_BYTES) shadow_problem = TOO_MUCH;
  else used_bytes += bytes;
  return !shadow_problem;
}

static const char *path_of(const struct shadow *shadow, const char *ending) {
  char name[64];
  snprintf(name, sizeof name, "%lu-%lu%s", shadow->device, shadow->inode, ending);
  return unsynced_path(name);
}

static void write_header(const struct shadow *shadow) {
  double size = shadow->size == CLEAN ? -1.0 : shadow->size;
  struct header header = {shadow->opened_at, size, shadow->is_mapped, shadow->shortest};
  if (!shadow_problem) shadow_check(pwrite(shadow->index, &header, sizeof header, 0) == sizeof header);
}

static enum mark mark_of(const struct shadow *shadow, uint64_t page) { return page < shadow->mark_count ? shadow->marks[page] : UNSAVED; }

static void set_mark(struct shadow *shadow, uint64_t page, uint8_t mark) {
  enum mark former = mark_of(shadow, page);
  if (mark == former || shadow_problem) return;
  if (page >= shadow->mark_count) {
    uint64_t added = page + PAGE_BYTES - shadow->mark_count;
    uint8_t *marks = reserve(added) ? realloc(shadow->marks, shadow->mark_count + added) : nullptr;
    if (!shadow_check(marks)) return;
    memset(marks + shadow->mark_count, UNSAVED, added);
    shadow->marks = marks;
    shadow->mark_count += added;
  }
  if (former == UNSAVED && !reserve(PAGE_BYTES)) return;
  if (mark == UNSAVED) used_bytes -= PAGE_BYTES;
  shadow->marked_pages += (former == UNSAVED) - (mark == UNSAVED);
  shadow->marks[page] = mark;
  shadow_check(pwrite(shadow->index, &mark, 1, sizeof(struct header) + page) == 1);
}

static void unmark(struct shadow *shadow, uint64_t first, uint64_t end) {
  for (uint64_t page = first; page < smaller(end, shadow->mark_count); page++) set_mark(shadow, page, UNSAVED);
}

static void free_marks(struct shadow *shadow) {
  used_bytes -= shadow->mark_count + shadow->marked_pages * PAGE_BYTES;
  free(shadow->marks);
  shadow->marks = nullptr;
  shadow->mark_count = shadow->marked_pages = 0;
}

/** Saves the present content of the page as what the disk has. */
static void copy_page(struct shadow *shadow, uint64_t page) {
  static const char zeros[PAGE_BYTES];
  char content[PAGE_BYTES] = {}, saved[PAGE_BYTES];
  off_t offset = page * PAGE_BYTES;
  if (shadow_problem || !shadow_check(pread(shadow->file, content, PAGE_BYTES, offset) >= 0)) return;
  if (memcmp(content, zeros, PAGE_BYTES) == 0) {
    set_mark(shadow, page, shadow->is_mapped ? UNSAVED : ZEROS);
    return;
  }
  if (shadow->image < 0) shadow->image = open(path_of(shadow, ".pages"), O_RDWR | O_CREAT | O_TRUNC, 0600);
  bool is_same = mark_of(shadow, page) == SAVED && pread(shadow->image, saved, PAGE_BYTES, offset) == PAGE_BYTES &&
                 memcmp(content, saved, PAGE_BYTES) == 0;
  if (!is_same && shadow_check(shadow->image >= 0 && pwrite(shadow->image, content, PAGE_BYTES, offset) == PAGE_BYTES))
    set_mark(shadow, page, SAVED);
}

static void save_page(struct shadow *shadow, uint64_t page) {
  if (mark_of(shadow, page) == UNSAVED) copy_page(shadow, page);
}

static void mark_zeros(struct shadow *shadow, uint64_t page) { set_mark(shadow, page, ZEROS); }

/** Visits the pages from `page` to before `end`. It skips the holes of the file, because a database may map a terabyte of them. */
static void each_data_page(struct shadow *shadow, uint64_t page, uint64_t end, void (*visit)(struct shadow *, uint64_t page)) {
  while (page < end && !shadow_problem) {
    off_t data = lseek(shadow->file, page * PAGE_BYTES, SEEK_DATA);
    off_t hole = data < 0 ? -1 : lseek(shadow->file, data, SEEK_HOLE);
    if (hole < 0) {
      shadow_check(errno == ENXIO);
      return;
    }
    for (page = data / PAGE_BYTES; page < smaller(end, pages_in(hole)) && !shadow_problem; page++) visit(shadow, page);
  }
}

static void delete_shadow(struct shadow *shadow) {
  // With a stale shadow, a power loss would undo what is synced. So the tracer ends instead, and the tracees end with it.
  if (unlink(path_of(shadow, "")) < 0 && errno != ENOENT) fail("the shadow of a file cannot be deleted");
  unlink(path_of(shadow, ".pages"));
  close(shadow->file);
  close(shadow->index);
  close(shadow->image);
  free_marks(shadow);
  *shadow = shadows[--shadow_count];
}

void shadow_delete_all() {
  while (shadow_count > 0) delete_shadow(&shadows[shadow_count - 1]);
  used_bytes = 0;
  shadow_problem = nullptr;
}

static bool is_deleted(const struct shadow *shadow) {
  struct stat file;
  if (fstat(shadow->file, &file) < 0 || file.st_nlink > 0) return false;
  // A file from O_TMPFILE may still get a name while it is open for writing, and the kernel then refuses this lease.
  // A lease that is granted ends when the shadow is deleted.
  return !shadow->was_nameless || fcntl(shadow->file, F_SETLEASE, F_RDLCK) == 0 || errno != EAGAIN;
}

void shadow_delete_unused() {
  for (int index = shadow_count - 1; index >= 0; index--)
    if ((shadows[index].size == CLEAN && shadow_count > FEW_SHADOWS) || is_deleted(&shadows[index]))
      delete_shadow(&shadows[index]);
}

static struct shadow *find(const struct stat *file) {
  for (struct shadow *shadow = shadows; shadow < shadows + shadow_count; shadow++)
    if (shadow->inode == file->st_ino && shadow->device == file->st_dev) return shadow;
  return nullptr;
}

bool has_shadow(const struct stat *file) { return find(file); }

enum file_state shadow_state(const struct stat *file) {
  const struct shadow *shadow = find(file);
  if (!shadow || shadow->size == CLEAN) return UNCHANGED;
  bool may_fill_hole = shadow->is_mapped || (shadow->marks && memchr(shadow->marks, ZEROS, shadow->mark_count));
  bool was_resized = shadow->size != (uint64_t)file->st_size || shadow->shortest < shadow->size;
  return may_fill_hole || was_resized ? REALLOCATED : OVERWRITTEN;
}

/** Returns whether the file was created after that time. It has then only reused the inode of a file that had a shadow. */
static bool is_younger(const char *path, double time) {
  struct statx file = {};
  statx(AT_FDCWD, path, 0, STATX_BTIME, &file);
  return file.stx_btime.tv_sec * 1e3 + file.stx_btime.tv_nsec / 1000000 > time;
}

/** Takes over the shadow of a file, if there is one. Returns true after a failure, which ends the walk over the data. */
static bool continue_shadow(const char *path, const struct stat *file) {
  if (!S_ISREG(file->st_mode) || find(file) || !shadow_check(shadow_count < MAX_SHADOWS)) return false;
  struct shadow *shadow = &shadows[shadow_count];
  *shadow = (struct shadow){.device = file->st_dev, .inode = file->st_ino, .size = CLEAN};
  shadow->index = open(path_of(shadow, ""), O_RDWR);
  if (shadow->index < 0) return !shadow_check(errno == ENOENT);
  shadow_count++;
  shadow->image = open(path_of(shadow, ".pages"), O_RDWR);
  shadow->file = open(path, O_RDONLY);
  struct header header;
  bool is_complete = read(shadow->index, &header, sizeof header) == sizeof header;
  if (!is_complete || header.size < 0 || is_younger(path, header.opened_at)) {
    delete_shadow(shadow);
    return false;
  }
  shadow->opened_at = header.opened_at;
  shadow->size = header.size;
  shadow->shortest = header.shortest;
  shadow->is_mapped = header.is_mapped;
  uint8_t marks[PAGE_BYTES];
  for (ssize_t count, first = 0; (count = read(shadow->index, marks, sizeof marks)) > 0; first += count)
    for (ssize_t index = 0; index < count; index++) set_mark(shadow, first + index, marks[index]);
  return !shadow_check(shadow->file >= 0);
}

void shadow_continue_all() { each_data_file(continue_shadow); }

static bool copy_bytes(int source, const char *path) {
  int copy = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
  ssize_t count;
  for (off_t at = 0; (count = sendfile(copy, source, &at, MAX_BYTES)) > 0;) {}
  close(copy);
  return count == 0;
}

bool shadow_copy_file(const char *from, const char *to) {
  struct stat file, copy;
  char text[PATH_MAX] = "";
  if (readlink(from, text, sizeof text - 1) > 0) return symlink(text, to) == 0;
  // A socket or a pipe has no content to bring back.
  if (lstat(from, &file) < 0 || !S_ISREG(file.st_mode)) return true;
  int source = open(from, O_RDONLY);
  errno = EFBIG;
  bool is_copied = file.st_size <= MAX_BYTES && copy_bytes(source, to) && stat(to, &copy) == 0;
  close(source);
  if (!is_copied || chmod(to, file.st_mode) < 0 || (getuid() == 0 && chown(to, file.st_uid, file.st_gid) < 0)) return false;
  if (shadow_state(&file) == UNCHANGED) return true;
  if (shadow_count == MAX_SHADOWS || used_bytes > MAX_BYTES / 2) shadow_delete_unused();
  struct shadow twin = *find(&file);
  twin.device = copy.st_dev;
  twin.inode = copy.st_ino;
  twin.opened_at = now_ms();
  if (twin.image >= 0 && !copy_bytes(twin.image, path_of(&twin, ".pages"))) return false;
  twin.index = open(path_of(&twin, ""), O_WRONLY | O_CREAT | O_TRUNC, 0600);
  if (twin.marks) shadow_check(pwrite(twin.index, twin.marks, twin.mark_count, sizeof(struct header)) == (ssize_t)twin.mark_count);
  write_header(&twin);
  close(twin.index);
  return !continue_shadow(to, &copy);
}

/** Tells a file from O_TMPFILE, which the kernel calls "#INODE", from a deleted one, which can never get a name again. */
static bool may_get_name(const char *link) {
  char path[PATH_MAX] = "";
  const char *name = readlink(link, path, sizeof path - 1) > 0 ? strrchr(path, '/') : nullptr;
  return name && name[1] == '#';
}

/** Creates the shadow of a file. Returns nullptr for a file that needs none, and after a failure. */
static struct shadow *add_shadow(const char *link, const struct stat *file) {
  if (shadow_count == MAX_SHADOWS || used_bytes > MAX_BYTES / 2) shadow_delete_unused();
  if (shadow_count == MAX_SHADOWS) shadow_problem = "has more than 4096 files with unsynced changes";
  if (shadow_problem || (file->st_nlink == 0 && !may_get_name(link))) return nullptr;
  int opened = open(link, O_RDONLY | O_NONBLOCK);
  struct stat same;
  struct statvfs disk;
  // The descriptor may have been closed meanwhile, or its process killed.
  if (opened < 0) shadow_check(errno == ENOENT || stat(link, &same) < 0);
  if (fstat(opened, &same) < 0 || same.st_ino != file->st_ino || fstatvfs(opened, &disk) < 0 || disk.f_flag & ST_SYNCHRONOUS) {
    close(opened);
    return nullptr;
  }
  struct shadow *shadow = &shadows[shadow_count++];
  *shadow = (struct shadow){.device = file->st_dev, .inode = file->st_ino, .file = opened, .image = -1, .opened_at = now_ms(), .size = CLEAN};
  shadow->was_nameless = file->st_nlink == 0;
  shadow->index = open(path_of(shadow, ""), O_WRONLY | O_CREAT | O_TRUNC, 0600);
  return shadow_check(shadow->index >= 0) ? shadow : nullptr;
}

/** Returns the shadow of a file that is about to change, or nullptr. */
static struct shadow *begin_change(const char *link, const struct stat *file) {
  struct shadow *shadow = find(file) ?: add_shadow(link, file);
  if (!shadow) return nullptr;
  shadow->writer = writer;
  if (shadow->size != CLEAN && shadow->shortest <= (uint64_t)file->st_size) return shadow;
  if (shadow->size == CLEAN) shadow->size = file->st_size;
  shadow->shortest = file->st_size;
  write_header(shadow);
  return shadow;
}

void shadow_before_change(const char *link, const struct stat *file, uint64_t from, uint64_t to) {
  struct shadow *shadow = begin_change(link, file);
  if (!shadow || shadow->is_mapped) return;
  to = smaller(to, shadow->size);
  if (from >= to) return;
  if (to - from > MAX_BYTES) shadow_problem = TOO_MUCH;
  for (uint64_t page = from / PAGE_BYTES; page < pages_in(to) && !shadow_problem; page++) save_page(shadow, page);
}

void shadow_before_mapping(const char *link, const struct stat *file) {
  struct shadow *shadow = begin_change(link, file);
  if (!shadow || shadow->is_mapped) return;
  shadow->is_mapped = true;
  each_data_page(shadow, 0, pages_in(shadow->size), save_page);
  write_header(shadow);
}

static void make_clean(struct shadow *shadow) {
  shadow->size = CLEAN;
  write_header(shadow);
  if (shadow->mark_count == 0 || shadow_problem) return;
  shadow_check(ftruncate(shadow->index, sizeof(struct header)) == 0 && (shadow->image < 0 || ftruncate(shadow->image, 0) == 0));
  free_marks(shadow);
}

/** Notes that a truncation to this size is on the disk. */
static void cut(struct shadow *shadow, uint64_t size) {
  if (size >= shadow->size) return;
  shadow->size = size;
  write_header(shadow);
  unmark(shadow, pages_in(size), UINT64_MAX);
  if (shadow->image >= 0 && !shadow_problem) shadow_check(ftruncate(shadow->image, size) == 0);
}

/** A sync of a range also saves the size of the file, and so its truncations. What was appended outside of the range becomes zeros. */
static void sync_range(struct shadow *shadow, uint64_t from, uint64_t to) {
  struct stat file;
  if (shadow->size == CLEAN || !shadow_check(fstat(shadow->file, &file) == 0)) return;
  uint64_t size = file.st_size, first = from / PAGE_BYTES, end = smaller(pages_in(to), pages_in(size));
  if (!shadow->is_mapped && first == 0 && end == pages_in(size)) {
    make_clean(shadow);
    return;
  }
  cut(shadow, smaller(shadow->shortest, size));
  if (shadow->is_mapped) {
    for (uint64_t page = first; page < smaller(end, shadow->mark_count); page++)
      if (shadow->marks[page] != UNSAVED) copy_page(shadow, page);
    each_data_page(shadow, first, end, save_page);
  } else {
    uint64_t appended = pages_in(shadow->size);
    each_data_page(shadow, appended, smaller(first, end), mark_zeros);
    each_data_page(shadow, end > appended ? end : appended, pages_in(size), mark_zeros);
    unmark(shadow, first, end);
  }
  shadow->size = shadow->shortest = size;
  if (shadow->is_mapped || shadow->marked_pages > 0) write_header(shadow);
  else make_clean(shadow);
}

void shadow_sync(ino_t inode, uint64_t from, uint64_t to) {
  for (struct shadow *shadow = shadows; shadow < shadows + shadow_count; shadow++)
    if (inode == ALL_FILES || inode == shadow->inode) sync_range(shadow, from, to);
}

void shadow_sync_changed_by(pid_t process) {
  for (struct shadow *shadow = shadows; shadow < shadows + shadow_count; shadow++)
    if (shadow->writer == process) sync_range(shadow, 0, UINT64_MAX);
}
