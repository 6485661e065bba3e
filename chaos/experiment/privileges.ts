// Lists the privileged fields, with which the author of an experiment can run any program or send any request. In a
// cluster, using them requires the permission to run pods (SECURITY.md). The chart's admission policy is generated from
// these lists, and the generator fails if a field that takes text is in none of them.

import { variedFields } from '../../api/experiment/vary.ts'
import { formatPath, type Path } from '../../api/parsing/errors.ts'
import { matchesWildcards } from '../../foundation/text/wildcard.ts'
import type { ChaosExperiment } from './schema.ts'

/** These paths are below `spec`, and `[]` stands for any item of a list. Each path includes all fields below it. */
export const privilegedFields = [
  'faults[].run',
  'faults[].restart.run',
  'faults[].restart.files',
  'faults[].replace.command',
  'faults[].replace.args',
  'faults[].upgrade.command',
  'faults[].upgrade.args',
  'checks[]',
  'workload',
]

/** These are privileged too, unless the chart allows the image to everyone. */
export const imageFields = ['faults[].replace.image', 'faults[].upgrade.image']

/**
 * The text of these fields reaches no command line, image or file. Numbers, units and choices among fixed words need no
 * entry.
 */
export const harmlessFields = [
  // These name the experiment's own parts, or parts of the Testnet.
  'testnet',
  'testnetVersion',
  'faults[].name',
  'faults[].when.after',
  'faults[].when.boundary',
  ...['faults[].when.nodes', 'faults[].select', 'limits[].select'].flatMap(criteria =>
    ['groups', 'roles', 'regions', 'names'].map(field => `${criteria}.${field}`),
  ),
  'faults[].select.process',
  'faults[].select.testnet',
  'faults[].link.to',
  'faults[].timeJump.by',
  'faults[].timeJump.to',
  'faults[].partition.groups',
  'faults[].twins.with',
  'limits[].name',
  'limits[].during',
  'limits[].metric',
  'limits[].dividedBy',
  // These only seed a random generator.
  'seed',
  'faults[].select.seed',
  // These are numbers or times that are written as text.
  'faults[].restart.loses.blocks',
  'limits[].atLeast',
  'limits[].atMost',
  'schedule.cron',
  'schedule.timeZone',
  // The schema's pattern keeps this path inside the node's data folder, and the author cannot choose what is written.
  'faults[].disk.damage.file',
  // These are only compared with what a client writes.
  'faults[].when.file',
  'faults[].when.line',
  'faults[].when.name',
  // This is the name in a proposal to the chain's governance.
  'faults[].upgrade.plan',
  // These make up transactions and queries, which reach only the chain's API, like those of any user.
  'faults[].transactions.drafts[].at',
  'faults[].transactions.drafts[].type',
  'faults[].transactions.drafts[].content',
  // An entry counts as the field that it varies.
  'variations',
]

/** Returns the regular expression that matches the field, and those below it, as `variations` name them. */
export const matrixPattern = (field: string): string =>
  `^${field.replaceAll('.', '[.]').replaceAll('[]', '[.][^.]+')}([.]|$)`

/**
 * Returns the paths of the privileged fields that the spec sets or varies. `images` has the wildcard patterns of the
 * images that everyone may use.
 */
export function privilegedPlaces(spec: Partial<ChaosExperiment['spec']>, images: readonly string[]): string[] {
  return [...privilegedFields, ...imageFields].flatMap(field => {
    const varied = variedFields(spec.variations)
      .flat()
      .filter(assignment => new RegExp(matrixPattern(field)).test(assignment.field))
      .map(({ path, value }): Found => [path.slice(0, -1), value])
    return [...valuesAt(spec, field.split(/\.|(?=\[)/), ['spec']), ...varied]
      .filter(([, value]) => !(imageFields.includes(field) && matchesWildcards(images, String(value))))
      .map(([path]) => formatPath(path))
  })
}

type Found = readonly [path: Path, value: unknown]

/** Returns the values at a field's path, which is split into its parts. The part `[]` visits each item of a list. */
function valuesAt(value: unknown, [part, ...rest]: readonly string[], path: Path): Found[] {
  if (value === undefined) return []
  if (part === undefined) return [[path, value]]
  if (part === '[]') return (value as unknown[]).flatMap((item, index) => valuesAt(item, rest, [...path, index]))
  return valuesAt((value as Record<string, unknown>)[part], rest, [...path, part])
}
