// A node in a container that somebody else has started. The engine reports its exits and its output, and the engine
// agent pauses, kills and restarts it for faults. See ADR 28.

import { constants } from 'node:os'
import { ASSERTION_ALARM } from '../../../api/client/alarm.ts'
import type { ActionOptions, NodeAction, ProcessAct } from '../../../api/control/node-action.ts'
import {
  describeExit,
  exitLine,
  lastOutputOf,
  linesToRead,
  type ProcessExit,
  type stopSignals,
} from '../../../api/observing/node-exit.ts'
import { UNKNOWN_PID } from '../../../api/observing/observation.ts'
import type { TestnetGroup } from '../../../api/testnet/testnet.ts'
import { Alarms } from '../../../clients/sidecar/alarms/alarms.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { alarmSettingsOf } from '../../../testnet/configs/client-config.ts'
import { AttachedNode, type AttachedNodeOptions } from '../../attached/node.ts'
import { LocalError } from '../../errors.ts'
import { type ContainerLaunch, launchOfContainer } from '../../secrets/containers.ts'
import { appendToLog, boundLog, sizeOf, tailLog } from '../../state/log-file.ts'
import { MAX_RECORDED_EXITS } from '../../state/record.ts'
import { nodeDataFolder, nodeLogFile } from '../../state/state-folder.ts'
import type { HoldKind } from '../agent/protocol.ts'
import type { EngineEventDetails } from '../agent.ts'
import { unlessMissing } from '../engine.ts'
import type { EngineSession } from '../engine-session.ts'
import { containerPlace, containerStopSignal, memoryLimitOf } from '../inspected.ts'
import { copyContainerLog } from '../logs.ts'
import { findImage } from '../pull.ts'
import { selectsContainer } from './find.ts'
import { afterEngineEvent, type ContainerLife, followsMemoryCrash } from './life.ts'

const EVENT_WITHIN_MS = 10_000
const POLL_MS = 20
const LAST_LINES_WITHIN_MS = 500
/** Matches the init programs, which pass a signal on to their child. */
const INIT = /^\S*\b(docker-init|podman-init|tini(-static)?|dumb-init|catatonit) /
const SHELL = /^(\{.*\} )?(\S*\/)?(ba|da|a|z)?sh /

/** Follows an attached container through the engine's events, and injects its faults through the engine agent. */
export class AttachedContainer extends AttachedNode {
  readonly #session: EngineSession
  readonly #group: TestnetGroup
  readonly #logFile: string
  #id = ''
  #life!: ContainerLife
  #stopSignal: (typeof stopSignals)[number] = 'SIGTERM'
  /** What a fault is doing to the container. `isDeaf` is true if the stop signal may not reach the client. */
  #hold: { readonly how: HoldKind; readonly at: number; readonly isDeaf: boolean } | undefined
  #alarms: Alarms | undefined
  #log = { from: 0, copied: Promise.resolve() }
  /** When the container last ended, in seconds by the engine's clock. */
  #endedAt: number | undefined
  #startedAt = 0
  #exitNoted = Promise.resolve()

  constructor(options: AttachedNodeOptions, session: EngineSession, group: TestnetGroup) {
    super(options)
    this.#session = session
    this.#group = group
    this.#logFile = nodeLogFile(options.folder, options.record.name)
  }

  /**
   * Finds the container by its name, and serves its port on this machine. From then on, only its id is used. Returns
   * its command, its environment and its mounts, because its log may repeat secrets from them.
   * @throws LocalError if the container no longer runs.
   */
  async open(): Promise<ContainerLaunch> {
    const { engine, agent, events } = this.#session
    const { name } = this.record
    const selection = required(this.#group.containers, 'the containers of group', this.#group.name)
    const source = required(this.#group.nodes?.find(node => node.name === name)?.source, 'the container of node', name)
    const info = await unlessMissing(engine.docker.getContainer(source).inspect())
    if (info?.State.Status !== 'running' || !selectsContainer(selection, info.Name.slice(1), info.Config.Labels))
      throw new LocalError('node-failed', `the container ${source} no longer runs`, 'start it')
    const { Id: id, Config } = info
    this.#stopSignal = containerStopSignal((Config as { StopSignal?: string }).StopSignal) ?? 'SIGTERM'
    this.#id = id
    this.#life = {
      node: name,
      engine: engine.isPodman ? 'Podman' : 'Docker',
      phase: 'running',
      memoryLimit: memoryLimitOf(info),
      interruptions: [],
    }
    events.on('container', (other, action, details) => other === id && this.#onEvent(action, details))
    await this.#session.track(name, id)
    await this.#session.forward(this.record, { client: { api: selection.port } })
    this.update({
      container: containerPlace(info),
      programs: [{ path: Config.Image, digest: (await findImage(engine, info.Image))?.digest ?? info.Image }],
      lacks: await agent.lacksOf(id),
    })
    return launchOfContainer(info)
  }

  override async act(action: NodeAction, { until = 0 }: ActionOptions = {}): Promise<ProcessAct> {
    if (action === 'kill' || action === 'pause') return await this.#beginHold(action, until)
    if (action === 'restart') return await this.#restart()
    if (action === 'restore') return { pid: null }
    if (action !== 'resume' && action !== 'revive') throw new Error(`an attached container has no action ${action}`)
    if (this.#hold?.how === (action === 'resume' ? 'pause' : 'kill')) await this.#release()
    return { pid: null }
  }

  override async poll(): Promise<void> {
    boundLog(this.#logFile)
  }

  protected override onObserving(): void {
    const { observer } = required(this.attached, 'the observer of node', this.record.name)
    this.#alarms = new Alarms({
      dataDir: nodeDataFolder(this.#session.folder, this.record.name),
      settings: { ...alarmSettingsOf(this.#group.client?.exec), [ASSERTION_ALARM]: false },
      events: observer.events,
      log: { warn() {} },
      crashIn: line => observer.api.crashIn?.(line),
    })
    this.#copyLog({ tail: 0 })
  }

  protected override knownState(): ReturnType<AttachedNode['knownState']> {
    const { phase, endedBy } = this.#life
    if (phase === 'removed') return ['failed', 'its container was removed; detach and attach again to use a new one']
    if (phase === 'down') return endedBy === 'experiment' ? ['killed'] : ['silent', this.record.exits?.at(-1)?.reason]
    return phase === 'paused' ? ['paused'] : undefined
  }

  /**
   * Has the engine agent pause, kill or stop the container until the time `until`, and waits for the engine's event. If
   * the container is already held in that way, this only renews the lease.
   */
  async #beginHold(how: HoldKind, until: number, isDeaf = false): Promise<ProcessAct> {
    const { phase } = this.#life
    const hold = () => this.#session.agent.hold(this.#id, how, until, this.record.stopTimeoutMs)
    if (phase !== 'running' && (phase !== 'paused' || how === 'pause')) {
      if (this.#hold?.how === how) await hold()
      return { pid: null }
    }
    this.#hold = { how, at: Date.now(), isDeaf }
    this.#life = { ...this.#life, expects: how === 'pause' ? 'pause' : 'die' }
    try {
      await hold()
      await this.#awaitEvent(how, () => !this.#life.expects)
    } finally {
      this.#life = { ...this.#life, expects: undefined }
    }
    return { pid: UNKNOWN_PID }
  }

  /** Ends the hold, and waits until the engine reports that the container runs again. */
  async #release(): Promise<void> {
    const { phase } = this.#life
    const startedAt = this.#startedAt
    await this.#exitNoted
    await this.#session.agent.release(this.#id)
    this.#hold = undefined
    if (phase === 'down') await this.#awaitEvent('start', () => this.#startedAt !== startedAt)
    if (phase === 'paused') await this.#awaitEvent('end of the pause', () => this.#life.phase !== phase)
  }

  /**
   * Stops the container and starts it again. @throws Error if it had to be killed, and the stop signal may not have
   * reached the client.
   */
  async #restart(): Promise<ProcessAct> {
    // The first process of a container ignores a signal until it has a handler, and a shell passes none on.
    const top = await this.#session.engine.docker
      .getContainer(this.#id)
      .top()
      .catch(() => undefined)
    const [first = '', second = '']: string[] = top?.Processes?.map((fields: string[]) => fields.at(-1)) ?? []
    // If the shell runs under an init program, the signal ends the shell, and the kernel then kills the client.
    const isShellBehindInit = INIT.test(first) && SHELL.test(second)
    const isDeaf = !this.attached?.observer.watch.startedWith || SHELL.test(first) || isShellBehindInit
    const stopTimeoutMs = required(this.record.stopTimeoutMs, 'the stop timeout of node', this.record.name)
    const { pid } = await this.#beginHold('halt', Date.now() + stopTimeoutMs + EVENT_WITHIN_MS, isDeaf)
    if (pid === null) return { pid }
    await this.#exitNoted
    const { signal } = this.record.exits?.at(-1) ?? {}
    const wasKilled = signal === 'SIGKILL' || (isShellBehindInit && signal === this.#stopSignal)
    await this.#release()
    if (!isDeaf || !wasKilled) return { pid, at: this.#startedAt }
    throw new Error(
      `${this.#stopSignal} may not have reached the client, which had to be killed; let the container's script start it with \`exec\``,
    )
  }

  async #awaitEvent(what: string, hasCome: () => boolean): Promise<void> {
    for (const deadline = Date.now() + EVENT_WITHIN_MS; !hasCome(); await pause(POLL_MS))
      if (Date.now() > deadline) throw new Error(`${this.#life.engine} has reported no ${what} of the container`)
  }

  /** Updates the node's record and its observer after an event of the engine about this container. */
  #onEvent(action: string, details: EngineEventDetails): void {
    const before = this.#life
    const at = Date.now()
    const observer = this.attached?.observer
    this.#life = afterEngineEvent(before, action, details, at)
    const { phase, interruptions, memoryCrash } = this.#life
    if (memoryCrash && memoryCrash !== before.memoryCrash) this.#addExit(memoryCrash)
    if (interruptions !== before.interruptions) this.update({ interruptions })
    if (phase === before.phase) return
    if (phase === 'paused') observer?.watch.expire()
    if (phase === 'down') {
      this.#endedAt = details.timeNano / 1e9
      this.#exitNoted = this.#noteExit(Number(details.exitCode), at)
      observer?.reset()
    }
    if (action !== 'start') return
    this.#startedAt = at
    this.update({ restarts: this.record.restarts + 1 })
    const inspected = this.#session.engine.docker.getContainer(this.#id).inspect()
    inspected.then(info => this.update({ container: containerPlace(info) })).catch(() => {})
    if (!observer) return
    observer.reset()
    void observer.start()
    this.#copyLog({ since: this.#endedAt })
  }

  /** Records the container's exit, with the signals that a fault has sent and the last lines of its output. */
  async #noteExit(code: number, at: number): Promise<void> {
    const { endedBy: askedBy } = this.#life
    if (!askedBy && followsMemoryCrash(this.#life, at)) return
    const log = this.#log
    const hold = askedBy === 'experiment' ? this.#hold : undefined
    const [signal = null] = Object.entries(constants.signals).find(([, number]) => 128 + number === code) ?? []
    const isKilled = signal === 'SIGKILL'
    const sent: ProcessExit['sent'] = hold?.how === 'halt' && !(hold.isDeaf && isKilled) ? [this.#stopSignal] : []
    if (hold && isKilled) sent.push('SIGKILL')
    const isClean =
      this.#group.client?.exec?.cleanExitCodes?.includes(code) ||
      (code === 1 && !this.attached?.observer.watch.startedWith)
    await Promise.race([log.copied, pause(LAST_LINES_WITHIN_MS)])
    const output = lastOutputOf(tailLog(this.#logFile, linesToRead(code), log.from))
    const end = { at, code: signal ? null : code, signal, sent, tookMs: at - (hold?.at ?? at), ...output }
    const exit = describeExit({ ...end, limit: 'exec.stopTimeout', ...(isClean && { hasCleanCode: true }) })
    this.#addExit({ ...exit, askedBy })
  }

  #addExit(exit: ProcessExit): void {
    appendToLog(this.#logFile, exit.at, exitLine(this.record.name, exit, exit.askedBy))
    this.update({ exits: [...(this.record.exits ?? []), exit].slice(-MAX_RECORDED_EXITS) })
  }

  /** Starts to copy the container's output into the node's log, and to search it for alarms such as panics. */
  #copyLog(range: { tail: number } | { since: number | undefined }): void {
    const { engine, signal } = this.#session
    const { stream, close } = required(this.#alarms, 'the alarm watch of node', this.record.name).watch(undefined)
    const copied = copyContainerLog(engine, this.#id, this.#logFile, { ...range, signal, lineReader: stream })
    this.#log = { from: sizeOf(this.#logFile), copied: copied.then(close) }
  }
}
