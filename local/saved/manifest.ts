// What the file of a saved testnet says about itself, and which testnets it fits. Pure.

import { hash } from 'node:crypto'
import { z } from 'zod'
import { roleWords } from '../../api/roles.ts'
import { seedOf, type Testnet, testnetSchema } from '../../api/testnet.ts'
import { listed } from '../../foundation/listed.ts'
import { expand } from '../../testnet/expand.ts'
import { CHAIN_ID_ANNOTATION, chainIdOf } from '../../testnet/genesis.ts'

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
  /** The hash of the genesis, as the nodes report it. That of a client also covers changes by `client.files`. */
  genesis: z.string(),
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
  const [own, saved] = [chainOf(continuing(testnet, manifest.testnet)), chainOf(manifest.testnet)]
  const differing = [...saved].flatMap(([what, value]) => ((own.get(what) ?? value) === value ? [] : what))
  return differing.length > 0 ? `the saved chain has another genesis; it differs in ${listed(differing)}` : undefined
}

/** Returns a hash of each thing that the data depend on, by the words for it. */
function chainOf(testnet: Testnet): ReadonlyMap<string, string> {
  const { genesis, protocol, cosmos, nodes, seed } = expand(testnet)
  const { validators, accounts, blockIntervalMs, ...rules } = genesis
  const parts: (readonly [string, unknown])[] = [
    ['the protocol', protocol],
    ['the seed', seed],
    ['the validators', validators],
    ['the funded accounts', accounts],
    ['the block interval', blockIntervalMs],
    ['the rules in `spec.chain`', { rules, cosmos }],
    ...nodes.map(
      ({ name, role, client }) => [`the kind of node ${name}`, [roleWords(role)[0], client?.client.name]] as const,
    ),
  ]
  return new Map(parts.map(([what, value]) => [what, hash('sha256', JSON.stringify(value))]))
}
