// Makes the disk of a node full, slow or failing: delays or fails the calls that write or sync a file in its data folder.
#include "disk.h"
#include "../base/node.h"
#include <sys/mman.h>

static double until, delay_ms, error_share;
static int is_full;

/** "disk UNTIL IS_FULL DELAY_MS ERROR_SHARE". An end in the past ends the fault. */
const char *disk_request(const char *arguments) {
  if (until == 0) srand48(getpid() ^ (long)now_ms());
  if (sscanf(arguments, "%lf %d %lf %lf", &until, &is_full, &delay_ms, &error_share) != 4) return "bad request";
  const char *reason = trace_for(FOR_DISK, until > now_ms());
  // A fault that was refused must not begin later, when another fault attaches the tracer.
  if (reason) until = 0;
  return reason;
}

double disk_step() {
  if (until > now_ms()) return until;
  if (until != 0) trace_for(FOR_DISK, false);
  until = 0;
  return INFINITY;
}

enum access access_of(const struct tracee *tracee, char link[static MAX_LINK]) {
  enum access access = WRITES;
  int place = 0;
  switch (tracee->call) {
  case SYS_write:
  case SYS_writev:
  case SYS_pwrite64:
  case SYS_pwritev:
  case SYS_pwritev2:
  case SYS_sendfile:
  case SYS_fallocate:
    break;
  case SYS_copy_file_range:
  case SYS_splice:
    place = 2;
    break;
  case SYS_fsync:
  case SYS_fdatasync:
  case SYS_sync_file_range:
    access = SYNCS;
    break;
  default:
    return OTHER;
  }
  snprintf(link, MAX_LINK, "/proc/%d/fd/%d", tracee->thread, (int)tracee->arguments[place]);
  return access;
}

static bool maps_data;

static void note_mapping(const struct tracee *tracee, struct mapping mapping) {
  char link[MAX_LINK];
  int file = open_as(tracee, AT_FDCWD, mapping.path, link);
  maps_data |= data_path_of(link) != nullptr;
  close(file);
}

static bool syncs_mapped_data(const struct tracee *tracee) {
  maps_data = false;
  if (tracee->call == SYS_msync && tracee->arguments[2] & MS_SYNC) each_mapping(tracee, tracee->arguments[0], tracee->arguments[1], note_mapping);
  return maps_data;
}

void disk_on_entry(struct tracee *tracee) {
  if (until <= 0) return;
  char link[MAX_LINK];
  enum access access = access_of(tracee, link);
  if (access == OTHER ? !syncs_mapped_data(tracee) : !data_path_of(link)) return;
  tracee->error = is_full && access == WRITES ? ENOSPC : drand48() < error_share ? EIO : 0;
  if (tracee->error) counters->failed_calls++;
  if (delay_ms == 0) return;
  tracee->held_until = now_ms() + delay_ms;
  counters->delayed_calls++;
}
