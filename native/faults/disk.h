#pragma once
#include "../base/paths.h"

const char *disk_request(const char *arguments);
double disk_step();
enum access { OTHER, WRITES, SYNCS };
/** Returns what the tracee's call does to a file. Unless that is OTHER, it sets `link` to the file's link in /proc. */
enum access access_of(const struct tracee *tracee, char link[static MAX_LINK]);
/** Decides whether the call waits, and whether it fails. */
void disk_on_entry(struct tracee *tracee);
