// Saves the node data of a failed run on this machine, so that `trellis up --from` can restore the testnet later.

import type { Testnet } from '../../api/testnet/testnet.ts'
import { LocalError } from '../../local/errors.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import { canAt } from '../../testnet/experiments/abilities.ts'
import type { RunRequest, StepListener } from '../driver.ts'
import { UsageError } from '../errors.ts'
import {
  addFailureData,
  FAILURE_DATA_VARIABLE,
  type FailureStore,
  pruneFailureData,
} from '../run-folder/failure-data.ts'
import { warn } from '../warn.ts'

/**
 * Saves the testnets that Trellis has started, and returns the path of the file. Returns undefined if there are none,
 * or if the store is turned off. The caller must have claimed the testnets.
 * @throws UsageError, LocalError, or the system's error
 */
export async function saveFailedTestnets(
  testnets: readonly { readonly folder: string; readonly record: TestnetRecord }[],
  store: FailureStore,
  { experiment, isTrial = false }: RunRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<string | undefined> {
  const [first, ...others] = testnets.flatMap(({ folder, record }) =>
    canAt(record.testnet as Testnet, 'save') ? folder : [],
  )
  if (first === undefined || store.maxBytes === 0) return undefined
  progress.update('saving the data of the nodes')
  const { saveFailure } = await import('../../local/saved/failure.ts')
  const terms = { maxBytes: store.maxBytes, signal }
  const write = (path: string): Promise<void> => saveFailure([first, ...others], path, terms)
  const file = await addFailureData(store, { experiment: experiment.metadata.name, isSpare: isTrial }, write).catch(
    error => {
      if (!(error instanceof LocalError && error.code === 'too-large')) throw error
      throw new UsageError(error.message, `raise ${FAILURE_DATA_VARIABLE}, or keep the testnet with --keep-running`)
    },
  )
  warn(progress, pruneFailureData(store, file))
  return file
}
