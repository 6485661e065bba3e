// Plays all nodes of a testnet in one process. Each stub has the real servers and events of a node, but its chain
// follows from the clock. A block is made if its producer can reach more than two thirds of the validators, and every
// node that the producer reaches gets it.
import { hash } from 'node:crypto'
import { Registry } from 'prom-client'
import type { BlockRef, NodeStatus } from '../../../api/observing/observation.ts'
import { unsignedField, validatorPositions } from '../../../api/observing/signers.ts'
import type { RunningServer } from '../../../foundation/net/http-listener.ts'
import { startAdminServer } from '../../../runtime/http/admin.ts'
import { startPublicServer } from '../../../runtime/http/public.ts'
import type { BlockDetail, NodeControl, NodeReader } from '../../../runtime/http/view.ts'
import { Events } from '../../../runtime/observe/events.ts'
import type { ExpandedTestnet, NodeSpec } from '../../../testnet/spec.ts'
import { StubLinks } from './stub-links.ts'

const RECENT = 64
/** Each node has traffic with so many others, and lacks this share of a block's signatures. */
const PEERS = 8
const UNSIGNED_SHARE = 1 / 4

interface Stub {
  readonly spec: NodeSpec
  readonly links: StubLinks
  readonly events: Events
  height: number
}

const refOf = ({ hash, height }: BlockRef): BlockRef => ({ hash, height })
const sha256 = (data: string | Uint8Array): string => hash('sha256', data)

export class StubNodes {
  readonly #testnet: ExpandedTestnet
  readonly #validators: readonly NodeSpec[]
  readonly #members: NonNullable<NodeStatus['validators']>['members']
  readonly #positions: ReadonlyMap<string, number>
  readonly #peerIds: ReadonlyMap<string, string>
  readonly #chain: BlockDetail[] = []
  readonly #stubs = new Map<string, Stub>()
  readonly #servers: RunningServer[] = []
  readonly #pool = new Set<string>()
  readonly #startedAt = Date.now()
  readonly #timer: NodeJS.Timeout

  constructor(testnet: ExpandedTestnet) {
    this.#testnet = testnet
    this.#peerIds = new Map(testnet.nodes.map(({ name, peerId }) => [name, peerId]))
    this.#validators = testnet.nodes.filter(({ validator }) => validator)
    this.#members = this.#validators.map(({ validator, weight }) => ({ key: validator!, weight }))
    this.#positions = validatorPositions(testnet.genesis)
    const { blockIntervalMs } = testnet.genesis
    for (let left = 2 * RECENT; left >= 0; left--) this.#addBlock(Date.now() - left * blockIntervalMs)
    this.#timer = setInterval(() => this.#step(), blockIntervalMs)
  }

  /** Starts the node at this address. */
  async start(name: string, host: string, ports: Readonly<Record<'http' | 'admin', number>>): Promise<void> {
    const { nodes } = this.#testnet
    const spec = nodes.find(node => node.name === name)!
    const stub = { spec, links: new StubLinks(), events: new Events(), height: this.#chain.length - 1 }
    const onDefect = (error: unknown): void => console.error(error)
    const peerIds = () => this.#peerIds
    const hostFaults = { report: async () => ({ faults: [], unsupported: {} }) }
    const control = { faults: stub.links, peerIds, hostFaults } as unknown as NodeControl
    this.#servers.push(
      await startAdminServer({ host, port: ports.admin, control, onDefect }),
      await startPublicServer({
        host,
        port: ports.http,
        view: this.#viewOf(stub),
        usage: async () => ({
          memoryBytes: 120_000_000,
          cpuMs: Math.round(performance.now() / 100),
          diskBytes: 4_000_000,
        }),
        metrics: { registry: new Registry(), scrape: async () => '' },
        events: { events: stub.events, startedAt: this.#startedAt },
        onDefect,
      }),
    )
    this.#stubs.set(name, stub)
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all(this.#servers.map(server => server.close()))
  }

  get #hasClients(): boolean {
    return this.#testnet.protocol !== 'trellis'
  }

  #producerOf(height: number): NodeSpec {
    return this.#validators[height % this.#validators.length]!
  }

  #addBlock(timestamp: number): void {
    const height = this.#chain.length
    this.#chain.push({
      hash: sha256(`block ${height}`),
      height,
      parents: [this.#chain.at(-1)?.hash ?? ''],
      timestamp,
      producer: this.#producerOf(height).validator!,
      transactions: [...this.#pool],
      transactionCount: this.#pool.size,
      difficulty: 1,
      finalized: false,
      canonical: true,
      stateRoot: sha256(`state ${height}`),
      bodyRoot: '',
    })
    this.#pool.clear()
  }

  #step(): void {
    const stubs = [...this.#stubs.values()]
    const producer = this.#producerOf(this.#chain.length)
    const reached = stubs.filter(({ links }) => !links.isCut(producer.peerId))
    if (3 * reached.filter(({ spec }) => spec.validator).length <= 2 * this.#validators.length) return
    this.#addBlock(Date.now())
    for (const stub of reached) while (stub.height < this.#chain.length - 1) this.#import(stub)
  }

  #import(stub: Stub): void {
    const final = this.#finalizedAt(stub.height)
    const { hash, height, parents, producer, timestamp, transactions } = this.#chain[++stub.height]!
    const maker = this.#producerOf(height)
    const from = maker === stub.spec ? 'self' : `${height < this.#chain.length - 1 ? 'sync:' : ''}${maker.peerId}`
    const unsigned = this.#hasClients ? this.#members.filter(() => Math.random() < UNSIGNED_SHARE) : undefined
    stub.events.emit({
      kind: 'block',
      hash,
      parent: parents[0]!,
      height,
      producer,
      from,
      transactions: transactions.length,
      receivedAt: Date.now(),
      delayMs: Date.now() - timestamp,
      ...(unsigned &&
        unsignedField(
          unsigned.map(({ key }) => key),
          this.#positions,
        )),
    })
    stub.events.emit({ kind: 'head', hash, height, producer, work: String(height) })
    const next = this.#finalizedAt(height)
    if (next.height > final.height) stub.events.emit({ kind: 'finalized', ...next })
  }

  #finalizedAt(height: number): BlockRef {
    const { checkpointInterval: interval } = this.#testnet.genesis
    return refOf(this.#chain[this.#hasClients ? height : height - (height % interval) - interval]!)
  }

  #statusOf(stub: Stub): NodeStatus {
    const { spec, height } = stub
    const { name, role, group, region, peerId } = spec
    const head = this.#chain[height]!
    const finalized = this.#finalizedAt(height)
    const isStill = Date.now() - head.timestamp > 2 * this.#testnet.genesis.blockIntervalMs
    return {
      name,
      testnet: this.#testnet.name,
      role,
      group,
      region,
      version: '0.1.0',
      stack: 'stub',
      peerId,
      pid: 1,
      startedAt: this.#startedAt,
      now: Date.now(),
      genesis: this.#chain[0]!.hash,
      head: { ...refOf(head), timestamp: head.timestamp, producer: head.producer, work: String(height) },
      justified: finalized,
      finalized,
      recent: this.#chain
        .slice(height + 1 - RECENT, height + 1)
        .map(refOf)
        .reverse(),
      sync: { state: 'idle', target: height },
      peers: { inbound: PEERS / 2, outbound: PEERS / 2 },
      mesh: {},
      pool: { count: 0, bytes: 0 },
      reorgs: { count: 0, deepest: 0 },
      lagMs: Math.round(5 * Math.random()),
      state: { ...refOf(head), root: head.stateRoot },
      ...(this.#hasClients && { validators: { fromHeight: 1, members: this.#members } }),
      ...(this.#hasClients && isStill && { consensus: { height: height + 1, round: 0, missing: stub.links.cut } }),
    }
  }

  #viewOf(stub: Stub): NodeReader {
    const own = (): BlockDetail[] => this.#chain.slice(0, stub.height + 1)
    return {
      ready: () => true,
      storeFailure: () => undefined,
      status: () => this.#statusOf(stub),
      peers: () => [],
      blocks: async (from, limit) => own().slice(from, from + limit),
      block: async id => own().find(({ hash, height }) => id === hash || id === height),
      equivocations: async () => [],
      account: async address => ({ address, balance: 1e9, nonce: 0, nextNonce: 0, head: refOf(own().at(-1)!) }),
      transaction: async id => {
        const block = own().find(({ transactions }) => transactions.includes(id))
        if (!block) return { id, state: 'pending' }
        return { id, state: 'included', block: block.hash, height: block.height, finalized: true }
      },
      submit: async bytes => {
        this.#pool.add(sha256(bytes))
        return { kind: 'accepted', id: sha256(bytes) }
      },
    }
  }
}
