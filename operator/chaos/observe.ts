// Collects a `ChaosWorld`, which is all that the planner needs to know about the experiments on one testnet. It reads
// the informer stores and the recent writes of this process, and sends no requests.

import { experimentStatusSchema } from '../../api/cluster/status.ts'
import { BY_TESTNET, type InformerSet } from '../runtime/informers/informer-set.ts'
import type { ReadStore } from '../runtime/informers/store.ts'
import { type ApiResource, type Event, type Job, type KubeObject, resources } from '../runtime/resource.ts'
import { withReadableStatus } from '../stored-document.ts'
import { eventTime } from '../testnet/observing/event-time.ts'
import type { StoredTestnet } from '../testnet/world.ts'
import type { WriteMemory } from '../testnet/write-memory.ts'
import { TARGET_LABEL } from './names.ts'
import { experiments, type StoredExperiment } from './stored-experiment.ts'
import { experimentKey } from './stores.ts'
import type { ChaosWorld } from './world.ts'

/** The planner gets only this many warnings, the newest ones. */
const MAX_WARNINGS = 64

export interface ChaosSources {
  readonly stores: InformerSet
  readonly memory: WriteMemory
  readonly testnet: StoredTestnet | undefined
  /** The warning events of the namespace. */
  readonly events: readonly Event[]
  readonly refusals: Pick<ReadonlyMap<string, string>, 'get'>
}

/** Returns the world of the experiments on one testnet. */
export function observeChaos(
  { namespace, testnet }: Pick<ChaosWorld, 'namespace' | 'testnet'>,
  { stores, memory, testnet: storedTestnet, events, refusals }: ChaosSources,
): ChaosWorld {
  const key = `${namespace}/${testnet}`
  const known = <T extends KubeObject>(resource: ApiResource<T>, ofTarget: (object: T) => boolean): T[] => {
    const store: ReadStore<T> | undefined = stores.of(resource, namespace)
    const stored = new Map((store?.by(BY_TESTNET, key) ?? []).map(object => [object.metadata.name, object]))
    // An object that was created recently may not be in the store yet.
    for (const written of memory.all(resource as unknown as ApiResource, namespace) as T[])
      if (ofTarget(written) && !stored.has(written.metadata.name)) stored.set(written.metadata.name, written)
    return [...stored.values()].map(object => memory.newest(resource, object.metadata, object) ?? object)
  }
  return {
    namespace,
    testnet,
    storedTestnet,
    experiments: known<StoredExperiment>(experiments, each => experimentKey(each) === key).map(each =>
      withReadableStatus(each, experimentStatusSchema),
    ),
    jobs: known<Job>(resources.jobs, ({ metadata }) => metadata.labels?.[TARGET_LABEL] === testnet),
    pods: stores.of(resources.pods, namespace)?.by(BY_TESTNET, key) ?? [],
    warnings: events
      .filter(({ regarding }) => regarding?.kind === resources.jobs.kind)
      .sort((a, b) => eventTime(a) - eventTime(b))
      .slice(-MAX_WARNINGS),
    refusals,
  }
}
