// The testnet of a simulated run: 2 to 12 nodes with roles and weights, and their possible connections.

import type { ValidatorSet } from '../../api/observing/observation.ts'
import { promisesOfProtocol } from '../../api/testnet/promises.ts'
import type { RunNode, TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import type { SimulatedClient } from './client.ts'
import { type SimulatedBlock, SimulatedLedger } from './ledger.ts'
import { hasLightRole, type SimulatedNode } from './node.ts'
import type { ScheduleKind } from './schedule.ts'

export interface SimulatedTestnet {
  readonly facts: TestnetFacts
  /** Names of the nodes that can be connected. */
  readonly pairs: readonly (readonly [string, string])[]
  /** Whether the nodes run in pods, where every process has the same pid. */
  readonly inPods: boolean
  /** How blocks really come, and the real distance of checkpoints, where the facts do not say it. */
  readonly schedule?: ScheduleKind
  readonly epochBlocks?: number
  /** Present when sidecars answer for the clients, which they poll only now and then. */
  readonly client?: SimulatedClient | undefined
  /** Whether the chain skips heights. */
  readonly hasGaps?: boolean
  /** How long the validators wait for a missing proposer or leader. */
  readonly timeoutMs?: readonly [number, number]
}

const blockIntervals = [500, 800, 1_000, 1_000]

export const validatorKeyOf = (index: number): string => `${index + 1}`.padStart(2, '0').repeat(32)

export const validatorSetOf = (nodes: readonly RunNode[], fromHeight: number): ValidatorSet => ({
  fromHeight,
  members: nodes.flatMap(({ validator, weight }) => (weight > 0 ? [{ key: validator!, weight }] : [])),
})

/** `isSturdy`: it has four or five equal validators that are all connected, so that any one of them may be missing. */
export function drawTestnet(chance: Chance, isSturdy = false): SimulatedTestnet {
  const count = isSturdy ? chance.whole(4, 5) : chance.is(0.9) ? chance.whole(3, 5) : chance.whole(2, 12)
  const lights = !isSturdy && count > 4 && chance.is(0.15) ? 1 : 0
  const idle = !isSturdy && count > 3 && chance.is(0.6) ? chance.whole(1, count > 6 ? 2 : 1) : 0
  const isEven = isSturdy || chance.is(0.6)
  const nodes: RunNode[] = []
  const add = (group: string, role: string, weight: number): void => {
    const name = `${group}-${nodes.filter(node => node.group === group).length}`
    nodes.push({
      name,
      group,
      role,
      region: chance.pick(['east', 'west']),
      weight,
      peerId: `12D3KooW${name}`,
      host: `127.0.0.${nodes.length + 1}`,
      ...(weight > 0 && { validator: validatorKeyOf(nodes.length) }),
    })
  }
  for (let index = 0; index < idle; index++) add(index === 0 ? 'boot' : 'full', index === 0 ? 'bootstrap' : 'full', 0)
  while (nodes.length < count - lights) add('miner', 'miner', isEven ? 100 : chance.whole(20, 200))
  if (lights > 0) add('light', 'light', 0)
  const { pairs, isFixed } = drawPairs(nodes, chance, isSturdy)
  const peersOf = (name: string): string[] => pairs.flatMap(([a, b]) => (a === name ? [b] : b === name ? [a] : []))
  return {
    pairs,
    inPods: chance.is(0.15),
    facts: {
      name: 'simulated',
      seed: 'simulated',
      blockIntervalMs: chance.pick(blockIntervals),
      lacks: {},
      checkpointInterval: chance.whole(2, 4),
      load: { modestRate: 0, payloadBytes: 0 },
      quorum: isSturdy || chance.is(0.8) ? { numerator: 2, denominator: 3 } : { numerator: 3, denominator: 4 },
      ...promisesOfProtocol.trellis,
      nodes: nodes.map(node => (isFixed ? { ...node, peers: peersOf(node.name) } : node)),
    },
  }
}

function drawPairs(
  nodes: readonly RunNode[],
  chance: Chance,
  isFull: boolean,
): { readonly pairs: [string, string][]; readonly isFixed: boolean } {
  const full = nodes.filter(node => !hasLightRole(node)).map(({ name }) => name)
  const all = full.flatMap((a, index) => full.slice(index + 1).map((b): [string, string] => [a, b]))
  const isNeighbour = ([a, b]: [string, string]): boolean => {
    const apart = Math.abs(full.indexOf(a) - full.indexOf(b))
    return apart === 1 || apart === full.length - 1
  }
  const shape = isFull || chance.is(0.55) ? 'discovered' : chance.pick(['full', 'ring', 'star', 'random'])
  const pairs = all.filter(
    pair =>
      shape === 'discovered' ||
      shape === 'full' ||
      (shape === 'star' && pair[0] === full[0]) ||
      (shape !== 'star' && isNeighbour(pair)) ||
      (shape === 'random' && chance.is(0.3)),
  )
  for (const { name } of nodes.filter(hasLightRole)) for (const peer of full.slice(0, 2)) pairs.push([peer, name])
  return { pairs, isFixed: shape !== 'discovered' }
}

export function quorumWeight({ quorum, nodes }: TestnetFacts): number {
  return (nodes.reduce((sum, { weight }) => sum + weight, 0) * quorum.numerator) / quorum.denominator
}

/**
 * Blocks after which a healthy network has finalized one of them: up to a checkpoint and to the next one, whose votes finalize
 * the first, and as many again for late votes.
 */
export const enoughForFinality = (checkpointInterval: number): number => 4 * checkpointInterval + 8

export function nodesOf(
  { facts, epochBlocks = facts.checkpointInterval }: SimulatedTestnet,
  chance: Chance,
  startedAt: number,
): SimulatedNode[] {
  const ref = { hash: '0'.repeat(64), height: 0 }
  const genesis: SimulatedBlock = {
    ...ref,
    ref,
    parent: null,
    producer: 0,
    madeAt: startedAt,
    timestamp: startedAt,
    transactions: 0,
    validators: facts.validators === 'changing' ? validatorSetOf(facts.nodes, 0) : undefined,
  }
  const rules = { kind: facts.finality, interval: epochBlocks, quorum: quorumWeight(facts) }
  return facts.nodes.map((node, index) => ({
    ...node,
    index,
    ledger: new SimulatedLedger(genesis, rules),
    process: 'running',
    pid: 0,
    startedAt,
    lastVote: undefined,
    reorgs: { count: 0, deepest: 0 },
    pending: new Map(),
    held: [],
    clockMs: chance.between(-15, 15),
    skewMs: 0,
    answers: true,
    follows: true,
    produces: true,
    votes: true,
    pin: undefined,
  }))
}
