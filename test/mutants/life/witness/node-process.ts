// One node of a witness, as a process without Trellis.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Head } from '../api.ts'
import type { Release } from '../node.ts'

const REQUEST_TIMEOUT_MS = 2_000
/** The files that `keep` lists in testnet.yaml. */
const KEPT_FILES = ['started.json', 'votes.json', 'accused.json']

export interface NodeSettings {
  /** It is also the key of the node. */
  readonly name: string
  readonly home: string
  readonly p2pPort: number
  readonly apiPort: number
  readonly peers: readonly string[]
  readonly env: Readonly<Record<string, string>>
}

export class NodeProcess {
  readonly name: string
  readonly url: string
  /** The error with which the process has ended by itself. */
  crash: string | undefined
  readonly #settings: NodeSettings
  #child: ChildProcess | undefined

  constructor(settings: NodeSettings) {
    this.name = settings.name
    this.url = `http://127.0.0.1:${settings.apiPort}`
    this.#settings = settings
    mkdirSync(settings.home)
  }

  get isRunning(): boolean {
    return this.#child !== undefined
  }

  start(release: Release = 'previous'): void {
    const { name, home, p2pPort, apiPort, peers, env } = this.#settings
    const program = ['--import', join(import.meta.dirname, 'clock.ts'), join(import.meta.dirname, `../${release}.ts`)]
    const args = [name, name, '../genesis.json', '127.0.0.1', `${p2pPort}`, `${apiPort}`, peers.join(',')]
    const child = spawn(process.execPath, [...program, ...args], {
      cwd: home,
      env,
      stdio: ['ignore', 'ignore', 'pipe'],
    })
    let errors = ''
    child.stderr.on('data', text => {
      errors += text
    })
    child.on('close', code => {
      if (code) this.crash = /^Error: (.*)$/m.exec(errors)?.[1] ?? errors
      this.#child = undefined
    })
    this.#child = child
  }

  async kill(): Promise<void> {
    if (!this.#child) return
    this.#child.kill('SIGKILL')
    await once(this.#child, 'close')
  }

  async restart(release?: Release): Promise<void> {
    await this.kill()
    this.start(release)
  }

  async wipe(): Promise<void> {
    await this.kill()
    const { home } = this.#settings
    for (const file of readdirSync(home)) if (!KEPT_FILES.includes(file)) rmSync(join(home, file))
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child?.kill(signal)
  }

  /** @throws Error if the node does not answer, or refuses the request */
  async request<Body>(method: 'GET' | 'POST', path: string): Promise<Body> {
    const response = await fetch(`${this.url}${path}`, { method, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) })
    if (!response.ok) throw new Error(`${this.name} refused ${path}: ${await response.text()}`)
    return (await response.json()) as Body
  }

  /** Returns undefined while the node does not answer. */
  head(): Promise<Head | undefined> {
    return this.request<Head>('GET', '/head').catch(() => undefined)
  }
}
