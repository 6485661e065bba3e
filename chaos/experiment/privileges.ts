// The fields by which the author of an experiment runs a program, or sends a request, of their own choice. In a cluster they need
// the permissions of someone who may run pods (SECURITY.md). The chart's admission policy is generated from these lists, and the
// generator fails while a field with text is in none of them.

import { variedFields } from '../../api/experiment/vary.ts'
import { formatPath, type Path } from '../../api/parsing/errors.ts'
import { matchesWildcards } from '../../foundation/text/wildcard.ts'
import type { ChaosExperiment } from './schema.ts'

/** Paths below `spec`, in which `[]` is any item of a list. Each includes all fields below it. */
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

/** The fields whose text reaches no command line, image or file. Numbers, units and choices among fixed words need no entry. */
export const harmlessFields = [
  // Names of the experiment's own parts, and of what the Testnet has.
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
  // Inputs of a random generator.
  'seed',
  'faults[].select.seed',
  // Numbers that are written as text.
  'faults[].restart.loses.blocks',
  'limits[].atLeast',
  'limits[].atMost',
  'schedule.cron',
  'schedule.timeZone',
  // Its pattern keeps it below the node's data folder, and the author cannot choose what is written.
  'faults[].disk.damage.file',
  // These are only compared with what a client writes.
  'faults[].when.file',
  'faults[].when.line',
  'faults[].when.name',
  // The name in a proposal of the chain's governance.
  'faults[].upgrade.plan',
  // The content of transactions and queries, which reach only the API of the chain, as those of any user do.
  'faults[].transactions.drafts[].at',
  'faults[].transactions.drafts[].type',
  'faults[].transactions.drafts[].content',
  // An entry counts as the field that it varies.
  'variations',
]

/** Returns the regular expression that matches the field, and those below it, as `variations` name them. */
export const matrixPattern = (field: string): string =>
  `^${field.replaceAll('.', '[.]').replaceAll('[]', '[.][^.]+')}([.]|$)`

/** Returns the places of the privileged fields that the spec has or varies. `images`: patterns of those that everyone may use. */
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

function valuesAt(value: unknown, [part, ...rest]: readonly string[], path: Path): Found[] {
  if (value === undefined) return []
  if (part === undefined) return [[path, value]]
  if (part === '[]') return (value as unknown[]).flatMap((item, index) => valuesAt(item, rest, [...path, index]))
  return valuesAt((value as Record<string, unknown>)[part], rest, [...path, part])
}
