// Decides whether the clients of a testnet connect to each other directly, or through the relays of their
// sidecars. Pure.

import { apiSettingsOf } from '../../api/client/client-api.ts'
import { closedToPods } from '../../api/client/methods.ts'
import type { RuleViolation } from '../../api/parsing/errors.ts'
import { runsClients } from '../../api/testnet/testnet.ts'
import { describeApi } from '../../clients/families/specs.ts'
import { clientOf } from '../../testnet/expand.ts'
import { keepsApiOnLoopback, whyDirect } from '../../testnet/network/direct.ts'
import { checkFilters } from '../../testnet/network/filter-ports.ts'
import type { ConfigMap } from '../runtime/resource.ts'
import type { BuildInput } from './input.ts'

/** The entry that the testnet's ConfigMap has if its clients connect directly. */
export const DIRECT_ENTRY = { connections: 'direct' } as const
export const connectsDirectly = ({ data }: ConfigMap): boolean => data?.connections === DIRECT_ENTRY.connections

export const INSTALL_AGENTS =
  "have an administrator install them with `trellis install --agents`, or with `agent.enabled` of the operator's chart"

type Input = Pick<BuildInput, 'spec' | 'expanded' | 'settings'>

interface RelayReason {
  readonly path: readonly (string | number)[]
  readonly reason: string
  readonly fix: string
}

export const noAgents = { reason: 'the cluster has no net agents', fix: INSTALL_AGENTS }

const hasAgents = ({ settings }: Input): boolean => settings.runner?.agentPort !== undefined

/** Returns whether the clients of a new testnet connect directly. */
export const startsDirect = (input: Input): boolean =>
  runsClients(input.spec) && hasAgents(input) && relayReasonOf(input) === undefined

/** Returns the first setting in the spec that needs relays, or undefined if there is none. */
function relayReasonOf({ spec, expanded }: Input): RelayReason | undefined {
  if (spec.chaos?.kernel === false)
    return { path: ['chaos', 'kernel'], reason: 'the Testnet says `chaos.kernel: false`', fix: 'remove that line' }
  // A net agent acts only for an experiment, but these links outlast every run.
  if (expanded.links.length > 0)
    return {
      path: ['network'],
      reason: 'in a cluster only relays apply permanent delays and limits',
      fix: 'remove `network.regions` and `network.links`',
    }
  for (const [index, group] of spec.groups.entries()) {
    const found = clientOf({ spec }, group)
    if (!found) continue
    const path = ['groups', index, 'client']
    if (describeApi(found.client.api).seedsChain || apiSettingsOf(found.settings.exec?.api).startingBlocks)
      return {
        path,
        reason: `the peers of group ${group.name} must wait for its starting blocks`,
        fix: 'run it on one Linux machine',
      }
    if (closedToPods(found.client).length > 0 && !keepsApiOnLoopback(found))
      return {
        path,
        reason: `other pods could call the closed methods of group ${group.name} at the address of its pod`,
        fix: "remove your `closedMethods`, and open the preset's with `client.exec.openMethods: ['*']`",
      }
  }
  return undefined
}

/** Returns the violations if the spec cannot work with the kind of connections that the testnet has. */
export function checkConnections(input: Input & Pick<BuildInput, 'direct'>): RuleViolation[] {
  const { spec, direct } = input
  const unfiltered = checkFilters({ spec }, closedToPods)
  if (unfiltered.length > 0) return unfiltered
  const relays = relayReasonOf(input)
  const need = whyDirect({ spec })
  const again = 'delete the Testnet and create it again'
  if (direct) {
    if (!relays) return []
    const message = `needs relays, because ${relays.reason}, but the clients were started with direct connections`
    return [{ path: ['spec', ...relays.path], message, fix: `undo the change, or ${again}` }]
  }
  if (need !== undefined) {
    const { reason, fix } =
      relays ?? (hasAgents(input) ? { reason: 'the testnet was started with them', fix: again } : noAgents)
    const message = `${need}, but pods connect through relays, which carry only TCP, because ${reason}`
    return [{ path: ['spec', 'groups'], message, fix }]
  }
  if (spec.chaos?.kernel !== true || hasAgents(input)) return []
  const fix = `remove the field, or ${noAgents.fix}`
  return [{ path: ['spec', 'chaos', 'kernel'], message: `is true, but ${noAgents.reason}`, fix }]
}
