// Writes random EVM programs in the notation of assembly.ts. Pure.
//
// A program keeps a checksum on the stack, and each statement leaves the height of the stack unchanged. Every result is
// added to the checksum, which ends up in a log. So a node that computes a different result gets a different receipt.
//
// A program calls and pays only the addresses in `targets`, unused addresses, itself and the contracts that it has
// created. It reads COINBASE and other computed addresses, but never pays them, and never runs computed bytes as code.

import type { Chance } from '../../../foundation/math/chance.ts'
import { type Opcode, opcodeBytes, opcodes } from './opcodes.ts'
import { edgeNumber, randomHex, several, sizeBetween, unusedAddress } from './random-values.ts'

/** Programs use only this many storage slots, so that they often read what another has stored. */
const SLOTS = 4
const MAX_EXPRESSION_DEPTH = 2
/** No account has this much. */
const UNAFFORDABLE_WEI = 2n ** 128n
const CALLS = ['CALL', 'CALLCODE', 'DELEGATECALL', 'STATICCALL']

export const LOG_CHECKSUM = '0 MSTORE 32 0 LOG0'
export const RETURN_CHECKSUM = '0 MSTORE 32 0 RETURN'
export const REVERT_WITH_CHECKSUM = '0 MSTORE 32 0 REVERT'

/** Returns the init code that deploys `code`. It runs `before` first. */
export const creationOf = (code: string, before = ''): string => `${before} [ ${code} ] 0 RETURN`.trim()

/** Writes the statements of one scenario's programs. It uses only the instructions that the chain has. */
export class ProgramWriter {
  readonly #chance: Chance
  readonly #opcodes: readonly Opcode[]
  readonly #targets: readonly string[]
  #labels = 0

  /** `has` says whether the chain has an instruction. `targets` are addresses, or their placeholders. */
  constructor(chance: Chance, has: (opcode: string) => boolean, targets: readonly string[]) {
    this.#chance = chance
    this.#opcodes = opcodes.filter(({ name }) => has(name))
    this.#targets = targets
  }

  /**
   * Returns code that pushes the initial checksum and runs up to `most` statements. It contains no SELFDESTRUCT, so an
   * account can delegate to it (EIP-7702).
   */
  body(most: number): string {
    return `0 ${this.#statements(most, 2)}`
  }

  /** Returns a statement that creates a contract with this code and calls it. */
  callOfNew(code: string, gas: number | 'GAS', call = this.#anyCall()): string {
    const value = takesValue(call) ? [this.#operand('v', 0)] : []
    // The operands, in the order of their pushes: the ranges of the output and of the input, the value if the call
    // takes one, a copy of the new contract's address, and the gas.
    const operands = ['32 0', this.#chance.pick([0, 32]), 0, ...value, `DUP${5 + value.length}`, gas]
    return `${this.#create(creationOf(code))} ${operands.join(' ')} ${call} ADD ADD ${this.#addReturnData()}`
  }

  /**
   * Returns a statement of `depth` nested calls, each to a new contract and with half the gas of its caller. `end`
   * returns the final instructions of each contract.
   */
  nestedCalls(depth: number, gas: number, end: () => string): string {
    const inner = depth > 1 ? this.nestedCalls(depth - 1, Math.floor(gas / 2), end) : ''
    return this.callOfNew(`${this.body(2)} ${inner} ${end()}`, gas)
  }

  /** Returns a statement that calls a new contract with less and less gas, so that it runs out at many places. */
  callsWithFallingGas(mostGas: number): string {
    const rounds = 32
    const call = this.#anyCall()
    const zeros = takesValue(call) ? '0 0 0 0 0 DUP7 DUP7' : '0 0 0 0 DUP6 DUP6'
    const step = sizeBetween(this.#chance, 1, mostGas / rounds)
    const again = this.#label()
    // The stack has the checksum, the address and a counter that falls from `rounds` to 1. A round calls the address
    // with `counter * step` gas, and adds the call's success to the checksum.
    const round = `${zeros} ${step} MUL ${call} DUP4 ADD SWAP3 POP`
    const created = this.#create(creationOf(`${this.body(2)} ${RETURN_CHECKSUM}`))
    return `${created} ${rounds} ${again}: ${round} 1 SWAP1 SUB DUP1 @${again} JUMPI POP POP`
  }

  /** Returns a statement that calls a precompile. */
  callOfPrecompile(address: string, input: string, gas: number): string {
    const call = this.#anyCall()
    const value = takesValue(call) ? '0' : ''
    return `64 0 [ 0x${input} ] 0 ${value} ${BigInt(address)} ${gas} ${call} ADD ${this.#addReturnData()}`
  }

  /** Returns a statement that repeats another. */
  loop(times: number, statement: string): string {
    const again = this.#label()
    return `${times} ${again}: SWAP1 ${statement} SWAP1 1 SWAP1 SUB DUP1 @${again} JUMPI POP`
  }

  /** Returns a statement with this instruction and random operands. */
  statementWith(name: string): string {
    return this.#statementOf(this.#chance.pick(this.#opcodes.filter(opcode => opcode.name === name)))
  }

  /** Returns code that usually halts with an exception if the stack is empty. */
  exception(): string {
    const chance = this.#chance
    const again = this.#label()
    const withMemory = chance.pick(this.#opcodes.filter(({ operands }) => operands.includes('m')))
    const atEdges = [...withMemory.operands].map(kind =>
      'mn'.includes(kind) && chance.is(0.7) ? edgeNumber(chance) : this.#operand(kind, 0),
    )
    const growing = chance.pick(this.#opcodes.filter(({ operands, results }) => results > operands.length)).name
    const filling = chance.pick([growing, this.#push(), `DUP${chance.whole(1, 16)}`])
    const underflow = chance.pick([...opcodeBytes.keys()].filter(name => !name.startsWith('PUSH')))
    // A creation gets a fixed, huge length. With small random operands it would run bytes from memory as code.
    const beyondMemory = withMemory.name.startsWith('CREATE') ? `${2 ** 40} 0 0 CREATE` : undefined
    // The choices are a stack underflow (twice as likely), a random byte, a loop that overflows the stack, an access to
    // memory at an extreme offset or length, and an invalid jump.
    return chance.pick([
      underflow,
      underflow,
      `0x${randomHex(chance, 1)}`,
      `${'PC '.repeat(16)}${again}: @${again} ${filling} SWAP1 JUMP`,
      beyondMemory ?? `${atEdges.reverse().join(' ')} ${withMemory.name}`,
      // The first jumps to a JUMPDEST that is the operand of a PUSH.
      chance.pick(['PC 6 ADD JUMP PUSH1 0x5b', `${edgeNumber(chance)} JUMP`, `1 ${edgeNumber(chance)} JUMPI`]),
    ])
  }

  #statements(most: number, depth: number): string {
    return several(this.#chance, 1, most, () => this.#statement(depth)).join(' ')
  }

  /** Returns one random statement. Loops and branches are nested in it at most `depth` deep. */
  #statement(depth: number): string {
    const chance = this.#chance
    if (depth > 0 && chance.is(0.05)) return this.loop(chance.whole(1, 5), this.#statements(3, depth - 1))
    if (depth > 0 && chance.is(0.08)) {
      const after = this.#label()
      return `${this.#word(1)} @${after} JUMPI ${this.#statements(3, depth - 1)} ${after}:`
    }
    if (chance.is(0.04)) return this.#shuffle()
    if (chance.is(0.06)) return `${chance.whole(0, 2)} ${this.#operand('s', 0)} SSTORE`
    if (chance.is(0.02)) return `${chance.whole(0, 260)} NUMBER SUB BLOCKHASH ADD`
    return this.#statementOf(chance.pick(this.#opcodes.filter(({ isOrdinary }) => isOrdinary)))
  }

  /** Returns a statement that runs the instruction, and adds its result to the checksum if it has one. */
  #statementOf(opcode: Opcode): string {
    const applied = this.#apply(opcode, MAX_EXPRESSION_DEPTH)
    return opcode.results > 0 ? `${applied} ADD` : applied
  }

  /** Returns code that pushes random operands and runs the instruction. */
  #apply({ name, operands }: Opcode, depth: number): string {
    return [...[...operands].map(kind => this.#operand(kind, depth)).reverse(), name].join(' ')
  }

  /** Returns code that pushes one operand. `kind` is one of the letters that `Row` in opcodes.ts explains. */
  #operand(kind: string, depth: number): string {
    const chance = this.#chance
    switch (kind) {
      case 's':
        return String(chance.whole(0, SLOTS - 1))
      case 'm':
        return String(chance.is(0.9) ? chance.whole(0, 96) : sizeBetween(chance, 100, 50_000))
      case 'n':
        return String(chance.is(0.9) ? chance.pick([0, 1, 31, 32, 33, 64]) : sizeBetween(chance, 64, 1_000))
      case 'a':
        return chance.is(0.3) ? chance.pick(['COINBASE', 'ORIGIN', this.#word(depth)]) : this.#operand('t', 0)
      case 't':
        return chance.is(0.1)
          ? 'ADDRESS'
          : `PUSH20 ${chance.is(0.1) ? unusedAddress(chance) : chance.pick(this.#targets)}`
      case 'g':
        return String(chance.is(0.2) ? chance.pick([0, 2_300]) : sizeBetween(chance, 1_000, 100_000))
      case 'v':
        return String(chance.is(0.05) ? UNAFFORDABLE_WEI : chance.pick([0, 0, 1]))
      default:
        return this.#word(depth)
    }
  }

  /** Returns code that pushes a 256-bit word: a constant, or an expression that is nested at most `depth` deep. */
  #word(depth: number): string {
    const chance = this.#chance
    if (depth > 0 && chance.is(0.35)) {
      const values = this.#opcodes.filter(
        ({ name, isOrdinary, results }) => isOrdinary && results && !CALLS.includes(name),
      )
      return this.#apply(chance.pick(values), depth - 1)
    }
    if (chance.is(0.5)) return String(chance.is(0.6) ? chance.whole(0, 2) : chance.whole(0, 40))
    return chance.pick([this.#push(), `${chance.whole(0, 2)} NOT`, String(edgeNumber(chance))])
  }

  #push(): string {
    const bytes = this.#chance.whole(1, 32)
    return `PUSH${bytes} 0x${randomHex(this.#chance, bytes)}`
  }

  /** Returns a statement with a DUP or a SWAP. Subtraction makes the order of the values matter. */
  #shuffle(): string {
    const reach = this.#chance.whole(1, 16)
    const values = Array.from({ length: reach + 1 }, (_, index) => index + 1).join(' ')
    const moved = this.#chance.pick([`DUP${reach} MUL`, `SWAP${reach}`])
    return `${values} ${moved} ${'SUB '.repeat(reach)}ADD`
  }

  /** Returns code that pushes the address of a new contract. */
  #create(creation: string): string {
    const isSalted = this.#has('CREATE2') && this.#chance.is(0.3)
    // The salt is GAS, which differs between any two creations of a call. A collision would use up all gas.
    return isSalted ? `GAS [ ${creation} ] 0 0 CREATE2` : `[ ${creation} ] 0 0 CREATE`
  }

  /** Returns code that adds the hash of the last call's return data to the checksum, or on old forks its first word. */
  #addReturnData(): string {
    if (!this.#has('RETURNDATASIZE')) return '0 MLOAD ADD'
    return 'RETURNDATASIZE 0 0 RETURNDATACOPY RETURNDATASIZE 0 KECCAK256 ADD'
  }

  #anyCall(): string {
    return this.#chance.pick(['CALL', ...CALLS.filter(name => this.#has(name))])
  }

  #has(name: string): boolean {
    return this.#opcodes.some(opcode => opcode.name === name)
  }

  #label(): string {
    return `l${this.#labels++}`
  }
}

const takesValue = (call: string): boolean => call === 'CALL' || call === 'CALLCODE'
