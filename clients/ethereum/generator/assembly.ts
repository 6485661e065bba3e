// The notation for the data and the code of a draft. Its words are separated by spaces. Pure.
//
//   0x12ab     these bytes                  0x00*500   these bytes, 500 times
//   SSTORE     an instruction               300        the shortest PUSH of this number
//   again:     a JUMPDEST with a name       @again     a PUSH of its position
//   [ ... ]    copies these bytes to the start of memory, and pushes their length

import { ImpossibleDraft } from '../../generator/ledger.ts'
import { opcodeBytes } from './opcodes.ts'

/** Code and data may have twice the bytes that geth takes in one transaction. */
const MAX_BYTES = 256 * 1_024
const MAX_NESTING = 16
/** A position is pushed as two bytes. */
const MAX_POSITION = 0xffff

/** A piece is either bytes in hex, or the place for the position of a label. */
type Piece = string | { readonly label: string }

/** Returns a number in hex, padded to `bytes`, without `0x`. */
export const hexOf = (value: number | bigint, bytes = 32): string => value.toString(16).padStart(2 * bytes, '0')

/** Returns the numbers as words of 32 bytes, in this notation. */
export const wordsInAssembly = (...values: readonly (number | bigint)[]): string =>
  values.map(value => (BigInt(value) < 256n ? `0x00*31 0x${hexOf(value, 1)}` : `0x${hexOf(value)}`)).join(' ')

/**
 * Assembles a text into bytes in hex, with `0x`.
 * @throws ImpossibleDraft if the text is malformed or too long
 */
export function assemble(text: string): string {
  return `0x${assembleBlock(text.split(/\s+/).filter(Boolean).values(), 0)}`
}

function refuse(problem: string): never {
  throw new ImpossibleDraft(`content.data ${problem}`)
}

/** Assembles the words up to the closing bracket, or to the end of the text at depth 0. Returns hex without `0x`. */
function assembleBlock(words: Iterator<string>, depth: number): string {
  if (depth > MAX_NESTING) refuse(`has more than ${MAX_NESTING} levels of brackets`)
  const pieces: Piece[] = []
  const positions = new Map<string, number>()
  const embedded: string[] = []
  let size = 0
  function add(...more: readonly Piece[]): void {
    for (const piece of more) size += typeof piece === 'string' ? piece.length / 2 : 2
    if (size > MAX_BYTES) refuse(`has more than ${MAX_BYTES} bytes`)
    pieces.push(...more)
  }

  for (;;) {
    const word: string | undefined = words.next().value
    if (word === undefined && depth > 0) refuse('lacks a "]"')
    if (word === ']' && depth === 0) refuse('lacks a "["')
    if (word === undefined || word === ']') break
    if (word === '[') {
      // The bytes in brackets are appended after the code, at a position with a label such as `[0`. Here stands only
      // the CODECOPY that loads them.
      const inner = assembleBlock(words, depth + 1)
      add(bytesOf(String(inner.length / 2)), bytesOf('DUP1'), bytesOf('PUSH2'), { label: `[${embedded.length}` })
      add(bytesOf('0'), bytesOf('CODECOPY'))
      embedded.push(inner)
    } else if (/^\w+:$/.test(word)) {
      positions.set(word.slice(0, -1), size)
      add(bytesOf('JUMPDEST'))
    } else if (/^@\w+$/.test(word)) add(bytesOf('PUSH2'), { label: word.slice(1) })
    else add(bytesOf(word))
  }
  if (embedded.length > 0) add(bytesOf('STOP'))
  for (const [index, inner] of embedded.entries()) {
    positions.set(`[${index}`, size)
    add(inner)
  }
  function positionOf(label: string): string {
    const position = positions.get(label) ?? refuse(`has "@${label}", but no "${label}:" within the same brackets`)
    return position > MAX_POSITION ? refuse(`has code beyond byte ${MAX_POSITION}`) : hexOf(position, 2)
  }
  return pieces.map(piece => (typeof piece === 'string' ? piece : positionOf(piece.label))).join('')
}

/** Returns the bytes of one instruction, number or hex literal, in hex without `0x`. */
function bytesOf(word: string): string {
  const byte = opcodeBytes.get(word)
  if (byte !== undefined) return hexOf(byte, 1)
  if (/^\d{1,78}$/.test(word)) {
    const length = Math.ceil(BigInt(word).toString(16).length / 2)
    return length > 32
      ? refuse(`has ${word}, which is above 256 bits`)
      : bytesOf(`PUSH${length}`) + hexOf(BigInt(word), length)
  }
  const [, digits, times = '1'] = /^0x([0-9a-f]*)(?:\*(\d+))?$/i.exec(word) ?? []
  if (digits === undefined || digits.length % 2 === 1)
    refuse(`has "${word.slice(0, 80)}", which is no instruction, number, label or whole bytes in hex`)
  if (digits.length * Number(times) > 2 * MAX_BYTES) refuse(`has more than ${MAX_BYTES} bytes`)
  return digits.toLowerCase().repeat(Number(times))
}
