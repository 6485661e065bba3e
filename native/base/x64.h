// The definitions for x86-64. processor.h says what each name stands for.
#define ARCHITECTURE AUDIT_ARCH_X86_64
#define NEXT_INSTRUCTION rip
#define RESULT rax
#define ARGUMENTS(of) &of.rdi, &of.rsi, &of.rdx, &of.r10, &of.r8, &of.r9

typedef uint8_t instruction_t;
/** `int3` */
#define BREAKPOINT 0xcc
#define BREAKPOINT_ADVANCES 1

static inline bool set_call_number(pid_t thread, long number) {
  return ptrace(PTRACE_POKEUSER, thread, offsetof(struct user_regs_struct, orig_rax), number) == 0;
}

static inline void rewind_call(struct user_regs_struct *at_entry) {
  at_entry->rax = at_entry->orig_rax;
  at_entry->rip -= 2;
}

#ifdef WITH_CLOCK_STUB
#define CLOCK_FUNCTIONS(each) each(__vdso_, clock_gettime) each(__vdso_, gettimeofday) each(__vdso_, time)
#define JUMP_BYTES 5

static uint64_t with_jump(uint64_t word, uint32_t distance) {
  return word >> 8 * JUMP_BYTES << 8 * JUMP_BYTES | (uint64_t)(distance - JUMP_BYTES) << 8 | 0xe9;
}

#define IMMEDIATE(name) "$" VALUE(name)
__asm__(
    ".pushsection .rodata\n"
    ".balign 8\n"
    "stub: .quad 0, 0\n"

    "stub_clock_gettime:\n"
    "  mov " IMMEDIATE(STUB_MARK) ", %edx; mov " IMMEDIATE(SYS_clock_gettime) ", %eax; syscall; xor %edx, %edx\n"
    "  test %eax, %eax; jnz 1f\n"
    "  cmp $11, %edi; ja 1f\n"
    "  mov " IMMEDIATE(WALL_CLOCKS) ", %ecx; bt %edi, %ecx; jnc 1f\n"
    "  mov stub(%rip), %rax\n"
    "  mov $1000000000, %ecx\n"
    "  jmp 2f\n"

    "stub_gettimeofday:\n"
    "  mov " IMMEDIATE(STUB_MARK) ", %edx; mov " IMMEDIATE(SYS_gettimeofday) ", %eax; syscall; xor %edx, %edx\n"
    "  test %eax, %eax; jnz 1f\n"
    "  test %rdi, %rdi; jz 1f\n"
    "  mov stub+8(%rip), %rax\n"
    "  mov $1000000, %ecx\n"
    "  mov %rdi, %rsi\n"

    // Adds %rax to the seconds and their fraction at %rsi. A second has %rcx parts.
    "2:mov (%rsi), %rdx; imul %rcx, %rdx; add 8(%rsi), %rdx; add %rdx, %rax\n"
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
#endif
