// Works out for the planner which nodes of each group are ready, and whether the chain is healthy according to the
// nodes' answers. The *world* is the observed state of the cluster, and the *blueprint* is what should exist.

import { isHonest } from '../../../api/control/attack.ts'
import type { JoinTime } from '../../../api/testnet/join-time.ts'
import { followsChain, isService } from '../../../api/testnet/roles.ts'
import { blockIntervalOf } from '../../../api/testnet/testnet.ts'
import { intervalUnderLoadMs } from '../../../testnet/state/chain-terms.ts'
import { groupObject, servingPodName } from '../../build/names.ts'
import { TEMPLATE_ANNOTATION } from '../../build/revision.ts'
import { isForeign } from '../../runtime/owner.ts'
import { type Pod, resources, type StatefulSet } from '../../runtime/resource.ts'
import { answersOf, type PollAnswers } from '../observing/answers.ts'
import { isReady, isUp, podsOf } from '../observing/pods.ts'
import type { Blueprint } from '../planning/blueprint.ts'
import { chainHealth } from '../planning/chain-health.ts'
import { awaitedGroups } from '../planning/joining.ts'
import type { ChainHealth, RolloutGroup } from '../planning/rollout.ts'
import type { Rounds, TestnetWorld } from '../world.ts'

export interface Assessment {
  readonly groups: readonly (RolloutGroup & { readonly ready: number; readonly isService: boolean })[]
  readonly answers: PollAnswers
  readonly health: ChainHealth
  /** The names of the nodes that should be ready but are not. */
  readonly waiting: readonly string[]
  /** Groups that join later. Their nodes are not expected to run yet. */
  readonly awaited: ReadonlyMap<string, JoinTime>
  readonly blockIntervalMs: number
}

/** Returns the state of the testnet's groups and its chain. `now` is in milliseconds since the epoch. */
export function assess(world: TestnetWorld, { groups, owner, expanded }: Blueprint, now: number): Assessment {
  const { testnet, stored, pods, rounds } = world
  const { name } = testnet.metadata
  const { spec } = testnet
  const blockIntervalMs = blockIntervalOf(spec)
  const readyPods = new Set(pods.filter(isReady).map(({ metadata }) => metadata.name))
  const awaited = awaitedGroups(world, now)
  const expected = ({ name, nodes }: Blueprint['groups'][number]) => (spec.suspend || awaited.has(name) ? [] : nodes)
  const names = groups.flatMap(group => expected(group).map(node => node.name))
  const readyNodes = new Set(
    groups.flatMap(expected).flatMap(node => (readyPods.has(servingPodName(name, node)) ? node.name : [])),
  )
  for (const node of world.attachment?.unsettled ?? []) readyNodes.delete(node)
  const notFollowingChain = new Set(
    groups.flatMap(group => (followsChain(group) ? [] : group.nodes.map(node => node.name))),
  )
  const answersAmong = (some: readonly string[], heard: Rounds): PollAnswers =>
    answersOf(
      some.filter(node => !notFollowingChain.has(node)),
      heard,
      intervalUnderLoadMs(expanded),
      now,
    )
  // When no pod is up, no node answers, and earlier answers are outdated.
  const answers = pods.some(isUp) ? answersAmong(names, rounds) : { ...answersAmong(names, nothingHeard), asked: true }
  return {
    groups: groups.map(group => {
      const found = stored.get(`${resources.statefulSets.plural}/${groupObject(name, group.name)}`) as
        | StatefulSet
        | undefined
      const set = found && !isForeign(found, owner) ? found : undefined
      const nodes = expected(group)
      return {
        name: group.name,
        isService: isService(group),
        replicas: nodes.length,
        // A template that waits for the end of an experiment does not begin a rollout.
        template: (world.specLock && set?.metadata.annotations?.[TEMPLATE_ANNOTATION]) ?? group.template,
        stored: set,
        pods: set ? podsOf(set, pods) : noPods,
        ready: nodes.filter(node => readyNodes.has(node.name)).length,
      }
    }),
    answers: {
      ...answers,
      attackers: groups.flatMap(group => (isHonest(group) ? [] : group.nodes.map(node => node.name))),
    },
    health: chainHealth(answersAmong([...readyNodes], rounds), blockIntervalMs),
    waiting: names.filter(node => !readyNodes.has(node)),
    awaited,
    blockIntervalMs,
  }
}

const noPods: readonly Pod[] = []
const nothingHeard: Rounds = { latest: new Map(), earlier: new Map() }
