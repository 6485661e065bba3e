// The informers of experiments and their runners: one set for all namespaces, or one for each served namespace. The
// Testnet controller works without them.
import { InformerSet, type InformerSetOptions } from '../runtime/informers/informer-set.ts'
import { type Job, type KubeObject, type Pod, resources } from '../runtime/resource.ts'
import { EXPERIMENT_LABEL, TARGET_LABEL } from './names.ts'
import { experiments, type StoredExperiment, testnetOf } from './stored-experiment.ts'

/** The index of experiments by the `namespace/name` of the other testnets of their run. */
export const BY_OTHER_TESTNET = 'other testnet'

const otherKeys = ({ metadata, status }: StoredExperiment): string[] =>
  (status?.plan?.others ?? []).map(({ name }) => `${metadata.namespace}/${name}`)

/** Returns the informers of experiments, and of their runners' Jobs and pods. */
export function openChaosStores(options: InformerSetOptions): InformerSet {
  const stores = new InformerSet(options)
  const selection = { labelSelector: EXPERIMENT_LABEL }
  stores.addByTestnet(experiments, experimentKey, { indexes: { [BY_OTHER_TESTNET]: otherKeys } })
  stores.addByTestnet(resources.jobs, labelledKey, { selection, trim: trimJob })
  stores.addByTestnet(resources.pods, labelledKey, { selection, trim: trimPod })
  return stores
}

/** Returns the `namespace/name` of the experiment's testnet, or undefined if its spec names none. */
export function experimentKey(experiment: StoredExperiment): string | undefined {
  const testnet = testnetOf(experiment)
  return testnet === undefined ? undefined : `${experiment.metadata.namespace}/${testnet}`
}

function labelledKey({ metadata }: KubeObject): string | undefined {
  const testnet = metadata.labels?.[TARGET_LABEL]
  return testnet === undefined ? undefined : `${metadata.namespace}/${testnet}`
}

/** Drops the Job's spec from the cache, because the operator wrote it itself and never reads it. */
function trimJob({ apiVersion, kind, metadata, status }: Job): Job {
  return { ...(apiVersion && { apiVersion }), ...(kind && { kind }), metadata, ...(status && { status }) }
}

function trimPod({ apiVersion, kind, metadata, status }: Pod): Pod {
  const { annotations: _, ...kept } = metadata
  return { ...(apiVersion && { apiVersion }), ...(kind && { kind }), metadata: kept, ...(status && { status }) }
}
