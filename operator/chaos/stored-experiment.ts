// The ChaosExperiment as the API server returns it, and whether this operator understands it.

import type { ExperimentStatus } from '../../api/cluster/status.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { experimentKind } from '../../chaos/experiment/document.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { resource } from '../runtime/resource.ts'
import { type CheckedObject, checkStoredObject, type StoredObject } from '../stored-document.ts'

export type StoredExperiment = StoredObject<ExperimentStatus>
export interface ValidExperiment extends StoredExperiment {
  readonly spec: ChaosExperiment['spec']
}
export const experiments = resource<StoredExperiment>(API_VERSION, 'ChaosExperiment', 'chaosexperiments')

export const checkStoredExperiment = (stored: StoredExperiment): CheckedObject<ValidExperiment> =>
  checkStoredObject(experimentKind, stored)

/** Returns the experiment in the form that it has in a file. */
export const documentOf = ({ metadata, spec }: ValidExperiment): ChaosExperiment => ({
  apiVersion: API_VERSION,
  kind: 'ChaosExperiment',
  metadata: { name: metadata.name },
  spec,
})

/** Returns the name of the experiment's testnet, or undefined if the spec has none. */
export function testnetOf({ spec }: StoredExperiment): string | undefined {
  const name = (spec as { testnet?: unknown } | undefined)?.testnet
  return typeof name === 'string' ? name : undefined
}

/** Returns the name of the experiment's testnet and, once the run is planned, the names of the linked testnets. */
export const testnetsOfRun = (stored: StoredExperiment): string[] =>
  [testnetOf(stored), ...(stored.status?.plan?.others ?? []).map(({ name }) => name)].filter(name => name !== undefined)
