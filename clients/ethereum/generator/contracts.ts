// The code of the contracts that the generator deploys, so that its later transactions (*drafts*) can call them. The
// code is in the notation of assembly.ts. Pure.

import type { EthereumContent } from './content.ts'
import { creationOf, LOG_CHECKSUM, type ProgramWriter } from './programs.ts'

/**
 * A `program` runs random code, a `store` writes ranges of slots, a `mortal` destroys itself when it is called, and a
 * `factory` creates and destroys mortals.
 */
export type ContractRole = 'program' | 'store' | 'mortal' | 'factory'

/** A store contract has this many ranges of `STORE_SLOTS` slots. */
export const STORE_RANGES = 4
export const STORE_SLOTS = 12

/**
 * This code creates a contract that destroys itself when it is called, and leaves its funds to the address in the call.
 * It logs how often it has been created, which is 1 unless storage has survived a destruction.
 */
export const MORTAL_CREATION = creationOf('0 CALLDATALOAD SELFDESTRUCT', `0 SLOAD 1 ADD DUP1 0 SSTORE ${LOG_CHECKSUM}`)

/**
 * A call of a store has four words: the first slot, the number of slots, and two values that it writes to each slot in
 * turn.
 */
const STORE_CODE = [
  '32 CALLDATALOAD next: 1 SWAP1 SUB',
  'DUP1 0 CALLDATALOAD ADD 64 CALLDATALOAD DUP2 SSTORE 96 CALLDATALOAD SWAP1 SSTORE',
  'DUP1 @next JUMPI',
].join(' ')

/**
 * A call of a factory has two words: a salt, and whether to destroy. The factory creates the mortal contract of that
 * salt, unless it exists.
 */
const FACTORY_CODE = [
  '0 CALLDATALOAD SLOAD EXTCODESIZE @exists JUMPI',
  `0 CALLDATALOAD [ ${MORTAL_CREATION} ] 0 CALLVALUE CREATE2 0 CALLDATALOAD SSTORE`,
  'exists: 32 CALLDATALOAD @destroy JUMPI STOP',
  'destroy: ADDRESS 0 MSTORE 0 0 32 0 0 0 CALLDATALOAD SLOAD GAS CALL',
].join(' ')

/** Returns the draft that creates a contract. The node estimates its gas. */
export function deploymentOf(role: ContractRole, writer: ProgramWriter, hasBlobs: boolean): EthereumContent {
  switch (role) {
    case 'store':
      return { data: creationOf(STORE_CODE) }
    case 'factory':
      return { data: creationOf(FACTORY_CODE) }
    case 'mortal':
      return { data: MORTAL_CREATION, value: 1 }
    case 'program': {
      // The program accepts a plain payment, so an account that has delegated to it can still be funded.
      const guard = 'CALLDATASIZE @run JUMPI STOP run:'
      const blobs = hasBlobs ? '0 BLOBHASH ADD 1 BLOBHASH ADD' : ''
      return { data: creationOf(`${guard} ${writer.body(16)} ${blobs} ${LOG_CHECKSUM} 32 0 RETURN`) }
    }
  }
}
