// What all sites of containers share: the engine with its events, the testnet's agent, and the nodes' ports on this machine.
import { EventEmitter, setMaxListeners } from 'node:events'
import type { NodeRecord } from '../record.ts'
import type { NodeSite, SiteOptions } from '../site.ts'
import { EngineAgent, type EngineAgentOptions, type EngineEventDetails } from './agent.ts'
import type { Engine } from './engine.ts'
import { ownedLabels } from './labels.ts'
import { connectEngineOf } from './testnet-engine.ts'

interface SessionTerms extends Pick<EngineAgentOptions, 'claims' | 'hasTools' | 'keepVolumes' | 'nodesAwaitRules'> {
  /** Returns the ports at which the gate holds the peers of a starting client; undefined for a node without a gate. */
  readonly gatePorts?: (node: string) => number[] | undefined
}

export class EngineSession {
  /** These two exist after `open`. */
  engine!: Engine
  agent!: EngineAgent
  readonly folder: string
  /** The labels of all that is created for the testnet. */
  readonly labels: Record<string, string>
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
    this.labels = ownedLabels(options.record.engine!.owner, options.record.name)
    setMaxListeners(0, this.events, this.signal)
  }

  /** @throws LocalError, or the engine's error */
  async open(): Promise<void> {
    const { record, warn } = this.#options
    const onLost = (what: string): void => {
      if (!this.signal.aborted) this.#options.onLost(what)
      this.#closed.abort()
    }
    this.engine = await connectEngineOf(record)
    const terms = { ...this.#terms, owner: record.engine!.owner, testnet: record.name, progress: warn, onLost }
    this.agent = await EngineAgent.start(this.engine, {
      ...terms,
      relayPorts: record.relays?.map(({ at }) => at.port),
      onEvent: (...event) => this.events.emit('container', ...event),
    })
  }

  /** Resolves when the node's rules are installed in this container. */
  async track(node: string, id: string): Promise<void> {
    const gatePorts = this.#terms.gatePorts?.(node)
    await this.agent.track(node, id, gatePorts ? { gatePorts } : {})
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

  /** Ends all faults, and removes what has the labels. Never rejects. */
  async close(keepVolumes?: boolean): Promise<void> {
    this.#closed.abort()
    await this.agent?.close(keepVolumes).catch(error => this.#options.warn(`containers may be left: ${error.message}`))
  }
}
