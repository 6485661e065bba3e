import { expect, test } from 'vitest'
import { afterReloads } from './go-reloads.ts'

/** The instructions are from `go tool objdump`, which prints a word of arm64 with its highest byte first. */
const codeOf = (arch: string, instructions: string): Buffer => {
  const bytes = Buffer.from(instructions.replaceAll(' ', ''), 'hex')
  return arch === 'arm64' ? bytes.swap32() : bytes
}

test.each([
  ['x64', 'two reloads and a call', '488b442448 488b4c2428 e859000000', 10],
  ['x64', 'a reload from far up the stack', '4c8b842490000000 4885c0', 8],
  ['x64', 'the reload of a byte', '0fb64c241f 4885c0', 5],
  ['x64', 'only reloads', '488b442448 488b4c2428', 5],
  ['x64', 'a store', '48894c2428 4885c0', 0],
  ['x64', 'a load through R12, which differs from a reload only in its prefix', '498b442448 4885c0', 0],
  ['arm64', 'two reloads and a call', 'f9402fe0 f9401be1 9400000e', 8],
  ['arm64', 'a store', 'f9002fe0 9400000e', 0],
])('on %s, the breakpoint of a range with %s is at the right instruction', (arch, _, instructions, expected) => {
  const code = codeOf(arch, instructions)
  expect(afterReloads(code, 0, code.length, arch)).toBe(expected)
})
