// In the place of node/validation/signature.ts and its threads. Nodes verify the same signatures, so results are shared.
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { SignatureJob } from '../../node/chain/types.ts'
import { isSigned as verify } from '../../node/validation/signature.ts'
import { spend } from '../clock.ts'
import { costMs } from '../costs.ts'

const MAX_KNOWN = 65_536

const known = new Map<string, boolean>()

export function isSigned(job: SignatureJob): boolean {
  spend(costMs.signature)
  const id = Buffer.concat([job.publicKey, job.signature, job.message]).toString('latin1')
  const isValid = known.get(id) ?? verify(job)
  known.set(id, isValid)
  dropOldest(known, MAX_KNOWN)
  return isValid
}

/** A simulated node has one core. */
export const signatureThreads = (): never[] => []
