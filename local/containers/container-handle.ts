// The testnet supervisor's handle of a container whose first process is a node supervisor, as in a pod. The handle also
// does what a kubelet would: it starts the container again when it ends, and replaces it to change the image. It
// records those times as interruptions.

import { once } from 'node:events'
import { request } from 'node:http'
import type { ContainerInspectInfo } from 'dockerode'
import { POD_CALLS, SUPERVISOR_PORT } from '../../api/cluster/pod-supervisor.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { ActionOptions, NodeAction, OtherBuild, ProcessAct } from '../../api/control/node-action.ts'
import { memoryExit, readMemoryKill, SUPERVISOR_BYTES } from '../../api/control/out-of-memory.ts'
import { exitSchema } from '../../api/observing/node-exit.ts'
import type { Interruption } from '../../chaos/journal/record.ts'
import { LeaseKeeper } from '../../foundation/async/lease-keeper.ts'
import { pause } from '../../foundation/async/pause.ts'
import { required } from '../../foundation/required.ts'
import { socketChannel } from '../../foundation/rpc/channels.ts'
import { ConnectionLost, connectRpc, type RpcConnection } from '../../foundation/rpc/connection.ts'
import { readinessOf, readyPollMs } from '../../runtime/readiness.ts'
import type { ProcessStatus } from '../../runtime/supervisor/node-supervisor.ts'
import type { FollowerCalls, FollowerReports } from '../../runtime/supervisor/pod-supervisor.ts'
import { decideRestart, MAX_CRASHES } from '../../runtime/supervisor/restart-policy.ts'
import { sizeOf, tailLog } from '../state/log-file.ts'
import { readNodeConfig } from '../state/node-config.ts'
import { withPresentPrograms } from '../state/ran-programs.ts'
import { CONTAINER_START_MS, MAX_RECORDED_EXITS, type NodeRecord, stopGraceMs } from '../state/record.ts'
import { nodeLogFile } from '../state/state-folder.ts'
import type { NodeReports, SupervisedHandle } from '../supervisor/node-handle.ts'
import { engineMessage, unlessMissing } from './engine.ts'
import type { EngineSession } from './engine-session.ts'
import { containerPlace, memoryLimitOf } from './inspected.ts'
import { copyContainerLog } from './logs.ts'
import { ensureImage, findImage } from './pull.ts'

/**
 * The wait after a container has ended. It lets the last lines of the log arrive, and lets somebody's `docker restart`
 * start the container by itself.
 */
const SETTLES_MS = 500

export interface ContainerHooks {
  /**
   * Replaces the stopped or removed container by one with this build, or with the node's own build. Returns the id of
   * the new container, which need not run yet.
   */
  recreate(build: OtherBuild | undefined): Promise<string>
  /** Is called after each start of the container. Returns the ids of the node's further containers. */
  prepare?(id: string): Promise<readonly string[]>
  /** Is called once, before the node supervisor is told to start the node. */
  beforeStart?(id: string): Promise<void>
  /** Returns the port of the node supervisor, if it is not the usual one. */
  port?(): number
}

/** Controls one node through the node supervisor in its container. */
export class ContainerHandle implements SupervisedHandle {
  /** The user of the node's first container, as `UID:GID`. This user owns the node's data. */
  user: string | undefined
  readonly #session: EngineSession
  readonly #node: NodeRecord
  readonly #reports: NodeReports
  readonly #hooks: ContainerHooks
  readonly #log: string
  #id = ''
  #rpc: RpcConnection<FollowerCalls> | undefined
  /** The end of the queue in which actions and repairs run one at a time. */
  #queueEnd: Promise<unknown> = Promise.resolve()
  #phase: 'unwanted' | 'wanted' | 'over' = 'unwanted'
  #isStarting = true
  /** Whether the container must be replaced before it starts. That stays true after a replacement that has failed. */
  #needsNew = false
  #status: ProcessStatus = { state: 'stopped', pid: null, restarts: 0, hasCrashed: false }
  #logStart = 0
  #lastExitAt = 0
  /** The times at which the container has ended unexpectedly, for the restart policy. */
  #losses: number[] = []
  #interruptions: Interruption[] = []
  #programs: NodeRecord['programs']
  #builds: { other?: OtherBuild | undefined; kept?: OtherBuild | undefined } = {}
  /** Restores the node's own build when the lease of another build expires. */
  readonly #leases = new LeaseKeeper({ undo: () => this.act('restore').catch(() => {}) })

  constructor(session: EngineSession, node: NodeRecord, reports: NodeReports, hooks: ContainerHooks) {
    this.#session = session
    this.#node = node
    this.#reports = reports
    this.#hooks = hooks
    this.#log = nodeLogFile(session.folder, node.name)
    session.events.on('container', (id, action) => {
      if (id === this.#id && action === 'pause') this.#beginInterruption('Paused', 'somebody paused the container', {})
      if (id === this.#id && action === 'unpause') this.#endInterruption()
    })
  }

  /** The last status that the node supervisor has reported. */
  get status(): ProcessStatus {
    return this.#status
  }

  /**
   * Starts this container unless it runs, and connects to its node supervisor.
   * @throws Error with the reason.
   */
  async open(id: string): Promise<void> {
    const { engine, signal } = this.#session
    const container = engine.docker.getContainer(id)
    this.#id = id
    this.#logStart = sizeOf(this.#log)
    await container.start().catch(error => error.statusCode === 304 || Promise.reject(error))
    const copied = copyContainerLog(engine, id, this.#log, { isSupervised: true, signal })
    let isTracked = false
    let rpc = this.#rpc
    for (const began = Date.now(); !rpc;) {
      try {
        if (!isTracked) await this.#session.track(this.#node.name, id)
        isTracked = true
        rpc = await this.#connect()
      } catch (error) {
        if (signal.aborted || Date.now() > began + CONTAINER_START_MS) throw error
        const { State } = await container.inspect()
        if (State.Running && !isTracked) throw error
        await (State.Running ? pause(readyPollMs(Date.now() - began)) : copied)
        if (!State.Running) throw new Error(`${containerEndText(State)}: ${tailLog(this.#log, 1, this.#logStart)}`)
      }
    }
    await this.#recordContainers([id, ...((await this.#hooks.prepare?.(id)) ?? [])])
    this.user ??= await rpc.call.user()
    await rpc.call.follow(this.#lastExitAt, this.#isStarting)
    this.#endInterruption()
    if (this.#phase === 'wanted') await rpc.call.start(false)
    this.#rpc = rpc
    void rpc.closed.then(() => this.#rpc === rpc && this.#onConnectionLost())
  }

  start(): void {
    if (this.#phase === 'over') return
    this.#phase = 'wanted'
    // The node must count as starting immediately, because the number of starting nodes is limited.
    this.#report(this.#status.state === 'stopped' ? { state: 'running' } : {})
    Promise.resolve(this.#hooks.beforeStart?.(this.#id)).then(
      () => this.#phase === 'wanted' && this.#rpc?.notify('start', true),
      error => this.#report({ state: 'failed', reason: engineMessage(error) }),
    )
  }

  markReady(): void {
    this.#isStarting = false
    this.#rpc?.notify('follow', this.#lastExitAt, false)
  }

  /** Shuts the node down. Its site removes the container. */
  async stop(force: boolean): Promise<void> {
    this.#phase = 'over'
    this.#leases.forget('build')
    const late = once(AbortSignal.timeout(SETTLES_MS + (force ? 0 : stopGraceMs([this.#node]))), 'abort')
    await Promise.race([this.#rpc?.call.stop(force).catch(() => {}), late])
    // A replacement that is under way must end first, or it could create a container after the site has removed them
    // all.
    this.#rpc?.close()
    await this.#queueEnd
  }

  act(action: NodeAction, { build, ...options }: ActionOptions = {}): Promise<ProcessAct> {
    return this.#enqueue(async () => {
      if (build || action === 'restore') return await this.#switchBuild(build, options.until)
      if (action === 'extend-build') {
        if (this.#builds.other) this.#leases.keep('build', undefined, options.until)
        return { pid: null }
      }
      if (!this.#rpc) await this.#reopen(false)
      return await required(this.#rpc, 'the connection to node', this.#node.name).call.act(action, options)
    })
  }

  /** Does nothing, because the engine applies the limit. */
  async limitMemory(): Promise<void> {}

  readiness() {
    return readinessOf(this.#node.address.host, this.#node.address.http)
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#queueEnd.then(work)
    this.#queueEnd = done.catch(() => {})
    return done
  }

  /** Connects to the node supervisor through the engine agent, and passes its reports on. */
  async #connect(): Promise<RpcConnection<FollowerCalls>> {
    const { agent, folder } = this.#session
    const { adminToken } = readNodeConfig(folder, this.#node.name) as SidecarConfig
    const tunnel = await agent.connect(this.#node.name, this.#hooks.port?.() ?? SUPERVISOR_PORT)
    const headers = { authorization: `Bearer ${adminToken}`, connection: 'upgrade', upgrade: POD_CALLS.protocol }
    const sent = request({ path: POD_CALLS.path, headers, createConnection: () => tunnel }).end()
    const [, socket] = await once(sent, 'upgrade', { signal: AbortSignal.timeout(CONTAINER_START_MS) })
    const before = this.#status.restarts + (this.#phase === 'wanted' ? 1 : 0)
    const reports: FollowerReports = {
      status: async ({ state, reason, restarts, hasCrashed }) => {
        // A failure is reported after a short wait, because its error quotes the last lines of the log.
        const last = this.#status
        if (state === 'failed') await pause(SETTLES_MS)
        if (state === 'running' && last.state === 'waiting') this.#logStart = sizeOf(this.#log)
        if (this.#status === last) this.#report({ state, reason, hasCrashed, restarts: before + restarts })
      },
      exit: exit => {
        this.#reports.exits([exitSchema.parse(exit)])
        this.#lastExitAt = Math.max(this.#lastExitAt, exit.at)
      },
      stopping: () => void this.#beginInterruption('Stopped', 'the container got SIGTERM'),
    }
    return connectRpc(socketChannel(socket, POD_CALLS.maxChars), reports)
  }

  /** Records the node's address, and the images that these containers run. */
  async #recordContainers(ids: readonly string[]): Promise<void> {
    const { engine } = this.#session
    const all = await Promise.all(ids.map(id => engine.docker.getContainer(id).inspect()))
    const images = all.map(async ({ Config, Image }) => ({
      path: Config.Image.replace(/@.*/, ''),
      digest: Config.Image.split('@')[1] ?? (await findImage(engine, Image))?.digest ?? Image,
    }))
    this.#programs = withPresentPrograms(this.#programs, await Promise.all(images), Date.now())
    this.#reports.container({
      container: containerPlace(required(all[0], 'the container of node', this.#node.name)),
      programs: this.#programs,
    })
  }

  /**
   * Handles the loss of the connection to the node supervisor, and starts the container again. No fault closes that
   * connection, so something else has ended the container.
   */
  #onConnectionLost(): void {
    this.#rpc = undefined
    if (this.#phase === 'over' || this.#session.signal.aborted) return
    const last = this.#interruptions.at(-1)
    const isExplained = last?.takes && last.to === null
    const lostAt = Date.now()
    this.#report({ state: 'waiting', reason: 'its container has ended' })
    this.#enqueue(async () => {
      const container = this.#session.engine.docker.getContainer(this.#id)
      await Promise.allSettled([container.wait({ abortSignal: AbortSignal.timeout(stopGraceMs()) })])
      const ended = await container.inspect().catch(() => undefined)
      const message = isExplained ? containerEndText(ended?.State) : this.#recordEnd(ended, lostAt)
      await pause(SETTLES_MS)
      const state = (await unlessMissing(container.inspect()))?.State
      const decision = decideRestart(this.#losses, Date.now(), null, Math.random, this.#isStarting)
      this.#losses = [...this.#losses, Date.now()].slice(-MAX_CRASHES)
      if (decision.kind === 'give-up') throw new Error(`${decision.reason} (${message})`)
      if (!this.#rpc) await this.#reopen(!state || state.Status === 'removing')
    }).catch(error => this.#report({ state: 'failed', reason: engineMessage(error) }))
  }

  /** Records the end of the container as a crash or as an interruption, and returns a description of it. */
  #recordEnd(ended: ContainerInspectInfo | undefined, at: number): string {
    const kill = ended && memoryKillOf(ended.State)
    const exit = kill && memoryExit(at, { ...kill, ownLimit: memoryLimitOf(ended, SUPERVISOR_BYTES) })
    const message = exit ? `it ${exit.reason}` : containerEndText(ended?.State)
    if (exit && !exit.isOfMachine) {
      this.#reports.exits([exit])
      this.#report({ reason: message })
    } else this.#beginInterruption(exit ? 'OOMKilled' : 'Ended', message, { takes: 'process', from: at })
    return message
  }

  /** Starts the container again and connects to it. With `isNew`, a new container replaces it first. */
  async #reopen(isNew: boolean): Promise<void> {
    if (this.#phase === 'over') throw new ConnectionLost('the testnet is being taken down')
    this.#needsNew ||= isNew
    const id = this.#needsNew ? await this.#hooks.recreate(this.#builds.other ?? this.#builds.kept) : this.#id
    this.#needsNew = false
    await this.open(id)
  }

  /** Gives the node this build, or its own build again if `build` is undefined. */
  async #switchBuild(build: OtherBuild | undefined, until: number | undefined): Promise<ProcessAct> {
    const { kept, other } = this.#builds
    if (!build && !other) return { pid: null }
    // A script names its images only while it runs, so they are pulled here. All others were pulled before the run.
    if (build?.image) await ensureImage(this.#session.engine, build.image)
    const rpc = this.#rpc
    const whole = build && { ...kept, ...build }
    const began = Date.now()
    // The node supervisor shuts the node down, so that its exit is recorded as in any restart.
    const halted = await rpc?.call.act('halt', { until: began + stopGraceMs([this.#node]) + CONTAINER_START_MS })
    this.#leases.forget('build')
    this.#builds = build?.keep ? { kept: whole } : { kept, other: whole }
    this.#rpc = undefined
    rpc?.close()
    const image = whole?.image ?? (whole?.release ? `the ${whole.release} release` : 'its own image')
    const swap = this.#beginInterruption('ImageChanged', image, { takes: 'process', isRequested: true })
    try {
      const container = this.#session.engine.docker.getContainer(this.#id)
      await Promise.allSettled([container.kill().then(() => container.wait())])
      await this.#reopen(true)
      return { pid: halted?.pid ?? null, at: required(swap.to, 'the end of the change of image') }
    } catch (error) {
      throw new Error(`the engine cannot start its container: ${engineMessage(error)}`)
    } finally {
      // The lease is extended, because the fault begins only when its last target has the other build.
      if (until && this.#builds.other && this.#phase !== 'over')
        this.#leases.keep('build', undefined, until + 2 * (Date.now() - began))
    }
  }

  /** Ends the last interruption, and records a new one that has no end yet. */
  #beginInterruption(
    reason: string,
    message: string,
    terms: Partial<Interruption> = { takes: 'process' },
  ): Interruption {
    this.#endInterruption()
    const { from = Date.now() } = terms
    const by = this.#session.engine.isPodman ? 'Podman' : 'Docker'
    const begun: Interruption = {
      node: this.#node.name,
      from,
      to: null,
      by,
      ...terms,
      reasons: [{ at: from, reason, message }],
    }
    this.#interruptions = [...this.#interruptions, begun].slice(-MAX_RECORDED_EXITS)
    this.#reports.container({ interruptions: this.#interruptions })
    return begun
  }

  /** Ends the last interruption. */
  #endInterruption(): void {
    const last = this.#interruptions.at(-1)
    if (last?.to !== null) return
    last.to = Date.now()
    this.#reports.container({ interruptions: this.#interruptions })
  }

  #report(change: Partial<ProcessStatus>): void {
    this.#status = { ...this.#status, ...change, build: this.#builds.other ?? this.#builds.kept }
    if (this.#phase === 'wanted') this.#reports.status(this.#status, this.#logStart)
  }
}

type ContainerState = ContainerInspectInfo['State']

const memoryKillOf = ({ ExitCode, OOMKilled }: ContainerState) =>
  readMemoryKill({ exitCode: ExitCode, reason: OOMKilled ? 'OOMKilled' : undefined })

function containerEndText(state: ContainerState | undefined): string {
  if (!state) return 'somebody removed the container'
  if (memoryKillOf(state)) return 'the container ran out of memory'
  return state.Running ? 'the container was restarted' : `the container ended with exit code ${state.ExitCode}`
}
