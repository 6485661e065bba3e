// What the file of a saved testnet says about itself, and which testnets it fits. Pure.

import { z } from 'zod'
import { seedOf, type Testnet, testnetSchema } from '../../api/testnet.ts'
import { CHAIN_ID_ANNOTATION, chainIdOf } from '../../testnet/genesis.ts'
import { chainDifference } from '../../testnet/same-chain.ts'

const MAX_SAVED_NODES = 10_000

export const manifestSchema = z.object({
  version: z.literal(1),
  testnet: testnetSchema,
  /** Relative paths in the testnet begin at this file. */
  file: z.string(),
  /** The height of the head that all nodes had when they were asked to stop. */
  height: z.int().min(1),
  /** A block that no reorg should replace. Every restored node must serve it. */
  block: z.object({ height: z.int().min(1), hash: z.string() }),
  nodes: z
    .array(z.object({ name: z.string().regex(/^[a-z0-9-]+$/), bytes: z.int().min(0), checksum: z.string() }))
    .max(MAX_SAVED_NODES),
})
export type SaveManifest = z.infer<typeof manifestSchema>

/** Returns the testnet with the chain id and the keys of the saved one, which would otherwise follow from its name. */
export const continuing = ({ metadata, spec, ...header }: Testnet, saved: Testnet): Testnet => ({
  ...header,
  metadata: { ...metadata, annotations: { ...metadata.annotations, [CHAIN_ID_ANNOTATION]: chainIdOf(saved) } },
  spec: { ...spec, seed: spec.seed ?? seedOf(saved) },
})

/** Returns what differs between the chain of the testnet and the saved one; undefined when the data fit. */
export function whyOtherChain(testnet: Testnet, manifest: SaveManifest): string | undefined {
  const difference = chainDifference(continuing(testnet, manifest.testnet), manifest.testnet)
  return difference && `the saved chain has another genesis; it differs in ${difference}`
}
