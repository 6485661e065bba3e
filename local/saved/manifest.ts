// The *manifest* of a saved testnet, which describes the content of the file, and the checks of whether a Testnet fits
// it. Pure.

import { z } from 'zod'
import { timeJumpsSchema } from '../../api/control/time-jumps.ts'
import { siteTexts } from '../../api/sites.ts'
import { MAX_TESTNETS } from '../../api/testnet/bridge.ts'
import { seedOf, type Testnet, testnetSchema } from '../../api/testnet/testnet.ts'
import { CHAIN_ID_ANNOTATION, chainIdOf } from '../../testnet/configs/genesis.ts'
import { siteOf } from '../../testnet/experiments/abilities.ts'
import { chainDifference } from '../../testnet/same-chain.ts'
import { LocalError } from '../errors.ts'

const MAX_SAVED_NODES = 10_000

/** The data of a testnet's containers lie beside those of its nodes, under a name that no node can have. */
export const ENGINE_DATA = '_engine'

const partSchema = z.object({
  testnet: testnetSchema,
  /** The Testnet's original file, to which its relative paths refer. */
  file: z.string(),
  /** The height of the head that all nodes had when they were asked to stop. A failure has neither this nor `block`. */
  height: z.int().min(1).optional(),
  /** A block that no reorg should replace. Every restored node must serve it. */
  block: z.object({ height: z.int().min(1), hash: z.string() }).optional(),
  /** The jumps of the chain's time. They are restored, because the time of a chain must not go back. */
  timeJumps: timeJumpsSchema.optional(),
  nodes: z
    .array(
      z.object({
        name: z
          .string()
          .regex(/^[a-z0-9-]+$/)
          .or(z.literal(ENGINE_DATA)),
        bytes: z.int().min(0),
        checksum: z.string(),
        /** The target of each symbolic link, by its path. No link is unpacked from the archive itself. */
        links: z.record(z.string(), z.string()).optional(),
      }),
    )
    .max(MAX_SAVED_NODES),
})
/** `others` lists the further testnets of the same YAML file, which were saved at the same moment. */
export const manifestSchema = partSchema.extend({ others: z.array(partSchema).max(MAX_TESTNETS).optional() })
export type SaveManifest = z.infer<typeof manifestSchema>

export interface SavedFile {
  readonly path: string
  readonly manifest: SaveManifest
  /** The name of the testnet, if the manifest is one of the file's `others`. */
  readonly other?: string | undefined
}

/** Returns where the saved chain continues, such as `height 12 of chain.tgz`. `path` is shown as it is given. */
export const savedPlaceText = ({ height }: SaveManifest, path: string): string =>
  `${height === undefined ? 'the failure in' : `height ${height} of`} ${path}`

/** Returns what each listed node had reported of itself, by its name. */
export const savedIdentities = ({ testnet }: SaveManifest) =>
  Object.fromEntries(
    testnet.spec.groups
      .flatMap(({ nodes = [] }) => nodes)
      .map(({ name, peerId, validator, weight }) => [name, { peerId, validator, weight }]),
  )

/**
 * Returns the part of the saved file that belongs to this testnet. A single testnet may have been renamed since.
 * @throws LocalError if the file lacks the testnet.
 */
export function savedPart(saved: SavedFile, { metadata: { name }, others }: Testnet): SavedFile {
  if (!others || saved.manifest.testnet.metadata.name === name) return saved
  const manifest = saved.manifest.others?.find(({ testnet }) => testnet.metadata.name === name)
  if (manifest) return { path: saved.path, manifest, other: name }
  const fix = `use the file that it was saved from, ${saved.manifest.file}`
  throw new LocalError('other-spec', `${saved.path} has no testnet ${name}`, fix)
}

/** Returns the testnet with the chain id and the keys of the saved one, which would otherwise follow from its name. */
export function continuing(testnet: Testnet, saved: Testnet): Testnet {
  const { metadata, spec } = testnet
  // A Compose project has its chain id and its keys in its own data.
  if (spec.compose) return testnet
  return {
    ...testnet,
    metadata: { ...metadata, annotations: { ...metadata.annotations, [CHAIN_ID_ANNOTATION]: chainIdOf(saved) } },
    spec: { ...spec, seed: spec.seed ?? seedOf(saved) },
  }
}

/** Describes what keeps a testnet from using the data of an earlier one. Returns undefined if the data fit. */
export function dataDifference(testnet: Testnet, earlier: Testnet): string | undefined {
  const site = siteOf(testnet.spec, 'local')
  const earlierSite = siteOf(earlier.spec, 'local')
  const areProcesses = [site, earlierSite].every(each => each === 'builtIn' || each === 'process')
  if (site !== earlierSite && !areProcesses)
    return `the site of its nodes (${siteTexts[earlierSite].title}, not ${siteTexts[site].title})`
  // Not all mounts of a Compose project are known without its images, so they are compared when it starts.
  return site === 'compose' ? undefined : chainDifference(testnet, earlier)
}

/** Returns what differs between the chain of the testnet and the saved one; undefined when the data fit. */
export function whyOtherChain(testnet: Testnet, manifest: SaveManifest): string | undefined {
  const difference = dataDifference(continuing(testnet, manifest.testnet), manifest.testnet)
  return difference && `the saved chain does not fit; it differs in ${difference}`
}
