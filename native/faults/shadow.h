#pragma once
#include "../base/system.h"

/** This says why the shadows are no longer right, or is nullptr. Once it is set, they must be deleted before any tracee continues. */
extern const char *shadow_problem;
/** Copies a file with its shadow. Returns false and sets errno when it cannot. */
bool shadow_copy_file(const char *from, const char *to);
/** Returns `has_succeeded`. The first failure becomes the `shadow_problem`, with the text of errno. */
bool shadow_check(bool has_succeeded);
/** Takes over the shadows that the node's last process has left. */
void shadow_continue_all();
bool has_shadow(const struct stat *file);
/** A file is OVERWRITTEN if only bytes have changed for which the disk already has blocks. */
enum file_state { UNCHANGED, OVERWRITTEN, REALLOCATED };
enum file_state shadow_state(const struct stat *file);
/** Saves the size of the file, and its content in this range of bytes. */
void shadow_before_change(const char *link, const struct stat *file, uint64_t from, uint64_t to);
/** Saves all of a file that is about to be writable through a mapping. */
void shadow_before_mapping(const char *link, const struct stat *file);
/** Notes that the pages with this range of bytes are on the disk. */
void shadow_sync(ino_t inode, uint64_t from, uint64_t to);
/** Does the same for each whole file that this process was the last to change. */
void shadow_sync_changed_by(pid_t process);
/** Deletes the shadows of deleted files. If there are many shadows, it also deletes those of synced files. */
void shadow_delete_unused();
void shadow_delete_all();
