// Rules of `spec.releases`, and of the `release` of a group.
// A Testnet names two builds of its client, `previous` and `next`, to test an upgrade. `sideBySide` promises that both
// can run in one network. Without that promise, the previous release halts at a height, and the next one continues from
// there.

import { placeholdersIn } from '../../client/placeholders.ts'
import { maintenancePlaceholders } from '../../control/maintenance.ts'
import type { Path, RuleViolation } from '../../parsing/errors.ts'
import { presetAlone } from '../../testnet/protocols.ts'
import {
  HEIGHT_PLACEHOLDER,
  type ReleaseName,
  type Releases,
  releaseName,
  startingClient,
} from '../../testnet/releases.ts'
import { runsClients, type Testnet } from '../../testnet/testnet.ts'
import { when } from '../when.ts'
import { checkPlaceholders, checkVersion } from './exec.ts'

type Spec = Testnet['spec']

const at = (...path: Path): Path => ['spec', 'releases', ...path]

/**
 * Checks that the two releases differ, that their promises fit together, and that each group can start with its
 * release.
 */
export function checkReleases({ spec }: Testnet): RuleViolation[] {
  const { releases, groups } = spec
  if (!releases)
    return groups.flatMap(({ release }, index) =>
      when(release, ['spec', 'groups', index, 'release'], 'needs `spec.releases`', 'add that, or remove this line'),
    )
  if (!runsClients(spec))
    return when(true, at(), "applies only to clients, and these nodes run Trellis' own chain", 'remove it')
  return [
    ...when(
      !hasTwoBuilds(spec),
      at(),
      'both releases are the same build',
      'give `previous` or `next` another `command`, `version`, `image` or `args`',
    ),
    ...releaseName.options.flatMap(name => checkBuild(spec, name)),
    ...checkPromises(releases),
    ...checkStarts(spec, releases),
  ]
}

/** Returns whether the two releases differ for every group. */
export const hasTwoBuilds = (spec: Spec): boolean =>
  spec.groups.every(({ client }) => {
    const builds = releaseName.options.map(release => {
      const { command, version, image, args } = startingClient(spec, { client, release }) ?? presetAlone
      return JSON.stringify([command, version, image, args])
    })
    return new Set(builds).size > 1
  })

/**
 * Applies the rules of a client to the fields of the release. Every group runs the release and could repeat a
 * violation, so only the first violation is returned.
 */
function checkBuild(spec: Spec, name: ReleaseName): RuleViolation[] {
  const { command, version, args = [] } = spec.releases?.[name] ?? {}
  return spec.groups
    .flatMap(({ client = presetAlone }) => [
      ...checkVersion({ ...client, command, version }, spec),
      ...checkPlaceholders({ ...client, args }, spec).filter(({ path }) => path[0] === 'args'),
    ])
    .slice(0, 1)
    .map(violation => ({ ...violation, path: at(name, ...violation.path) }))
}

/** Checks that `downgrade`, `syncsOldBlocks` and `halt` fit `sideBySide`, and that `halt` is complete. */
function checkPromises({ sideBySide, downgrade, syncsOldBlocks, halt }: Releases): RuleViolation[] {
  const known = ['height', ...maintenancePlaceholders]
  const unknown = placeholdersIn(halt?.command).find(name => !known.includes(name) && !name.startsWith('port.'))
  const ways = 'write one of `height: 30`, `plan: v2` or `command: [...]`'
  return [
    ...when(downgrade && !sideBySide, at('downgrade'), 'needs `sideBySide: true`', 'remove it'),
    ...when(
      syncsOldBlocks !== undefined && sideBySide,
      at('syncsOldBlocks'),
      'applies only with `sideBySide: false`, because `true` includes that promise',
      'remove it',
    ),
    ...when(halt && sideBySide, at('halt'), 'applies only with `sideBySide: false`', 'remove one of the two'),
    ...when(!halt && !sideBySide, at('halt'), 'is missing: it says where the previous release halts', `${ways} in it`),
    ...when(halt && Object.keys(halt).length !== 1, at('halt'), 'needs exactly one field', ways),
    ...when(
      halt?.command?.every(word => !word.includes(HEIGHT_PLACEHOLDER)),
      at('halt', 'command'),
      'does not get the height of the halt',
      `add the word '${HEIGHT_PLACEHOLDER}'`,
    ),
    ...when(
      unknown,
      at('halt', 'command'),
      `contains {${unknown}}, which is not a placeholder here`,
      `write one of {${known.join('}, {')}} and {port.NAME}`,
    ),
  ]
}

/**
 * Checks the release with which each group starts. If the releases cannot run side by side, a node must start with the
 * release that fits the first block that it executes.
 */
function checkStarts({ groups }: Spec, { sideBySide, syncsOldBlocks, halt }: Releases): RuleViolation[] {
  if (sideBySide || groups.every(({ release }) => release === 'next')) return []
  return groups.flatMap(({ release, joins, sync }, index) => {
    const path = ['spec', 'groups', index]
    const isLateSnapshot = joins !== undefined && sync === 'snapshot'
    const canBeNext = isLateSnapshot || (joins !== undefined && syncsOldBlocks)
    return [
      ...when(
        release === 'next' && !canBeNext,
        [...path, 'release'],
        'cannot sync the blocks of the previous release, because `sideBySide` is false',
        'remove it, or write it in every group',
      ),
      ...when(
        isLateSnapshot && release !== 'next' && (joins.height ?? 0) > (halt?.height ?? Infinity),
        [...path, 'sync'],
        'would start the previous release on a snapshot of the next one',
        'add `release: next`',
      ),
    ]
  })
}
