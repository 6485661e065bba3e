// Names the copies of a testnet that exist at the same time, in one namespace or in one state folder.

import { randomBytes } from 'node:crypto'
import { MAX_TESTNET_NAME, seedOf, type Testnet } from '../api/testnet/testnet.ts'
import type { ChaosExperiment } from '../chaos/experiment/schema.ts'
import { renameTestnet } from './documents.ts'

const SUFFIX_BYTES = 3
/** This ttl removes a copy from a cluster if the machine that runs its suite or search is lost. */
export const BACKSTOP_TTL = '6h'

const prefixOfCopies = (name: string): string => `${name.slice(0, MAX_TESTNET_NAME - 2 * SUFFIX_BYTES - 1)}-`

export const withRandomSuffix = (name: string): string =>
  prefixOfCopies(name) + randomBytes(SUFFIX_BYTES).toString('hex')

export const isCopyOf = (copy: string, name: string): boolean =>
  copy.slice(0, -2 * SUFFIX_BYTES) === prefixOfCopies(name)

/** Returns the testnet for these experiments in a cluster, under a new name. It keeps its seed, and so its keys. */
export function asCopy(testnet: Testnet, experiments: readonly ChaosExperiment[]): Testnet {
  const mayLastLonger = experiments.some(({ spec }) => spec.soak)
  return {
    ...renameTestnet(testnet, withRandomSuffix(testnet.metadata.name)),
    spec: { ...(!mayLastLonger && { ttl: BACKSTOP_TTL }), ...testnet.spec, seed: seedOf(testnet) },
  }
}
