#include "system.h"
#include <stdarg.h>
#include <sys/mman.h>
#include <time.h>

double now_ms() {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

const char *problem(const char *format, ...) {
  static char text[MAX_LINE];
  va_list values;
  va_start(values, format);
  vsnprintf(text, sizeof text, format, values);
  va_end(values);
  return text;
}

size_t read_text(char *text, size_t size, const char *path_format, ...) {
  char path[PATH_MAX];
  va_list values;
  va_start(values, path_format);
  vsnprintf(path, sizeof path, path_format, values);
  va_end(values);
  size_t length = 0;
  int file = open(path, O_RDONLY);
  for (ssize_t count; file >= 0 && (count = read(file, text + length, size - 1 - length)) > 0;) length += count;
  if (file >= 0) close(file);
  text[length] = '\0';
  return length;
}

void *map_file(const char *path, size_t size) {
  int file = open(path, O_RDWR | O_CREAT, 0600);
  if (file < 0) return nullptr;
  errno = posix_fallocate(file, 0, size);
  if (errno == EOPNOTSUPP && ftruncate(file, size) == 0) errno = 0;
  void *mapped = errno ? MAP_FAILED : mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  close(file);
  return mapped == MAP_FAILED ? nullptr : mapped;
}

[[noreturn]] void fail(const char *what) {
  fprintf(stderr, "trellis-native: %s: %s\n", what, strerror(errno));
  _exit(EXIT_UNUSABLE);
}

void execute(char **command) {
  execvp(command[0], command);
  if (errno != ENOEXEC) return;
  size_t count = 1;
  while (command[count - 1]) count++;
  char *shell[] = {"/bin/sh", "-c", "exec \"$0\" \"$@\""}, **words = malloc(sizeof shell + count * sizeof *words);
  if (!words) return;
  memcpy(mempcpy(words, shell, sizeof shell), command, count * sizeof *words);
  execv(shell[0], words);
}
