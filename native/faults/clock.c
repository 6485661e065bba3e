// Skews the wall clock of a client's processes (ADR 19), or moves it ahead for good. Programs read the time through a few
// functions of the vDSO, a library that the kernel maps into every process, also into static ones. While the clock has an offset, each of
// them begins with a jump to code of ours.
// A program that makes the system call itself stops there (filter.c), and the tracer adds the offset to the result.
#define WITH_CLOCK_STUB
#include "clock.h"
#include "../base/node.h"
#include "../base/paths.h"
#include "../base/registers.h"
#include "deadlines.h"
#include <sys/auxv.h>
#include <time.h>

#define RETRY_MS 10

/** The stub begins with these words. They hold what it adds to the time, in nanoseconds and in microseconds. */
struct offsets {
  int64_t ns, us;
};

#define DECLARED(prefix, name) stub_##name[],
#define LISTED(prefix, name) {#prefix #name, stub_##name, 0},
/** The stub is the code that is copied into each process. It asks the kernel for the time, and adds the offset. */
[[gnu::visibility("hidden")]] extern const char stub[], CLOCK_FUNCTIONS(DECLARED) stub_end[];

static struct function {
  const char *name, *replacement;
  /** The function has this offset in the vDSO. */
  uint64_t at;
} functions[] = {CLOCK_FUNCTIONS(LISTED)};
#define EACH_FUNCTION for (struct function *function = functions; function < functions + sizeof functions / sizeof *functions; function++)

/** This is the tracer's own vDSO, which is the same as that of every 64-bit process. */
static const char *original;
/** The stub has this offset in the vDSO. It lies at the end of the last page, behind all that is loaded. */
static uint64_t stub_at;
/** The time of the chain is `ahead_us` ahead of true time. The client's clock is off by `offset_us`, which adds the skew of a fault. */
static int64_t ahead_us, offset_us;
/** The skew ends at this time. */
static double until;
/** Not all processes have `offset_us` yet. */
static bool is_pending;
/** These say whether a process has got `offset_us` since it last changed, and whether a process could not get it. */
static bool has_skewed_any, has_missed_any;
/** This describes the first write that the kernel has refused since then. It is empty if there was none. */
static char failed_write[128];

/** Finds the clock functions and the place for the stub. Returns false when the kernel has no vDSO with these functions. */
static bool find_functions() {
  original = (const char *)getauxval(AT_SYSINFO_EHDR);
  if (!original) return false;
  const Elf64_Ehdr *header = (const Elf64_Ehdr *)original;
  const Elf64_Shdr *sections = (const Elf64_Shdr *)(original + header->e_shoff);
  // The table of sections comes last. It is longer than the stub, and no program needs it.
  uint64_t size = header->e_shoff + header->e_shnum * sizeof *sections;
  stub_at = (size + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES - (stub_end - stub);
  for (const Elf64_Shdr *section = sections; section < sections + header->e_shnum; section++) {
    if (section->sh_type != SHT_DYNSYM) continue;
    const Elf64_Sym *symbols = (const Elf64_Sym *)(original + section->sh_offset);
    const char *names = original + sections[section->sh_link].sh_offset;
    for (size_t index = 0; index < section->sh_size / sizeof *symbols; index++)
      EACH_FUNCTION if (strcmp(names + symbols[index].st_name, function->name) == 0) function->at = symbols[index].st_value;
  }
  EACH_FUNCTION if (function->at == 0 || function->at >= stub_at) return false;
  return true;
}

static uint64_t word_at(const char *bytes) {
  uint64_t word;
  memcpy(&word, bytes, sizeof word);
  return word;
}

static bool has_offset() { return offset_us != 0 || ahead_us != 0; }

/** Returns the offset of this process. An exempt process is among the tracees if it is a command, or has a seccomp filter of ours. */
static int64_t clock_offset_us(pid_t process) {
  if (!has_offset() || process == node) return 0;
  if (!is_exempt(process)) return offset_us;
  return is_command(process) ? ahead_us : 0;
}

/** Returns the address of the vDSO of a stopped thread, or 0 if it must not be changed. `is_new` is true just after an exec. */
static uint64_t find_vdso(pid_t thread, bool is_new) {
  uint64_t entries[128] = {}, of_node[128] = {};
  read_text((char *)entries, sizeof entries, "/proc/%d/auxv", thread);
  read_text((char *)of_node, sizeof of_node, "/proc/%d/auxv", node);
  // The node gets no offset, and a child that has not called exec yet may share its memory.
  if (!is_new && memcmp(entries, of_node, sizeof entries) == 0) return 0;
  uint64_t address = auxiliary_value(thread, AT_SYSINFO_EHDR);
  if (address && (uint64_t)ptrace(PTRACE_PEEKDATA, thread, address, 0) == word_at(original)) return address;
  // A 32-bit program has another vDSO. A process that was killed meanwhile has none, and does not count.
  unsigned long unused;
  if (ptrace(PTRACE_GETEVENTMSG, thread, 0, &unused) < 0) return 0;
  has_missed_any |= clock_offset_us(thread) != 0 && !is_exempt(thread);
  return 0;
}

/** Returns false when the word was not written. That is no failure if the process was killed meanwhile. */
static bool write_word(pid_t thread, uint64_t address, uint64_t word) {
  if (ptrace(PTRACE_POKEDATA, thread, address, word) == 0) return true;
  if (errno == ESRCH) return false;
  if (!failed_write[0]) snprintf(failed_write, sizeof failed_write, "the clock of process %d cannot be changed: %s", thread, strerror(errno));
  return false;
}

/**
 * Gives the offset to the process of a stopped thread. If there is no offset, the process gets its original functions back. The stub
 * stays even then, because a thread may be running it.
 */
static void patch(pid_t thread, uint64_t vdso) {
  int64_t own_offset_us = clock_offset_us(thread);
  struct offsets offsets = {own_offset_us * 1000, own_offset_us};
  for (size_t at = 0; stub + at < stub_end; at += sizeof(uint64_t))
    if (!write_word(thread, vdso + stub_at + at, word_at((at < sizeof offsets ? (const char *)&offsets : stub) + at))) return;
  EACH_FUNCTION {
    uint64_t word = word_at(original + function->at);
    if (has_offset()) word = with_jump(word, stub_at + (function->replacement - stub) - function->at);
    if (!write_word(thread, vdso + function->at, word)) return;
  }
  has_skewed_any |= own_offset_us != 0 && !is_exempt(thread);
}

/** Returns whether a thread of the process would continue in the middle of the bytes that a jump replaces. */
static bool is_in_the_way(pid_t process, uint64_t vdso) {
  for (const struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++) {
    if (tracee->process != process) continue;
    uint64_t next = next_instruction(tracee->thread);
    EACH_FUNCTION if (next > vdso + function->at && next < vdso + function->at + JUMP_BYTES) return true;
  }
  return false;
}

/** Gives the offset to all processes. Returns false when it must be tried again. */
static bool patch_all() {
  if (!trace_stop_all()) return false;
  bool is_complete = true;
  for (const struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++) {
    uint64_t vdso = is_first_stopped(tracee) ? find_vdso(tracee->thread, false) : 0;
    if (!vdso) continue;
    if (is_in_the_way(tracee->process, vdso)) is_complete = false;
    else patch(tracee->thread, vdso);
  }
  return is_complete;
}

void clock_on_exec(pid_t process) {
  if (!has_offset()) return;
  uint64_t vdso = find_vdso(process, true);
  if (vdso) patch(process, vdso);
}

bool is_clock_call(long number) { return number == SYS_clock_gettime || number == SYS_gettimeofday || number == SYS_time; }

/** Returns whether the tracee's call reads a wall clock, and does not come from our code in the vDSO. */
static bool reads_clock_itself(const struct tracee *tracee) {
  if (!is_clock_call(tracee->call) || (uint32_t)tracee->arguments[2] == STUB_MARK) return false;
  uint32_t clock = tracee->call == SYS_clock_gettime ? tracee->arguments[0] : CLOCK_REALTIME;
  return clock < 32 && WALL_CLOCKS >> clock & 1;
}

bool clock_changes_result(const struct tracee *tracee) {
  return offset_us != 0 && is_of_client(tracee) && reads_clock_itself(tracee);
}

void clock_on_entry(struct tracee *tracee, int64_t instruction) {
  if (offset_us != 0 && is_of_client(tracee)) deadline_on_entry(tracee, offset_us);
  // Very old programs call a page of the kernel (vsyscall). Such a call has no exit at which its result could be changed.
  if (instruction >= 0 || !clock_changes_result(tracee)) return;
  has_missed_any = true;
  tracee->call = -1;
}

void clock_on_exit(const struct tracee *tracee, int64_t result) {
  if (result < 0 || !clock_changes_result(tracee)) return;
  bool has_nanoseconds = tracee->call == SYS_clock_gettime;
  pid_t thread = tracee->thread;
  uint64_t address = tracee->arguments[has_nanoseconds], fractions = has_nanoseconds ? 1000000000 : 1000000;
  if (tracee->call == SYS_time) {
    // The result lacks the fraction of its second, which the offset may complete.
    int64_t seconds = (now_ms() + offset_us / 1e3) / 1e3;
    set_result(thread, seconds);
    if (address) write_word(thread, address, seconds);
  } else if (address) {
    uint64_t time[2];
    peek(tracee, address, time, sizeof time);
    uint64_t count = time[0] * fractions + time[1] + offset_us * (fractions / 1000000);
    // The call has just written the time, so a 0 means that the tracer may not read it, or that the process was killed.
    if (time[0] == 0) has_missed_any |= is_still_stopped(tracee);
    else if (write_word(thread, address, count / fractions)) write_word(thread, address + sizeof *time, count % fractions);
  }
}

static void set_offset(int64_t wanted_us) {
  offset_us = wanted_us;
  is_pending = true;
  has_skewed_any = has_missed_any = false;
  failed_write[0] = '\0';
}

/** Returns nullptr when the tracer can change clocks, or the reason why not. */
static const char *attach() {
  if (!find_functions()) return "this kernel has no vDSO through which programs read the time; boot it without vdso=0";
  return trace_for(FOR_CLOCK, true);
}

/** "ahead OFFSET_MS" moves the time of the chain, which the client and the commands have. It never ends, and a skew counts from it. */
const char *ahead_request(const char *arguments) {
  double ahead_ms;
  if (sscanf(arguments, "%lf", &ahead_ms) != 1 || ahead_ms <= 0) return "invalid request";
  const char *reason = has_offset() ? nullptr : attach();
  if (reason) return reason;
  trace_commands();
  int64_t skew_us = offset_us - ahead_us;
  ahead_us = ahead_ms * 1e3;
  set_offset(ahead_us + skew_us);
  clock_step();
  return failed_write[0] ? failed_write : nullptr;
}

/** "clock OFFSET_MS UNTIL". An offset of 0 ends the fault. If a write fails, all processes keep the offset that they had. */
const char *clock_request(const char *arguments) {
  double offset_ms, ends_at;
  if (sscanf(arguments, "%lf %lf", &offset_ms, &ends_at) != 2) return "invalid request";
  int64_t wanted = ahead_us + (int64_t)(offset_ms * 1e3);
  const char *reason = wanted != 0 && !has_offset() ? attach() : nullptr;
  if (reason) return reason;
  int64_t former_us = offset_us;
  double former_until = until;
  if (wanted != former_us) set_offset(wanted);
  until = ends_at;
  // The step runs now, so that the fault is in force before the answer. Only a process with a thread in the way waits for a retry.
  clock_step();
  if (wanted == former_us || !failed_write[0]) return nullptr;
  reason = problem("%s", failed_write);
  if (wanted == ahead_us) return reason;
  set_offset(former_us);
  until = former_until;
  return reason;
}

/** "skewed" asks whether every process of the client has had the offset, from its start or from the last change on. */
const char *skewed_request(const char *) {
  if (failed_write[0]) return failed_write;
  return has_skewed_any && !has_missed_any && !is_pending ? nullptr : "not all processes have the offset";
}

double clock_step() {
  if (offset_us != ahead_us && now_ms() >= until) set_offset(ahead_us);
  if (is_pending) {
    is_pending = !patch_all();
    if (!is_pending && !has_offset()) trace_for(FOR_CLOCK, false);
  }
  if (is_pending) return now_ms() + RETRY_MS;
  return offset_us != ahead_us ? until : INFINITY;
}
