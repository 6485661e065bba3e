// Replaces node/validation/signature.ts and its threads. Nodes verify the same signatures, so results are shared.
import type { SignatureJob } from '../../node/chain/types.ts'
import { areSigned as verify } from '../../node/validation/signature.ts'
import { costMs } from '../costs.ts'
import { spend } from '../simulated-host.ts'
import { keyOfBytes, sharingResults } from './shared-results.ts'

const verifyOnce = sharingResults(
  (job: SignatureJob) => keyOfBytes(job.publicKey, job.signature, job.message),
  job => verify([job]),
)

export const areSigned = (jobs: readonly SignatureJob[]): boolean =>
  jobs.every(job => {
    spend(costMs.signature)
    return verifyOnce(job)
  })

/** A simulated node has one core. */
export const signatureThreads = (): never[] => []
