// The network of a witness, which is a scenario that shows a bug without Trellis. It has four validators and a full
// node with a short block interval, and its chain grows only as far as the witness asks.
import { execFile } from 'node:child_process'
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { GenesisFile } from '../run.ts'
import type { ClockSettings } from './clock.ts'
import { NodeProcess } from './node-process.ts'

const BLOCK_INTERVAL_MS = 30
const POLL_MS = 60
const START_TIMEOUT_MS = 30_000
const NAMES = ['a', 'b', 'c', 'd', 'full'] as const
type Name = (typeof NAMES)[number]

export const PORTS_PER_NETWORK = 2 * NAMES.length

/** What an operator would see of a bug. */
export class Symptom extends Error {}

export interface NetworkSettings {
  readonly env: Readonly<Record<string, string>>
  readonly ports: readonly number[]
  /** Nodes that answer but get no block for so long are stuck. */
  readonly patienceMs: number
}

export class Network {
  readonly nodes: Readonly<Record<Name, NodeProcess>>
  readonly validators: readonly NodeProcess[]
  readonly #folder = mkdtempSync(join(tmpdir(), 'life-'))
  readonly #patienceMs: number
  #clock: ClockSettings = { aheadMs: 0, holdHeight: 0 }

  constructor({ env, ports, patienceMs }: NetworkSettings) {
    const create = (name: Name): NodeProcess => {
      const index = NAMES.indexOf(name)
      const [p2pPort = 0, apiPort = 0] = ports.slice(2 * index)
      const peers = NAMES.slice(0, index).map((_, peer) => `127.0.0.1:${ports[2 * peer]}`)
      return new NodeProcess({ name, home: join(this.#folder, name), p2pPort, apiPort, peers, env })
    }
    this.nodes = { a: create('a'), b: create('b'), c: create('c'), d: create('d'), full: create('full') }
    this.validators = Object.values(this.nodes).filter(node => node !== this.nodes.full)
    this.#patienceMs = patienceMs
    const validators = this.validators.map(({ name }) => ({ name, publicKey: name, weight: 100 }))
    const genesis: GenesisFile = { blockIntervalMs: BLOCK_INTERVAL_MS, validators }
    writeFileSync(join(this.#folder, 'genesis.json'), JSON.stringify(genesis))
    this.setClock({})
  }

  setClock(change: Partial<ClockSettings>): void {
    this.#clock = { ...this.#clock, ...change }
    writeFileSync(join(this.#folder, 'clock.tmp'), JSON.stringify(this.#clock))
    renameSync(join(this.#folder, 'clock.tmp'), join(this.#folder, 'clock.json'))
  }

  /** Runs a command of cli.ts against a node. */
  async command(command: string, node: NodeProcess, ...args: string[]): Promise<void> {
    await promisify(execFile)(process.execPath, [join(import.meta.dirname, '../cli.ts'), command, node.url, ...args])
  }

  /**
   * Lets the chain grow to this height, and waits until the nodes have it. By default those are all that are running.
   * @throws Symptom if a node crashes or gets stuck, or if the states differ
   */
  async growTo(height: number, nodes = Object.values(this.nodes).filter(node => node.isRunning)): Promise<void> {
    await this.#waitUntilAnswering(nodes)
    this.setClock({ holdHeight: height })
    let lastHeights = ''
    let changedAt = performance.now()
    while (performance.now() - changedAt < this.#patienceMs) {
      await delay(POLL_MS)
      const heads = await Promise.all(nodes.map(node => node.head()))
      this.#checkCrashes()
      if (heads.every(head => head?.height === height)) {
        if (new Set(heads.map(head => head?.stateRoot)).size > 1) throw new Symptom(`the states differ at ${height}`)
        return
      }
      const heights = nodes.map(({ name }, index) => `${name} at ${heads[index]?.height}`).join(', ')
      if (heights !== lastHeights) changedAt = performance.now()
      lastHeights = heights
    }
    throw new Symptom(`stuck: ${lastHeights}`)
  }

  async remove(): Promise<void> {
    await Promise.all(Object.values(this.nodes).map(node => node.kill()))
    rmSync(this.#folder, { recursive: true })
  }

  async #waitUntilAnswering(nodes: readonly NodeProcess[]): Promise<void> {
    const deadline = performance.now() + START_TIMEOUT_MS
    for (const node of nodes) {
      while (!(await node.head())) {
        this.#checkCrashes()
        if (performance.now() > deadline) throw new Error(`${node.name} does not answer`)
        await delay(POLL_MS)
      }
    }
  }

  #checkCrashes(): void {
    const crashed = Object.values(this.nodes).find(node => node.crash !== undefined)
    if (crashed) throw new Symptom(`${crashed.name} crashed: ${crashed.crash}`)
  }
}
