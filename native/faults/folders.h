#pragma once
#include "../base/tracees.h"

/** Opens the table of changes, or continues the table of the node's last process. Returns false and sets errno when it cannot. */
bool folders_open();
void folders_close();
/** These three take each path as the tracee has passed it: as the descriptor of a folder, and the address of a string. */
void folders_before_creation(struct tracee *tracee, int base, uint64_t path);
void folders_before_deletion(struct tracee *tracee, int base, uint64_t path);
void folders_before_rename(struct tracee *tracee, int from_base, uint64_t from, int to_base, uint64_t to);
/** Returns the new path if the tracee's call is a rename into the data, and otherwise nullptr. The path is valid until the next call. */
const char *renamed_path(const struct tracee *tracee);
void folders_after_call(const struct tracee *tracee, int64_t result);
/** Notes that a file system with a journal would now have all earlier changes on its disk. */
void folders_commit();
bool has_changed_since_commit(const struct stat *file);
/** Notes that the changes of this folder are on the disk. */
void folders_sync(ino_t folder);
/** Does the same for each folder that this process has changed. */
void folders_sync_changed_by(pid_t process);
