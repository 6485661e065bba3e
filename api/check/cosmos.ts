// Rules of `protocol: cosmos`.
import { MAX_MEMO_BYTES } from '../cosmos.ts'
import type { RuleViolation } from '../errors.ts'
import type { Testnet } from '../testnet.ts'
import { byteCount } from '../units.ts'
import type { Rule } from './rules.ts'

/** The rules for the API server. */
export const cosmosRules: readonly Rule[] = [
  {
    path: 'spec.chain.cosmos',
    rule: "!has(self.genesisFile) || self.genesisFile.startsWith('/')",
    message: 'is read in a pod: copy the file into the image, and write its absolute path there',
    fieldPath: '.genesisFile',
  },
]

export function checkCosmos({ spec: { chain, load } }: Testnet): RuleViolation[] {
  if (chain.protocol !== 'cosmos') {
    const fix = 'write `protocol: cosmos` in spec.chain, or remove it'
    return chain.cosmos
      ? [{ path: ['spec', 'chain', 'cosmos'], atKey: true, message: 'does not apply to this protocol', fix }]
      : []
  }
  if (!load || byteCount(load.payload) <= MAX_MEMO_BYTES) return []
  const message = `${load.payload} is longer than the memo of a transfer can be`
  return [{ path: ['spec', 'load', 'payload'], message, fix: `write at most ${MAX_MEMO_BYTES}B` }]
}
