// Assembles the operator: informers, controllers, poller, leader election and the two servers. `main.ts` runs it as a
// process.

import { operatorMetrics } from '../api/metrics/operator.ts'
import { testnetMetrics } from '../api/metrics/testnet.ts'
import { registerMetrics } from '../foundation/metrics/metrics-registry.ts'
import type { Log } from '../runtime/observe/log.ts'
import { OutsideMetrics, type OutsideView } from '../testnet/state/outside-metrics.ts'
import { ChaosController } from './chaos/controller.ts'
import { experiments } from './chaos/stored-experiment.ts'
import { openChaosStores } from './chaos/stores.ts'
import type { OperatorConfig } from './config.ts'
import { outsideView } from './outside-view.ts'
import { serveReadApi } from './read-api/server.ts'
import { Api } from './runtime/api.ts'
import { Controller } from './runtime/controller.ts'
import type { ElectionTimes } from './runtime/election/election.ts'
import { Leader, type LeaderNote, type LeaderOptions, type Leadership } from './runtime/election/leader.ts'
import { EventRecorder } from './runtime/events.ts'
import { serveHealth } from './runtime/health.ts'
import type { InformerNote } from './runtime/informers/informer.ts'
import type { InformerSet, WatchTimes } from './runtime/informers/informer-set.ts'
import { countAnswers, countNotes, observeInformer, runtimeMetrics, showLeader } from './runtime/metrics.ts'
import { informerChecks, operate } from './runtime/operate.ts'
import type { ApiResource } from './runtime/resource.ts'
import { Writer } from './runtime/writer.ts'
import { batchMs } from './testnet/batching.ts'
import { TestnetController } from './testnet/controller.ts'
import { NodePoller, type PollTimes } from './testnet/observing/poller.ts'
import { TestnetReadSource } from './testnet/observing/read-source.ts'
import { openStores } from './testnet/observing/stores.ts'

export interface OperatorOptions {
  readonly config: OperatorConfig
  /** The address of the API server, and the credentials for it. */
  readonly kubeConfig: ConstructorParameters<typeof Api>[0]
  readonly log: Log
  /** The name of this process in the leader election. It must be unique. */
  readonly identity: string
  /** Abort this signal for an orderly shutdown. */
  readonly stop: AbortSignal
  readonly electionTimes?: ElectionTimes
  /** Makes the leader election. By default it runs in this thread. */
  readonly createLeader?: (options: LeaderOptions) => Leadership
  readonly pollTimes?: PollTimes
  /** Tests can shorten the time between two checks of a Secret. */
  readonly recheckSecretsMs?: number
  /** Tests can shorten the duration and the grace period of watches. */
  readonly watchTimes?: WatchTimes
}

export interface RunningOperator {
  readonly ports: { readonly health: number; readonly api: number }
  readonly leader: Leadership
  /** Resolves when the operator has ended. `lost` means that another process leads, and this one should exit. */
  readonly ended: Promise<'lost' | 'stopped'>
}

/** Starts the operator, and resolves when its ports are open. @throws A system error, such as EADDRINUSE or EACCES. */
export async function startOperator(options: OperatorOptions): Promise<RunningOperator> {
  const { config, kubeConfig, log, identity, stop, electionTimes, pollTimes, watchTimes } = options
  const registered = registerMetrics({ ...operatorMetrics, ...testnetMetrics }, { ofProcess: true })
  const metrics = runtimeMetrics(registered)
  const outsideMetrics = new OutsideMetrics(registered)
  const api = new Api(kubeConfig, { onAnswer: countAnswers(metrics) })
  const closed = new AbortController()
  const { namespace, lease } = config

  const updateLeaderMetric = showLeader(metrics, lease)
  const { createLeader = (own: LeaderOptions) => new Leader(api, own) } = options
  const leader = createLeader({
    lease: { namespace, name: lease },
    identity,
    ...(electionTimes && { times: electionTimes }),
    onNote: note => {
      updateLeaderMetric(note)
      logElection(log, note)
    },
  })
  const writer = new Writer(api, leader)
  const recorder = new EventRecorder(
    writer,
    { program: 'operator', instance: identity, onDrop: reason => metrics.eventsDropped.inc({ reason }) },
    closed.signal,
  )
  /** Queues a reconciliation of the testnet, with a delay if it is large, and notifies the clients of the read API. */
  const onTestnetChange = (key: string) => {
    const delayMs = batchMs(testnets.nodeCount(key))
    if (delayMs > 0) controller.addAfter(key, delayMs)
    else controller.add(key)
    source.changed(key)
  }
  const poller = new NodePoller({ onRound: onTestnetChange, signal: closed.signal })
  const logInformer = informerLogger(log)
  const onNote = (name: string, resource: ApiResource, note: InformerNote) => {
    countNotes(metrics, resource)(note)
    logInformer(name, note)
  }
  const watching = { api, namespaces: config.namespaces, watchTimes, onNote }
  const stores = openStores({
    ...watching,
    onTestnet: key => {
      onTestnetChange(key)
      chaos?.controller.add(key)
    },
    onDeleted: (resource, object) => testnets.writeMemory.removed(resource, object),
  })
  // `testnets` reconciles one testnet. `controller` below is the work queue that calls it.
  const testnets = new TestnetController({
    config,
    api,
    writer,
    recorder,
    stores,
    poller,
    pollTimes,
    recheckSecretsMs: options.recheckSecretsMs,
    experimentOn: key => chaos?.reconciler.experimentOn(key),
    onChange: onTestnetChange,
    closed: closed.signal,
  })
  const source = new TestnetReadSource(stores, testnets, poller)
  const controller: Controller = new Controller({
    name: 'testnet',
    reconcile: (key, signal) => testnets.reconcile(key, signal),
    metrics,
    concurrency: config.concurrency,
    isSmall: key => !testnets.isNew(key),
    onError: (key, error, retryInMs) => log.warn('reconciliation failed', { testnet: key, error, retryInMs }),
  })

  /** Creates the informers, the reconciler and the work queue for experiments. Its keys are testnets too. */
  const createChaosParts = (runner: NonNullable<OperatorConfig['runner']>) => {
    const chaosStores: InformerSet = openChaosStores({
      ...watching,
      onTestnet: key => {
        queue.add(key)
        controller.add(key)
      },
      onDeleted: (resource, object) => reconciler.memory.removed(resource, object),
    })
    const reconciler: ChaosController = new ChaosController({
      runner,
      limits: config.limits,
      api,
      writer,
      recorder,
      stores: chaosStores,
      testnetStores: stores,
      onOutcome: outcome => outsideMetrics.count(outcome),
    })
    const queue: Controller = new Controller({
      name: 'chaos',
      reconcile: (key, signal) => reconciler.reconcile(key, signal),
      metrics,
      concurrency: config.concurrency,
      onError: (key, error, retryInMs) =>
        log.warn('reconciliation of experiments failed', { testnet: key, error, retryInMs }),
    })
    return { controller: queue, reconciler, stores: chaosStores }
  }
  const chaos = config.runner && createChaosParts(config.runner)

  const controllers = [controller, ...(chaos ? [chaos.controller] : [])]
  const required = stores.required.places.flat()
  const optional = [...stores.optional, ...(chaos?.stores.places.flat() ?? [])]
  const informers = [...required, ...optional]
  registered.onScrape(() => {
    for (const each of controllers) each.observe()
    for (const informer of informers) observeInformer(metrics, informer)
    // Only the leader exports these series; otherwise sums over all replicas would be wrong.
    const view = leader.isLeader ? outsideView(source, chaos?.stores.list(experiments) ?? []) : emptyView
    outsideMetrics.show(view)
  })
  const health = await serveHealth({
    host: config.listen.host,
    port: config.listen.health,
    ...informerChecks(...stores.required.places),
    scrape: () => registered.scrape(),
  })
  const readApi = await serveReadApi({
    watcher: poller.watcher,
    host: config.listen.host,
    port: config.listen.api,
    source,
    onDefect: (error, path) => log.error('the read API failed', { path, error }),
  }).catch(async error => {
    await health.close()
    throw error
  })
  const parts = { informers: required, optionalInformers: optional, controllers, leader, recorder }
  const ended = operate(parts, stop).finally(async () => {
    closed.abort()
    await Promise.all([readApi.close(), health.close()])
    api.close()
  })
  return { ports: { health: health.port, api: readApi.port }, leader, ended }
}

const emptyView: OutsideView = { testnets: [], experiments: [] }

function logElection(log: Log, note: LeaderNote): void {
  if (note.kind === 'leading') log.info('leading', { transitions: note.transitions })
  else if (note.kind === 'following') log.info('following', { leader: note.holder })
  else if (note.kind === 'lapsed') log.warn('could not renew the lease in time: writes wait until it is renewed')
  else if (note.kind === 'lost') log.warn('lost the lease: another process may lead')
  else log.warn('the lease could not be read or written', { error: note.message })
}

/** Returns a function that logs each problem of an informer once, and logs when the problem is over. */
function informerLogger(log: Log): (name: string, note: InformerNote) => void {
  const troubles = new Map<string, string>()
  return (name, note) => {
    if (note.kind !== 'broke') {
      if (troubles.delete(name)) log.info('watch works again', { objects: name })
      return
    }
    const { reason, next, delayMs } = note
    const known = troubles.get(name)
    troubles.set(name, reason)
    // It is normal for a stream to end, so that is logged only at the debug level.
    const fields = { objects: name, reason, next, delayMs }
    if (known === reason || next === 'watch') log.debug('a list or watch ended', fields)
    else log.warn('list or watch failed', { ...fields, ...(fixes[reason] && { fix: fixes[reason] }) })
  }
}

const fixes: Readonly<Record<string, string>> = {
  404: 'its CRD is not installed: install those of the chart (crds.enabled), or wait until it is back',
  NotFound: 'its CRD is not installed: install those of the chart (crds.enabled), or wait until it is back',
  Forbidden: 'the service account may not list it: install the roles of the chart',
  Unauthorized: 'the credentials are not accepted: is the service account token mounted?',
}
