// `spec.variations`: what differs from run to run. An experiment runs every combination of its values
// (docs/guides/matrix.md), and a search draws those of a Testnet or a preset at random (docs/guides/search.md).
import { z } from 'zod'
import { valueAt } from '../parsing/explain.ts'
import { percent } from '../values/units.ts'

export const builtInVariations = ['size', 'weights', 'load', 'lateNode'] as const
export type BuiltInVariation = (typeof builtInVariations)[number]
export const isBuiltInVariation = (name: string): name is BuiltInVariation =>
  builtInVariations.includes(name as BuiltInVariation)

const MAX_ENTRIES = 32
export const MAX_COMBINATIONS = 64

const named = <Value extends z.ZodType>(value: Value) =>
  z
    .record(z.string().min(1).max(253), value)
    .refine(entries => Object.keys(entries).length <= MAX_ENTRIES, `has more than ${MAX_ENTRIES} entries`)

/** The values of one field. An API server knows no other union than that of integers and strings. */
const fieldValues = z
  .array(
    z.union([z.int(), z.string().min(1).max(128)], {
      error: 'expected a string or an integer, anything else in quotes',
    }),
  )
  .min(1)
  .max(MAX_COMBINATIONS)
export type VariedValue = z.infer<typeof fieldValues>[number]

export const experimentVariationsSchema = named(fieldValues).meta({
  description: `Lists of values by the path of their field, such as \`faults.far.duration: [10s, 60s]\`. The experiment runs once for each combination, up to ${MAX_COMBINATIONS} in all (docs/guides/matrix.md). A path begins below \`spec\`, and addresses the items of lists by their names. Write booleans and decimals in quotes. The prefix \`testnet.\` addresses the Testnet: each run then gets its own, which needs \`trellis chaos run --on FILE\`.`,
  maxProperties: MAX_ENTRIES,
})

const variation = z.strictObject({
  oneOf: named(z.record(z.string().max(63), z.unknown())).describe(
    'The alternatives, each under a name that reports show. An alternative sets fields of a group, such as `client`, and overrides them in the groups of the testnet. Within `client`, objects are merged and `args` are added. Its field `chain` sets fields of `spec.chain`, such as `calendar`.',
  ),
  share: percent().default('50%').describe('Share of the runs that get one of the alternatives.'),
  nodes: z
    .enum(['all', 'some', 'late'])
    .default('all')
    .describe(
      'Which nodes get the chosen alternative. With `some` only a random part does, for example to mix two versions. Trellis may split a group for that. With `late` only the groups that have `joins` do.',
    ),
  since: z
    .string()
    .max(32)
    .regex(/^v?\d+(\.\d+){0,2}$/, 'expected the numbers of a release')
    .meta({ title: 'a release', examples: ['v0.38.0'] })
    .optional()
    .describe(
      'The first release of the client that supports these settings. A search skips the variation if a `client.version` is older.',
    ),
})

export const variationsSchema = named(z.union([fieldValues, z.boolean(), variation])).meta({
  description:
    'Changes to this testnet that `trellis explore` tries at random. Other commands ignore them (docs/guides/search.md). A list under the path of a field gives its values, such as `chain.blockInterval: [500ms, 2s]`. `size`, `weights`, `load` and `lateNode` are built in, and `true` turns them on. An entry with another name lists its alternatives in `oneOf`. An entry replaces the variation of the same name in the preset, and `false` turns that off. Default: those of the preset.',
})

/** The variations as a file or a preset writes them, without defaults. */
export type Variations = Readonly<Record<string, boolean | VariedValue[] | Variation>>
export type Variation = z.input<typeof variation>
export type Alternative = Variation['oneOf'][string]

export const hasAlternatives = (entry: Variations[string]): entry is Variation =>
  typeof entry === 'object' && !Array.isArray(entry)

/**
 * A file with one of these fields runs scripts of its own, which may depend on the nodes and on the preset's command
 * line.
 */
const ownCommands = ['command', 'processes', 'setup', 'prepare', 'status', 'watch']

/**
 * Returns the Testnet's own variations, followed by those of its preset that do not conflict with the Testnet. One
 * conflicts if the Testnet has a variation of that name, runs scripts of its own, or sets an option that the variation
 * would set. `chain` and `groups` are as the file writes them. An entry that is `false` remains only if the preset has
 * no such entry.
 */
export function withPresetVariations(
  own: Variations,
  ofPreset: Variations,
  { chain, groups }: { readonly chain?: unknown; readonly groups: readonly unknown[] },
): Variations {
  const hasScripts = groups.some(group => ownCommands.some(field => valueAt(group, ['client', 'exec', field])))
  const isOpen = ([name, entry]: [string, Variations[string]]): boolean =>
    !Object.hasOwn(own, name) &&
    !hasScripts &&
    !Object.values(valueAt(entry, ['oneOf']) ?? {}).some(each =>
      groups.some(group => setsSameOption({ ...(group as object), chain }, each)),
    )
  return Object.fromEntries([
    ...Object.entries(own).filter(([name, entry]) => entry !== false || !Object.hasOwn(ofPreset, name)),
    ...Object.entries(ofPreset).filter(isOpen),
  ])
}

/**
 * Returns whether the group or its chain sets something that the alternative sets. Many options can be given both as an
 * argument and in a file.
 */
function setsSameOption(group: unknown, change: unknown): boolean {
  const writtenOptions = optionsOf(valueAt(group, ['client']))
  const changedOptions = optionsOf(valueAt(change, ['client']))
  return !writtenOptions.isDisjointFrom(changedOptions) || overlaps(group, change)
}

/** Returns whether `own` has a value for a field, at any depth, that `change` sets too. Lists do not count. */
function overlaps(own: unknown, change: unknown): boolean {
  if (own === undefined || Array.isArray(change)) return false
  if (typeof change !== 'object' || change === null || typeof own !== 'object') return true
  return Object.entries(change).some(([field, each]) => {
    const mine = valueAt(own, [field])
    // The name of a preset sets none of its fields.
    return !(field === 'client' && typeof mine === 'string') && overlaps(mine, each)
  })
}

/** Returns the names of the options in the arguments and the files of a client: `p2p.pex` for `--p2p.pex=false`. */
function optionsOf(settings: unknown): Set<string> {
  const fieldsIn = (value: unknown, path: readonly string[]): string[] =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.entries(value).flatMap(([field, each]) => fieldsIn(each, [...path, field]))
      : [path.join('.')]
  const args = Object.values(valueAt(settings, ['args']) ?? {})
  const files = Object.values(valueAt(settings, ['files']) ?? {})
  const names = [
    ...args.flatMap(word => /^--?([a-z][^=]*)/i.exec(String(word))?.[1] ?? []),
    ...files.flatMap(file => fieldsIn(file, [])),
  ]
  return new Set(names.filter(Boolean).map(name => name.replaceAll('-', '_')))
}
