// The images of a testnet, and whether they make it run in containers on one machine (ADR 27). Pure.

import { hasTwoBuilds } from '../../api/check/clients/releases.ts'
import { hasListedNodes } from '../../api/testnet/attached.ts'
import { releaseName, startingClient } from '../../api/testnet/releases.ts'
import type { Testnet, TestnetGroup } from '../../api/testnet/testnet.ts'
import { findGenesisFile } from '../../clients/families/specs.ts'
import { clientOf } from '../expand.ts'
import { processGroupsOf } from '../services.ts'

type Spec = Testnet['spec']

const AS_PROCESSES = 'set TRELLIS_PROCESSES=1 to run the programs of this machine instead of the images'

/** Returns the image that the Testnet names for the group: in its release or client, in the group, or in the spec. */
const namedImage = (spec: Spec, group: TestnetGroup) => startingClient(spec, group)?.image ?? group.image ?? spec.image

const namesReleaseImage = ({ releases }: Spec): boolean => releaseName.options.some(name => releases?.[name]?.image)

/**
 * Returns the image that the Testnet names for the group, or else the one that the client's makers publish, or
 * else `usual`.
 */
export function groupImage(spec: Spec, group: TestnetGroup, usual?: string): string | undefined {
  const image = namedImage(spec, group) ?? clientOf({ spec }, group)?.client.image ?? usual
  const tag = startingClient(spec, group)?.version
  return image && tag ? `${image.replace(/(:[^/:@]+)?(@.*)?$/, '')}:${tag}` : image
}

/** Returns the processes of the group that have a container of their own. */
export const processImages = ({ client }: TestnetGroup) =>
  (client?.exec?.processes ?? []).flatMap(({ name, image }) => (image ? { name, image } : []))

/** Whether the Testnet itself names an image for something that Trellis starts. */
export const namesImages = (spec: Spec): boolean =>
  !hasListedNodes(spec) &&
  (namesReleaseImage(spec) ||
    processGroupsOf(spec).some(group => namedImage(spec, group) || processImages(group).length > 0))

/** Whether the testnet's nodes are containers when it runs on one machine. */
export const usesEngine = (spec: Spec): boolean => namesImages(spec) || spec.groups.some(group => group.containers)

/** Whether the files that the testnet's commands name are copied to where the nodes run. */
export const shipsScripts = (spec: Spec): boolean => usesEngine(spec) || spec.scripts !== undefined

/** Whether the testnet's networks have fixed addresses, so that only one copy of it can run at a time. */
export const hasFixedSubnets = (spec: Spec): boolean => Boolean(spec.compose?.subnets)

/** Returns why a testnet that names images cannot run in containers on one machine. */
export function whyNoContainers(spec: Spec): [reason: string, fix: string] | undefined {
  const hasNodeImage = namesReleaseImage(spec) || spec.groups.some(group => namedImage(spec, group))
  const bare = processGroupsOf(spec).find(
    group => !(group.service ? group.image : hasNodeImage && groupImage(spec, group)),
  )
  if (bare)
    return [
      `${bare.service ? 'service' : 'group'} ${bare.name} has no image, and one testnet cannot mix containers and processes`,
      `give it an \`image\`, or ${AS_PROCESSES}`,
    ]
  if (findGenesisFile(spec.chain)?.startsWith('/') === false)
    return ['its `genesisFile` is read in a container', `write an absolute path in the image, or ${AS_PROCESSES}`]
  return undefined
}

/** Returns a copy of the spec that names no image. */
export function withoutImages(given: Spec): Spec {
  const spec = structuredClone(given)
  const ofGroups = spec.groups.flatMap(group => [group, group.client, ...(group.client?.exec?.processes ?? [])])
  const ofReleases = releaseName.options.map(name => spec.releases?.[name])
  for (const holder of [spec, ...ofGroups, ...ofReleases, ...(spec.services ?? [])]) delete holder?.image
  // Releases that differ only in their images cannot be tested as processes.
  if (!hasTwoBuilds(spec)) delete spec.releases
  return spec
}
