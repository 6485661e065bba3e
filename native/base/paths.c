// Finds out which file a call means, and whether it belongs to the node's data. A process may reach the data through
// symbolic links, hard links and bind mounts, so a file whose path is outside of the data is also searched by its inode.
#include "paths.h"
#include "node.h"
#include <dirent.h>

#define REMEMBERED_FILES 256
#define MAX_ROOTS 256
/** The kernel's headers of older systems lack these values. */
enum { RESOLVE_IN_ROOT = 0x10, WITH_MOUNT = 0x1000 };

/** Reads through /proc, which a tracer may do even where Docker's filter forbids `process_vm_readv`. */
static ssize_t read_memory_file(const struct tracee *tracee, uint64_t address, void *target, size_t size) {
  char path[MAX_LINK];
  snprintf(path, sizeof path, "/proc/%d/mem", tracee->thread);
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return -1;
  ssize_t count = pread(file, target, size, address);
  close(file);
  return count;
}

void peek(const struct tracee *tracee, uint64_t address, void *target, size_t size) {
  struct iovec own = {target, size}, other = {(void *)address, size};
  ssize_t count = process_vm_readv(tracee->thread, &own, 1, &other, 1, 0);
  if (count < 0 && (errno == EPERM || errno == ENOSYS)) count = read_memory_file(tracee, address, target, size);
  if (count < 0) count = 0;
  memset((char *)target + count, 0, size - count);
}

int open_as(const struct tracee *tracee, int folder, const char *path, char link[static MAX_LINK]) {
  static const char self[] = "/proc/self/";
  bool is_own = starts_with(path, self), is_absolute = !is_own && path[0] == '/';
  const char *start = is_own ? "/proc/%d" : is_absolute ? "/proc/%d/root" : folder == AT_FDCWD ? "/proc/%d/cwd" : "/proc/%d/fd/%d";
  snprintf(link, MAX_LINK, start, tracee->thread, folder);
  uint64_t how[] = {O_PATH, 0, RESOLVE_IN_ROOT};
  int base = open(link, O_PATH), file = is_absolute ? syscall(OPENAT2, base, path, how, sizeof how) : -1;
  if (file < 0) file = openat(base, is_own ? path + strlen(self) : path, O_PATH);
  close(base);
  snprintf(link, MAX_LINK, "/proc/self/fd/%d", file);
  return file;
}

bool each_mapping(const struct tracee *tracee, uint64_t address, uint64_t length, mapping_visitor *visit) {
  char line[PATH_MAX + 128], rights[5];
  snprintf(line, sizeof line, "/proc/%d/maps", tracee->thread);
  FILE *maps = fopen(line, "r");
  if (!maps) return false;
  uint64_t last = address + length, start, end, offset, inode;
  for (int path_at; fgets(line, sizeof line, maps);) {
    if (sscanf(line, "%lx-%lx %4s %lx %*s %lu %n", &start, &end, rights, &offset, &inode, &path_at) != 5) continue;
    if (start >= last) break;
    if (end <= address || rights[3] != 's' || line[path_at] != '/') continue;
    line[strcspn(line, "\n")] = '\0';
    uint64_t from = offset + (address > start ? address - start : 0), to = offset + (last < end ? last : end) - start;
    visit(tracee, (struct mapping){line + path_at, inode, from, to, rights[1] == 'w'});
  }
  fclose(maps);
  return true;
}

/** The data consists of the data folder and of the paths that requests have added. The list ends with nullptr. */
static const char *roots[MAX_ROOTS + 1] = {data_folder};
#define EACH_ROOT for (const char **root = roots; *root; root++)

/** "data PATH" adds a folder or a file to the data. It has no symbolic links, and need not exist yet. */
const char *data_request(const char *path) {
  static int count = 1;
  return path[0] == '/' && count < MAX_ROOTS && (roots[count++] = strdup(path)) ? nullptr : "invalid or too many data paths";
}

/** Visits a file or a folder with all below it, and overwrites `path` meanwhile. The `nftw` of musl would give up at a file that the client has just deleted. */
static bool walk(char path[static PATH_MAX], bool (*visit)(const char *path, const struct stat *file)) {
  struct stat file;
  if (lstat(path, &file) < 0) return false;
  bool is_done = visit(path, &file);
  DIR *folder = !is_done && S_ISDIR(file.st_mode) ? opendir(path) : nullptr;
  int length = strlen(path), room = PATH_MAX - length;
  for (struct dirent *entry; folder && !is_done && (entry = readdir(folder));) {
    if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0) continue;
    is_done = snprintf(path + length, room, "/%s", entry->d_name) < room && walk(path, visit);
  }
  if (folder) closedir(folder);
  return is_done;
}

void each_data_file(bool (*visit)(const char *path, const struct stat *file)) {
  char path[PATH_MAX];
  EACH_ROOT {
    int length = strlen(*root);
    snprintf(path, sizeof path, "%.*s", length - (length > 1 && (*root)[length - 1] == '/'), *root);
    if (walk(path, visit)) return;
  }
}

static bool is_within(const char *path, const char *folder) {
  size_t length = strlen(folder);
  if (length > 0 && folder[length - 1] == '/') length--;
  return strncmp(path, folder, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

/** These are the results of recent searches by inode. The path is empty for a file outside of the data. */
static struct search {
  struct stat file;
  char path[PATH_MAX];
} searches[REMEMBERED_FILES], *search;

static bool is_same(const struct stat *one, const struct stat *other) {
  return one->st_ino == other->st_ino && one->st_dev == other->st_dev;
}

static bool take_if_sought(const char *path, const struct stat *file) {
  return is_same(file, &search->file) && !is_within(path, own_folder) && snprintf(search->path, PATH_MAX, "%s", path);
}

void forget_outside_files() {
  for (struct search *each = searches; search && each < searches + REMEMBERED_FILES; each++)
    if (!each->path[0]) each->file.st_ino = 0;
}

/** Returns the id of the mount that has the file. Before Linux 5.8 it returns 0. */
static uint64_t mount_of(const char *path) {
  // This is the kernel's struct statx. That of musl lacks the field for the mount.
  struct { uint32_t mask; uint64_t before[17], mount, after[13]; } file;
  return syscall(SYS_statx, AT_FDCWD, path, 0, WITH_MOUNT, &file) == 0 && file.mask & WITH_MOUNT ? file.mount : 0;
}

bool is_beside_data(const struct stat *file) {
  struct stat data;
  EACH_ROOT if (stat(*root, &data) == 0 && data.st_dev == file->st_dev) return true;
  return false;
}

static bool may_have_other_path(const char *link, const struct stat *file) {
  if (!is_beside_data(file)) return false;
  uint64_t mount = mount_of(link);
  return mount == 0 || mount != mount_of(data_folder) || (S_ISREG(file->st_mode) && file->st_nlink > 1);
}

const char *path_in_data(const char *link, const struct stat *file) {
  static char path[PATH_MAX];
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 0) return nullptr;
  path[length] = '\0';
  EACH_ROOT if (is_within(path, *root)) return is_within(path, own_folder) ? nullptr : path;
  if (!may_have_other_path(link, file)) return nullptr;
  search = &searches[file->st_ino % REMEMBERED_FILES];
  struct stat found;
  bool has_moved = search->path[0] && (lstat(search->path, &found) < 0 || !is_same(&found, file));
  if (has_moved || !is_same(&search->file, file)) {
    *search = (struct search){.file = *file};
    each_data_file(take_if_sought);
  }
  return search->path[0] ? search->path : nullptr;
}

const char *data_path_of(const char *link) {
  struct stat file;
  return stat(link, &file) == 0 && (S_ISREG(file.st_mode) || S_ISDIR(file.st_mode)) ? path_in_data(link, &file) : nullptr;
}

const char *relative_to_data(const char *path) {
  EACH_ROOT {
    if (!is_within(path, *root)) continue;
    const char *rest = path + strnlen(path, strlen(*root));
    return rest[strspn(rest, "/")] ? rest + strspn(rest, "/") : ".";
  }
  return path;
}
