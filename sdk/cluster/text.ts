// Reads text from the API server: a whole answer, or line by line.
import { StringDecoder } from 'node:string_decoder'
import { tryParseJson } from '../../foundation/json/json.ts'
import { answerText } from '../../operator/runtime/api.ts'
import { apiError } from '../../operator/runtime/api-error.ts'
import type { Cluster } from './connect.ts'

const WHOLE_DEADLINE_MS = 30_000
/** Streams have no deadline; this is the longest delay of a timer. */
const STREAM_DEADLINE_MS = 2 ** 31 - 1
/** A line that is longer than this is split. */
const MAX_LINE_CHARS = 64 * 1024

export interface TextRequest {
  readonly path: string
  readonly query?: Readonly<Record<string, string | undefined>>
  readonly signal: AbortSignal
}

/** Returns the status code and the body of the answer, whatever its status. @throws ConnectionError */
export async function fetchText(
  { transport }: Cluster,
  request: TextRequest,
): Promise<{ readonly status: number; readonly text: string }> {
  return await transport.exchange({ method: 'GET', deadlineMs: WHOLE_DEADLINE_MS, ...request }, async answer => ({
    status: answer.status,
    text: await answerText(answer),
  }))
}

/** Calls `onLine` for each line until the server ends. @throws ApiError, ConnectionError, or the signal's reason */
export async function followLines(
  { transport }: Cluster,
  request: TextRequest,
  onLine: (line: string) => void,
): Promise<void> {
  await transport.exchange({ method: 'GET', deadlineMs: STREAM_DEADLINE_MS, ...request }, async answer => {
    if (answer.status !== 200) throw apiError(answer.status, tryParseJson(await answerText(answer)), undefined)
    const decoder = new StringDecoder('utf8')
    let rest = ''
    for await (const chunk of answer.chunks) {
      const lines = (rest + decoder.write(chunk)).split('\n')
      rest = lines.pop() ?? ''
      while (rest.length > MAX_LINE_CHARS) {
        lines.push(rest.slice(0, MAX_LINE_CHARS))
        rest = rest.slice(MAX_LINE_CHARS)
      }
      for (const line of lines) onLine(line)
    }
    if (rest !== '') onLine(rest)
  })
}
