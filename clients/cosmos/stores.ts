// Reads the root of each module's store. No query returns these roots, but the proof for any key of a store ends with
// the proof that the store's root is part of the app hash (ICS 23).

import { CommitmentProof } from 'cosmjs-types/cosmos/ics23/v1/proofs'
import { QueryModuleVersionsResponse } from 'cosmjs-types/cosmos/upgrade/v1beta1/query'
import { z } from 'zod'
import { type ExecutedBlock, type ExecutedRequest, MAX_STORES } from '../../api/observing/executed-block.ts'
import { readExecuted } from '../cometbft/executed.ts'
import { askCometbft, limits } from '../cometbft/rpc.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import { callTogether } from '../observer/json-rpc.ts'

/** No query lists the stores. Most have the name of their module, and these are the standard ones that do not. */
const OTHER_STORES = ['acc', 'icacontroller', 'icahost']
const ANY_KEY = '00'

const provenSchema = z.object({
  response: z.object({ proofOps: z.object({ ops: z.array(z.object({ data: z.base64() })) }) }),
})

/** Returns what `readExecuted` does, with the roots of the stores if they can be read. */
export async function readExecutedWithStores(target: ApiTarget, request: ExecutedRequest): Promise<ExecutedBlock[]> {
  const [block] = await readExecuted(target, request)
  if (!block) return []
  const stores = await readStoreRoots(target, block.height).catch(() => undefined)
  return [{ ...block, stores }]
}

/**
 * Returns the root of each store, or undefined if none is known. An empty store has no proof, and neither has a state
 * that was pruned.
 */
async function readStoreRoots(target: ApiTarget, height: number): Promise<ExecutedBlock['stores']> {
  const { response } = await askCometbft(target, 'abci_query', { path: '/cosmos.upgrade.v1beta1.Query/ModuleVersions' })
  const { moduleVersions } = QueryModuleVersionsResponse.decode(response.value ?? new Uint8Array())
  const names = [...OTHER_STORES, ...moduleVersions.map(({ name }) => name)].slice(0, MAX_STORES)
  const calls = names.map(name => ({
    method: 'abci_query',
    params: { path: `/store/${name}/key`, data: ANY_KEY, height: String(height), prove: true },
  }))
  const answers = await Promise.all(callTogether(target, calls, limits))
  const roots = names.flatMap((name, index) => {
    const last = provenSchema.safeParse(answers[index]).data?.response.proofOps.ops.at(-1)
    const root = last && CommitmentProof.decode(Uint8Array.fromBase64(last.data)).exist?.value
    return root ? [[name, Buffer.from(root).toHex()] as const] : []
  })
  return roots.length > 0 ? Object.fromEntries(roots) : undefined
}
