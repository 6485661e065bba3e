// A child process of a node that stops the node and continues it: a stopped process cannot do that itself. It has the
// node's listening sockets, and serves the administration port and the liveness probe during the pause; all other clients of
// the node wait. It ends with the pause, or with the node.
import { createServer } from 'node:http'
import { type Server, Socket } from 'node:net'
import { freeze, thaw } from '../../foundation/freeze.ts'
import { sendSignal, sendToGroup } from '../../foundation/signals.ts'
import { authorizer } from '../http/authorization.ts'
import type { FromPauseChild, ToPauseChild } from './pause-protocol.ts'
import { type LifecycleActions, lifecycleListener, livenessListener, noAction } from './requests.ts'
import { requestStandby } from './standby-file.ts'

const MAX_CONNECTIONS = 64
/** How often the end is checked: the clock may be set during the pause. */
const POLL_EVERY_MS = 50

type Begin = Extract<ToPauseChild, { kind: 'begin' }>

/** The servers for the node's two ports, and the function that stops the node. */
function prepare({ parent, until: first, dataDir, adminToken }: Begin) {
  let until = first
  /** This stays true when the request fails later: the node must never continue on files that were changed. */
  let isKilled = false
  const end = (): void => {
    if (isKilled) sendToGroup(parent, 'SIGKILL')
    else thaw(parent)
    process.exit(0)
  }
  const acts: LifecycleActions = {
    state: () => ({ state: 'paused', until }),
    pid: parent,
    kill: async (later, wipe, loss) => {
      const lose = loss === undefined ? undefined : (await import('./requested-loss.ts')).loseRequested
      await requestStandby(dataDir, later, wipe)
      isKilled = true
      const lost = await lose?.(dataDir, loss, parent)
      return { pid: parent, lost, afterwards: end }
    },
    revive: async () => noAction,
    pause: async later => {
      until = later
      return noAction
    },
    resume: async () => ({ pid: null, afterwards: end }),
    restart: async () => {
      const restart = () => {
        sendSignal(parent, 'SIGTERM')
        end()
      }
      return { pid: parent, afterwards: restart }
    },
  }
  setInterval(() => {
    if (Date.now() >= until) end()
  }, POLL_EVERY_MS)
  process.on('SIGTERM', end)
  process.on('SIGINT', end)
  return {
    admin: createServer(lifecycleListener(acts, authorizer(adminToken))),
    public: createServer(livenessListener(() => {})),
    stop: async (connection: Socket | undefined) => {
      connection?.on('error', () => {})
      const runningThreads = (await freeze(parent)) || undefined
      if (connection) answer(connection, { state: 'paused', until, pid: parent, runningThreads })
    },
  }
}

/** Answers the client that requested the pause, once the node is stopped. */
function answer(connection: Socket, content: object): void {
  const body = JSON.stringify(content)
  const head = [
    'HTTP/1.1 200 OK',
    'content-type: application/json',
    `content-length: ${body.length}`,
    'connection: close',
  ]
  connection.end(`${head.join('\r\n')}\r\n\r\n${body}`)
}

let prepared: ReturnType<typeof prepare> | undefined
process.on('message', (message: ToPauseChild, handle: Server | Socket | undefined) => {
  if (message.kind === 'begin') {
    prepared = prepare(message)
    const ready: FromPauseChild = { kind: 'ready' }
    process.send?.(ready)
  } else if (message.kind === 'stop') void prepared?.stop(handle instanceof Socket ? handle : undefined)
  else if (prepared && handle && !(handle instanceof Socket)) {
    const http = prepared[message.kind]
    handle.maxConnections = MAX_CONNECTIONS
    handle.on('connection', socket => http.emit('connection', socket))
  }
})
// Comes only when the node has ended: a stopped process keeps its end of the channel open.
process.on('disconnect', () => process.exit(0))
