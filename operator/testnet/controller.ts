// The Testnet controller: observe, plan, apply, report. It is level-based: a key is only a name, and each
// reconciliation plans from the present state. That observed state is called the *world*, and the *plan* has the writes
// that follow from it.

import { selectsPods } from '../../api/cluster/pod-members.ts'
import { SUPERVISOR_PORT } from '../../api/cluster/pod-supervisor.ts'
import { isService } from '../../api/testnet/roles.ts'
import { blockIntervalOf } from '../../api/testnet/testnet.ts'
import { Attachment } from '../attach/attachment.ts'
import { ports, ROLE_LABEL } from '../build/names.ts'
import type { WantedObject } from '../build/testnet-objects.ts'
import type { OperatorConfig } from '../config.ts'
import type { Api } from '../runtime/api.ts'
import { ifFound, isNotFound } from '../runtime/api-error.ts'
import type { ReconcileResult } from '../runtime/controller.ts'
import type { EventRecorder } from '../runtime/events.ts'
import { type ApiResource, type KubeObject, keyOf, nameOf, resources } from '../runtime/resource.ts'
import type { Writer } from '../runtime/writer.ts'
import { applyPlan } from './apply.ts'
import { drawToken, observeTestnet, worldKey } from './observing/observe.ts'
import { findOtherTestnets } from './observing/other-testnets.ts'
import { OwnSecrets, readSecret, secretsBeside } from './observing/own-secrets.ts'
import { isReady, isSupervised, isUp, nodeServedBy, podIpOf } from './observing/pods.ts'
import { type NodePoller, type PollAssignment, type PollTimes, pollIntervalMs } from './observing/poller.ts'
import type { Stores } from './observing/stores.ts'
import { ChainAccesses } from './planning/exposure.ts'
import { LockedSpecs } from './planning/locked-specs.ts'
import { earliest, invalidPlan, Planner } from './planning/plan.ts'
import { Refusals } from './refusals.ts'
import { SetupKeeper } from './setup-keeper.ts'
import { StoredTestnets, testnets, withMembers, withReadableTestnetStatus } from './stored-testnet.ts'
import type { Notice, SpecLock, StoredTestnet, TestnetPlan, TestnetWorld, ValidTestnet } from './world.ts'
import { WriteMemory } from './write-memory.ts'

/** A reconciliation is retried at this interval until the namespace's objects and experiments have been listed. */
const REQUEUE_MS = 2_000

export interface ControllerParts {
  readonly config: OperatorConfig
  readonly api: Api
  readonly writer: Writer
  readonly recorder: EventRecorder
  readonly stores: Stores
  readonly poller: NodePoller
  readonly pollTimes?: PollTimes | undefined
  readonly recheckSecretsMs?: number | undefined
  /** Returns the experiment that runs on a testnet, or `unknown` until the experiments have been listed. */
  readonly experimentOn: (key: string) => SpecLock | 'unknown' | undefined
  /** Called when a selected pod or the report of an observer has changed. */
  readonly onChange: (key: string) => void
  /** Ends the watches of selected pods. */
  readonly closed: AbortSignal
}

/** What this process remembers of a testnet between two reconciliations. All of it may be lost. */
interface TestnetState {
  readonly uid: string
  /**
   * The last stored administration token, so that deleting its Secret does not change it. It is random until one is
   * stored.
   */
  token: string
  readonly refusals: Refusals
  readonly secrets: OwnSecrets
  statusWrittenAt: number | undefined
  attachment?: Attachment
  others?: TestnetWorld['others']
}

export class TestnetController {
  readonly writeMemory = new WriteMemory()
  readonly #parts: ControllerParts
  readonly planner: Planner
  readonly #checked = new StoredTestnets()
  readonly #lockedSpecs = new LockedSpecs()
  readonly #chains = new ChainAccesses()
  readonly #setups: SetupKeeper
  readonly #states = new Map<string, TestnetState>()

  constructor(parts: ControllerParts) {
    this.#parts = parts
    this.planner = new Planner(parts.config)
    this.#setups = new SetupKeeper(parts.writer, (name, signal) => readSecret(parts.writer, name, signal))
  }

  /**
   * Makes one step towards the Testnet's spec. `key` is `namespace/name`. It throws the errors that a retry may solve.
   */
  async reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult> {
    if (!this.#parts.stores.required.hasListed(nameOf(key).namespace ?? '')) return { requeueAfterMs: REQUEUE_MS }
    const stored = this.#stored(key)
    // There is nothing to delete, because the garbage collector deletes the objects that the Testnet owns.
    if (!stored || stored.metadata.deletionTimestamp) {
      this.#parts.poller.forget(key)
      this.#states.get(key)?.attachment?.stop()
      this.#states.delete(key)
      return {}
    }
    // A testnet without a status is new, so no experiment runs on it.
    if (stored.status && this.#parts.experimentOn(key) === 'unknown') return { requeueAfterMs: REQUEUE_MS }
    const state = this.#stateOf(key, stored)
    const checked = this.#checked.check(stored)
    if (!checked.valid) {
      this.#parts.poller.forget(key)
      const plan = invalidPlan(stored, checked.problems, { statusWrittenAt: state.statusWrittenAt }, Date.now())
      await this.#report(stored, plan, state, signal)
      return { requeueAfterMs: plan.requeueAfterMs }
    }
    const testnet = selectsPods(checked.valid.spec)
      ? await this.#selectPods(key, checked.valid, state, signal)
      : checked.valid
    if (!testnet) return { requeueAfterMs: REQUEUE_MS }
    const { world, plan } = await this.#observeAndPlan(testnet, state, signal)
    if (plan.expire) {
      const { namespace, name, uid } = stored.metadata
      await this.#parts.writer.delete(testnets, { namespace, name }, { uid }, signal)
      return {}
    }
    this.#parts.poller.follow(key, this.pollAssignmentOf(world))
    state.attachment?.guideObservers(world)
    const outcome = await applyPlan(plan, {
      writer: this.#parts.writer,
      memory: this.writeMemory,
      secrets: state.secrets,
      world,
      standing: wanted => state.refusals.standing(wanted, performance.now()),
      signal,
    })
    // The status reports the objects that the API server has refused, so a change of them needs a new plan.
    const refusalsChanged = state.refusals.learn(outcome, plan.apply, performance.now(), Math.random)
    // The status that says Ready must also have the addresses of what was just exposed.
    const hasExposed = outcome.taken.length > 0 && world.testnet.spec.groups.some(({ expose }) => expose)
    const written = hasExposed ? this.#observe(testnet, state, []).stored : []
    const after = { ...world, stored: new Map([...world.stored, ...written]), refusals: state.refusals.list() }
    const final = refusalsChanged || hasExposed ? this.planner.plan(after, Date.now()) : plan
    await this.#report(
      stored,
      { ...final, notices: [...final.notices, ...outcome.altered.map(alteration)] },
      state,
      signal,
    )
    await this.#setups.keep(world, signal)
    if (outcome.transient !== undefined) throw outcome.transient
    const retryRefusedInMs =
      state.refusals.nextDue === undefined ? undefined : Math.max(0, state.refusals.nextDue - performance.now())
    return { requeueAfterMs: earliest(final.requeueAfterMs, retryRefusedInMs) }
  }

  /** Whether the testnet has no status yet, so that all of its objects are still to be created. */
  isNew(key: string): boolean {
    const stored = this.#stored(key)
    return stored !== undefined && !stored.status?.observedGeneration
  }

  /** Returns how many nodes the testnet should have, according to its status. */
  nodeCount(key: string): number {
    return this.#stored(key)?.status?.nodes?.desired ?? 0
  }

  /** Returns the current state of a testnet, or undefined if it does not exist or its spec is invalid. */
  world(key: string): TestnetWorld | undefined {
    const stored = this.#stored(key)
    const checked = stored && this.#checked.check(stored)
    return checked?.valid && this.#observe(withMembers(checked.valid), this.#stateOf(key, checked.valid), [])
  }

  /** Returns which nodes to poll, and how often. */
  pollAssignmentOf({ testnet, pods }: TestnetWorld): PollAssignment {
    const { name } = testnet.metadata
    const targets = pods.flatMap(pod =>
      isUp(pod) && !isService({ role: pod.metadata.labels?.[ROLE_LABEL] })
        ? [{ name: nodeServedBy(testnet, pod), host: podIpOf(pod), port: ports.http }]
        : [],
    )
    const { status } = testnet
    const converged = status?.conditions?.some(({ type, status }) => type === 'Converged' && status === 'True') ?? false
    const blockIntervalMs = blockIntervalOf(testnet.spec)
    const size = { blockIntervalMs, nodes: targets.length }
    const { pollTimes } = this.#parts
    return {
      testnet: name,
      targets,
      unready: pods
        .filter(pod => !selectsPods(testnet.spec) && isSupervised(pod) && !isReady(pod))
        .map(pod => ({ name: pod.metadata.name, host: podIpOf(pod), port: SUPERVISOR_PORT })),
      intervalMs: pollIntervalMs({ ...size, settled: converged }, pollTimes),
      apartMs: pollIntervalMs({ ...size, settled: true }, pollTimes),
    }
  }

  /** Returns the newest known version of the Testnet, from the cache or from this process's last write. */
  #stored(key: string): StoredTestnet | undefined {
    const { namespace = '', name } = nameOf(key)
    const store = this.#parts.stores.of(testnets, namespace)
    const known = store?.get(key)
    // The Testnet must be in the store, because one that this process wrote recently may have been deleted since.
    return known && this.writeMemory.newest(testnets, { namespace, name }, known)
  }

  /** Returns what this process remembers of the testnet. A new Testnet of the same name starts with a fresh state. */
  #stateOf(key: string, { metadata: { uid = '' } }: StoredTestnet): TestnetState {
    const known = this.#states.get(key)
    if (known?.uid === uid) return known
    known?.attachment?.stop()
    const fresh = {
      uid,
      token: drawToken(),
      refusals: new Refusals(),
      secrets: new OwnSecrets(),
      statusWrittenAt: undefined,
    }
    this.#states.set(key, fresh)
    return fresh
  }

  /** Returns the testnet with the pods that it selects now as its nodes; undefined until they have been listed. */
  async #selectPods(
    key: string,
    testnet: ValidTestnet,
    state: TestnetState,
    signal: AbortSignal,
  ): Promise<ValidTestnet | undefined> {
    const { api, onChange, closed } = this.#parts
    state.attachment ??= new Attachment(api, () => onChange(key), closed)
    const locked = this.#withSpecLock(withMembers(testnet))
    // During an experiment, the locked spec applies. Otherwise the pods are selected anew by the spec as the user wrote
    // it, and not by `locked.testnet`, whose spec already has the earlier members as its nodes.
    const selectBy = locked.specLock ? locked : { testnet }
    if (!(await state.attachment.select(selectBy, () => this.#podsOfOthers(key), signal))) return undefined
    return withMembers(testnet, state.attachment.members)
  }

  /**
   * Maps the selected pods of the namespace's other Testnets to the names of those Testnets. It includes the members
   * that this process has chosen, because their status may not have been written yet.
   */
  #podsOfOthers(key: string): Map<string, string> {
    const { namespace = '', name } = nameOf(key)
    const others = (this.#parts.stores.of(testnets, namespace)?.list() ?? []).filter(
      ({ metadata }) => metadata.namespace === namespace && metadata.name !== name && !metadata.deletionTimestamp,
    )
    return new Map(
      others.flatMap(({ metadata, status }) => {
        const chosen = this.#states.get(keyOf(metadata))?.attachment?.members ?? []
        return [...(status?.members ?? []), ...chosen].map(({ pod }) => [pod, metadata.name] as const)
      }),
    )
  }

  /** Returns the testnet with the spec that a running experiment has locked, if there is one (locked-specs.ts). */
  #withSpecLock(testnet: ValidTestnet): Pick<TestnetWorld, 'testnet' | 'specLock'> {
    const experiment = this.#parts.experimentOn(keyOf(testnet.metadata))
    return this.#lockedSpecs.choose(testnet, experiment === 'unknown' ? undefined : experiment, Date.now())
  }

  /** Collects what the planner needs from the caches. `found` adds objects that were read from the API server. */
  #observe(
    testnet: ValidTestnet,
    state: TestnetState,
    found: readonly { resource: ApiResource; object: KubeObject }[],
  ): TestnetWorld {
    const { stores, poller } = this.#parts
    const { namespace, name } = testnet.metadata
    const world = observeTestnet(this.#withSpecLock(testnet), {
      stores,
      memory: this.writeMemory,
      rounds: poller.rounds(`${namespace}/${name}`),
      refusals: state.refusals.list(),
      statusWrittenAt: state.statusWrittenAt,
      token: state.token,
      // The Secrets come first, so that a plan removes them before the objects by which the next process would find
      // them.
      found: [...state.secrets.list().map(object => ({ resource: resources.secrets, object })), ...found],
      now: Date.now(),
      monotonic: performance.now(),
    })
    state.token = world.adminToken
    return { ...world, others: state.others, attachment: state.attachment?.stateOf(world.testnet) }
  }

  /**
   * Plans, and checks with the API server that the objects which the plan would create do not exist. If some do, it
   * plans again with them. The caches have only objects with our label, so they miss a foreign object of the same name.
   */
  async #observeAndPlan(
    testnet: ValidTestnet,
    state: TestnetState,
    signal: AbortSignal,
  ): Promise<{ world: TestnetWorld; plan: TestnetPlan }> {
    const { namespace, name, uid } = testnet.metadata
    const ifOwn = (secret: KubeObject | undefined) =>
      secret?.metadata.ownerReferences?.some(owner => owner.uid === uid) ? secret : undefined
    await state.secrets.refresh(
      () => secretsBeside(name, this.#observe(testnet, state, []).stored),
      async secret => ifOwn(await readSecret(this.#parts.writer, { namespace, name: secret }, signal)),
      this.#parts.recheckSecretsMs,
    )
    const observed = this.#observe(testnet, state, [])
    const chain = await this.#chains.of(observed)
    state.others = await findOtherTestnets(observed, { stores: this.#parts.stores, checked: this.#checked }, signal)
    const world = { ...observed, chain, others: state.others }
    const plan = this.planner.plan(world, Date.now())
    const found = await this.#getUnlisted(
      plan.apply.filter(({ resource, object }) => !world.stored.has(worldKey(resource, object.metadata.name))),
      signal,
    )
    for (const { resource, object } of found)
      if (isSecret(resource)) state.secrets.saw(object.metadata.name, ifOwn(object))
    if (found.length === 0) return { world, plan }
    const whole = { ...this.#observe(testnet, state, found), chain }
    return { world: whole, plan: this.planner.plan(whole, Date.now()) }
  }

  /** Returns those of the objects that exist on the API server. */
  async #getUnlisted(
    wanted: readonly WantedObject[],
    signal: AbortSignal,
  ): Promise<{ resource: ApiResource; object: KubeObject }[]> {
    const answers = wanted.map(async ({ resource, object }) => {
      if (isSecret(resource)) {
        const secret = await readSecret(this.#parts.writer, object.metadata, signal)
        return secret ? [{ resource, object: secret }] : []
      }
      try {
        return [{ resource, object: await this.#parts.api.get(resource, object.metadata, signal) }]
      } catch (error) {
        if (isNotFound(error)) return []
        throw error
      }
    })
    return (await Promise.all(answers)).flat()
  }

  /** Writes the plan's status, if it has one, and records its notices as Kubernetes events. */
  async #report(
    testnet: StoredTestnet,
    { status, notices }: TestnetPlan,
    state: TestnetState,
    signal: AbortSignal,
  ): Promise<void> {
    const { writer, recorder } = this.#parts
    if (status) {
      const { namespace, name, uid } = testnet.metadata
      const written = await ifFound(
        writer.applyStatus(testnets, { metadata: { namespace, name, uid }, status }, signal),
      )
      // The Testnet was deleted in the meantime.
      if (!written) return
      this.writeMemory.wrote(testnets, withReadableTestnetStatus(written))
      state.statusWrittenAt = Date.now()
    }
    const { apiVersion, kind } = testnets
    for (const notice of notices) recorder.record({ ...testnet, apiVersion, kind }, { ...notice, action: 'Reconcile' })
  }
}

const isSecret = ({ plural }: ApiResource): boolean => plural === resources.secrets.plural

const alteration = ({ object: { kind, metadata } }: WantedObject): Notice => ({
  type: 'Warning',
  reason: 'Altered',
  note: `${kind} ${metadata.name} is not stored as it was applied: a webhook of the cluster changes it. Exempt it from that webhook; otherwise the operator and the webhook keep undoing each other's changes`,
})
