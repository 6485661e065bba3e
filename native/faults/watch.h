#pragma once
#include "../base/system.h"

/** This stands for an inode where a sync is for all files or all folders. */
#define ALL_FILES ((ino_t)-1)
/** This is the process whose call is being noted. */
extern pid_t writer;
/** Returns the path of a file in the folder of the watch. The path is valid until the next call. */
const char *unsynced_path(const char *name);
