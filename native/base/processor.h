// Chooses the header of the processor. x64.h and arm64.h each define these names:
//
//   ARCHITECTURE                         how seccomp and ptrace name the processor's system calls
//   NEXT_INSTRUCTION, RESULT, ARGUMENTS  its registers
//   instruction_t, BREAKPOINT            the start of an instruction, and what replaces it to stop a thread
//   BREAKPOINT_ADVANCES                  by how many bytes a thread is past the breakpoint when it stops
//   set_call_number, rewind_call         make a thread at the entry of a call run another call, and then its own again
//
// A file that defines WITH_CLOCK_STUB first also gets the stub, which is our code for the vDSO (faults/clock.c):
//
//   CLOCK_FUNCTIONS                      the functions of the vDSO that the stub replaces
//   with_jump, JUMP_BYTES                the first word of a function that jumps forward by `distance` bytes, and the jump's size
#pragma once
#include "system.h"

/** This has a bit for each wall clock: CLOCK_REALTIME with its coarse and alarm variants, and CLOCK_TAI. */
#define WALL_CLOCKS 0x921
/** The stub passes this as the third argument when it asks the kernel for the time. It clears the register afterwards. */
#define STUB_MARK 0x7e111500

#define TEXT(words) #words
#define VALUE(name) TEXT(name)
#if defined(__x86_64__)
#include "x64.h"
#elif defined(__aarch64__)
#include "arm64.h"
#else
#error "The tracer needs Linux on x86-64 or arm64."
#endif
