// A group's *revision* is a digest of the settings for which its nodes must be restarted. The genesis, the roster and
// the bootstrap peers are not part of it, because they change when a group is scaled, and scaling must not restart
// nodes.

import { startingClient } from '../../api/testnet/releases.ts'
import { runsClients, type Testnet, type TestnetGroup } from '../../api/testnet/testnet.ts'
import { scriptsOf } from '../../testnet/containers/container-layout.ts'
import type { ProcessGroup } from '../../testnet/services.ts'
import { digest } from '../runtime/drift.ts'
import { groupObject } from './names.ts'

/** This annotation of the pod template has the revision, so that a new revision replaces the pods. */
export const REVISION_ANNOTATION = 'trellis.dev/revision'
/**
 * This annotation of the StatefulSet has the digest of its pod template. The stored `partition` of the rolling update
 * applies to the template with that digest.
 */
export const TEMPLATE_ANNOTATION = 'trellis.dev/template'

/**
 * Returns the digest of a group's settings as they are written. It does not cover names, counts, keys or weights, which
 * are fixed with the genesis. An override for one node changes the revision of its whole group, even if that node does
 * not exist yet.
 */
export function groupRevision(spec: Testnet['spec'], group: ProcessGroup): string {
  const scripts = scriptsOf(spec, group.name)
  const settings = settingsRevision(spec, group)
  return scripts.length > 0 ? digest({ settings, scripts }) : settings
}

function settingsRevision(spec: Testnet['spec'], group: ProcessGroup): string {
  const { chain, network, defaults, load, groups } = spec
  // A service's revision also covers the ports of the clients that it uses.
  if (group.service)
    return digest({ service: group.service, ports: groups.map(({ client }) => client?.exec?.ports ?? {}) })
  const client = startingClient(spec, group)
  const hasNat = groups.some(({ reachable }) => reachable === false)
  // Links are left out, because running nodes read them again. A node's region follows from the names of the regions.
  const { links: _, regions, ...rest } = network
  // Only the runner reads the settings of the generator.
  const { generator: _generator, ...sent } = load ?? {}
  return digest({
    network: { ...rest, regions: regions.map(({ name }) => name) },
    defaults: processSettings(defaults),
    group: processSettings(group),
    overrides: group.overrides.map(({ index, ...settings }) => ({ index, ...processSettings(settings) })),
    ...((group.role === 'load' || runsClients({ chain })) && { load: load && sent }),
    ...(group.identities && { identities: group.identities }),
    ...(hasNat && { reachable: group.reachable ?? true }),
    ...(groups.some(({ peers }) => peers) && { peers: groups.map(({ name, peers }) => [name, peers ?? []]) }),
    ...(client && { client }),
    ...(client && spec.chaos?.differences && { differences: spec.chaos.differences }),
  })
}

/**
 * Returns the name of the ConfigMap and the Secret of the group's revision. A pod that is created again before its turn
 * in a rollout therefore gets the settings that it had. No group has a dot in its name.
 */
export const revisionObject = (testnet: string, spec: Testnet['spec'], group: ProcessGroup): string =>
  `${groupObject(testnet, group.name)}.${groupRevision(spec, group).slice(0, 10)}`

type Settings = Pick<TestnetGroup, 'region' | 'logLevel' | 'websocket' | 'network'>
/** Picks the settings that a node reads only when its process starts. */
const processSettings = ({ region, logLevel, websocket, network }: Partial<Settings>) => ({
  region,
  logLevel,
  websocket,
  network,
})
