// Finds out what the threads of a client are doing (ADR 15). A method that can end a process is used only if the node
// need not keep running:
//
//            always                       only if it may end
//   Go       its pprof port, if open      SIGABRT, at which the runtime prints all goroutines and exits
//   JVM      SIGQUIT
//   Node.js  its inspector, if open       SIGUSR1, which opens that, unless the program handles the signal itself
//
// All other processes, and those that do not answer, are described as the kernel sees them.

import type { EventEmitter } from 'node:events'
import { open, stat } from 'node:fs/promises'
import { connect } from 'node:net'
import { Duplex } from 'node:stream'
import pLimit from 'p-limit'
import { dumpNote, MAX_DUMP_CHARS, processHeading, type ThreadDumpOrder } from '../../../api/observing/thread-dump.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { requestText } from '../../../foundation/net/http-request.ts'
import { countedProcesses, isProcessRunning, readProcFile } from '../../../foundation/process/process-usage.ts'
import { sendSignal } from '../../../foundation/process/signals.ts'
import { ownNode } from '../../../foundation/programs/own-node.ts'
import { exemptFromFaults } from '../../../runtime/host/native.ts'
import { readSockets, type SocketEntry } from '../../../runtime/network/socket-table.ts'
import type { NodeProcess } from '../../../runtime/node-process.ts'
import { inspectThreads } from './inspector.ts'
import { kernelThreads, programNameOf, type Runtime, runtimeOf, socketsOf } from './running-program.ts'

const MAX_PROCESSES = 16
/** Each step may take this long. A JVM first waits until all its threads are at a safepoint. */
const ANSWERS_WITHIN_MS = 10_000
const POLL_MS = 100
/** No other ports are tried, because a request that a client does not expect might end it. */
const USUAL_PORTS = { pprof: 6060, inspector: 9229 }
const INSPECT_FLAG = /--inspect(?:-port)?=(?:[^\s\0]*:)?(\d+)/
const WHEN_IT_MAY_END = 'or run this experiment alone and outside a cluster, with --on FILE and without --keep-running'

/**
 * This script connects to a port. Node.js cannot enter a namespace, so a process inside it does that. Its arguments are
 * the host and the port.
 */
const DIALER = `const [host, port] = process.argv.slice(1)
process.stdin.pipe(net.connect({ host, port }).on('close', () => process.stdin.destroy())).pipe(process.stdout)`

/** Only one inspector is open at a time, because without namespaces all inspectors of a testnet open the same port. */
const oneInspectorAtATime = pLimit(1)

export interface DumpedClient {
  readonly node: Pick<NodeProcess, 'procFolder' | 'spawn'>
  /** The processes that the supervisor has started, the main one last. */
  readonly pids: readonly number[]
  /** Its ports by name. */
  readonly ports: Readonly<Record<string, number>>
  /** This emits each line that the client prints. */
  readonly output: EventEmitter<{ line: [string] }>
}

/** Returns the threads of one process as text. @throws Error with the reason why it cannot */
type StackReader = (pid: number, client: DumpedClient, order: ThreadDumpOrder) => Promise<string>

const readers: Readonly<Record<Runtime, StackReader>> = { go: readGo, jvm: readJvm, node: readNode }

/** Returns the dump of all processes of the client. It never rejects: a note says what is missing. */
export async function dumpThreads(client: DumpedClient, order: ThreadDumpOrder): Promise<string> {
  if (process.platform !== 'linux') return dumpNote('Trellis reads the threads of a client only on Linux')
  // Children come first, because a parent that ends may take them with it.
  const processes = countedProcesses(client.pids)
    .filter(isProcessRunning)
    .slice(0, MAX_PROCESSES)
    .reverse()
    .map(pid => ({ pid, program: programNameOf(pid), runtime: runtimeOf(pid), inKernel: kernelThreads(pid) }))
  let text = processes.length > 0 ? '' : dumpNote('no process of the client runs')
  for (const { pid, program, runtime, inKernel } of processes) {
    const stacks = runtime && readers[runtime](pid, client, order).catch(error => dumpNote(error.message) + inKernel)
    text += processHeading(pid, program) + ((await stacks) ?? inKernel)
  }
  return text.length > MAX_DUMP_CHARS ? `${text.slice(0, MAX_DUMP_CHARS)}\n${dumpNote('the rest was cut')}` : text
}

async function readGo(pid: number, client: DumpedClient, { mayEnd }: ThreadDumpOrder): Promise<string> {
  const pprof = findListener(pid, client, client.ports.pprof ?? USUAL_PORTS.pprof)
  if (pprof) {
    const answer = await requestText('http://localhost/debug/pprof/goroutine?debug=2', {
      createConnection: () => dial(client, pprof),
      agent: undefined,
      withinMs: ANSWERS_WITHIN_MS,
      maxBytes: MAX_DUMP_CHARS,
    }).catch(() => undefined)
    if (answer?.text.startsWith('goroutine ')) return answer.text
  }
  if (!mayEnd)
    throw new Error(
      `Go prints its stacks only as it exits, and this node keeps running; serve pprof at port ${USUAL_PORTS.pprof} or at a port named \`pprof\`, ${WHEN_IT_MAY_END}`,
    )
  // SIGABRT is used because many programs handle SIGQUIT themselves, as a request to shut down.
  const printed = await printedAfter('SIGABRT', pid, 2, client, () => !isProcessRunning(pid))
  return startingAt(/^goroutine \d+ /m, printed, 'it printed no stacks after SIGABRT')
}

async function readJvm(pid: number, client: DumpedClient): Promise<string> {
  const printed = await printedAfter('SIGQUIT', pid, 1, client, text => /^JNI global ref/m.test(text))
  return startingAt(/^Full thread dump/m, printed, 'it printed no stacks after SIGQUIT')
}

async function readNode(pid: number, client: DumpedClient, { mayEnd }: ThreadDumpOrder): Promise<string> {
  const flag = INSPECT_FLAG.exec(readProcFile(pid, 'cmdline') + readProcFile(pid, 'environ'))
  const port = Number(flag?.[1] ?? USUAL_PORTS.inspector)
  const inspect = (listener: SocketEntry, closesPort: boolean): Promise<string> =>
    inspectThreads({ connect: () => dial(client, listener), withinMs: ANSWERS_WITHIN_MS, closesPort })
  const opened = findListener(pid, client, port)
  if (opened) return await inspect(opened, false)
  if (!mayEnd)
    throw new Error(
      `the signal that opens the inspector of Node.js may end a program, and this node keeps running; start it with --inspect, ${WHEN_IT_MAY_END}`,
    )
  const openAndInspect = async (): Promise<string> => {
    sendSignal(pid, 'SIGUSR1')
    for (const deadline = Date.now() + ANSWERS_WITHIN_MS; Date.now() < deadline; await pause(POLL_MS)) {
      if (!isProcessRunning(pid)) throw new Error('it has ended at SIGUSR1; start it with --inspect')
      const listener = findListener(pid, client, port)
      if (listener) return await inspect(listener, true)
    }
    throw new Error(`it did not open its inspector at port ${port}, as when it waits in a synchronous call`)
  }
  return await (sharesNetwork(client) ? oneInspectorAtATime(openAndInspect) : openAndInspect())
}

/** Returns whether the client is in the network namespace of this process. */
const sharesNetwork = ({ node }: DumpedClient): boolean => node.procFolder === '/proc/self'

function findListener(pid: number, { node }: DumpedClient, port: number): SocketEntry | undefined {
  const listeners = readSockets(node, 'tcp').filter(each => each.state === 'listening' && each.localPort === port)
  return socketsOf(pid, listeners)[0]
}

/** Connects to a port of the client, through a child process if the client has another network namespace. */
function dial(client: DumpedClient, { localHost, localPort: port }: SocketEntry): Duplex {
  const host = localHost.replace('0.0.0.0', '127.0.0.1').replace(/[[\]]/g, '')
  if (sharesNetwork(client)) return connect({ host, port })
  const command = [...ownNode(), '--eval', DIALER, host, String(port)]
  const child = client.node.spawn(command, { env: exemptFromFaults, hasInput: true })
  const connection = Duplex.from({ readable: child.stdout, writable: child.stdin } as never)
  child.on('error', error => connection.destroy(error))
  return connection.on('error', () => {}).once('close', () => child.kill('SIGKILL'))
}

/** Sends the signal, and returns what the process prints until `isDone` holds and nothing more comes. */
async function printedAfter(
  signal: NodeJS.Signals,
  pid: number,
  descriptor: number,
  client: DumpedClient,
  isDone: (text: string) => boolean,
): Promise<string> {
  const output = (await followFile(pid, descriptor)) ?? followLines(client)
  try {
    sendSignal(pid, signal)
    let text = ''
    for (const deadline = Date.now() + ANSWERS_WITHIN_MS; Date.now() < deadline;) {
      const wasDone = isDone(text)
      const before = text
      await pause(POLL_MS)
      text = await output.read()
      // Once the dump is done, Go has exited, and its remaining output is awaited. A JVM lives on and may never stop
      // logging, so it gets only one more poll.
      if (wasDone && (text === before || isProcessRunning(pid))) break
    }
    return text
  } finally {
    await output.close()
  }
}

interface FollowedOutput {
  /** Returns what was printed since the following began. */
  read(): Promise<string>
  close(): unknown
}

function followLines({ output }: DumpedClient): FollowedOutput {
  let logged = ''
  const onLine = (line: string): void => {
    if (logged.length <= MAX_DUMP_CHARS) logged += `${line}\n`
  }
  output.on('line', onLine)
  return { read: async () => logged, close: () => output.off('line', onLine) }
}

/**
 * Follows the file into which a script has redirected this output of the process; undefined when it goes to no file.
 */
async function followFile(pid: number, descriptor: number): Promise<FollowedOutput | undefined> {
  const path = `/proc/${pid}/fd/${descriptor}`
  const stats = await stat(path).catch(() => undefined)
  if (!stats?.isFile()) return undefined
  const file = await open(path)
  const buffer = Buffer.alloc(MAX_DUMP_CHARS + 1)
  const read = async (): Promise<string> => {
    const { bytesRead } = await file.read({ buffer, position: stats.size })
    return buffer.toString('utf8', 0, bytesRead)
  }
  return { read, close: () => file.close() }
}

/** Returns the text from the first match on. @throws Error with the message `otherwise` if there is none */
function startingAt(first: RegExp, text: string, otherwise: string): string {
  const start = text.search(first)
  if (start < 0) throw new Error(otherwise)
  return text.slice(start).replace(/\n?$/, '\n')
}
