#pragma once
#include "base/system.h"

/** The supervisor requests programs on the socket with this descriptor. */
#define PROGRAMS_CHANNEL 3
/** Reads one request, and ignores it if it is malformed. Returns false when the supervisor is gone. */
bool programs_take_request();
/** Reports the wait status of a process to the supervisor, if the process is one of its programs. */
void programs_on_ended(pid_t pid, int status);
/** Sends the signal to each program. */
void programs_signal(int number);
