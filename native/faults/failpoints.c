// Holds all threads of a client at a write, a sync or a rename, so that a fault hits it exactly there. While writes are watched, it also
// counts those calls, from which a search learns the crash points (ADR 20). At a function it holds only the thread that got there.
#include "failpoints.h"
#include "../base/node.h"
#include "../base/paths.h"
#include "breakpoints.h"
#include "disk.h"
#include "filter.h"
#include "folders.h"
#include <ctype.h>
#include <fnmatch.h>

#define MAX_COUNTED 256
#define MAX_PATTERN 256

/** The calls are in the order of api/experiment/failpoints.ts. */
enum disk_call { NO_CALL = -1, WRITE, SYNC, RENAME };

static struct failpoint {
  /** The failpoint ends at this time if it has not been reached. A free slot has 0. */
  double until;
  int call, is_after, phase;
  /** This counts the matching calls down. The failpoint holds the client at the call that brings it to 0. */
  int calls_left;
  double hold_ms, held_until;
  /** The failpoint holds only this thread. With 0 it holds all threads. */
  pid_t thread;
  char pattern[MAX_PATTERN], file[MAX_PATTERN];
} failpoints[MAX_FAILPOINTS];
#define EACH_FAILPOINT for (struct failpoint *each = failpoints; each < failpoints + MAX_FAILPOINTS; each++)

/** The counts of calls are in a shared mapping of a file, which outlasts the processes. runtime/host/failpoints.ts reads it. */
static struct counted {
  /** A client enters a phase many times. `visits` counts in how many of those times it made the call. */
  double count, phase, call, visits, last_visit;
  char pattern[MAX_PATTERN];
} *counted;

static double phase_began;
static bool awaits_call;

/** "phase NUMBER" says that the client begins this phase. */
const char *phase_request(const char *arguments) {
  enum phase given = atoi(arguments);
  if (given < STARTING || given > STOPPING) return "bad request";
  bool has_changed = given != phase;
  phase = given;
  breakpoints_on_phase(has_changed);
  phase_began = now_ms();
  return nullptr;
}

/** Traces the client for as long as a failpoint needs that. */
static const char *update_tracing() {
  bool is_armed = awaits_call = false;
  EACH_FAILPOINT {
    is_armed |= each->until != 0;
    awaits_call |= each->until != 0 && each->call != NO_CALL;
  }
  return trace_for(FOR_HOLD, is_armed) ?: trace_for(FOR_FAILPOINT, awaits_call);
}

/** "failpoint SLOT UNTIL HOLD_MS CALL IS_AFTER OCCURRENCE PHASE PATTERN". An end in the past removes it, and ends its hold. */
const char *failpoint_request(const char *arguments) {
  struct failpoint given = {};
  unsigned slot;
  int length = 0;
  sscanf(arguments, "%u %lf %lf %d %d %d %d %n", &slot, &given.until, &given.hold_ms, &given.call, &given.is_after,
         &given.calls_left, &given.phase, &length);
  if (length == 0 || slot >= MAX_FAILPOINTS || strlen(arguments + length) >= MAX_PATTERN) return "bad request";
  strcpy(given.pattern, arguments + length);
  breakpoints_forget(slot);
  failpoints[slot] = given.until > now_ms() ? given : (struct failpoint){};
  const char *reason = update_tracing();
  if (reason) failpoints[slot].until = 0;
  return reason;
}

static void hold(struct failpoint *failpoint) {
  if (failpoint->until == 0 || failpoint->held_until != 0) return;
  failpoint->held_until = now_ms() + failpoint->hold_ms;
  if (!failpoint->thread) trace_interrupt_client();
  send_notice("held %d %s", (int)(failpoint - failpoints), failpoint->file);
}

/** "hold SLOT" sets off a failpoint that waits for no call. */
const char *hold_request(const char *arguments) {
  unsigned slot = atoi(arguments);
  if (slot >= MAX_FAILPOINTS) return "bad request";
  hold(&failpoints[slot]);
  return nullptr;
}

double failpoint_hold_end(const struct tracee *tracee) {
  double end = 0;
  EACH_FAILPOINT if (each->held_until > end && (!each->thread || each->thread == tracee->thread)) end = each->held_until;
  return end;
}

static bool is_due(const struct failpoint *failpoint, enum disk_call call) {
  return failpoint->calls_left > 0 && failpoint->call == call && (failpoint->phase == ANY_PHASE || failpoint->phase == phase);
}

double code_step() {
  unsigned slots = 0;
  EACH_FAILPOINT if (is_due(each, NO_CALL)) slots |= 1 << (each - failpoints);
  breakpoints_set_wanted(slots);
  return INFINITY;
}

bool failpoint_on_trap(const struct tracee *tracee) {
  unsigned slots;
  if (!breakpoints_on_trap(tracee, &slots)) return false;
  EACH_FAILPOINT {
    if (!(slots >> (each - failpoints) & 1) || !is_due(each, NO_CALL)) continue;
    each->calls_left = 0;
    each->thread = tracee->thread;
    hold(each);
  }
  return true;
}

double failpoint_step() {
  double next = INFINITY;
  EACH_FAILPOINT {
    if (each->until == 0) continue;
    double end = each->held_until ?: each->until;
    if (end > now_ms()) next = end < next ? end : next;
    else {
      *each = (struct failpoint){};
      update_tracing();
    }
  }
  return next;
}

/** Copies a path. Characters that would break a line or a pattern become `?`, and in a pattern each word with a digit becomes `*`. */
static void copy_path(char copy[static MAX_PATTERN], const char *path, bool is_pattern) {
  char *next = copy;
  for (size_t length; *path && next < copy + MAX_PATTERN - 1; path += length) {
    bool has_digit = false;
    for (length = 0; is_pattern && isalnum((unsigned char)path[length]); length++) has_digit |= isdigit((unsigned char)path[length]);
    if (!has_digit) length = 1;
    *next++ = has_digit ? '*' : iscntrl((unsigned char)*path) || strchr("[\\*", *path) ? '?' : *path;
  }
  *next = '\0';
}

static void count_call(enum disk_call call, const char *path) {
  char own[PATH_MAX + 16];
  struct counted seen = {.phase = phase, .call = call}, *slot = nullptr;
  if (!counted && snprintf(own, sizeof own, "%sdisk-calls", own_folder)) counted = map_file(own, MAX_COUNTED * sizeof *counted);
  copy_path(seen.pattern, path, true);
  for (struct counted *each = counted; counted && each < counted + MAX_COUNTED; each++) {
    if (each->count > 0 && each->phase == phase && each->call == call && strcmp(each->pattern, seen.pattern) == 0) {
      seen = *(slot = each);
      break;
    }
    // In a full table, an entry that was seen only once is replaced. Its file probably has a random name.
    if (each->count <= 1 && (!slot || each->count < slot->count)) slot = each;
    if (each->count == 0) break;
  }
  seen.count++;
  seen.visits += seen.last_visit != phase_began;
  seen.last_visit = phase_began;
  if (slot) *slot = seen;
}

/** Returns the kind of the tracee's call. It sets `path` to the call's file, or to nullptr if the call is not about the data. */
static enum disk_call call_of(const struct tracee *tracee, const char **path) {
  char link[MAX_LINK];
  enum access access = access_of(tracee, link);
  *path = access == OTHER ? renamed_path(tracee) : data_path_of(link);
  return access == OTHER ? RENAME : access == WRITES ? WRITE : SYNC;
}

void failpoint_on_entry(struct tracee *tracee) {
  if ((!awaits_call && !is_filter_wanted) || tracee->process == node) return;
  const char *whole;
  enum disk_call call = call_of(tracee, &whole);
  if (!whole) return;
  const char *path = relative_to_data(whole);
  if (is_filter_wanted) count_call(call, path);
  EACH_FAILPOINT {
    if (!is_due(each, call) || fnmatch(each->pattern, path, 0) != 0 || --each->calls_left > 0) continue;
    copy_path(each->file, path, false);
    if (each->is_after) tracee->failpoints |= 1 << (each - failpoints);
    else hold(each);
  }
}

void failpoint_on_exit(struct tracee *tracee) {
  EACH_FAILPOINT if (tracee->failpoints >> (each - failpoints) & 1 && each->calls_left == 0) hold(each);
  tracee->failpoints = 0;
}
