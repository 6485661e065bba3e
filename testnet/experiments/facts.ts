// The facts that a chaos run needs about a testnet, for processes of one machine and for pods.

import type { Lacks } from '../../api/abilities.ts'
import { apiSettingsOf } from '../../api/client/client-api.ts'
import { isHonest } from '../../api/control/attack.ts'
import { possibleChanges } from '../../api/experiment/validator-changes.ts'
import { MAX_LISTED_VALIDATORS, validatorPositions } from '../../api/observing/signers.ts'
import { joinTimeOf } from '../../api/testnet/join-time.ts'
import { releaseFactsOf } from '../../api/testnet/releases.ts'
import { usedNodesOf } from '../../api/testnet/service.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { describeApi } from '../../clients/families/specs.ts'
import { expand } from '../expand.ts'
import { seedNodesOf } from '../network/seeds.ts'
import { servicesUsing } from '../services.ts'
import type { ExpandedTestnet, NodeSpec } from '../spec.ts'
import { lacksOf, lacksOfCommands, lacksOfProbe, type WorldName } from './abilities.ts'
import { namedProcesses } from './node-processes.ts'

/** Tells whether a node has fixed peers, because it discovers none. */
const isFixed = ({ discovery }: NodeSpec['network']): boolean => !discovery.dht && !discovery.exchange

/** Describes the standard API that a node's `exec.api` names, or else the API of its built-in client. */
function describeApiOf({ client }: NodeSpec) {
  return describeApi(apiSettingsOf(client?.settings.exec?.api).standard ?? client?.client.api)
}

/**
 * Tells whether Trellis only guesses the format of this node's transactions, because the user's build may contain
 * another application.
 */
function getsGuessedTransactions(node: NodeSpec): boolean {
  const { command, image, exec } = node.client?.settings ?? {}
  return Boolean(describeApiOf(node).guessesTransactions && !exec?.submit && (command ?? image ?? exec?.command))
}

/**
 * Returns the fields of a status that no node's `exec.api` maps, and that are therefore never reported. What a script
 * or a standard API reports shows only in a run.
 */
const unreportedBy = (nodes: readonly NodeSpec[]) =>
  (['finalized', 'producer', 'doubleSigners', 'validators'] as const).filter(field =>
    nodes.every(({ client }) => {
      const { api, produce } = client?.settings.exec ?? {}
      const { standard, head, block, blocks } = apiSettingsOf(api)
      // With `produce`, Trellis knows who made a block.
      return head && !standard && !{ producer: produce, ...head, ...block, ...blocks }[field]
    }),
  )

/**
 * Returns all that the runner and the judge need to know about a testnet. The record of a run stores the result.
 * @param hostOf Returns a node's IP address, or an empty string if that is not known.
 * @param startedAt The time at which the testnet was started, in milliseconds since the epoch.
 * @param portsOf Returns the ports of a node's client. Pass it if they may differ from the usual ones.
 */
export function testnetFacts(
  {
    name,
    seed,
    protocol,
    promises,
    calendar,
    blockIntervalFrom,
    genesis,
    nodes,
    services = [],
    links,
    load,
    uses,
    releases,
    coverage,
  }: ExpandedTestnet,
  lacks: Lacks,
  hostOf: (node: string) => string,
  startedAt: number,
  portsOf?: (node: string) => Readonly<Record<string, number>> | undefined,
): TestnetFacts {
  const { blockIntervalMs, checkpointInterval, quorum } = genesis
  const attackers = nodes.filter(node => !isHonest(node))
  const unreported = unreportedBy(nodes)
  const validatorChanges = possibleChanges(nodes)
  const positions = validatorPositions(genesis)
  const hasSeeds = seedNodesOf({ nodes }).length > 0
  const twins = new Map(nodes.flatMap(node => (node.twinOf ? [[node.twinOf, node]] : [])))
  const reach = ({ name, peerId, network }: NodeSpec) => ({
    name,
    peerId,
    host: hostOf(name),
    ...(isFixed(network) && !hasSeeds && { peers: [...new Set([...network.static, ...network.bootstrap])] }),
  })
  const served = services.map(({ name, peerId, settings }) => ({
    name,
    peerId,
    host: hostOf(name),
    uses: usedNodesOf(settings),
    hasProgress: settings.progress !== undefined,
    hasCompare: settings.compare !== undefined,
    ...(settings.neededBy && {
      neededBy: settings.neededBy,
      mayFinish: settings.mayFinish,
      allowsExits: settings.allowsExits,
    }),
  }))
  return {
    name,
    seed,
    blockIntervalMs,
    ...(blockIntervalFrom && { blockIntervalFrom }),
    checkpointInterval,
    quorum:
      protocol !== 'trellis' && 2 * quorum.numerator === quorum.denominator ? { ...quorum, isMajority: true } : quorum,
    ...promises,
    ...(calendar && { calendar }),
    load,
    ...(uses && { uses: [...uses] }),
    ...(releases && { releases: releaseFactsOf(releases) }),
    ...(coverage && { hasCoverage: true }),
    triggersBlocks:
      protocol === 'trellis' ||
      (promises.blocks === 'lottery' &&
        !nodes[0]?.attached &&
        nodes.every(({ weight, client }) => weight === 0 || client?.client.isTriggered)),
    ...(unreported.length > 0 && { unreported }),
    ...(nodes.some(getsGuessedTransactions) && { guessesTransactions: true }),
    ...(nodes.every(({ client }) => describeApi(client?.client.api).takesProposals) && { takesProposals: true }),
    ...(nodes.some(node => describeApiOf(node).readsRootFromHeader) && { readsRootFromHeader: true }),
    ...(validatorChanges && { validatorChanges }),
    lacks,
    latencyMs: Math.max(0, ...links.map(({ link: { delayMs = 0, jitterMs = 0 } }) => delayMs + jitterMs)),
    ...(attackers.length > 0 && {
      attackers: attackers.map(node => node.name),
      attackerWeight: attackers.reduce((sum, { weight }) => sum + weight, 0),
    }),
    nodes: nodes
      .filter(node => isHonest(node) && !node.twinOf)
      .map(node => {
        const { name, group, role, region, weight, validator, changes, joins, client } = node
        const { peerId, host, peers } = reach(node)
        const twin = twins.get(name)
        return {
          name,
          group,
          role,
          region,
          weight,
          peerId,
          host,
          ...(validator !== undefined && { validator }),
          ...(changes && { changes }),
          ...(validator && positions.size > MAX_LISTED_VALIDATORS && { validatorIndex: positions.get(validator) }),
          ...(joins && { joins: joinTimeOf(joins, startedAt) }),
          ...(node.release && { release: node.release }),
          ...(peers && { peers }),
          ...(node.differences && { differences: node.differences }),
          ...(node.attached && !node.attached.source && { lacks: lacksOfCommands(group, node.attached.commands) }),
          ...(node.attached?.freezeLimit && { lacks: lacksOfProbe(name, node.attached.freezeLimit) }),
          ...(client && { processes: namedProcesses(client, genesis.execution === true, portsOf?.(name)) }),
          ...(validator && twin && { twin: reach(twin) }),
          ...servicesUsing(name, served),
        }
      }),
  }
}

/** Returns the facts that the file alone shows. Only the abilities depend on the world. */
export const plannedFacts = (testnet: Testnet, world: WorldName = 'local', startedAt = 0): TestnetFacts =>
  testnetFacts(expand(testnet), lacksOf(testnet, world), () => '', startedAt)
