// Starts the programs of a node for its supervisor. They must be children of the tracer, because Yama lets only an
// ancestor trace a process. README.md describes the messages.
#include "programs.h"
#include "base/tracees.h"
#include <dirent.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/socket.h>

/** This is the kernel's usual limit for the arguments and the environment of a program. */
#define MAX_REQUEST (2 << 20)
/** "ID HAS_INPUT FOLDER COUNT" comes before the variables and the command. */
#define HEAD_WORDS 4
#define MAX_PROGRAMS 256

static struct program {
  pid_t pid;
  int id;
} programs[MAX_PROGRAMS];
static int program_count;

static void await_signal(int number) {
  sigset_t only;
  sigemptyset(&only);
  sigaddset(&only, number);
  sigwait(&only, &number);
}

/** Gives this process pipes as its standard streams, and keeps the tracer's files from the next program. */
static bool open_streams(bool has_input) {
  for (int number = 0; number < 3; number++) {
    int ends[2];
    if (pipe(ends) < 0) return false;
    if (dup2(number > 0 ? ends[1] : has_input ? ends[0] : open("/dev/null", O_RDONLY), number) < 0) return false;
  }
  DIR *descriptors = opendir("/proc/self/fd");
  for (struct dirent *entry; descriptors && (entry = readdir(descriptors));)
    if (atoi(entry->d_name) > 2) fcntl(atoi(entry->d_name), F_SETFD, FD_CLOEXEC);
  return descriptors;
}

/** Keeps this process and its children on the core where it runs, so that a program in any language sees only one core. */
static void stay_on_one_core() {
  int core = sched_getcpu();
  if (core < 0 || core >= CPU_SETSIZE) return;
  cpu_set_t cores = {};
  CPU_SET(core, &cores);
  sched_setaffinity(0, sizeof cores, &cores);
}

/** Turns a child of the tracer into the program of a request. Returns only after an error. */
static void become(char **words) {
  prctl(PR_SET_NAME, "trellis-child");
  await_signal(SIGUSR2);
  if (!open_streams(atoi(words[1])) || (words[2][0] && chdir(words[2]) < 0)) return;
  dprintf(PROGRAMS_CHANNEL, "started %s %d\n", words[0], getpid());
  await_signal(SIGUSR1);
  char **command = words + HEAD_WORDS + atoi(words[3]);
  clearenv();
  for (char **variable = words + HEAD_WORDS; variable < command; variable++) putenv(*variable);
  if (getenv("TRELLIS_ONE_CORE")) stay_on_one_core();
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  execute(command);
}

static void start(char **words) {
  errno = EAGAIN;
  pid_t child = program_count < MAX_PROGRAMS ? fork() : -1;
  if (child == 0) become(words);
  if (child > 0 && trace_child(child)) {
    programs[program_count++] = (struct program){child, atoi(words[0])};
    kill(child, SIGUSR2);
    return;
  }
  dprintf(PROGRAMS_CHANNEL, "failed %s %d\n", words[0], errno);
  if (child == 0) _exit(1);
  if (child > 0) kill(child, SIGKILL);
}

static bool read_all(void *buffer, size_t length) {
  return recv(PROGRAMS_CHANNEL, buffer, length, MSG_WAITALL) == (ssize_t)length;
}

bool programs_take_request() {
  uint32_t length;
  if (!read_all(&length, sizeof length) || length > MAX_REQUEST) return false;
  if (length == 0) return true;
  char *text = malloc(length), **words = calloc(length + 1, sizeof *words);
  bool is_read = text && words && read_all(text, length);
  if (is_read && text[length - 1] == '\0') {
    int count = 0;
    for (size_t at = 0; at < length; at += strlen(text + at) + 1) words[count++] = text + at;
    if (count > HEAD_WORDS && atoi(words[3]) >= 0 && atoi(words[3]) < count - HEAD_WORDS) start(words);
  }
  free(text);
  free(words);
  return is_read;
}

void programs_on_ended(pid_t pid, int status) {
  for (struct program *program = programs; program < programs + program_count; program++) {
    if (program->pid != pid) continue;
    dprintf(PROGRAMS_CHANNEL, "ended %d %d\n", program->id, status);
    *program = programs[--program_count];
  }
}

void programs_signal(int number) {
  for (int index = 0; index < program_count; index++) kill(programs[index].pid, number);
}
