// Names the nodes and net agents that run another build of Trellis than the operator and its runners (ADR 29). Pure.

import { selectsPods } from '../api/cluster/pod-members.ts'
import type { NodeStatus } from '../api/observing/observation.ts'
import { runsClients, type Testnet } from '../api/testnet/testnet.ts'
import { tryParseJson } from '../foundation/json/json.ts'
import { listed } from '../foundation/text/listed.ts'
import { groupImage } from '../testnet/containers/images.ts'
import { GROUP_LABEL, TESTNET_LABEL } from './build/names.ts'

export const AGENT_SELECTOR = 'app.kubernetes.io/name=trellis-agent'

const STALE_IMAGE = 'If that changes nothing, install the images of one build under a new tag'

export interface OtherBuilds {
  /**
   * A run is refused for `StalePods`. `OwnImage` means that the Testnet asks for the other build, for example to test
   * an upgrade.
   */
  readonly reason: 'StalePods' | 'OwnImage'
  readonly what: string
  readonly fix: string
}

/** A node or net agent, with the build that it reports. */
type Reporter = Pick<NodeStatus, 'name' | 'build'>

function describe(others: readonly Reporter[], own: string): string {
  const builds = new Set(others.map(({ build }) => build ?? 'unknown'))
  return `another build of Trellis (${listed([...builds])}) than the operator's (${own}) runs in`
}

const namesOf = (all: readonly Reporter[]): string => listed(all.map(({ name }) => name))

/**
 * Returns the nodes whose program, sidecar or observer is of another build than `own`, or undefined if there are none.
 */
export function nodesOfOtherBuilds(
  { name, namespace = '' }: { readonly name: string; readonly namespace?: string | undefined },
  spec: Testnet['spec'],
  nodes: readonly (Reporter & Pick<NodeStatus, 'group'>)[],
  own: string | undefined,
): OtherBuilds | undefined {
  const others = nodes.filter(({ build }) => build !== own)
  if (own === undefined || others.length === 0) return undefined
  // The sidecar of a client always comes from the operator's node image.
  const withOwnImage = runsClients(spec) ? [] : spec.groups.filter(group => groupImage(spec, group))
  const stale = others.filter(({ group }) => !withOwnImage.some(each => each.name === group))
  if (stale.length === 0)
    return {
      reason: 'OwnImage',
      what: `${describe(others, own)} ${namesOf(others)}, as the Testnet's \`image\` asks`,
      fix: 'if a fault does not work there, remove `image`',
    }
  const command = `\`kubectl -n ${namespace} delete pods -l ${TESTNET_LABEL}=${name},${GROUP_LABEL}\``
  const isObserved = selectsPods(spec)
  const effect = isObserved ? 'leaves your own pods alone' : 'loses the chain of nodes without `storage`'
  return {
    reason: 'StalePods',
    what: `${describe(stale, own)} ${isObserved ? 'the observers of ' : ''}${namesOf(stale)}`,
    fix: `run ${command}, which ${effect}. ${STALE_IMAGE}`,
  }
}

/** Returns the net agents of another build than `own`, named by their machines, or undefined if there are none. */
export function agentsOfOtherBuilds(agents: readonly Reporter[], own: string | undefined): OtherBuilds | undefined {
  const others = agents.filter(({ build }) => build !== own)
  if (own === undefined || others.length === 0) return undefined
  return {
    reason: 'StalePods',
    what: `${describe(others, own)} the net agent on ${namesOf(others)}`,
    fix: `have an administrator run \`kubectl delete pods -A -l ${AGENT_SELECTOR}\`. ${STALE_IMAGE}`,
  }
}

export const otherBuildsText = ({ what, fix }: OtherBuilds): string => `${what}; ${fix}`

/** Returns the build in an answer of a net agent or of the operator. */
export function buildIn(body: string): string | undefined {
  const { build } = Object(tryParseJson(body))
  return typeof build === 'string' ? build : undefined
}
