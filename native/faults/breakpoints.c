// Breakpoints in the code of a client, for its coverage and for failpoints at its functions (ADR 20). The tracer reads no program itself:
// it reports each process, and runtime/host/code-watch.ts answers with a table of points.
//
// A breakpoint is removed when a thread reaches it, so the tracer never has to step over one. A breakpoint that nobody needs any more
// stays until then. Without a tracer it would end the process, so the tracer stays attached for good.
#include "breakpoints.h"
#include "../base/node.h"
#include "../base/registers.h"

/** This equals MAX_COVERED_PROGRAMS of api/observing/coverage.ts. */
#define MAX_PROGRAMS 16
/** A new process starts without breakpoints if its program has not been read after this time. */
#define TABLE_WITHIN_MS 60000
/** A function is regular if it runs for this many of the first blocks of a process. runtime/code/points.ts has the same number. */
#define REGULAR_BLOCKS 3
/** This many blocks count as the first blocks of a process. Each of five validators has three turns in them. */
#define FIRST_BLOCKS 16

/** A point is a line or a function of a program. Their table is a shared mapping of a file, so a kill loses nothing. runtime/code/points.ts writes and reads it. */
struct point {
  /** This is the distance from the entry point of the program, which is the same wherever that is loaded. A table is sorted by it. */
  int32_t offset;
  /** The breakpoint replaces this instruction. It is known only if `is_read` is set. */
  instruction_t instruction;
  uint8_t unused[4 - sizeof(instruction_t)];
  /** A thread first reached the point at this time. It is 0 until then. */
  double reached_at;
  uint8_t is_read, is_counted, is_function;
  /** This has a bit for each phase in which a thread has reached the point. */
  uint8_t phases;
  /** The point was reached for `blocks` of the first blocks of one process. `last_block` is the number of the last of them. */
  uint8_t blocks, last_block;
};
static_assert(sizeof(struct point) == 24, "runtime/code/points.ts has the same layout");

static struct executable {
  struct point *points;
  size_t count;
  /** For each point, this has the bits of the failpoints that wait at it. */
  uint16_t *failpoints;
} programs[MAX_PROGRAMS];
static int program_count;

/**
 * A process that may have breakpoints. Its fields are read at its start, because its file may change later, and the kernel hides a process that
 * has changed its user or has forbidden core dumps.
 */
static struct image {
  pid_t process;
  struct executable *program;
  /** The program's entry point has this address. */
  uint64_t entry;
  /** This is the descriptor of /proc/PROCESS/mem. */
  int memory;
  /** The process may lack breakpoints that are wanted. */
  bool needs_update;
} images[MAX_TRACEES];
static int image_count;
#define EACH_IMAGE for (struct image *image = images; image < images + image_count; image++)

static bool is_watching;
/** This counts the client's new blocks since it started. It stops counting after FIRST_BLOCKS. */
static uint8_t block;

static struct image *find_image(pid_t process) {
  EACH_IMAGE if (image->process == process) return image;
  return nullptr;
}

static int open_memory(pid_t process) { return open(problem("/proc/%d/mem", process), O_RDWR | O_CLOEXEC); }

/** Makes the next step set the breakpoints that are wanted by then. */
static void breakpoints_update() { EACH_IMAGE image->needs_update = true; }

/** Resets the counts of the functions that are not regular yet. Otherwise one call in each of several processes would add up. */
static void forget_blocks(const struct executable *program) {
  for (struct point *point = program->points; point < program->points + program->count; point++)
    if (point->blocks > 0 && point->blocks < REGULAR_BLOCKS) point->blocks = point->last_block = 0;
}

void breakpoints_on_phase(bool has_changed) {
  if (phase == STARTING)
    for (int number = 0; number < program_count; number++) forget_blocks(&programs[number]);
  if (phase != RUNNING) block = 0;
  else if (block <= FIRST_BLOCKS) block++;
  if (has_changed || block <= FIRST_BLOCKS) breakpoints_update();
}

/** "code" begins to watch the client's code. Before the answer, the tracer sends a notice for each process that runs. */
const char *code_request(const char *) {
  const char *reason = trace_for(FOR_CODE, true);
  if (reason) return reason;
  is_watching = true;
  for (const struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++)
    if (is_of_client(tracee) && tracee->thread == tracee->process) send_notice("process %d", tracee->process);
  return nullptr;
}

/** "program NUMBER TABLE" gives the table of a program. The numbers of programs begin at 0. */
const char *program_request(const char *arguments) {
  struct executable given = {};
  int number, length = 0;
  sscanf(arguments, "%d %n", &number, &length);
  if (length == 0 || number != program_count || number >= MAX_PROGRAMS) return "bad request";
  struct stat table;
  if (stat(arguments + length, &table) < 0) return problem("%s: %s", arguments + length, strerror(errno));
  given.count = table.st_size / sizeof *given.points;
  given.points = map_file(arguments + length, table.st_size);
  given.failpoints = given.points ? calloc(given.count, sizeof *given.failpoints) : nullptr;
  if (!given.failpoints) return problem("%s: %s", arguments + length, strerror(errno));
  forget_blocks(&given);
  programs[program_count++] = given;
  return nullptr;
}

/** "function SLOT PROGRAM POINT" lets a failpoint wait at a point. */
const char *function_request(const char *arguments) {
  unsigned slot, number, index;
  if (sscanf(arguments, "%u %u %u", &slot, &number, &index) != 3) return "bad request";
  if (slot >= MAX_FAILPOINTS || number >= (unsigned)program_count || index >= programs[number].count) return "bad request";
  programs[number].failpoints[index] |= 1 << slot;
  breakpoints_update();
  return nullptr;
}

void breakpoints_forget(int slot) {
  for (const struct executable *program = programs; program < programs + program_count; program++)
    for (size_t index = 0; index < program->count; index++)
      if (program->failpoints[index]) program->failpoints[index] &= ~(1 << slot);
}

void breakpoints_on_end(pid_t process) {
  struct image *image = find_image(process);
  if (!image) return;
  if (image->memory >= 0) close(image->memory);
  *image = images[--image_count];
}

void breakpoints_on_exec(struct tracee *tracee) {
  if (!is_watching || !is_of_client(tracee)) return;
  tracee->awaits_table_until = now_ms() + TABLE_WITHIN_MS;
  send_notice("process %d", tracee->process);
}

void breakpoints_on_fork(pid_t parent, pid_t child) {
  const struct image *image = find_image(parent);
  if (!image || find_image(child) || image_count == MAX_TRACEES) return;
  images[image_count++] = (struct image){child, image->program, image->entry, open_memory(child), false};
}

/** Gives the process an image if it still runs the file with this inode. */
static void add_image(pid_t process, struct executable *program, uint64_t inode) {
  if (find_image(process) || image_count == MAX_TRACEES) return;
  // The descriptor stays with the memory that the process has now, so nothing is written into a program that it begins meanwhile.
  struct image image = {process, program, .memory = open_memory(process), .needs_update = true};
  if (image.memory < 0) return;
  struct stat file;
  if (stat(problem("/proc/%d/exe", process), &file) == 0 && file.st_ino == inode) image.entry = auxiliary_value(process, AT_ENTRY);
  if (image.entry) images[image_count++] = image;
  else close(image.memory);
}

/** "continue PROCESS [PROGRAM INODE]" answers the notice of a process, and says which program its file is if that has a table. */
const char *continue_request(const char *arguments) {
  pid_t process = 0;
  unsigned number;
  uint64_t inode;
  bool has_table = sscanf(arguments, "%d %u %lu", &process, &number, &inode) == 3 && number < (unsigned)program_count;
  for (struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++) {
    if (tracee->thread != process) continue;
    tracee->awaits_table_until = 0;
    if (has_table && is_of_client(tracee)) add_image(process, &programs[number], inode);
  }
  return nullptr;
}

/** Returns whether reaching the point now would count for the present block. */
static bool counts_for_block(const struct point *point) {
  return block > 0 && block <= FIRST_BLOCKS && point->blocks < REGULAR_BLOCKS && point->last_block != block;
}

/** A line is counted once. A function is counted in each phase and for the first blocks, so that a search knows when it can be awaited. */
static bool is_wanted(const struct executable *program, size_t index, unsigned due_failpoints) {
  const struct point *point = &program->points[index];
  bool is_new = point->is_function ? !(point->phases >> phase & 1) || counts_for_block(point) : point->reached_at == 0;
  return (point->is_counted && is_new) || program->failpoints[index] & due_failpoints;
}

/** Sets a breakpoint in a copy of the code, and returns whether that has changed. It leaves the program's own breakpoints alone. */
static bool set_breakpoint(struct point *point, instruction_t *code) {
  if (*code == BREAKPOINT || (point->is_read && *code != point->instruction)) return false;
  point->instruction = *code;
  point->is_read = true;
  *code = BREAKPOINT;
  return true;
}

/** Sets the wanted breakpoints, one page at a time. The threads may run meanwhile, because only single instructions change. */
static void set_breakpoints(const struct image *image, unsigned due) {
  struct executable *program = image->program;
  for (size_t index = 0; index < program->count;) {
    if (!is_wanted(program, index, due)) {
      index++;
      continue;
    }
    instruction_t code[PAGE_BYTES / sizeof(instruction_t)];
    uint64_t page = (image->entry + program->points[index].offset) / PAGE_BYTES * PAGE_BYTES;
    if (pread(image->memory, code, PAGE_BYTES, page) != PAGE_BYTES) return;
    bool has_changed = false;
    for (uint64_t at; index < program->count && (at = image->entry + program->points[index].offset - page) < PAGE_BYTES; index++)
      if (is_wanted(program, index, due)) has_changed |= set_breakpoint(&program->points[index], &code[at / sizeof *code]);
    if (has_changed && pwrite(image->memory, code, PAGE_BYTES, page) != PAGE_BYTES) return;
  }
}

void breakpoints_set_wanted(unsigned due_failpoints) {
  EACH_IMAGE {
    if (image->needs_update) set_breakpoints(image, due_failpoints);
    image->needs_update = false;
  }
}

static int compare_offset(const void *offset, const void *point) {
  int64_t distance = *(const int64_t *)offset - ((const struct point *)point)->offset;
  return (distance > 0) - (distance < 0);
}

bool breakpoints_on_trap(const struct tracee *tracee, unsigned *failpoints) {
  const struct image *image = find_image(tracee->process);
  siginfo_t signal;
  // A signal that a process has sent has no positive code.
  if (!image || ptrace(PTRACE_GETSIGINFO, tracee->thread, 0, &signal) < 0 || signal.si_code <= 0) return false;
  const struct executable *program = image->program;
  uint64_t address = next_instruction(tracee->thread) - BREAKPOINT_ADVANCES;
  int64_t offset = address - image->entry;
  struct point *point = bsearch(&offset, program->points, program->count, sizeof *point, compare_offset);
  if (!point || !point->is_read) return false;
  // If the instruction cannot be written back, the thread would stop here again and again.
  if (pwrite(image->memory, &point->instruction, sizeof point->instruction, address) <= 0 && is_still_stopped(tracee))
    fail("a process of the client has closed its memory to the tracer; set `chaos.coverage: false`, and use no failpoint at a function");
  if (BREAKPOINT_ADVANCES) set_next_instruction(tracee->thread, address);
  if (point->reached_at == 0) point->reached_at = now_ms();
  point->phases |= 1 << phase;
  if (counts_for_block(point)) {
    point->blocks++;
    point->last_block = block;
  }
  *failpoints = program->failpoints[point - program->points];
  return true;
}
