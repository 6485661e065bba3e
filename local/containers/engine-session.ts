// The part that all container sites share: the connection to the engine, its events, the testnet's engine agent, and
// the forwarding of the nodes' ports to this machine.

import { EventEmitter, setMaxListeners } from 'node:events'
import { LocalError } from '../errors.ts'
import type { NodeSite, SiteOptions } from '../site.ts'
import type { NodeRecord } from '../state/record.ts'
import { recordedEngine } from '../state/record.ts'
import type { GateTerms } from './agent/protocol.ts'
import { EngineAgent, type EngineAgentOptions, type EngineEventDetails } from './agent.ts'
import type { Engine } from './engine.ts'
import { importVolumes, keepAddedFiles } from './kept-data.ts'
import { type Labels, ownedLabels } from './labels.ts'
import { findOriginal, markAsOriginal } from './original-folder.ts'
import { connectEngineOf, removeFromEngine } from './testnet-engine.ts'
import { TestnetVolumes } from './volumes.ts'

interface SessionTerms extends Pick<EngineAgentOptions, 'claims' | 'nodesAwaitRules'> {
  /** Whether Trellis creates the containers. They then need the tools of Trellis, and their data are kept. */
  readonly ownsNodes?: boolean
  /** Returns the gate that keeps peers from a starting node, or undefined if the node has none. */
  readonly gateOf?: (node: string) => GateTerms | undefined
}

/** One testnet's use of the container engine, from `open` until `close`. */
export class EngineSession {
  /** `engine`, `agent` and `volumes` are set by `open`. */
  engine!: Engine
  agent!: EngineAgent
  volumes!: TestnetVolumes
  readonly folder: string
  /** The labels of all that is created for the testnet. */
  readonly labels: Labels
  /** Reports what happens to any container of the engine, such as `pause` and `die`. */
  readonly events = new EventEmitter<{ container: [id: string, action: string, details: EngineEventDetails] }>()
  readonly #closed = new AbortController()
  /** It aborts when the session is closed or lost. */
  readonly signal = this.#closed.signal
  readonly #options: SiteOptions
  readonly #terms: SessionTerms

  constructor(options: SiteOptions, terms: SessionTerms = {}) {
    this.#options = options
    this.#terms = terms
    this.folder = options.folder
    this.labels = ownedLabels(recordedEngine(options.record).owner, options.record.name)
    setMaxListeners(0, this.events, this.signal)
  }

  /**
   * Connects to the engine, and starts the engine agent.
   * @throws LocalError, or the engine's error.
   */
  async open(): Promise<void> {
    const { record, warn, keepsData } = this.#options
    const { ownsNodes = false } = this.#terms
    const onLost = (what: string): void => {
      if (!this.signal.aborted) this.#options.onLost(what)
      this.#closed.abort()
    }
    const original = findOriginal(this.folder, record)
    if (original)
      throw new LocalError(
        'other-spec',
        `${this.folder} is a copy of ${original}, to which the volumes in the container engine belong`,
        'delete the copy with `trellis down`; `trellis save` and `trellis up --from` copy a testnet with its volumes',
      )
    markAsOriginal(this.folder, record)
    this.engine = await connectEngineOf(record)
    this.volumes = new TestnetVolumes(this.engine, this.labels)
    // An earlier testnet supervisor may have died together with its engine agent, and left containers behind.
    if (ownsNodes) await removeFromEngine(this.folder, record, true)
    const terms = { ...this.#terms, owner: recordedEngine(record).owner, testnet: record.name, progress: warn, onLost }
    this.agent = await EngineAgent.start(this.engine, {
      ...terms,
      hasTools: ownsNodes,
      keepsVolumes: ownsNodes ? keepsData : undefined,
      relayPorts: record.relays?.map(({ at }) => at.port),
      onEvent: (...event) => this.events.emit('container', ...event),
    })
    if (record.restored) await importVolumes(this)
  }

  /** Resolves when the node's rules are installed in this container. */
  async track(node: string, id: string): Promise<void> {
    await this.agent.track(node, id, { gate: this.#terms.gateOf?.(node) })
  }

  /** Serves these ports of the node's container at the ports of the same names in its record. */
  async forward({ name, address }: NodeRecord, inside: Partial<Omit<NodeRecord['address'], 'host'>>): Promise<void> {
    const { host } = address
    const pairs = [
      ...(['p2p', 'websocket', 'http', 'admin'] as const).map(port => [inside[port], address[port]]),
      ...Object.entries(address.client ?? {}).map(([port, outer]) => [inside.client?.[port], outer]),
    ]
    for (const [inner, port] of pairs) if (inner && port) await this.agent.forward(name, inner, { host, port })
  }

  readonly links: NodeSite['links'] = (call, request) => this.agent.links[call](request as never)

  /**
   * Ends all faults, and removes everything that has the testnet's labels, except for the volumes of the nodes. Never
   * rejects.
   */
  async close(): Promise<void> {
    const { keepsData, warn } = this.#options
    this.#closed.abort()
    if (keepsData() && this.#terms.ownsNodes && this.agent)
      await keepAddedFiles(this).catch(error => warn(`the files outside the volumes are lost: ${error.message}`))
    await this.agent?.close(this.#terms.ownsNodes).catch(error => warn(`containers may be left: ${error.message}`))
  }
}
