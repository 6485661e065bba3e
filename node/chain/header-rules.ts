// The rules that a header must obey, given its parent. They need no state, no body and no signature.

import type { GenesisBlock } from './genesis.ts'
import { fromHex, toHex } from './hex.ts'
import { retarget, waitOf } from './lottery.ts'
import { blockHash, headerSigningRoot, ticketSigningRoot } from './roots.ts'
import { selectedParent } from './tree.ts'
import type { BlockRecord, Hash, InvalidCode, Millis, SignatureJob, SignedHeader } from './types.ts'

/** What the rules read of a parent: enough to validate headers whose ancestors are not held yet. */
export type ParentFacts = Pick<BlockRecord, 'hash' | 'height' | 'timestamp' | 'difficulty' | 'work'> & {
  readonly root: Uint8Array
  /** How long the lottery made the block's producer wait. It is 0 for the genesis block. */
  readonly wait: Millis
}

export interface HeaderFault {
  readonly code: InvalidCode
  readonly message: string
}

/** Returns the difficulty that a child of the block must state. */
export function childDifficulty({ height, difficulty, wait }: ParentFacts, blockIntervalMs: number): number {
  return height === 0 ? difficulty : retarget(difficulty, wait, blockIntervalMs)
}

/** Returns the first rule that the header breaks, if any. The cheap rules are checked first. */
export function headerFault(
  { message: header }: SignedHeader,
  parent: ParentFacts,
  genesis: Pick<GenesisBlock, 'weights'>,
  blockIntervalMs: number,
): HeaderFault | undefined {
  const fault = (code: InvalidCode, message: string): HeaderFault => ({
    code,
    message: `height ${header.height}: ${message}`,
  })
  if (header.height !== parent.height + 1) return fault('wrong-height', `parent has height ${parent.height}`)
  if (header.timestamp <= parent.timestamp) {
    return fault('timestamp-not-after-parent', `timestamp ${header.timestamp}, parent ${parent.timestamp}`)
  }
  const producer = toHex(header.producer)
  const weight = genesis.weights.get(producer)
  if (weight === undefined) return fault('not-a-validator', `producer ${producer} is not in the validator set`)
  const difficulty = childDifficulty(parent, blockIntervalMs)
  if (header.difficulty !== difficulty)
    return fault('wrong-difficulty', `${header.difficulty} instead of ${difficulty}`)
  const wait = waitOf(header.ticket, difficulty, weight)
  const waited = header.timestamp - parent.timestamp
  if (waited < wait) return fault('waited-too-little', `${waited} of ${wait} ms`)
  return undefined
}

/** Lists the two signatures of a header: the producer's over the block, and its ticket over the parent. */
export function headerJobs({ message, signature }: SignedHeader, genesis: Uint8Array): SignatureJob[] {
  return [
    { publicKey: message.producer, message: headerSigningRoot(message, genesis), signature },
    {
      publicKey: message.producer,
      message: ticketSigningRoot(selectedParent(message), genesis),
      signature: message.ticket,
    },
  ]
}

/** Describes a valid header as the parent of the next one. `work` is cumulative and includes this header. */
export function factsOf(
  { message }: SignedHeader,
  work: bigint,
  { weights }: Pick<GenesisBlock, 'weights'>,
  hash: Hash = blockHash(message),
): ParentFacts {
  const { height, timestamp, difficulty, ticket } = message
  const weight = weights.get(toHex(message.producer))
  const wait = weight === undefined ? 0 : waitOf(ticket, difficulty, weight)
  return { hash, root: fromHex(hash), height, timestamp, difficulty, work, wait }
}
