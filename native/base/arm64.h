// The definitions for arm64. processor.h says what each name stands for.
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#define NEXT_INSTRUCTION pc
#define RESULT regs[0]
#define ARGUMENTS(of) &of.regs[0], &of.regs[1], &of.regs[2], &of.regs[3], &of.regs[4], &of.regs[5]

typedef uint32_t instruction_t;
/** `brk #0` */
#define BREAKPOINT 0xd4200000
#define BREAKPOINT_ADVANCES 0

/** arm64 has only the successors of these calls, such as `openat`. They get numbers that no call has. */
enum {
  SYS_creat = -100, SYS_dup2, SYS_link, SYS_mkdir, SYS_open, SYS_rename, SYS_rmdir, SYS_symlink, SYS_time, SYS_unlink,
};

static inline bool set_call_number(pid_t thread, int number) {
  return ptrace(PTRACE_SETREGSET, thread, (long)NT_ARM_SYSTEM_CALL, &(struct iovec){&number, sizeof number}) == 0;
}

static inline void rewind_call(struct user_regs_struct *at_entry) { at_entry->pc -= 4; }

#ifdef WITH_CLOCK_STUB
#define CLOCK_FUNCTIONS(each) each(__kernel_, clock_gettime) each(__kernel_, gettimeofday)
#define JUMP_BYTES 8
#define BRANCH(distance) (0x14000000ul | (distance) / 4)
/** With branch target identification, a function must begin with one of these instructions. */
#define BTI_C 0xd503245f
#define PACIASP 0xd503233f

static uint64_t with_jump(uint64_t word, uint32_t distance) {
  bool is_guarded = (uint32_t)word == BTI_C || (uint32_t)word == PACIASP;
  return is_guarded ? BRANCH(distance - 4) << 32 | BTI_C : word >> 32 << 32 | BRANCH(distance);
}

__asm__(
    ".pushsection .rodata\n"
    ".macro marked_call number\n"
    "  mov w2, " VALUE(STUB_MARK & 0xffff) "; movk w2, " VALUE(STUB_MARK >> 16) ", lsl 16\n"
    "  mov x8, \\number; svc 0; mov w2, 0\n"
    ".endm\n"
    ".balign 8\n"
    "stub: .quad 0, 0\n"

    "stub_clock_gettime:\n"
    "  mov w3, w0; marked_call " VALUE(SYS_clock_gettime) "\n"
    "  cbnz w0, 1f\n"
    "  cmp w3, 11; b.hi 1f\n"
    "  mov w4, " VALUE(WALL_CLOCKS) "; lsr w4, w4, w3; tbz w4, 0, 1f\n"
    "  mov w6, 1000000000 & 0xffff; movk w6, 1000000000 >> 16, lsl 16\n"
    "  ldr x5, stub\n"
    "  b 2f\n"

    "stub_gettimeofday:\n"
    "  mov x3, x0; marked_call " VALUE(SYS_gettimeofday) "\n"
    "  cbnz w0, 1f\n"
    "  cbz x3, 1f\n"
    "  mov w6, 1000000 & 0xffff; movk w6, 1000000 >> 16, lsl 16\n"
    "  ldr x5, stub+8\n"
    "  mov x1, x3\n"

    // Adds x5 to the seconds and their fraction at x1. A second has x6 parts.
    "2:ldp x2, x3, [x1]; madd x2, x2, x6, x3; add x2, x2, x5\n"
    "  udiv x3, x2, x6; msub x2, x3, x6, x2\n"
    "  stp x3, x2, [x1]\n"
    "1:ret\n"

    ".balign 8\n"
    "stub_end:\n"
    ".popsection");
#endif
