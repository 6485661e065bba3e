// Checks the options of `explore` and `shrink`, and reads their Testnet.

import { dirname } from 'node:path'
import { z } from 'zod'
import type { Variations } from '../../api/experiment/variations.ts'
import { valueAt } from '../../api/parsing/explain.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { duration } from '../../api/values/units.ts'
import type { WrittenTestnet } from '../../chaos/explore/candidate.ts'
import { searchKinds } from '../../chaos/faults/table.ts'
import { chosenWorld } from '../../testnet/experiments/abilities.ts'
import { assertAlone, assertNoNamespace, readTestnetFile } from '../documents.ts'
import { UsageError } from '../errors.ts'
import { checkArguments, hostSettingsSchema, readHostInput } from '../host/inputs.ts'
import type { HostInput, SearchSettings } from '../library/protocol.ts'
import { resolveWritten } from '../local/selections.ts'
import { assertAble } from '../refusals.ts'
import { assertSimulated } from '../simulated/driver.ts'

const MAX_JOBS = 256
const MAX_FINDS = 100

export const shrinkSettingsSchema = hostSettingsSchema.pick({ cluster: true, from: true }).extend({
  for: duration({ min: '1s', max: '336h' }).optional(),
  simulated: z.boolean().optional(),
  out: z.string().min(1).optional(),
  resume: z.boolean().optional(),
  jobs: z.int().min(1).max(MAX_JOBS).optional(),
  seed: z.string().min(1).max(64).optional(),
})

export const exploreSettingsSchema = shrinkSettingsSchema.extend({
  faults: z.array(z.enum(searchKinds)).min(1).optional(),
  crashPoints: z.boolean().optional(),
  asWritten: z.boolean().optional(),
  limits: z.union([z.string(), z.looseObject({})]).optional(),
  timers: z
    .array(duration({ min: '1s', max: '1h' }))
    .max(16)
    .optional(),
  runs: z.int().min(1).optional(),
  finds: z.int().min(1).max(MAX_FINDS).optional(),
})

export type ExploreSettings = z.infer<typeof exploreSettingsSchema>
export type CommonSettings = z.infer<typeof shrinkSettingsSchema>

export interface SearchedTestnet {
  readonly testnet: Testnet
  /** This is the testnet as written, without `spec.variations`, so that the files of a find have none. */
  readonly written: WrittenTestnet
  /** Holds the variations of each testnet, by its name. */
  readonly variations: ReadonlyMap<string, Variations>
  /** Paths in the testnet are relative to this folder. */
  readonly folder: string
  /** Whether the testnet's file also has an experiment. */
  readonly hasExperiment: boolean
}

/** Checks the options and reads the testnet. @throws InputError, UsageError */
export function readSearch<Settings extends CommonSettings>(
  schema: z.ZodType<Settings>,
  options: SearchSettings,
  input: HostInput,
): SearchedTestnet & { readonly settings: Settings; readonly file: string } {
  const settings = checkArguments('options', schema, options)
  const { file, documents } = readHostInput(input, 'Testnet')
  const { testnet, written } = readTestnetFile(file, undefined, documents)
  if (settings.simulated) assertAlone(testnet, 'the simulator')
  if (settings.simulated && settings.cluster)
    throw new UsageError('a simulated search works only on this machine', 'leave out the cluster', 'invalid-input')
  for (const each of testnetsIn(testnet)) assertAble('search', each, chosenWorld(settings))
  if (settings.from !== undefined) assertAble('save', testnet, chosenWorld(settings))
  if (settings.simulated) assertSimulated(testnet)
  if (!settings.cluster) assertNoNamespace(testnet)
  const { apiVersion, kind } = testnet
  const variations = new Map<string, Variations>()
  const ofTestnets = documents.filter(each => each.kind === kind)
  const all = testnetsIn(written).map(({ metadata, spec: whole }, index): WrittenTestnet => {
    const { variations: offered = {}, ...spec } = whole as WrittenTestnet['spec']
    const isInFile = (name: string): boolean =>
      valueAt(ofTestnets[index]?.unresolved, ['spec', 'variations', name]) !== undefined
    // Several testnets get no variations from their presets (ADR 26).
    const kept = Object.entries(offered).filter(([name]) => !testnet.others || isInFile(name))
    if (kept.length > 0) variations.set(metadata.name, Object.fromEntries(kept) as Variations)
    return { apiVersion, kind, metadata, spec }
  })
  return {
    settings,
    testnet,
    written: joinTestnets(all),
    variations,
    file,
    folder: dirname(file),
    hasExperiment: documents.length > all.length,
  }
}

/** Works like `readSearch`, and also resolves the services of a Compose file into nodes. */
export async function readResolvedSearch<Settings extends CommonSettings>(
  ...args: Parameters<typeof readSearch<Settings>>
) {
  const { file, ...read } = readSearch(...args)
  return read.settings.cluster ? read : await resolveWritten(read, file)
}
