// Reads the stacks of a Node.js process through its inspector (https://chromedevtools.github.io/devtools-protocol/v8/).
// Each thread is asked to evaluate `new Error().stack`. That interrupts it even in an endless loop, and the result has
// the frames that it was running.

import { once } from 'node:events'
import type { Duplex } from 'node:stream'
import { WebSocket } from 'ws'
import { z } from 'zod'
import { dumpNote, MAX_DUMP_CHARS, threadText } from '../../../api/observing/thread-dump.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'
import { requestText } from '../../../foundation/net/http-request.ts'

const MAX_FRAMES = 100
const MAX_WORKERS = 64
const POLL_MS = 20

const STACK = `(() => {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = ${MAX_FRAMES}
  const { stack } = new Error()
  Error.stackTraceLimit = stackTraceLimit
  return stack
})()`
/** These first lines of a stack are dropped: the message, and the two frames of the expression `STACK`. */
const OWN_LINES = 3

const ids = { stack: 1, workers: 2, other: 3 }
const askStack = { id: ids.stack, method: 'Runtime.evaluate', params: { expression: STACK } }

const targetsSchema = z.tuple([z.object({ id: z.string() })], z.unknown())
const stackSchema = z.object({
  id: z.literal(ids.stack),
  result: z.object({ result: z.object({ value: z.string() }) }),
})
const workersListedSchema = z.object({ id: z.literal(ids.workers) })
const workerEventSchema = z.object({ params: z.object({ sessionId: z.string(), message: z.string().optional() }) })

interface InspectorTerms {
  /** Opens a connection to the inspector's port. */
  readonly connect: () => Duplex
  readonly withinMs: number
  /** Whether to close the port afterwards, because another node may need it. */
  readonly closesPort: boolean
}

/** Returns the main thread and the workers as text. @throws Error when the main thread does not answer in time */
export async function inspectThreads({ connect, withinMs, closesPort }: InspectorTerms): Promise<string> {
  const timeUp = AbortSignal.timeout(withinMs)
  const listing = { createConnection: connect, agent: undefined, withinMs, maxBytes: MAX_DUMP_CHARS }
  const { text } = await requestText('http://localhost/json/list', listing)
  const [{ id }] = targetsSchema.parse(JSON.parse(text))
  const socket = new WebSocket(`ws://localhost/${id}`, {
    createConnection: connect as never,
    maxPayload: MAX_DUMP_CHARS,
  })
  const send = (message: object): void => socket.send(JSON.stringify(message))
  let main: string | undefined
  let areWorkersListed = false
  const workers = new Map<string, string | undefined>()

  socket.on('error', () => {})
  socket.on('message', data => {
    const message = tryParseJson(String(data))
    main ??= stackIn(message)
    areWorkersListed ||= workersListedSchema.safeParse(message).success
    const { sessionId, message: answer } = workerEventSchema.safeParse(message).data?.params ?? {}
    if (sessionId === undefined) return
    if (workers.has(sessionId)) {
      workers.set(sessionId, workers.get(sessionId) ?? stackIn(tryParseJson(answer ?? '')))
    } else if (workers.size < MAX_WORKERS) {
      workers.set(sessionId, undefined)
      const params = { sessionId, message: JSON.stringify(askStack) }
      send({ id: ids.other, method: 'NodeWorker.sendMessageToWorker', params })
    }
  })
  try {
    await once(socket, 'open', { signal: timeUp })
    send(askStack)
    send({ id: ids.workers, method: 'NodeWorker.enable', params: { waitForDebuggerOnStart: false } })
    const isComplete = (): boolean => areWorkersListed && [main, ...workers.values()].every(Boolean)
    while (!isComplete() && !timeUp.aborted) await pause(POLL_MS)
    if (main === undefined) throw new Error('its main thread does not answer, as in a synchronous call')
    if (closesPort) {
      send({ id: ids.other, method: 'Runtime.evaluate', params: { expression: 'process._debugEnd()' } })
      await Promise.allSettled([once(socket, 'close', { signal: timeUp })])
    }
    return [threadOf('main', main), ...workers.values().map(stack => threadOf('worker', stack))].join('')
  } finally {
    socket.terminate()
  }
}

const stackIn = (message: unknown): string | undefined => stackSchema.safeParse(message).data?.result.result.value

function threadOf(name: string, stack: string | undefined): string {
  if (stack === undefined) return dumpNote('a worker does not answer, as in a synchronous call')
  const frames = stack
    .split('\n')
    .slice(OWN_LINES)
    .map(line => line.replace(/^\s*at /, ''))
  return frames.length > 0 ? threadText(name, 'running', frames) : threadText(name, 'idle', ['the event loop'])
}
