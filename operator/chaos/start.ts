// The parts of the operator that serve ChaosExperiments.
import type { OperatorConfig } from '../config.ts'
import type { Api } from '../runtime/api.ts'
import { Controller } from '../runtime/controller.ts'
import type { EventRecorder } from '../runtime/events.ts'
import type { Informer, InformerNote } from '../runtime/informer.ts'
import type { RuntimeMetrics } from '../runtime/metrics.ts'
import { type ApiResource, type KubeObject, nameOf } from '../runtime/resource.ts'
import type { Writer } from '../runtime/writer.ts'
import type { Stores, WatchTimes } from '../testnet/stores.ts'
import type { ExperimentHold } from '../testnet/world.ts'
import { ChaosController, type ChaosControllerParts } from './controller.ts'
import { type ChaosStores, openChaosStores } from './stores.ts'

/** Testnets wait no longer for the list of experiments, because their definition may be missing. */
const LISTED_WITHIN_MS = 10_000

export interface ChaosOptions {
  readonly config: OperatorConfig
  readonly api: Api
  readonly writer: Writer
  readonly recorder: EventRecorder
  readonly metrics: RuntimeMetrics
  readonly testnetStores: Stores
  readonly watchTimes?: WatchTimes | undefined
  readonly onNote: (informer: string, resource: ApiResource, note: InformerNote) => void
  readonly onError: (testnet: string, error: unknown, retryInMs: number | undefined) => void
  readonly onOutcome: ChaosControllerParts['onOutcome']
  /** Called when an experiment on a testnet changed; `key` is `namespace/name`. */
  readonly onTestnet: (key: string) => void
  /** Monotonic milliseconds. */
  readonly now: () => number
}

/** Undefined when no runner is configured. The returned informers and controller do nothing until they are run. */
export function chaosParts(options: ChaosOptions):
  | {
      readonly controller: Controller
      readonly informers: readonly Informer<KubeObject>[]
      readonly stores: ChaosStores
      /** The experiment that runs on the testnet; `unknown` until the experiments have been listed. */
      readonly experimentOn: (key: string) => ExperimentHold | 'unknown' | undefined
    }
  | undefined {
  const {
    config,
    api,
    writer,
    recorder,
    metrics,
    testnetStores,
    watchTimes,
    onNote,
    onError,
    onOutcome,
    onTestnet,
    now,
  } = options
  const { namespaces, runner, concurrency } = config
  if (!runner) return undefined
  const stores = openChaosStores(api, {
    namespaces,
    watchTimes,
    onTarget: key => {
      controller.add(key)
      onTestnet(key)
    },
    onDeleted: (resource, object) => experiments.memory.removed(resource, object),
    onNote,
    now,
  })
  const experiments = new ChaosController({ runner, api, writer, recorder, stores, testnetStores, onOutcome })
  const controller: Controller = new Controller({
    name: 'chaos',
    reconcile: (key, signal) => experiments.reconcile(key, signal),
    metrics,
    concurrency,
    onError,
  })
  const begun = now()
  const experimentOn = (key: string) => {
    const isListed = stores.synced(nameOf(key).namespace ?? '')
    return isListed || now() - begun > LISTED_WITHIN_MS ? experiments.runningOn(key) : 'unknown'
  }
  return { controller, informers: stores.informers, stores, experimentOn }
}
