// The ChaosExperiment controller. The key in its queue names a testnet, because all experiments on one testnet are
// reconciled together.

import pLimit from 'p-limit'
import { privilegedPlaces } from '../../chaos/experiment/privileges.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import type { RunOutcome } from '../../testnet/state/outside-metrics.ts'
import { unfinishedRollout } from '../attach/rollout.ts'
import { sharedSelector } from '../attach/selection.ts'
import { OWN_IMAGE_ANNOTATION } from '../build/names.ts'
import { NODE_CONTAINER } from '../build/stateful-set.ts'
import type { WantedObject } from '../build/testnet-objects.ts'
import type { OperatorConfig } from '../config.ts'
import { outcomeOf } from '../outside-view.ts'
import type { Api } from '../runtime/api.ts'
import { ifFound, isConflict, isNotFound, isRefusal } from '../runtime/api-error.ts'
import type { ReconcileResult } from '../runtime/controller.ts'
import type { EventRecorder } from '../runtime/events.ts'
import { BY_TESTNET, type InformerSet } from '../runtime/informers/informer-set.ts'
import { type ApiResource, type KubeObject, nameOf, resources } from '../runtime/resource.ts'
import type { Writer } from '../runtime/writer.ts'
import { BY_NAMESPACE, type Stores } from '../testnet/observing/stores.ts'
import { checkStored, linkedIn, testnets } from '../testnet/stored-testnet.ts'
import type { SpecLock } from '../testnet/world.ts'
import { WriteMemory } from '../testnet/write-memory.ts'
import { enforcedSince, hasPrivilegedScript } from './command-policy.ts'
import { noticesOf, statusOf } from './experiment-status.ts'
import { judgeLostRun } from './lost-run.ts'
import { commandsObject, EXPERIMENT_LABEL, runnerObject } from './names.ts'
import { observeChaos } from './observe.ts'
import { planChaos } from './plan.ts'
import { isOver, isRunning, jobOf, storedStatus } from './run.ts'
import { specLockOf } from './spec-lock.ts'
import { checkStoredExperiment, experiments, type StoredExperiment } from './stored-experiment.ts'
import { BY_OTHER_TESTNET } from './stores.ts'
import type { ChaosWorld, ExperimentChanges } from './world.ts'

/** A reconciliation is retried at this interval until the informers have listed their objects. */
const NOT_SYNCED_MS = 1_000
/** Testnets wait at most this long for the list of experiments, because the CRD of experiments may be missing. */
const LISTED_WITHIN_MS = 10_000
/** Refused objects are retried at this interval, because quotas and roles may change. */
const REFUSED_MS = 5_000
const MAX_REFUSALS = 1_024
/** This many finished experiments are remembered. One that is forgotten is merely cleaned up once more. */
const MAX_CLEANED = 65_536
/** One page of this size lists all ConfigMaps of the longest journal. */
const MAX_JOURNAL_PIECES = 512

export interface ChaosControllerParts {
  readonly runner: NonNullable<OperatorConfig['runner']>
  readonly limits: OperatorConfig['limits']
  readonly api: Api
  readonly writer: Writer
  readonly recorder: EventRecorder
  readonly stores: InformerSet
  readonly testnetStores: Stores
  /** Called when this process is the first to report the end of a run. */
  readonly onOutcome: (outcome: RunOutcome) => void
}

export class ChaosController {
  readonly memory = new WriteMemory()
  readonly #parts: ChaosControllerParts
  readonly #startedAt = performance.now()
  /** Why the API server refused an object of a run, by the uid of the experiment. */
  readonly #refusals = new RecentMap<string, string>(MAX_REFUSALS)
  /** The uids of the finished experiments whose runner's objects are deleted. */
  readonly #cleaned = new RecentMap<string, true>(MAX_CLEANED)
  /** Linked testnets are reconciled one at a time. They have different keys, but must not start two runs at once. */
  readonly #inTurn = pLimit(1)

  constructor(parts: ChaosControllerParts) {
    this.#parts = parts
  }

  /** Starts, follows and cleans up the experiments on one testnet. `key` is the testnet's `namespace/name`. */
  async reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult> {
    const { stores, testnetStores } = this.#parts
    const { namespace = '', name } = nameOf(key)
    if (!stores.hasListed(namespace)) return { requeueAfterMs: NOT_SYNCED_MS }
    const world = this.#observe(namespace, name)
    const others = world.experiments.every(isOver)
      ? []
      : linkedIn(testnetStores.of(testnets, namespace), { namespace, name })
    if (others.length === 0) return await this.#reconcile(key, world, signal)
    return await this.#inTurn(() => {
      const linked = others.map(({ metadata }) => this.#observe(namespace, metadata.name))
      return this.#reconcile(key, { ...this.#observe(namespace, name), linked }, signal)
    })
  }

  /** Collects the cached objects that concern the experiments on one testnet. */
  #observe(namespace: string, name: string): ChaosWorld {
    const { stores, testnetStores } = this.#parts
    return observeChaos(
      { namespace, testnet: name },
      {
        stores,
        memory: this.memory,
        testnet: testnetStores.of(testnets, namespace)?.get(`${namespace}/${name}`),
        events: testnetStores.of(resources.events, namespace)?.by(BY_NAMESPACE, namespace) ?? [],
        refusals: this.#refusals,
      },
    )
  }

  /** Plans the writes for the observed objects and makes them. It then cleans up after the runs that have ended. */
  async #reconcile(key: string, world: ChaosWorld, signal: AbortSignal): Promise<ReconcileResult> {
    const { runner, limits } = this.#parts
    const policySince = await this.#policySince(world, signal)
    const known = { ...world, policySince, rollout: await this.#rollout(world, signal) }
    const { experiments: plans, requeueAfterMs } = planChaos(known, { runner, limits }, Date.now())
    let refused = false
    for (const plan of plans)
      refused = (await this.#carryOut(await this.#withProvedFailure(plan, signal), signal)) || refused
    if (!this.#runningOn(key)) await this.#restoreImages(key, signal)
    for (const each of world.experiments)
      if (isOver(each) && each.status?.plan && !jobOf(each, world)) await this.#cleanUp(each, signal)
    const after = [requeueAfterMs, ...(refused ? [REFUSED_MS] : [])].filter(time => time !== undefined)
    return after.length > 0 ? { requeueAfterMs: Math.min(...after) } : {}
  }

  /**
   * Returns the experiment that runs on the testnet, or `unknown` until the experiments have been listed. That
   * experiment *locks* the testnet's spec: changes to it wait until the run is over.
   */
  experimentOn(key: string): SpecLock | 'unknown' | undefined {
    const isListed = this.#parts.stores.hasListed(nameOf(key).namespace ?? '')
    return isListed || performance.now() - this.#startedAt > LISTED_WITHIN_MS ? this.#runningOn(key) : 'unknown'
  }

  /** Returns the running experiment that locks the testnet, also if it is only one of several testnets of the run. */
  #runningOn(key: string): SpecLock | undefined {
    const { namespace = '', name } = nameOf(key)
    const store = this.#parts.stores.of(experiments, namespace)
    for (const stored of [BY_TESTNET, BY_OTHER_TESTNET].flatMap(index => store?.by(index, key) ?? [])) {
      const specLock = specLockOf(this.memory.newest(experiments, stored.metadata, stored) ?? stored, name)
      if (specLock) return specLock
    }
    return undefined
  }

  /** Returns the result of `enforcedSince`. It asks the API server only if an unfinished experiment is privileged. */
  async #policySince(world: ChaosWorld, signal: AbortSignal): Promise<number | undefined> {
    const { api, runner, limits } = this.#parts
    if (runner.commands === undefined) return undefined
    const open = world.experiments.flatMap(each => (isOver(each) ? [] : (checkStoredExperiment(each).valid ?? [])))
    const isNeeded = open.some(
      each => hasPrivilegedScript(each) || privilegedPlaces(each.spec, limits.experimentImages).length > 0,
    )
    return isNeeded ? await enforcedSince(api, runner.commands, signal) : undefined
  }

  /** Looks for an unfinished rollout of the selected pods, if an experiment with `testnetVersion` waits to start. */
  async #rollout({ namespace, storedTestnet, experiments }: ChaosWorld, signal: AbortSignal) {
    const members = storedTestnet?.status?.members ?? []
    const isWaitingGate = (each: StoredExperiment): boolean =>
      !isOver(each) && !isRunning(each) && checkStoredExperiment(each).valid?.spec.testnetVersion !== undefined
    if (members.length === 0 || !experiments.some(isWaitingGate)) return undefined
    const groups = storedTestnet && checkStored(storedTestnet).valid?.spec.groups
    if (!groups) return undefined
    return await unfinishedRollout(
      this.#parts.api,
      { namespace, labelSelector: sharedSelector(groups) },
      members,
      signal,
    )
  }

  /** Deletes the objects of a runner that is gone. Its journal stays, unless the store of results has the record. */
  async #cleanUp({ metadata, status }: StoredExperiment, signal: AbortSignal): Promise<void> {
    const { api, writer } = this.#parts
    const { namespace, name: experiment, uid: owner = '' } = metadata
    if (this.#cleaned.get(owner)) return
    const remove = async (resource: ApiResource<KubeObject>, found: KubeObject | undefined): Promise<void> => {
      if (!found?.metadata.ownerReferences?.some(({ uid }) => uid === owner)) return
      await writer.delete(resource, found.metadata, { uid: found.metadata.uid ?? '' }, signal).catch(error => {
        // If the deletion is refused, the object is deleted later together with its experiment.
        if (!isRefusal(error) && !isConflict(error)) throw error
      })
    }
    for (const resource of [resources.roleBindings, resources.serviceAccounts, resources.networkPolicies])
      for (const name of [runnerObject(experiment), commandsObject(experiment)])
        await remove(resource, await ifFound(api.get<KubeObject>(resource, { namespace, name }, signal)))
    const selection = { namespace, labelSelector: `${EXPERIMENT_LABEL}=${experiment}` }
    const journal = status?.record
      ? await api.page(resources.configMaps, selection, MAX_JOURNAL_PIECES, undefined, signal)
      : undefined
    for (const piece of journal?.items ?? []) await remove(resources.configMaps, piece)
    this.#cleaned.set(owner, true)
  }

  /** Restores the original image of each pod whose image was replaced by a runner that is now gone. */
  async #restoreImages(key: string, signal: AbortSignal): Promise<void> {
    const { testnetStores, writer } = this.#parts
    const { namespace = '' } = nameOf(key)
    for (const { metadata, spec } of testnetStores.of(resources.pods, namespace)?.by(BY_TESTNET, key) ?? []) {
      const image = metadata.annotations?.[OWN_IMAGE_ANNOTATION]
      const present = spec?.containers.find(({ name }) => name === NODE_CONTAINER)?.image
      if (image === undefined || image === present || metadata.deletionTimestamp) continue
      const { apiVersion, kind } = resources.pods
      const { name, uid } = metadata
      const own = { containers: [{ name: NODE_CONTAINER, image }] }
      await writer
        .apply(resources.pods, { apiVersion, kind, metadata: { namespace, name, uid }, spec: own }, signal)
        .catch(error => {
          if (!isNotFound(error) && !isConflict(error)) throw error
        })
    }
  }

  /**
   * If the plan gives up a running experiment as `Inconclusive`, this judges its journal, and changes the status to
   * `Failed` if that proves a failure.
   */
  async #withProvedFailure(plan: ExperimentChanges, signal: AbortSignal): Promise<ExperimentChanges> {
    const { experiment } = plan
    if (plan.status?.phase !== 'Inconclusive' || !isRunning(experiment)) return plan
    const end = await judgeLostRun(this.#parts.api, experiment, storedStatus(plan), signal)
    const status = statusOf(experiment, end, Date.now())
    return { ...plan, status, notices: noticesOf(experiment, status) }
  }

  /** Makes the writes of the plan. Returns true if the API server refused one. */
  async #carryOut(plan: ExperimentChanges, signal: AbortSignal): Promise<boolean> {
    const { writer, recorder } = this.#parts
    const { experiment, status, create, remove, notices } = plan
    const { namespace, name, uid = '', resourceVersion } = experiment.metadata
    if (status) {
      // The write is conditional on the version, because the runner may have written the verdict in the meantime.
      const metadata = { namespace, name, uid, resourceVersion }
      const written = await ifFound(writer.applyStatus(experiments, { metadata, status }, signal))
      // The experiment was deleted in the meantime.
      if (!written) return false
      this.memory.wrote(experiments, written)
      const outcome = outcomeOf(experiment, status)
      if (outcome) this.#parts.onOutcome(outcome)
    }
    const { apiVersion, kind } = experiments
    for (const notice of notices)
      recorder.record({ ...experiment, apiVersion, kind }, { ...notice, action: 'Reconcile' })
    const refusal = await this.#create(create, uid, signal)
    if (refusal === undefined) this.#refusals.delete(uid)
    else this.#refusals.set(uid, refusal)
    for (const { resource, name, uid, atOnce } of remove) {
      try {
        // Foreground deletion keeps the Job until its pods are gone, which shows that the network is still healing.
        const propagation = resource.plural === resources.jobs.plural && !atOnce ? 'Foreground' : 'Background'
        await writer.delete(resource, { namespace, name }, { uid, propagation }, signal)
      } catch (error) {
        // Another object has the name now.
        if (!isConflict(error)) throw error
      }
    }
    return refusal !== undefined
  }

  /** Creates the objects in order. Returns the reason when one was refused; those after it are not created. */
  async #create(wanted: readonly WantedObject[], owner: string, signal: AbortSignal): Promise<string | undefined> {
    const { writer } = this.#parts
    for (const { resource, object } of wanted) {
      const { name, namespace } = object.metadata
      try {
        const found = await ifFound(this.#parts.api.get(resource, { namespace, name }, signal))
        if (found?.metadata.ownerReferences?.some(({ uid }) => uid === owner)) continue
        if (found)
          return `${resource.kind} ${name} already exists, and belongs to another owner or to an experiment that is being deleted: delete it, or choose another name`
        this.memory.wrote(resource, await writer.create(resource as ApiResource<KubeObject>, object, signal))
      } catch (error) {
        if (!isRefusal(error)) throw error
        return `${resource.kind} ${name} was refused: ${error.message}`
      }
    }
    return undefined
  }
}
