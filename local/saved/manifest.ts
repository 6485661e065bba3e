// What the file of a saved testnet says about itself, and which testnets it fits. Pure.

import { z } from 'zod'
import { MAX_TESTNETS } from '../../api/bridge.ts'
import { joinTestnets } from '../../api/several-testnets.ts'
import { seedOf, type Testnet, testnetSchema } from '../../api/testnet.ts'
import { CHAIN_ID_ANNOTATION, chainIdOf } from '../../testnet/genesis.ts'
import { chainDifference } from '../../testnet/same-chain.ts'
import { LocalError } from '../errors.ts'

const MAX_SAVED_NODES = 10_000

const partSchema = z.object({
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
/** `others`: the further testnets of its file, which were saved at the same moment. */
export const manifestSchema = partSchema.extend({ others: z.array(partSchema).max(MAX_TESTNETS).optional() })
export type SaveManifest = z.infer<typeof manifestSchema>

export interface SavedFile {
  readonly path: string
  readonly manifest: SaveManifest
  /** The name of the testnet, if the manifest is one of the file's `others`. */
  readonly other?: string | undefined
}

/** Returns the saved Testnet, with the others of its file. */
export const savedTestnet = ({ testnet, others = [] }: SaveManifest): Testnet =>
  joinTestnets([testnet, ...others.map(other => other.testnet)])

/** Returns what was saved of this testnet. One that has no others may have another name now. @throws LocalError when the file lacks it */
export function savedPart(saved: SavedFile, { metadata: { name }, others }: Testnet): SavedFile {
  if (!others || saved.manifest.testnet.metadata.name === name) return saved
  const manifest = saved.manifest.others?.find(({ testnet }) => testnet.metadata.name === name)
  if (manifest) return { path: saved.path, manifest, other: name }
  const fix = `use the file that it was saved from, ${saved.manifest.file}`
  throw new LocalError('other-spec', `${saved.path} has no testnet ${name}`, fix)
}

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
