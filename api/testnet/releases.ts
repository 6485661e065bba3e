// The previous and the next release of a testnet's client, and what their makers promise about the change (ADR 21).

import { z } from 'zod'
import { clientText } from '../client/exec.ts'
import { image } from '../cluster/pod-settings.ts'
import { planName } from '../control/governance.ts'
import { type ClientSettings, presetAlone, releaseVersion } from './protocols.ts'

export const releaseName = z.enum(['previous', 'next'])
export type ReleaseName = z.infer<typeof releaseName>

export const haltHeight = z.int().min(1).max(1_000_000_000)
export const HEIGHT_PLACEHOLDER = '{height}'

const release = z.strictObject({
  command: clientText
    .optional()
    .describe(
      'The program of the release, in place of `client.command`: a name in PATH, or a path relative to this file.',
    ),
  version: releaseVersion
    .optional()
    .describe(
      'The version of the release, in place of `client.version`, for the presets that have one. Not with `command`.',
    ),
  image: image.optional().describe('The container image of the release, in place of `client.image`.'),
  args: z
    .array(clientText)
    .max(32)
    .optional()
    .describe('Further arguments of the release, which follow `client.args`.'),
})

const halt = z.strictObject({
  height: haltHeight
    .optional()
    .describe(
      'The previous release always halts at this height. An experiment without an `upgrade` therefore gets one as its first stage.',
    ),
  plan: planName
    .optional()
    .describe('On a Cosmos SDK chain: the name of the software upgrade that an `upgrade` proposes and votes for.'),
  command: z
    .array(clientText)
    .min(1)
    .max(64)
    .optional()
    .describe(
      `A command that makes the chain halt at \`${HEIGHT_PLACEHOLDER}\`. An \`upgrade\` runs it once, in the validator with the highest head. It may contain the placeholders of \`restart.run\`. The halt must become part of the chain, so that a node which syncs later halts there too.`,
    ),
})

export const releasesSchema = z.strictObject({
  previous: release.optional().describe("The release with which the nodes start. Default: the groups' `client`."),
  next: release.optional().describe("The release that faults upgrade the nodes to. Default: the groups' `client`."),
  sideBySide: z
    .boolean()
    .describe(
      'Whether nodes of both releases can run in one network, and the next one can sync all blocks of the previous one. With `false`, all nodes change at one height, which `halt` names.',
    ),
  downgrade: z
    .boolean()
    .optional()
    .describe(
      'Whether the previous release can start again on the data of the next one. Needs `sideBySide: true`. Default: `false`.',
    ),
  syncsOldBlocks: z
    .boolean()
    .optional()
    .describe(
      'Whether the next release can sync the chain from its genesis, although the previous one halts. A node that is wiped after the upgrade then keeps the next release. Only with `sideBySide: false`. Default: `false`.',
    ),
  halt: halt
    .optional()
    .describe('Where the previous release halts, as exactly one of these fields. Required with `sideBySide: false`.'),
})
export type Releases = z.infer<typeof releasesSchema>

/** What a run knows of the releases. The builds themselves stay with the testnet. */
export const releaseFactsSchema = releasesSchema.omit({ previous: true, next: true })
export type ReleaseFacts = z.infer<typeof releaseFactsSchema>

export const releaseFactsOf = ({ previous: _, next: __, ...promises }: Releases): ReleaseFacts => promises

interface GroupWithRelease {
  readonly client?: ClientSettings | undefined
  readonly release?: ReleaseName | undefined
}

/**
 * Returns the `client` of a group with the release that its nodes start with. Returns undefined if neither sets
 * anything.
 */
export function startingClient(
  { releases }: { readonly releases?: Releases | undefined },
  { client, release = 'previous' }: GroupWithRelease,
): ClientSettings | undefined {
  const build = releases?.[release]
  if (!build) return client
  const own = client ?? presetAlone
  return {
    ...own,
    command: build.command ?? (build.version ? undefined : own.command),
    // A version would replace the tag of the release's image.
    version: build.version ?? ((build.command ?? build.image) ? undefined : own.version),
    image: build.image ?? own.image,
    args: [...own.args, ...(build.args ?? [])],
  }
}

/** Returns the spec as it would be if all its groups started with this release. */
export const withRelease = <Spec extends { readonly groups: readonly GroupWithRelease[] }>(
  spec: Spec,
  release: ReleaseName,
): Spec => ({ ...spec, groups: spec.groups.map(group => ({ ...group, release })) })
