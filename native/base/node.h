// What the tracer knows about its node: the process, the folders, the phase of the client, and the channel for notices.
#pragma once
#include "system.h"

/** This is the process of the node. In the mode `parent` there is none, and this is the tracer itself. */
extern pid_t node;
/** This is true in the mode `above`, in which the node is a child of the tracer. */
extern bool is_above;
/** This is false when faults act only on the descendants of the node's process. */
extern bool is_node_target;
/** These are the node's data folder, and the tracer's own folder in it. Both have no symbolic links and end with a slash. */
extern char data_folder[PATH_MAX], own_folder[PATH_MAX];
/** These totals are in a shared mapping of a file, so that they outlast the processes. runtime/host/native.ts reads them in this order. */
extern struct counters {
  double delayed_calls, failed_calls;
} *counters;
/** This is what the client does now. The phases are in the order of api/observing/life-phases.ts. */
extern enum phase { ANY_PHASE = -1, STARTING, CATCHING_UP, RUNNING, STOPPING } phase;
/** Notices go to this descriptor, on which the requests arrive too. It is -1 while there is none. */
extern int notice_channel;

const char *open_request(const char *arguments);
/** Sends a notice, which is a line that begins with `!` and answers no request. */
[[gnu::format(printf, 1, 2)]] void send_notice(const char *format, ...);
/** Takes the wait status of a process that has ended. In the mode `above`, the tracer ends in the same way as its node. */
void node_on_ended(pid_t pid, int status);
