// Applies the faults of the clock, the CPU and the disk, and failpoints, to real processes: the built-in node, or a
// client with its sidecar. All but CPU limits go through the *tracer*, the native program that intercepts system calls.
// To *watch* writes means that the tracer records what is not synced yet, which a power loss needs.

import type { HostFault } from '../../api/control/host-faults.ts'
import type { NodeProcess } from '../node-process.ts'
import { type CodeReader, CodeWatch, type CodeWatchOptions } from './code-watch.ts'
import { type DataPaths, dataRoots } from './data-files.ts'
import { type FailpointListener, Failpoints, readCountedCalls } from './failpoints.ts'
import { inheritLeases, leaveWatches, readLeftLeases } from './hand-over.ts'
import { combineFaults, type FaultHost } from './host.ts'
import { NativeTracer } from './native.ts'
import { realDisk } from './real-disk.ts'
import { forgetWatch, hasRunUnwatched, hasSettled } from './shadows.ts'
import { Throttle, whyNoThrottle } from './throttle.ts'
import { JumpFollower } from './time-jumps.ts'

const NO_CLIENT = "failpoints are for clients, and this is Trellis' own node"
/** A fault without an end, which keeps the writes watched for the node's whole life. */
const STANDING_WATCH: HostFault = { kind: 'powerLoss', id: 'watchWrites', endsAt: Number.MAX_SAFE_INTEGER }

export interface ProcessHostOptions {
  readonly config: DataPaths & {
    readonly dataDir: string
    readonly cpuLimit?: number | undefined
    readonly watchWrites?: boolean | undefined
    readonly coverage?: CodeWatchOptions['coverage']
  }
  readonly node: NodeProcess
  /** The node's client, if it has one. */
  readonly client?: FailpointListener & {
    /** True if this process is only the client's sidecar, so that faults spare it. */
    readonly isAlone: boolean
    readonly readCode: CodeReader
    /** Is called with the offset of the client's clock, or with undefined when no clock fault is left. */
    readonly onClock: (offsetMs: number | undefined) => void
    /** Returns what applies the faults on single processes of the client. */
    readonly processFaults?: () => { apply(faults: readonly HostFault[]): void; readonly isDisturbed: boolean }
  }
}

export interface ProcessHost
  extends FaultHost,
    Pick<NativeTracer, 'hasSkewedAll' | 'setPhase'>,
    Pick<Failpoints, 'readLine'> {
  /** The watch on the client's code, which is undefined if the node has no client. */
  readonly code: Pick<CodeWatch, 'coverage' | 'whyNoFunction'> | undefined
  /**
   * Begins or continues the watch on writes, or notes that there is none, and begins coverage. Call it before any
   * program of the node runs.
   */
  startWatch(): Promise<void>
  /** Names the processes of the client. A CPU limit acts on them and on their descendants. */
  setPrograms(pids: readonly number[]): void
  /**
   * Returns whether a fault limits the CPU time, holds a thread or acts on one process. A client that does not answer
   * must not be given up then.
   */
  isSlowed(): boolean
}

/**
 * Returns the host of a node. It applies clock faults only to a client, because the built-in node skews its own clock
 * (runtime/clock.ts).
 */
export function processHost({ config, client, node }: ProcessHostOptions): ProcessHost {
  const tracer = new NativeTracer(config.dataDir, !client?.isAlone, node.askTracer, dataRoots(config))
  const throttle = new Throttle(node, { own: client?.isAlone ? null : process.pid, standing: config.cpuLimit ?? null })
  const applyToDisk = realDisk(tracer)
  let inForce: readonly HostFault[] = []
  const outlasts = (fault: HostFault): boolean => failpoints.outlastsProcess(fault)
  const storeForNextProcess = (): void => leaveWatches(config.dataDir, inForce.filter(outlasts))
  const code = client && new CodeWatch(tracer, { ...config, read: client.readCode })
  const failpoints = new Failpoints(tracer, code, {
    onHold(...hold) {
      storeForNextProcess()
      client?.onHold(...hold)
    },
    onRelease: id => client?.onRelease(id),
    shutDown: () => client?.shutDown(),
  })
  let isSkewed = false
  let standing = config.watchWrites ? [STANDING_WATCH] : []
  const hasLostPower = hasSettled(config.dataDir)
  const isOver = (fault: HostFault): boolean => fault.kind === 'powerLoss' && fault.isLast === true && hasLostPower
  let started: Promise<void> | undefined

  /**
   * Watches writes if the configuration or an inherited fault asks for it, and else notes that nothing watches them.
   */
  async function beginWatch(): Promise<void> {
    const left = readLeftLeases(config.dataDir).map(({ fault }) => fault)
    const lasting = left.filter(fault => fault.kind === 'powerLoss' && fault.endsAt > Date.now() && !isOver(fault))
    const watches = [...standing, ...lasting]
    try {
      if (watches.length > 0 && (await tracer.problem()) === undefined) return await applyToDisk(watches)
    } catch {
      // The node must start anyway. The runner gets the reason when it requests a watch.
    }
    standing = []
    forgetWatch(config.dataDir)
  }

  function startWatch(): Promise<void> {
    started ??= beginWatch().then(() => code?.startCoverage())
    return started
  }

  /** Sends the combined offset of these clock faults to the tracer. */
  async function skewClient(faults: readonly HostFault[]): Promise<void> {
    if (!client || (faults.length === 0 && !isSkewed)) return
    const { offsetMs } = combineFaults(faults)
    await tracer.request('clock', offsetMs, Math.max(0, ...faults.map(({ endsAt }) => endsAt)))
    isSkewed = faults.length > 0
    client.onClock(isSkewed ? offsetMs : undefined)
  }

  const clocks = client && {
    moveAhead: (aheadMs: number) => tracer.request('ahead', aheadMs),
    haveMoved: () => tracer.hasSkewedAll(),
  }

  return {
    time: new JumpFollower(config.dataDir, clocks),
    unsupported: async () => {
      const problem = await tracer.problem()
      return {
        cpu: whyNoThrottle(),
        clock: client && problem,
        disk: problem,
        powerLoss: problem,
        failpoint: client ? problem : NO_CLIENT,
      }
    },
    apply: async faults => {
      client?.processFaults?.().apply(faults)
      await skewClient(faults.filter(({ kind }) => kind === 'clock'))
      await applyToDisk([...standing, ...faults])
      await failpoints.apply(faults)
      inForce = faults
      storeForNextProcess()
      await throttle.setFaults(faults.filter(fault => fault.kind === 'cpu'))
    },
    counters: async () => ({ ...tracer.counters(), ...(await throttle.counters()) }),
    handOver: async atExit => {
      await startWatch()
      const left = () => atExit().filter(({ fault }) => outlasts(fault))
      return inheritLeases(node, config.dataDir, left).filter(({ fault }) => !isOver(fault))
    },
    startWatch,
    code,
    hasRunUnwatched: () => hasRunUnwatched(config.dataDir),
    diskCalls: () => readCountedCalls(config.dataDir),
    readLine: failpoints.readLine,
    setPhase: phase => tracer.setPhase(phase),
    hasSkewedAll: () => tracer.hasSkewedAll(),
    isSlowed: () => throttle.hasFault || failpoints.isHoldingThread || client?.processFaults?.().isDisturbed === true,
    setPrograms: pids => throttle.setPrograms(pids),
  }
}
