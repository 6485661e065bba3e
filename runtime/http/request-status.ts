// Requests the status of a node. The answer is not trusted: its size is limited and its content checked.
import { z } from 'zod'
import type { NodeStatus } from '../../api/observation.ts'
import { readNodeStatus } from '../../api/read-node.ts'
import { requestText } from '../../foundation/http-request.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { truncated } from '../../foundation/truncated.ts'

export const MAX_ANSWER_BYTES = 256 * 1024
const MAX_MISTAKE_CHARS = 512

const refusalSchema = z.object({
  error: z.object({
    code: z.string(),
    message: z.string().transform(text => truncated(text, MAX_MISTAKE_CHARS)),
  }),
})

export interface PollTarget {
  readonly name: string
  readonly host: string
  readonly port: number
}

/** The result of the last request. `at`: time of the request, milliseconds since the epoch. */
export interface StatusAnswer {
  readonly at: number
  /** Undefined when it did not answer; `error` says why. */
  readonly status: NodeStatus | undefined
  readonly error?: string
  /** Present when `error` is a mistake in the adapter of a client, which names the field and the fix. */
  readonly isMistake?: true
}

export interface AskOptions {
  /** Name of the testnet that the node must belong to. */
  readonly testnet: string
  /** Recent blocks that are kept. */
  readonly maxRecent: number
  readonly withinMs: number
}

/** Never rejects. */
export async function askNode(
  { name, host, port }: PollTarget,
  { testnet, maxRecent, withinMs }: AskOptions,
): Promise<StatusAnswer> {
  try {
    // Keeps no connection open, because thousands of idle ones between poll rounds would cost more than they save.
    const options = { agent: false, headers: { accept: 'application/json' }, withinMs, maxBytes: MAX_ANSWER_BYTES }
    const answer = await requestText({ host, port, path: '/status' }, options)
    if (answer.status !== 200) {
      const { code, message } = refusalSchema.safeParse(tryParseJson(answer.text)).data?.error ?? {}
      const error = message ?? `it answers ${answer.status}`
      return { at: Date.now(), status: undefined, error, ...(code === 'bad-answer' && { isMistake: true }) }
    }
    const status = readNodeStatus(answer.text)
    // The address of a deleted pod may be given to another one.
    if (status.testnet !== testnet || status.name !== name)
      throw new Error(`its address belongs to ${status.name} of testnet ${status.testnet}`)
    return { at: Date.now(), status: { ...status, recent: status.recent.slice(0, maxRecent) } }
  } catch (error) {
    return { at: Date.now(), status: undefined, error: (error as Error).message }
  }
}
