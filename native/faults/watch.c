// What the three parts of the watch over unsynced changes share: unsynced.c, shadow.c and folders.c.
#include "watch.h"
#include "../base/node.h"

pid_t writer;

const char *unsynced_path(const char *name) {
  static char path[PATH_MAX + 128];
  snprintf(path, sizeof path, "%sunsynced/%s", own_folder, name);
  return path;
}
