// The system headers and the small functions that all parts of the tracer use. Every other header includes this one first.
#pragma once
#define _GNU_SOURCE
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/audit.h>
#include <math.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

/** This is the size of a block of a file system, and of the smallest page of memory. */
#define PAGE_BYTES 4096
/** This bounds a request and its answer. A request holds at most one path. */
#define MAX_LINE 8192
/** The tracer ends with this code if the node cannot run. */
#define EXIT_UNUSABLE 3
/** Older C libraries lack the names of these system calls. */
enum { IO_URING_SETUP = 425, IO_URING_ENTER = 426, OPENAT2 = 437 };
/** These are the requests FICLONE and FICLONERANGE of `ioctl`. */
enum { CLONE_FILE = 0x40049409, CLONE_RANGE = 0x4020940d };

static inline bool starts_with(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }
/** Returns the milliseconds since the epoch. All times in the tracer have this unit, unless their name says otherwise. */
double now_ms();
/** Formats a text, usually the reason why a request failed. The text is valid until the next call. */
[[gnu::format(printf, 1, 2)]] const char *problem(const char *format, ...);
/** Reads the start of a file as a string, and returns its length. After an error the string is empty. */
[[gnu::format(printf, 3, 4)]] size_t read_text(char *text, size_t size, const char *path_format, ...);
/** Returns a shared mapping of a file, and creates the file if needed. Returns nullptr and sets errno when it cannot. */
void *map_file(const char *path, size_t size);
/** Prints what has failed with the text of errno, and ends with EXIT_UNUSABLE. */
[[noreturn]] void fail(const char *what);
/** Runs a command as `execvp` of glibc does, which gives a script without `#!` to the shell. `execvp` of musl does not. */
void execute(char **command);
