// Runs a node supervisor as the first process of a pod or a container (pod-main.ts, or clients/sidecar/main.ts). So
// neither a fault nor a crash of the node ends the container. It serves the requests of api/cluster/pod-supervisor.ts.
// The exit code is 0 after SIGTERM, 1 if the node has failed permanently, and 3 if the node supervisor cannot run.
// api/control/out-of-memory.ts has the codes for a lack of memory.

import type { IncomingMessage, ServerResponse } from 'node:http'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import {
  entrypointSchema,
  MAX_POD_EXITS,
  otherCommandSchema,
  POD_CALLS,
  type PodActionOptions,
  type PodTrouble,
  SUPERVISOR_STOPPING,
  type SupervisorReport,
  TROUBLE_PATH,
} from '../../api/cluster/pod-supervisor.ts'
import { PORTABLE_HOST_FILES } from '../../api/configs/host-folder.ts'
import { fileLossSchema } from '../../api/control/host-faults.ts'
import type { NodeAction, ProcessAct } from '../../api/control/node-action.ts'
import { timeJumpsSchema } from '../../api/control/time-jumps.ts'
import { hasEndedByItself, hasFinishedTask, type ProcessExit } from '../../api/observing/node-exit.ts'
import { listen } from '../../foundation/net/http-listener.ts'
import { required } from '../../foundation/required.ts'
import { socketChannel } from '../../foundation/rpc/channels.ts'
import { connectRpc, type RpcConnection } from '../../foundation/rpc/connection.ts'
import { readConfig } from '../config.ts'
import { whyWipeMisses } from '../host/initial-data.ts'
import { readJumps, storeJumps } from '../host/time-jumps.ts'
import { authorizer } from '../http/authorization.ts'
import { HttpError } from '../http/errors.ts'
import { isUpgraded, routeUpgrades } from '../http/upgrade.ts'
import { Log } from '../observe/log.ts'
import { readinessOf } from '../readiness.ts'
import { type NodeSupervisorTerms, SUPERVISOR_VARIABLE } from './become-supervisor.ts'
import {
  addressWaitFile,
  emptyMount,
  finishedTaskFile,
  killFile,
  otherCommandFile,
  terminationLog,
  watchMemory,
} from './container.ts'
import { killDaemons } from './daemons.ts'
import { NodeSupervisor, type ProcessSite, type ProcessStatus } from './node-supervisor.ts'
import { EXIT_UNUSABLE } from './restart-policy.ts'
import { explainTrouble } from './trouble.ts'

/**
 * A node that has failed permanently ends its container, so that Kubernetes reports the failure and tries again. The
 * container first waits until a runner can have noticed the failure. It also stays while a runner keeps polling,
 * because the end of a fault starts the node again.
 */
const FAILED_MS = { noticed: 3_000, afterRequest: 30_000, checkedEvery: 500 }
/**
 * Compose may start the peers of a service much later, after the health checks and one-off services that they
 * depend on.
 */
const PEERS_START_WITHIN_MS = 120_000
/** Kubernetes may bring a changed file to a pod only after its start. */
const JUMPS_EVERY_MS = 2_000

const settingsSchema = z.object({
  name: z.string(),
  dataDir: z.string(),
  dataPaths: z.array(z.string()).optional(),
  sharedPaths: z.array(z.string()).optional(),
  client: z
    .object({
      entrypoint: entrypointSchema,
      startTimeoutMs: z.number(),
    })
    .partial()
    .optional(),
  adminToken: z.string(),
  listen: z.object({ host: z.string(), http: z.int() }),
})

const termsSchema = z.object({ until: z.number(), wipe: z.boolean().optional(), loss: fileLossSchema.optional() })

export interface PodCalls {
  /**
   * Resolves when the action is done. A kill and another build carry over to the next container, but a halt does not.
   */
  act(action: NodeAction, options?: PodActionOptions): Promise<ProcessAct>
  /** Returns the state, with the ends of processes after this time. */
  read(since: number): SupervisorReport
}

/**
 * The further calls of the testnet supervisor on one machine. It is called the *follower*, because it keeps its
 * connection and gets each change.
 */
export interface FollowerCalls extends PodCalls {
  /**
   * Sends the state and the exits after this time, and from then on each change. `isStarting` is true while the testnet
   * is not ready yet.
   */
  follow(since: number, isStarting: boolean): void
  /** Starts a node that has waited for this. With `isAfresh`, a kill in an earlier container no longer counts. */
  start(isAfresh: boolean): Promise<void>
  stop(force: boolean): Promise<void>
  /** Returns the user of the container as `UID:GID`. */
  user(): string
}

export interface FollowerReports {
  status(status: ProcessStatus): void
  exit(exit: ProcessExit): void
  /** The container has got SIGTERM. */
  stopping(): void
}

const startedAt = Date.now()
const rootLog = new Log({ write: line => void process.stdout.write(line) })

type PodNode = (dataDir: string) => Pick<ProcessSite, 'begin' | 'lastLines'>

/** Creates the node supervisor, serves its port, and starts the node unless it must wait for the call `start`. */
async function supervise(
  { name, dataDir, adminToken, listen: { host, http }, client, dataPaths, sharedPaths }: z.infer<typeof settingsSchema>,
  create: PodNode,
  configFolder: string,
) {
  const { port, stopTimeoutMs, awaitsStart }: NodeSupervisorTerms = JSON.parse(process.env[SUPERVISOR_VARIABLE] ?? '')
  // The variable is removed, because a built-in node would otherwise become a node supervisor too.
  delete process.env[SUPERVISOR_VARIABLE]
  const { begin, lastLines } = create(dataDir)
  const log = rootLog.child({ node: name })
  const killed = killFile(dataDir)
  const otherCommand = otherCommandFile(dataDir)
  const waited = addressWaitFile(dataDir)
  waited.remove()
  const finished = finishedTaskFile(dataDir)
  let exits: ProcessExit[] = finished.read() ?? []
  const memory = watchMemory()
  let failure: { readonly at: number; readonly reason: string | undefined } | undefined
  let requestedAt = 0
  let follower: { readonly rpc: RpcConnection<FollowerReports>; readonly isStarting: boolean } | undefined
  const { restarts = false, allowsExits, mayFinish, tmpfs = [] } = client?.entrypoint ?? {}
  let isFinished = mayFinish === true && hasFinishedTask(exits)

  const mayPeersBeStarting = (): boolean =>
    client?.startTimeoutMs !== undefined && Date.now() < startedAt + PEERS_START_WITHIN_MS + client.startTimeoutMs

  const node = new NodeSupervisor({
    dataDir,
    dataPaths,
    sharedPaths,
    awaitsPeers: () => restarts && (allowsExits || mayPeersBeStarting()),
    isStarting: () => follower?.isStarting === true && !restarts,
    stopTimeoutMs,
    begin: build => {
      killed.remove()
      return begin(build)
    },
    cleanUp: () => {
      memory.check()
      killDaemons(dataDir)
      for (const path of tmpfs) emptyMount(path, startedAt)
      const wait = waited.read()
      if (wait?.to === null) waited.write({ ...wait, to: Date.now() })
    },
    lastLines,
    onStatus: ({ state, reason }): void => {
      follower?.rpc.notify('status', node.status)
      failure = state === 'failed' ? { at: Date.now(), reason } : undefined
      if (failure) log.error('the node has failed', { error: reason })
    },
    onExits: (ended, _at, askedBy) => {
      exits = [...exits, ...ended].slice(-MAX_POD_EXITS)
      for (const exit of ended) follower?.rpc.notify('exit', exit)
      log.info(`${name} ${required(ended[0], 'the exit of node', name).reason}`, askedBy && { askedBy })
      // Only its end shows that a service is a one-off task.
      const hasSucceeded = hasFinishedTask(exits)
      // A service that fails at the start stays down, as it would under Compose. Once the testnet runs, a fault may be
      // the cause of its end.
      const hasFailedAtStart = !restarts && follower?.isStarting !== false && hasEndedByItself(exits)
      isFinished = mayFinish === true && (hasSucceeded || hasFailedAtStart)
      if (!isFinished) return
      if (hasSucceeded) finished.write(exits)
      queueMicrotask((): void => void node.stop())
    },
  })

  const calls: Omit<FollowerCalls, 'follow'> = {
    async start(isAfresh) {
      if (node.status.state !== 'stopped') return
      if (isFinished) return void follower?.rpc.notify('status', node.status)
      const other = otherCommand.read()
      if (other && other.until > Date.now()) node.setBuild(other.build, other.until)
      const until = isAfresh ? 0 : (killed.read() ?? 0)
      if (until > Date.now()) await node.act('kill', { until })
      else node.start()
    },
    stop: force => node.stop(force),
    user: () => `${required(process.getuid, 'process.getuid')()}:${required(process.getgid, 'process.getgid')()}`,
    async act(action, options) {
      // This action is never needed here, because both callers keep the end of another build outside the container.
      if (action === 'extend-build') throw new Error('the supervisor of a container cannot move the end of a build')
      if (action === 'store-jumps') return await node.act(action, { jumps: timeJumpsSchema.parse(options?.jumps) })
      const missed = options?.wipe && whyWipeMisses({ dataDir, dataPaths, sharedPaths }, node.life?.roots ?? [])
      if (missed) throw new Error(missed)
      const other = options?.build && otherCommandSchema.parse(options)
      if (other) otherCommand.write(other)
      if (options?.inNextContainer) otherCommand.write(otherCommandSchema.parse(options.inNextContainer))
      if (action === 'restore') otherCommand.remove()
      if (!['kill', 'halt', 'pause'].includes(action))
        return await node.act(action, { wipe: options?.wipe, byHand: options?.byHand, ...other })
      // Without an end, a fault would outlive a runner that dies.
      const terms = termsSchema.parse(options)
      const leftMs = Math.ceil(terms.until - Date.now())
      if (leftMs <= 0) throw new Error(`until: was ${-leftMs} ms ago; are both clocks right?`)
      const acted = await node.act(action, { ...terms, ...other })
      if (action === 'kill') killed.write(terms.until)
      return acted
    },
    read(since) {
      const { state, pid } = node.status
      return { startedAt, state, pid, exits: exits.filter(({ at }) => at > since), addressWait: waited.read() }
    },
  }

  let loggedReason: string | undefined
  /** Returns why the node is not ready, and logs each new reason why it cannot work. */
  async function findTrouble(): Promise<Partial<PodTrouble>> {
    const readiness = node.status.state === 'running' ? await readinessOf(host, http) : undefined
    const trouble = explainTrouble(node.status, readiness, exits, Date.now())
    const reason = trouble?.kind === 'unable' ? trouble.reason : undefined
    if (reason && reason !== loggedReason) log.error('the node is not ready', { error: reason })
    loggedReason = reason ?? loggedReason
    return trouble ?? {}
  }

  const authorize = authorizer(adminToken)
  async function answer(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { url, socket } = request
    if (url === '/healthz') return response.end()
    if (url === TROUBLE_PATH)
      return response.setHeader('content-type', 'application/json').end(JSON.stringify(await findTrouble()))
    authorize(request)
    if (url !== POD_CALLS.path || !isUpgraded(request)) throw new HttpError('not-found', 'no such route')
    requestedAt = Date.now()
    response.writeHead(101, { connection: 'upgrade', upgrade: POD_CALLS.protocol }).flushHeaders()
    const follow: FollowerCalls['follow'] = (since, isStarting) => {
      if (follower?.rpc !== rpc) {
        for (const exit of calls.read(since).exits) rpc.notify('exit', exit)
        rpc.notify('status', node.status)
      }
      follower = { rpc, isStarting }
    }
    const rpc = connectRpc<FollowerReports>(socketChannel(socket, POD_CALLS.maxChars), { ...calls, follow })
    return rpc
  }

  const server = await listen(
    (request, response) => answer(request, response).catch(error => answerError(response, error)),
    // Connections have no idle timeout, because a shutdown may take any time.
    { host, port, idleTimeoutMs: 0 },
  )
  routeUpgrades(server, POD_CALLS.protocol)
  const stop = (): void => {
    memory.stop()
    terminationLog.info(SUPERVISOR_STOPPING)
    follower?.rpc.notify('stopping')
    void Promise.all([server.close(), node.stop()]).then(() => process.exit(0))
  }
  process.on('SIGTERM', stop).on('SIGINT', stop)

  setInterval(() => {
    if (
      follower ||
      !failure ||
      Date.now() < Math.max(failure.at + FAILED_MS.noticed, requestedAt + FAILED_MS.afterRequest)
    )
      return
    const last = exits.slice(-1).map(({ output: _, ...exit }) => exit)
    terminationLog.error('cannot run', { error: failure.reason, exits: last })
    process.exit(1)
  }, FAILED_MS.checkedEvery)

  // A new pod has no jumps in its data. The operator keeps those of the testnet beside its configuration.
  const adoptJumps = (): void => storeJumps(dataDir, readJumps(join(configFolder, PORTABLE_HOST_FILES.timeJumps)))
  adoptJumps()
  setInterval(() => Promise.try(adoptJumps).catch(() => {}), JUMPS_EVERY_MS)

  if (!awaitsStart) await calls.start(false)
}

/** Supervises the node whose configuration the arguments of this process name, until the container ends. */
export async function supervisePod(create: PodNode): Promise<void> {
  try {
    const files = process.argv.filter((_, index) => process.argv[index - 1] === '--config')
    await supervise(await readConfig(files, settingsSchema), create, dirname(files[0] ?? ''))
  } catch (error) {
    rootLog.error('cannot run', { error: (error as Error).message })
    process.exit(EXIT_UNUSABLE)
  }
}

/** Sends an error in the form of http/app.ts, without loading Express into every pod's node supervisor. */
function answerError(response: ServerResponse, error: unknown): void {
  const { status, code, message } = error instanceof HttpError ? error : new HttpError('internal', String(error))
  if (response.headersSent) return void response.destroy()
  response.writeHead(status, { 'content-type': 'application/json' })
  response.end(JSON.stringify({ error: { code, message } }))
}
