// Skews the wall clock of a client's processes (ADR 49). Programs read the time through three functions of the vDSO, a library that the
// kernel maps into every process, also into static ones. While a fault lasts, each of them begins with a jump to code of ours.
#include "native.h"
#include <elf.h>
#include <sys/auxv.h>
#include <sys/user.h>

#define RETRY_MS 10
#define JUMP_BYTES 5
#define PAGE_BYTES 4096

// The code that is copied into each process. It asks the kernel for the time, and adds the offset in its first word.
__asm__(
    ".pushsection .rodata\n"
    ".balign 8\n"
    "stub: .quad 0\n"  // Microseconds.

    "stub_clock_gettime:\n"
    "  mov $228, %eax; syscall\n"
    "  test %eax, %eax; jnz 1f\n"
    // Only CLOCK_REALTIME (0), its coarse (5) and alarm (8) variants, and CLOCK_TAI (11).
    "  cmp $11, %edi; ja 1f\n"
    "  mov $0x921, %ecx; bt %edi, %ecx; jnc 1f\n"
    "  imul $1000, stub(%rip), %rax\n"
    "  mov $1000000000, %ecx\n"
    "  jmp 2f\n"

    "stub_gettimeofday:\n"
    "  mov $96, %eax; syscall\n"
    "  test %eax, %eax; jnz 1f\n"
    "  test %rdi, %rdi; jz 1f\n"
    "  mov stub(%rip), %rax\n"
    "  mov $1000000, %ecx\n"
    "  mov %rdi, %rsi\n"

    // Adds %rax to the seconds and their fraction at %rsi. A second has %rcx parts.
    "2:mov (%rsi), %rdx; imul %rcx, %rdx; add %rdx, %rax; add 8(%rsi), %rax\n"
    "  xor %edx, %edx; div %rcx\n"
    "  mov %rax, (%rsi); mov %rdx, 8(%rsi)\n"
    "  xor %eax, %eax\n"
    "1:ret\n"

    "stub_time:\n"
    "  push %rdi; sub $16, %rsp\n"
    "  mov %rsp, %rdi; xor %esi, %esi; call stub_gettimeofday\n"
    "  pop %rax; pop %rcx; pop %rdi\n"
    "  test %rdi, %rdi; jz 1b\n"
    "  mov %rax, (%rdi); ret\n"

    ".balign 8\n"
    "stub_end:\n"
    ".popsection");
__attribute__((visibility("hidden"))) extern const char stub[], stub_clock_gettime[], stub_gettimeofday[], stub_time[], stub_end[];

static struct function {
  const char *name, *replacement;
  /** Its offset in the vDSO. */
  uint64_t at;
} functions[] = {
    {"__vdso_clock_gettime", stub_clock_gettime, 0},
    {"__vdso_gettimeofday", stub_gettimeofday, 0},
    {"__vdso_time", stub_time, 0},
};
#define EACH_FUNCTION for (struct function *function = functions; function < functions + sizeof functions / sizeof *functions; function++)

/** The helper's own vDSO, which is the same as that of every 64-bit process. */
static const char *original;
/** The offset of the stub: at the end of the last page, behind all that is loaded. */
static uint64_t stub_at;
static int64_t offset_us;
static double until;
/** Not all processes have `offset_us` yet. */
static bool is_pending;

/** Returns false when the kernel has no vDSO with these functions. */
static bool find_functions(void) {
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

/** Returns the address of the vDSO of a stopped thread; 0 when it is not to be changed. */
static uint64_t find_vdso(pid_t thread) {
  uint64_t entries[128] = {0}, of_node[128] = {0}, address = 0;
  read_text((char *)entries, sizeof entries, "/proc/%d/auxv", thread);
  read_text((char *)of_node, sizeof of_node, "/proc/%d/auxv", node);
  // The node needs the true time, and a child that has not called exec yet may share its memory.
  if (memcmp(entries, of_node, sizeof entries) == 0) return 0;
  for (size_t index = 0; index < sizeof entries / sizeof *entries; index += 2)
    if (entries[index] == AT_SYSINFO_EHDR) address = entries[index + 1];
  // A 32-bit program has another one.
  return address && (uint64_t)ptrace(PTRACE_PEEKDATA, thread, address, 0) == word_at(original) ? address : 0;
}

/** Gives the process of a stopped thread the offset. With 0 it gets its own functions back; the stub stays for threads that are in it. */
static void patch(pid_t thread, uint64_t vdso) {
  for (const char *from = stub; from < stub_end; from += sizeof(uint64_t))
    if (ptrace(PTRACE_POKEDATA, thread, vdso + stub_at + (from - stub), from == stub ? (uint64_t)offset_us : word_at(from)) < 0) return;
  EACH_FUNCTION {
    uint64_t word = word_at(original + function->at);
    uint32_t distance = stub_at + (function->replacement - stub) - (function->at + JUMP_BYTES);
    if (offset_us != 0) word = word >> 8 * JUMP_BYTES << 8 * JUMP_BYTES | (uint64_t)distance << 8 | 0xe9;
    ptrace(PTRACE_POKEDATA, thread, vdso + function->at, word);
  }
}

/** Whether a thread of the process would continue in the middle of a jump. */
static bool is_in_the_way(pid_t process, uint64_t vdso) {
  for (const struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++) {
    if (tracee->process != process) continue;
    uint64_t next = ptrace(PTRACE_PEEKUSER, tracee->thread, __builtin_offsetof(struct user_regs_struct, rip), 0);
    EACH_FUNCTION if (next > vdso + function->at && next < vdso + function->at + JUMP_BYTES) return true;
  }
  return false;
}

/** Returns false when it must be tried again. */
static bool patch_all(void) {
  if (!trace_stop_all()) return false;
  bool is_complete = true;
  for (const struct tracee *tracee = tracees; tracee < tracees + tracee_count; tracee++) {
    // Once for each process. A thread that waits after vfork is not stopped, but its child is, and has the same memory.
    const struct tracee *first = tracees;
    while (first < tracee && !(first->process == tracee->process && first->is_stopped)) first++;
    uint64_t vdso = first == tracee && tracee->is_stopped ? find_vdso(tracee->thread) : 0;
    if (!vdso) continue;
    if (is_in_the_way(tracee->process, vdso)) is_complete = false;
    else patch(tracee->thread, vdso);
  }
  return is_complete;
}

void clock_on_exec(pid_t process) {
  uint64_t vdso = offset_us != 0 ? find_vdso(process) : 0;
  if (vdso) patch(process, vdso);
}

/** "clock OFFSET_MS UNTIL". An offset of 0 ends the fault. */
const char *clock_request(const char *arguments) {
  double offset_ms, ends_at;
  if (sscanf(arguments, "%lf %lf", &offset_ms, &ends_at) != 2) return "invalid request";
  int64_t wanted = offset_ms * 1e3;
  if (wanted != 0 && offset_us == 0) {
    if (!find_functions()) return "this kernel has no vDSO through which programs read the time; boot it without vdso=0";
    const char *reason = trace_for(FOR_CLOCK, true);
    if (reason) return reason;
  }
  is_pending |= wanted != offset_us;
  offset_us = wanted;
  until = ends_at;
  // Before the answer, so that the fault is in force by then.
  clock_step();
  return NULL;
}

double clock_step(void) {
  if (offset_us != 0 && now_ms() >= until) {
    offset_us = 0;
    is_pending = true;
  }
  if (is_pending) {
    is_pending = !patch_all();
    if (!is_pending && offset_us == 0) trace_for(FOR_CLOCK, false);
  }
  return is_pending ? now_ms() + RETRY_MS : offset_us != 0 ? until : INFINITY;
}
