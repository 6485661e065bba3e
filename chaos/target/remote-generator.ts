// The runner's HTTP client for a *generator*, which proposes and signs the unusual transactions of the fault
// `transactions`. The generator runs in the sidecar of a node.

import type { z } from 'zod'
import type { TransactionGenerator } from '../../api/workload/generator.ts'
import { GENERATOR_PATH, generatorCalls } from '../../api/workload/generator-calls.ts'
import { callNode, type NodeEndpoint } from './node-client.ts'

/** A call may take a request to the client for each of its drafts, and the first one loads libraries. */
const CALL_WITHIN_MS = 60_000
const MAX_ANSWER_BYTES = 64 * 1_024 * 1_024

/** Returns the generator of this run behind the node's administration port. */
export function remoteGenerator(endpoint: NodeEndpoint, run: string): TransactionGenerator {
  async function call<T>(method: keyof TransactionGenerator, schema: z.ZodType<T>, body: object): Promise<T> {
    const { adminUrl: base, adminToken: token } = endpoint
    const path = `${GENERATOR_PATH}/${run}/${method}`
    const options = { signal: new AbortController().signal, timeoutMs: CALL_WITHIN_MS }
    const answer = await callNode({ base, token, method: 'POST', path, body, maxBytes: MAX_ANSWER_BYTES }, options)
    return schema.parse(JSON.parse(answer))
  }
  return {
    prepare: request => call('prepare', generatorCalls.prepare.result, request),
    propose: request => call('propose', generatorCalls.propose.result, request),
    carryOut: drafts => call('carryOut', generatorCalls.carryOut.result, drafts),
    outcomes: request => call('outcomes', generatorCalls.outcomes.result, request),
    fill: request => call('fill', generatorCalls.fill.result, request),
  }
}
