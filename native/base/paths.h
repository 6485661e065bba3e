// A "link" is a symbolic link in /proc that leads to an open file, such as /proc/THREAD/fd/DESCRIPTOR.
#pragma once
#include "tracees.h"

/** This many characters are enough for a link. */
#define MAX_LINK 48
/** Copies memory of the tracee. The bytes that cannot be read become 0. */
void peek(const struct tracee *tracee, uint64_t address, void *target, size_t size);
/** Opens a path as the tracee's `openat` would. Returns the descriptor, and sets `link` to the descriptor's link. */
int open_as(const struct tracee *tracee, int folder, const char *path, char link[static MAX_LINK]);
/** A part of a file that is mapped as shared. */
struct mapping {
  const char *path;
  ino_t inode;
  uint64_t from, to;
  bool is_writable;
};
typedef void mapping_visitor(const struct tracee *tracee, struct mapping mapping);
/** Visits the shared mappings that the thread has at these addresses. Returns false and sets errno when it cannot. */
bool each_mapping(const struct tracee *tracee, uint64_t address, uint64_t length, mapping_visitor *visit);
const char *data_request(const char *path);
/** Visits all files and folders of the data, until `visit` returns true. */
void each_data_file(bool (*visit)(const char *path, const struct stat *file));
/** Returns the path in the data of the file to which a link leads, or nullptr if it is outside. The path is valid until the next call. */
const char *path_in_data(const char *link, const struct stat *file);
/** Does the same without a `stat` at hand. It returns nullptr for anything but a regular file or a folder. */
const char *data_path_of(const char *link);
/** Returns the part of such a path below its data folder, or `.` for that folder itself. */
const char *relative_to_data(const char *path);
/** Returns whether the file is on the same file system as a data folder. */
bool is_beside_data(const struct stat *file);
/** Forgets which inodes were not found in the data, because a change of a folder may have brought them there. */
void forget_outside_files();
