// The instructions of the EVM up to Osaka (Yellow Paper, appendix H, and the EIPs of the later forks). Pure.

/**
 * A row has an instruction's byte, its operands from the top of the stack down, and its number of results. An operand
 * is a word `w`, a slot `s`, an offset in memory `m`, a length `n`, an address to read `a`, an address to call or pay
 * `t`, gas `g`, or wei `v`.
 */
type Row = readonly [byte: number, operands: string, results: 0 | 1]

/**
 * These instructions can stand anywhere, because execution goes on after them and they run no code that is in memory.
 */
const ordinary: Readonly<Record<string, Row>> = {
  ADD: [0x01, 'ww', 1],
  MUL: [0x02, 'ww', 1],
  SUB: [0x03, 'ww', 1],
  DIV: [0x04, 'ww', 1],
  SDIV: [0x05, 'ww', 1],
  MOD: [0x06, 'ww', 1],
  SMOD: [0x07, 'ww', 1],
  ADDMOD: [0x08, 'www', 1],
  MULMOD: [0x09, 'www', 1],
  EXP: [0x0a, 'ww', 1],
  SIGNEXTEND: [0x0b, 'ww', 1],
  LT: [0x10, 'ww', 1],
  GT: [0x11, 'ww', 1],
  SLT: [0x12, 'ww', 1],
  SGT: [0x13, 'ww', 1],
  EQ: [0x14, 'ww', 1],
  ISZERO: [0x15, 'w', 1],
  AND: [0x16, 'ww', 1],
  OR: [0x17, 'ww', 1],
  XOR: [0x18, 'ww', 1],
  NOT: [0x19, 'w', 1],
  BYTE: [0x1a, 'ww', 1],
  SHL: [0x1b, 'ww', 1],
  SHR: [0x1c, 'ww', 1],
  SAR: [0x1d, 'ww', 1],
  CLZ: [0x1e, 'w', 1],
  KECCAK256: [0x20, 'mn', 1],
  ADDRESS: [0x30, '', 1],
  BALANCE: [0x31, 'a', 1],
  ORIGIN: [0x32, '', 1],
  CALLER: [0x33, '', 1],
  CALLVALUE: [0x34, '', 1],
  CALLDATALOAD: [0x35, 'w', 1],
  CALLDATASIZE: [0x36, '', 1],
  CALLDATACOPY: [0x37, 'mwn', 0],
  CODESIZE: [0x38, '', 1],
  CODECOPY: [0x39, 'mwn', 0],
  GASPRICE: [0x3a, '', 1],
  EXTCODESIZE: [0x3b, 'a', 1],
  EXTCODECOPY: [0x3c, 'amwn', 0],
  RETURNDATASIZE: [0x3d, '', 1],
  EXTCODEHASH: [0x3f, 'a', 1],
  BLOCKHASH: [0x40, 'w', 1],
  COINBASE: [0x41, '', 1],
  TIMESTAMP: [0x42, '', 1],
  NUMBER: [0x43, '', 1],
  PREVRANDAO: [0x44, '', 1],
  GASLIMIT: [0x45, '', 1],
  CHAINID: [0x46, '', 1],
  SELFBALANCE: [0x47, '', 1],
  BASEFEE: [0x48, '', 1],
  BLOBHASH: [0x49, 'w', 1],
  BLOBBASEFEE: [0x4a, '', 1],
  POP: [0x50, 'w', 0],
  MLOAD: [0x51, 'm', 1],
  MSTORE: [0x52, 'mw', 0],
  MSTORE8: [0x53, 'mw', 0],
  SLOAD: [0x54, 's', 1],
  SSTORE: [0x55, 'sw', 0],
  PC: [0x58, '', 1],
  MSIZE: [0x59, '', 1],
  GAS: [0x5a, '', 1],
  TLOAD: [0x5c, 's', 1],
  TSTORE: [0x5d, 'sw', 0],
  MCOPY: [0x5e, 'mmn', 0],
  PUSH0: [0x5f, '', 1],
  LOG0: [0xa0, 'mn', 0],
  LOG1: [0xa1, 'mnw', 0],
  LOG2: [0xa2, 'mnww', 0],
  LOG3: [0xa3, 'mnwww', 0],
  LOG4: [0xa4, 'mnwwww', 0],
  CALL: [0xf1, 'gtvmnmn', 1],
  CALLCODE: [0xf2, 'gtvmnmn', 1],
  DELEGATECALL: [0xf4, 'gtmnmn', 1],
  STATICCALL: [0xfa, 'gtmnmn', 1],
}

const special: Readonly<Record<string, Row>> = {
  STOP: [0x00, '', 0],
  RETURNDATACOPY: [0x3e, 'mwn', 0],
  JUMP: [0x56, 'w', 0],
  JUMPI: [0x57, 'ww', 0],
  JUMPDEST: [0x5b, '', 0],
  CREATE: [0xf0, 'vmn', 1],
  RETURN: [0xf3, 'mn', 0],
  CREATE2: [0xf5, 'vmnw', 1],
  REVERT: [0xfd, 'mn', 0],
  INVALID: [0xfe, '', 0],
  SELFDESTRUCT: [0xff, 't', 0],
}

export interface Opcode {
  readonly name: string
  readonly operands: string
  readonly results: number
  readonly isOrdinary: boolean
}

const rows = Object.entries({ ...ordinary, ...special })

/** This lists all instructions except those that push a constant or rearrange the stack, which every chain has. */
export const opcodes: readonly Opcode[] = rows.map(([name, [, operands, results]]) => ({
  name,
  operands,
  results,
  isOrdinary: name in ordinary,
}))

const numbered = (name: string, first: number, count: number) =>
  Array.from({ length: count }, (_, index) => [`${name}${index + 1}`, first + index] as const)

export const opcodeBytes: ReadonlyMap<string, number> = new Map([
  ...rows.map(([name, [byte]]) => [name, byte] as const),
  ...numbered('PUSH', 0x60, 32),
  ...numbered('DUP', 0x80, 16),
  ...numbered('SWAP', 0x90, 16),
])
