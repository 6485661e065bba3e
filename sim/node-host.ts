// The simulated machine of one node, which starts, stops, pauses and kills it at the runner's command. Each start is a
// new process of the simulation (clock.ts), and the node's data stay. The host's *kernel* is a process that is never
// paused or killed.

import { join } from 'node:path'
import type { NodeConfig } from '../api/configs/node-config.ts'
import { type ActionOptions, noProcess, type ProcessAct } from '../api/control/node-action.ts'
import { WIPE_FILE } from '../api/control/wipe.ts'
import { isTwin } from '../api/testnet/roles.ts'
import { WITNESSED } from '../chaos/runner/simulation-job.ts'
import { LOG_TAIL_LINES } from '../chaos/target/node.ts'
import { Attacker } from '../node/attacker/attacker.ts'
import { Node } from '../node/node.ts'
import { stayDormant } from '../runtime/dormant.ts'
import type { Log } from '../runtime/observe/log.ts'
import { type EndingAction, NodeHold } from '../runtime/supervisor/hold.ts'
import {
  createProcess,
  endProcess,
  kernelOf,
  pauseProcess,
  resumeProcess,
  type SimulatedProcess,
  schedule,
} from './clock.ts'
import { loseData } from './disk.ts'
import type { HostCommand, HostResult } from './packet.ts'
import { receivedChecksum, resetSockets } from './sockets.ts'
import { writeFile } from './stubs/files.ts'
import { storeSimulatedJumps } from './time-jumps.ts'
import { type WitnessedChain, witness } from './witness.ts'

/** The time until a process runs its first line. */
const START_MS = 500
/** A process that has not closed everything by then exits nevertheless (node/main.ts). */
const STOP_WITHIN_MS = 4_000

export class NodeHost {
  /** The end of the node's log. */
  readonly lastLines: string[] = []
  readonly #kernel: SimulatedProcess
  readonly #config: NodeConfig
  readonly #log: Log
  #starts = 0
  #process: SimulatedProcess | undefined
  /** The node is undefined until the first event of the process. */
  #node: Node | Attacker | undefined
  readonly #hold = new NodeHold({
    end: (action, options) => this.#end(action, options),
    start: () => this.#start(),
    freeze: async () => this.#freeze(),
    thaw: () => this.#process && resumeProcess(this.#process),
  })

  constructor(host: number, config: NodeConfig, log: Log) {
    this.#kernel = kernelOf(host)
    this.#config = config
    this.#log = log.child({ node: config.name }, config.logLevel).copiedTo(line => {
      if (this.lastLines.push(line.trimEnd()) > LOG_TAIL_LINES) this.lastLines.shift()
    })
  }

  /**
   * Executes a command of the runner, and resolves to the value of the `result` packet. Call it in the host's kernel.
   */
  async execute({ kind, ...options }: HostCommand): Promise<HostResult> {
    if (kind === 'store-jumps') {
      storeSimulatedJumps(options.jumps, this.#process)
      return noProcess
    }
    if (kind !== 'checksum') return await this.#hold.act(kind, options)
    this.#witness('last')
    return { pid: null, checksum: receivedChecksum() }
  }

  /**
   * Ends the node's process, gracefully unless the action is `kill`, and then wipes or damages its data if asked to.
   */
  async #end(action: EndingAction, { wipe, loss }: ActionOptions): Promise<ProcessAct> {
    const { dataDir } = this.#config
    if (action !== 'kill' && this.#process) await this.#stop(this.#process)
    const pid = this.#kill()
    if (wipe) {
      await writeFile(join(dataDir, WIPE_FILE), '')
      this.#log.info(WITNESSED, { moment: 'wiped' })
    }
    return { pid, ...(loss && { lost: loseData(dataDir, loss) }) }
  }

  #freeze(): ProcessAct {
    if (this.#process?.state !== 'running') return noProcess
    pauseProcess(this.#process)
    return { pid: this.#process.id }
  }

  /** Starts the node. One that cannot start ends the simulation with an unhandled rejection. */
  #start(): void {
    if (this.#process) return
    this.#process = createProcess(this.#kernel.host, ++this.#starts)
    schedule(this.#process, START_MS, async () => {
      // A twin needs no timer that ends it, because a simulated runner does not die.
      if (isTwin(this.#config)) await stayDormant(this.#config)
      this.#node = new (this.#config.role === 'attacker' ? Attacker : Node)(this.#config, this.#log)
      void this.#node.start().then(
        () => this.#witness('started'),
        error => Promise.reject(new Error(`${this.#config.name} cannot run: ${error}`)),
      )
    })
  }

  /** Asks the node to stop. The promise resolves in the host's kernel. */
  #stop(process: SimulatedProcess): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const onStopped = (): void => void schedule(this.#kernel, 0, resolve)
    resumeProcess(process)
    schedule(process, 0, () => void this.#node?.stop().then(onStopped, onStopped))
    schedule(this.#kernel, STOP_WITHIN_MS, resolve)
    return promise
  }

  #kill(): number | null {
    const process = this.#process
    if (!process) return null
    this.#witness('ended')
    this.#process = undefined
    this.#node = undefined
    endProcess(process)
    resetSockets()
    return process.id
  }

  /** Logs the node's real chain at this moment, against which tests check the verdict (witness.ts). */
  #witness(moment: Exclude<WitnessedChain['moment'], 'wiped'>): void {
    if (this.#process && this.#config.role !== 'attacker' && !isTwin(this.#config))
      witness(this.#log, this.#process.id, moment)
  }
}
