// A validator that signs a second block for each of its blocks, and a second vote for each of its votes.
import { type SigningKey, signingKey } from '../../foundation/secrets/ed25519.ts'
import {
  type Checkpoint,
  decodeBlock,
  decodeVote,
  encodeBlock,
  encodeVote,
  equalBytes,
  fromHex,
  headerSigningRoot,
  voteSigningRoot,
} from '../chain/index.ts'
import type { Strategy, StrategyContext } from './strategy.ts'

export function doubleSign({ options, stackView, acted, connected }: StrategyContext): Strategy {
  const { validator } = options.config.keys
  // Only the first identity of a process is a validator.
  if (validator === undefined) return {}
  const key = signingKey(validator)
  const domain = fromHex(options.genesisHash)
  return {
    twinOf: (topic, bytes) => {
      if (topic === 'transaction') return undefined
      const twin =
        topic === 'block' ? secondBlock(bytes, key, domain) : secondVote(bytes, key, domain, stackView.finalized())
      if (twin) acted(connected(), twin.length)
      return twin
    },
  }
}

/** Signs the same block with a timestamp one millisecond later. Returns undefined for another producer's block. */
function secondBlock(bytes: Uint8Array, key: SigningKey, domain: Uint8Array): Uint8Array | undefined {
  const { header, transactions } = decodeBlock(bytes)
  if (!equalBytes(header.message.producer, key.publicKey)) return undefined
  const message = { ...header.message, timestamp: header.message.timestamp + 1 }
  return encodeBlock({ header: { message, signature: key.sign(headerSigningRoot(message, domain)) }, transactions })
}

/** Signs a vote for the same target from an older source. Returns undefined if there is no such vote. */
function secondVote(
  bytes: Uint8Array,
  key: SigningKey,
  domain: Uint8Array,
  source: Checkpoint,
): Uint8Array | undefined {
  const { message: first, validator } = decodeVote(bytes)
  if (!equalBytes(validator, key.publicKey) || source.height >= first.source.height) return undefined
  const message = { source, target: first.target }
  return encodeVote({ message, validator, signature: key.sign(voteSigningRoot(message, domain)) })
}
