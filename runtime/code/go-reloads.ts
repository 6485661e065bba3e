// Skips the *reloads* at the start of a Go line's instructions. A call overwrites all registers, so after a branch with
// a call the compiler reloads them from the stack, and attributes those loads to the line that follows. The path that
// does not take the branch jumps past them, and would miss a breakpoint at the start of that line.

/** Returns the length of the instruction at this place if it loads a register from the stack, and otherwise 0. */
type ReloadLength = (code: Buffer, at: number) => number

/** The opcodes of `mov`, `movzx`, `movsx` and `movups` from memory (Intel's manual, volume 2, appendix A). */
const X64_LOADS = { short: 0x8b, escape: 0x0f, long: [0xb6, 0xb7, 0xbe, 0xbf, 0x10] }
/** This SIB byte means that the address is the stack pointer, without an index. */
const X64_STACK = 0x24
/** These ModRM bytes, without their register, announce a SIB byte and a displacement of so many bytes. */
const X64_DISPLACEMENTS = new Map([
  [0x04, 0],
  [0x44, 1],
  [0x84, 4],
])

const x64: ReloadLength = (code, at) => {
  // A REX prefix may choose the size and the register. With one of its two lowest bits it would change the address.
  const opcodeAt = ((code[at] ?? 0) & 0xf3) === 0x40 ? at + 1 : at
  const isLong = code[opcodeAt] === X64_LOADS.escape && X64_LOADS.long.includes(code[opcodeAt + 1] ?? 0)
  if (!isLong && code[opcodeAt] !== X64_LOADS.short) return 0
  const modeAt = opcodeAt + (isLong ? 2 : 1)
  const displacement = X64_DISPLACEMENTS.get((code[modeAt] ?? 0) & 0xc7)
  return displacement !== undefined && code[modeAt + 1] === X64_STACK ? modeAt + 2 + displacement - at : 0
}

/** The masks and values of `ldr` and `ldp` with an offset from the stack pointer (Arm's manual for A64, C4.1). */
const ARM64_LOADS = [
  [0x3b4003e0, 0x394003e0],
  [0x3bc003e0, 0x294003e0],
] as const

const arm64: ReloadLength = (code, at) =>
  ARM64_LOADS.some(([mask, value]) => (code.readUInt32LE(at) & mask) === value) ? 4 : 0

/**
 * Returns the place of the first instruction from `from` on that is no reload, or of the last one before `to` if all
 * are. Both places must be the starts of instructions in `code`.
 */
export function afterReloads(code: Buffer, from: number, to: number, arch: string = process.arch): number {
  // The linker may spread a very large program over several sections.
  if (to > code.length) return from
  const lengthAt = arch === 'arm64' ? arm64 : x64
  let at = from
  for (let length = lengthAt(code, at); length > 0 && at + length < to; length = lengthAt(code, at)) at += length
  return at
}
