// Plans the writes to the API server for a Testnet. The *world* is the observed state of the cluster, and the
// *blueprint* has the objects that the Testnet should have. Pure: the same world gives the same plan, and after its
// writes the next plan is empty.

import { type Condition, SAME_BUILD, testnetConditions } from '../../../api/cluster/conditions.ts'
import { AIM_EVERY_MS } from '../../../api/cluster/pod-members.ts'
import type { NodeView } from '../../../api/cluster/read-api.ts'
import type { TestnetStatus } from '../../../api/cluster/status.ts'
import { joinsText } from '../../../api/testnet/join-time.ts'
import { protocolOf } from '../../../api/testnet/testnet.ts'
import { milliseconds } from '../../../api/values/units.ts'
import { BUILD_ID } from '../../../foundation/programs/build-id.ts'
import { processesIn } from '../../../testnet/services.ts'
import { chainTermsOf } from '../../../testnet/state/chain-terms.ts'
import type { OperatorConfig } from '../../config.ts'
import { nodesOfOtherBuilds, otherBuildsText } from '../../other-builds.ts'
import { withConditions } from '../../runtime/conditions.ts'
import { nodeViews } from '../observing/node-views.ts'
import { type Assessment, assess } from '../reporting/assess.ts'
import { causesOf } from '../reporting/causes.ts'
import { afterGenesis, transitions } from '../reporting/notices.ts'
import { withProgress } from '../reporting/progress.ts'
import { testnetStatus, worthWriting } from '../reporting/status.ts'
import { assessConditions } from '../reporting/testnet-conditions.ts'
import type { StoredTestnet, TestnetPlan, TestnetWorld, ValidTestnet } from '../world.ts'
import { type Blueprint, Blueprints } from './blueprint.ts'
import { type ObjectChanges, planChanges } from './changes.ts'
import { addressesOf } from './exposure.ts'
import { awaitedGroups, nextJoinMs } from './joining.ts'
import { specDigest, waitsWithTemplates } from './locked-specs.ts'
import { type Rollout, rollOut } from './rollout.ts'

/**
 * A testnet that is not provisioned is reconciled at this interval, because causes and timeouts depend on the clock.
 */
const REQUEUE_MS = 5_000
/** The status lists at most this many problems of a spec. */
const MAX_PROBLEMS = 8

const nothing: TestnetPlan = {
  apply: [],
  remove: [],
  status: undefined,
  notices: [],
  requeueAfterMs: undefined,
  expire: false,
}

/** Plans for one operator. Its cache (the expanded testnets and their objects) only saves work. */
export class Planner {
  readonly #blueprints: Blueprints
  readonly #build: string | undefined

  constructor(settings: OperatorConfig, build = BUILD_ID) {
    this.#build = build
    this.#blueprints = new Blueprints(settings)
  }

  /** Returns the writes that bring the testnet nearer to its spec. `now` is in milliseconds since the epoch. */
  plan(world: TestnetWorld, now: number): TestnetPlan {
    const { testnet } = world
    // The garbage collector deletes its objects; creating any again would interfere.
    if (testnet.metadata.deletionTimestamp) return nothing
    const leftMs = timeLeft(world, now)
    if (leftMs !== undefined && leftMs <= 0) return { ...nothing, expire: true }
    const blueprint = this.#blueprints.of(world)
    const seen = assess(world, blueprint, now)
    const rollout = rollOut(seen.groups, seen.health, now, changedAt(testnet, now))
    const changes = planChanges(world, blueprint, rollout, seen.awaited, now)
    const conditions = conditionsOf(world, { blueprint, seen, rollout, changes }, now)
    const status = testnetStatus({
      generation: testnet.metadata.generation ?? 0,
      stack: protocolOf(testnet.spec) === 'trellis' ? testnet.spec.network.stack : undefined,
      specDigest: specDigest(testnet.spec),
      conditions: [...conditions, ...buildConditions(world, this.#build, now)],
      groups: seen.groups.map(({ name, replicas, ready }) => ({
        name,
        desired: replicas,
        ready,
        ...addressesOf(world, blueprint, name),
      })),
      nodes: countNodes(seen),
      members: world.attachment?.members,
      answered: seen.answers.asked ? seen.answers.latest : undefined,
      previous: testnet.status,
    })
    const settled = testnet.spec.suspend || conditions[0]?.status === 'True'
    return withStatus(world, status, now, {
      apply: changes.apply,
      remove: changes.remove,
      notices: transitions(testnet.status, status, blueprint.expanded.joinedAfterGenesis),
      requeueAfterMs: earliest(
        leftMs,
        nextJoinMs(seen.awaited, now),
        settled ? undefined : REQUEUE_MS,
        world.attachment && AIM_EVERY_MS,
      ),
    })
  }

  /** Returns a view of every node that the Testnet asks for, in the order of its groups. `now` is as in `plan`. */
  nodeViews(world: TestnetWorld, now: number): NodeView[] {
    return nodeViews(world, processesIn(this.#blueprints.of(world).expanded), awaitedGroups(world, now), now)
  }
}

/** Reports in the status that the spec is invalid to this operator, and changes nothing else. */
export function invalidPlan(
  testnet: StoredTestnet,
  problems: readonly string[],
  written: Pick<TestnetWorld, 'statusWrittenAt'>,
  now: number,
): TestnetPlan {
  if (testnet.metadata.deletionTimestamp) return nothing
  const { generation = 0 } = testnet.metadata
  const before = testnet.status
  const rest = problems.length > MAX_PROBLEMS ? [`and ${problems.length - MAX_PROBLEMS} more`] : []
  const message = `this operator does not understand the spec: ${[...problems.slice(0, MAX_PROBLEMS), ...rest].join('; ')}`
  const verdict = { status: 'False', reason: 'Invalid', message } as const
  const invalid = withConditions(
    before?.conditions ?? [],
    [
      { type: 'Provisioned', ...verdict },
      { type: 'Ready', ...verdict },
    ],
    generation,
    now,
  )
  // The other conditions stay as they were.
  const conditions = testnetConditions.flatMap(
    type =>
      invalid.find(condition => condition.type === type) ??
      before?.conditions?.find(known => known.type === type) ??
      [],
  )
  const status = { ...before, observedGeneration: generation, conditions: withProgress({ testnet, conditions }, now) }
  return withStatus({ testnet, ...written }, status, now, { notices: transitions(before, status, []) })
}

/** Returns the milliseconds until the `ttl` is over, or undefined without one. */
function timeLeft({ testnet: { metadata, spec } }: TestnetWorld, now: number): number | undefined {
  const madeAt = Date.parse(metadata.creationTimestamp ?? '')
  return spec.ttl === undefined || Number.isNaN(madeAt) ? undefined : madeAt + milliseconds(spec.ttl) - now
}

/** Returns when the testnet stopped being provisioned for its present spec, or `now` if its status does not say. */
function changedAt({ metadata, status }: ValidTestnet, now: number): number {
  const provisioned = status?.conditions?.find(({ type }) => type === 'Provisioned')
  const isKnown = status?.observedGeneration === metadata.generation && provisioned?.status === 'False'
  return isKnown ? Date.parse(provisioned.lastTransitionTime) : now
}

/** Counts the desired and the ready nodes. The pods of services and bridges are not nodes. */
function countNodes({ groups }: Assessment): { desired: number; ready: number } {
  const ofNodes = groups.filter(({ isService }) => !isService)
  return {
    desired: ofNodes.reduce((total, { replicas }) => total + replicas, 0),
    ready: ofNodes.reduce((total, { ready }) => total + ready, 0),
  }
}

interface Decision {
  readonly blueprint: Blueprint
  readonly seen: Assessment
  readonly rollout: Rollout
  readonly changes: ObjectChanges
}

/** Returns the Testnet's conditions, from `Provisioned` to those that report its progress. */
function conditionsOf(world: TestnetWorld, { blueprint, seen, rollout, changes }: Decision, now: number): Condition[] {
  const { metadata, spec, status } = world.testnet
  const desired = seen.groups.reduce((total, { replicas }) => total + replicas, 0)
  const { joinedAfterGenesis } = blueprint.expanded
  const remarks = [joinedAfterGenesis.length === 0 ? '' : afterGenesis(joinedAfterGenesis), joinsText(seen.awaited)]
  const causes = causesOf(world, now)
  const problem = world.attachment?.problem
  const nodes = countNodes(seen)
  const conditions = assessConditions({
    provision: {
      specLock: lockWithWaitingChanges(world, blueprint),
      suspended: spec.suspend,
      withoutStorage: blueprint.groups.filter(({ keepsData }) => !keepsData).map(({ name }) => name),
      isAttached: world.attachment !== undefined,
      blocked: changes.blocked ?? (problem && { reason: problem.reason, message: `${problem.what}: ${problem.fix}` }),
      causes,
      rollout: rollout.progress,
      pods: desired,
      ...nodes,
      waiting: seen.waiting,
      remark: remarks.filter(remark => remark !== '').join('; '),
    },
    answers: seen.answers,
    terms: chainTermsOf(blueprint.expanded),
    previous: status?.conditions ?? [],
    generation: metadata.generation ?? 0,
    now,
  })
  const { testnet, specLock, pods } = world
  const { blockIntervalMs } = seen
  return withProgress(
    {
      testnet,
      conditions,
      causes,
      experiment: specLock?.experiment,
      pods: pods.length,
      readyNodes: nodes.ready,
      blockIntervalMs,
    },
    now,
  )
}

/** Returns the condition that names the nodes of other builds, if there are any. */
function buildConditions(
  { testnet, rounds, specLock }: TestnetWorld,
  build: string | undefined,
  now: number,
): Condition[] {
  const { metadata, spec, status } = testnet
  // The condition stays as it is during an experiment, because a fault may run another build for a while.
  if (specLock) return status?.conditions?.filter(({ type }) => type === SAME_BUILD) ?? []
  // The earlier round counts too, because a single request may be lost.
  const nodes = [...rounds.latest].flatMap(([name, answer]) => answer.status ?? rounds.earlier.get(name)?.status ?? [])
  const others = nodesOfOtherBuilds(metadata, spec, nodes, build)
  if (!others) return []
  const condition = {
    type: SAME_BUILD,
    status: 'False',
    reason: others.reason,
    message: otherBuildsText(others),
  } as const
  return withConditions(status?.conditions ?? [], [condition], metadata.generation ?? 0, now)
}

/** Returns the running experiment with all changes that must wait for its end, or undefined if no change waits. */
function lockWithWaitingChanges(world: TestnetWorld, blueprint: Blueprint): TestnetWorld['specLock'] {
  if (!world.specLock) return undefined
  const ofOperator = waitsWithTemplates(world, blueprint) ? ['new image or settings of the operator'] : []
  const changes = [...world.specLock.changes, ...ofOperator]
  return changes.length > 0 ? { ...world.specLock, changes } : undefined
}

/** Returns the plan with the status if that is worth a write now, and otherwise with the time at which it will be. */
function withStatus(
  { testnet, statusWrittenAt, served }: { testnet: StoredTestnet } & Pick<TestnetWorld, 'statusWrittenAt' | 'served'>,
  status: TestnetStatus,
  now: number,
  more: Partial<TestnetPlan>,
): TestnetPlan {
  const worth = worthWriting(testnet.status, status, now - (statusWrittenAt ?? Number.NEGATIVE_INFINITY), served)
  return {
    ...nothing,
    ...more,
    status: worth === 'now' ? status : undefined,
    requeueAfterMs: earliest(more.requeueAfterMs, typeof worth === 'object' ? worth.afterMs : undefined),
  }
}

/** Returns the smallest of the times that are defined. */
export function earliest(...times: readonly (number | undefined)[]): number | undefined {
  const defined = times.filter(time => time !== undefined)
  return defined.length === 0 ? undefined : Math.min(...defined)
}
