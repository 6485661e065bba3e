// A network in miniature for the runner's tests, in virtual time: the HTTP API of a node in the place of the network, over a toy chain
// that obeys link rows. Longest chain wins; one block per turn; held messages arrive when the row ends.

import { createHash } from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import timers, { setTimeout as delay } from 'node:timers/promises'
import { onTestFinished, vi } from 'vitest'
import type { LinkRow } from '../../api/control/link.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import { promisesOfProtocol } from '../../api/testnet/promises.ts'
import type { Wallet } from '../../api/workload/wallet.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { buildTarget } from '../../chaos/target/build.ts'
import type { TargetNode } from '../../chaos/target/node.ts'
import type { NodeEndpoint } from '../../chaos/target/node-client.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'
import type { BoundedRequest } from '../../foundation/net/http-request.ts'
import { setTimeout as virtualDelay } from '../../sim/stubs/timers.ts'

const TURN_MS = 100
const CHECKPOINT = 4
const ADMIN_PORT = '8081'

interface ToyBlock {
  readonly hash: string
  readonly parent: string
  readonly height: number
  readonly timestamp: number
  readonly producer: string
  readonly transactions: readonly string[]
}
type Message = { readonly block: ToyBlock } | { readonly transaction: string }

const genesis: ToyBlock = { hash: 'genesis', parent: '', height: 0, timestamp: 0, producer: '', transactions: [] }
const sha = (text: string): string => createHash('sha256').update(text).digest('hex')

class ToyNode {
  readonly testnet: string
  readonly name: string
  readonly peerId: string
  readonly rows = new Map<string, { row: LinkRow; held: number }>()
  readonly blocks = new Map([[genesis.hash, genesis]])
  readonly pool = new Set<string>()
  startedAt = Date.now()
  head = genesis
  finalized = genesis
  deepest = 0
  paused = false
  /** Answer link rows with an error: a node that cannot be injected. */
  refusesRows = false
  readonly #events: { id: number; kind: string; data: string }[] = []
  readonly #streams = new Set<ReadableStreamDefaultController<Uint8Array>>()

  /** A node that has restarted has lost its own rows, but those of the others still keep their votes from it. */
  readonly #hasQuorum: () => boolean

  constructor(testnet: string, name: string, hasQuorum: () => boolean) {
    this.testnet = testnet
    this.#hasQuorum = hasQuorum
    this.name = name
    this.peerId = `id-${name}`
  }

  /** Answers nothing until it is restarted, and forgets its rows. */
  kill(): void {
    this.paused = true
    this.rows.clear()
  }

  restart(): void {
    this.kill()
    this.startedAt = Math.max(this.startedAt + 1, Date.now())
    this.paused = false
  }

  emit(kind: string, fields: object): void {
    const event = { id: this.#events.length + 1, kind, data: JSON.stringify({ at: Date.now(), kind, ...fields }) }
    this.#events.push(event)
    for (const stream of this.#streams) stream.enqueue(this.#frame(event))
  }

  #frame({ id, kind, data }: { id: number; kind: string; data: string }): Uint8Array {
    return Buffer.from(`id: ${this.startedAt}-${id}\nevent: ${kind}\ndata: ${data}\n\n`)
  }

  chain(from: ToyBlock = this.head): ToyBlock[] {
    const chain: ToyBlock[] = []
    for (let block: ToyBlock | undefined = from; block; block = this.blocks.get(block.parent)) chain.push(block)
    return chain
  }

  drops(direction: 'in' | 'out', peer: string): boolean {
    const now = Date.now()
    return [...this.rows.values()].some(
      ({ row }) =>
        row.endsAt > now &&
        row.classes.some(
          entry => entry.direction === direction && entry.link.drop && entry.peers.some(({ name }) => name === peer),
        ),
    )
  }

  take(block: ToyBlock, from: string): void {
    if (this.blocks.has(block.hash)) return
    this.blocks.set(block.hash, block)
    this.emit('block', {
      hash: block.hash,
      parent: block.parent,
      height: block.height,
      producer: block.producer,
      delayMs: Date.now() - block.timestamp,
      transactions: block.transactions.length,
      from,
    })
    if (block.height > this.head.height || (block.height === this.head.height && block.hash < this.head.hash))
      this.#follow(block)
  }

  #follow(block: ToyBlock): void {
    const before = this.chain()
    const after = this.chain(block)
    const common = before.find(old => after.includes(old)) ?? genesis
    const reverted = before.slice(0, before.indexOf(common))
    this.head = block
    const included = new Set(after.flatMap(({ transactions }) => transactions))
    for (const id of reverted.flatMap(({ transactions }) => transactions)) this.pool.add(id)
    for (const id of included) this.pool.delete(id)
    if (reverted.length > 0) {
      this.deepest = Math.max(this.deepest, reverted.length)
      this.emit('reorg', {
        depth: reverted.length,
        ancestor: common,
        from: reverted[0],
        to: block,
        returned: 0,
        dropped: 0,
      })
    }
    const checkpoint = after.find(({ height }) => height % CHECKPOINT === 0 && height <= block.height - CHECKPOINT)
    if (checkpoint && checkpoint.height > this.finalized.height && this.#hasQuorum()) {
      this.finalized = checkpoint
      this.emit('finalized', { hash: checkpoint.hash, height: checkpoint.height })
    }
  }

  async serve(
    network: ToyNetwork,
    url: URL,
    { method = 'GET', body, headers, signal }: RequestInit,
  ): Promise<Response> {
    do await delay(this.paused ? 20 : 1, undefined, signal ? { signal } : {})
    while (this.paused)
    const bytes = body ? Buffer.from(body as string) : undefined
    if (url.port === ADMIN_PORT) return this.#admin(network, method, url.pathname, bytes)
    if (url.pathname !== '/v1/events') return answer(this.#read(network, url))
    const last = new Headers(headers).get('last-event-id') ?? url.searchParams.get('after') ?? this.#events.length
    const start = (stream: ReadableStreamDefaultController<Uint8Array>): void => {
      for (const event of this.#events.slice(Number(/\d+$/.exec(String(last))?.[0]))) stream.enqueue(this.#frame(event))
      this.#streams.add(stream)
      signal?.addEventListener('abort', () => {
        this.#streams.delete(stream)
        stream.error(signal.reason)
      })
    }
    return new Response(new ReadableStream({ start }))
  }

  #read(network: ToyNetwork, { pathname, searchParams }: URL): object | undefined {
    const [, , collection, id = ''] = pathname.split('/')
    const chain = this.chain()
    if (pathname === '/status') return this.status(network)
    if (collection === 'blocks') {
      const from = Number(id || searchParams.get('from'))
      const blocks = chain
        .filter(({ height }) => height >= from && height < from + Number(searchParams.get('limit') ?? 1))
        .map(block => ({ ...block, parents: [block.parent] }))
        .sort((a, b) => a.height - b.height)
      return id ? blocks[0] : { blocks }
    }
    return undefined
  }

  wallet(network: ToyNetwork): Wallet {
    const served = async <T>(work: () => T): Promise<T> => {
      await delay(1)
      if (this.paused) throw new Error('no answer')
      return work()
    }
    const lookUp = (id: string) => {
      const block = this.chain().find(({ transactions }) => transactions.includes(id))
      const found = block ? 'block' : this.pool.has(id) ? 'pool' : 'nowhere'
      return {
        kind: 'lookup',
        outcome: 'ok',
        id,
        found,
        ...(block && { block: block.hash, height: block.height }),
      } as const
    }
    const submit = (id: string) => {
      network.submit(this, id)
      return { kind: 'send', outcome: 'ok', id } as const
    }
    return {
      terms: async () => ({ accounts: 0, keys: [], queries: ['lookup'], batch: 100 }),
      cursors: async () => [],
      send: ({ run, orders }) => served(() => orders.map(({ serial }) => submit(sha(`${run} ${serial}`)))),
      query: queries => served(() => queries.flatMap(query => (query.kind === 'lookup' ? lookUp(query.id) : []))),
      results: ({ hash }) =>
        served(() => {
          const block = this.blocks.get(hash)
          return block ? { ...block, transactions: block.transactions.map(id => ({ id })) } : null
        }),
    }
  }

  #admin(network: ToyNetwork, method: string, path: string, body: Buffer | undefined): Response {
    const id = decodeURIComponent(path.split('/')[3] ?? '')
    const rowReport = ({ row, held }: { row: LinkRow; held: number }): object => ({
      id: row.id,
      endsAt: row.endsAt,
      links: [{ peer: 'all', direction: 'out', heldBytes: held, delayedBytes: 0, leakedBytes: 0 }],
    })
    if (path === '/v1/host') return answer({ faults: [], unsupported: { clock: 'a toy has no clock' } })
    const entry = this.rows.get(id)
    if (method === 'GET')
      return answer(id ? entry && rowReport(entry) : { faults: [...this.rows.values()].map(rowReport) })
    if (method === 'DELETE') {
      const report = entry && rowReport(entry)
      this.rows.delete(id)
      network.flush()
      return answer(report)
    }
    if (this.refusesRows) return answer({ error: { code: 'refused', message: 'no rows here' } }, 409)
    this.rows.set(id, { row: JSON.parse(String(body)) as LinkRow, held: 0 })
    return answer({ id }, 201)
  }

  status(network: ToyNetwork): NodeStatus {
    const { name, peerId, startedAt, head, finalized, deepest } = this
    return {
      name,
      testnet: this.testnet,
      role: 'miner',
      group: 'miner',
      region: 'here',
      version: '0',
      stack: 'toy',
      peerId,
      pid: 7,
      startedAt,
      now: Date.now(),
      genesis: genesis.hash,
      head: { ...head, work: String(head.height) },
      justified: finalized,
      finalized,
      recent: this.chain().slice(0, 64),
      sync: { state: 'idle', target: head.height },
      peers: { inbound: 0, outbound: network.nodes.length - 1 },
      mesh: { block: network.nodes.length - 1 },
      pool: { count: this.pool.size, bytes: 0 },
      reorgs: { count: 0, deepest },
    }
  }
}

const answer = (value: object | undefined, status = 200): Response =>
  Response.json(value ?? { error: { code: 'not-found', message: 'not found' } }, { status: value ? status : 404 })

/** Lets time jump to the next timer whenever nothing else is to be done, until the test ends. */
function startVirtualTime(): void {
  vi.useFakeTimers({
    now: Date.UTC(2026, 0),
    toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date', 'performance'],
  })
  vi.setTimerTickMode('nextTimerAsync')
  // Node loads the runner itself, so `vi.mock` does not reach its timers.
  const realDelay = timers.setTimeout
  Object.assign(timers, { setTimeout: virtualDelay })
  syncBuiltinESMExports()
  const { timeout } = AbortSignal
  AbortSignal.timeout = ms => {
    const controller = new AbortController()
    setTimeout(() => controller.abort(new DOMException('The operation timed out', 'TimeoutError')), ms)
    return controller.signal
  }
  onTestFinished(() => {
    AbortSignal.timeout = timeout
    Object.assign(timers, { setTimeout: realDelay })
    syncBuiltinESMExports()
    vi.setTimerTickMode('manual')
    vi.useRealTimers()
  })
}

/** Starts four nodes, and virtual time. The test file must put sim/stubs/timers.ts in the place of node:timers/promises. */
export function startToyNetwork(): ToyNetwork {
  startVirtualTime()
  return new ToyNetwork(['a', 'b', 'c', 'd'])
}

export class ToyNetwork {
  readonly nodes: ToyNode[]
  readonly facts: TestnetFacts
  readonly endpoints: NodeEndpoint[]
  #held: { from: ToyNode; to: ToyNode; message: Message }[] = []
  #turn = 0

  constructor(names: readonly string[], testnet = 'toy') {
    this.nodes = names.map(name => new ToyNode(testnet, name, () => this.nodes.every(({ rows }) => rows.size === 0)))
    this.endpoints = names.map(name => ({
      name,
      statusUrl: `http://${name}.toy`,
      adminUrl: `http://${name}.toy:${ADMIN_PORT}`,
      request: (url, options) => this.#request(new URL(url), options),
    }))
    setInterval(() => this.#make(this.nodes[this.#turn++ % this.nodes.length]!), TURN_MS)
    this.facts = {
      name: testnet,
      seed: 's',
      blockIntervalMs: TURN_MS,
      lacks: {},
      checkpointInterval: CHECKPOINT,
      quorum: { numerator: 2, denominator: 3 },
      ...promisesOfProtocol.trellis,
      load: { modestRate: 5, payloadBytes: 0 },
      nodes: this.nodes.map(({ name, peerId }) => ({
        name,
        group: 'miner',
        role: 'miner',
        region: 'here',
        weight: 1,
        validator: name,
        peerId,
        host: '127.0.0.1',
      })),
    }
  }

  async #request(url: URL, { method = 'GET', body, headers, signal, withinMs, stream }: BoundedRequest) {
    const node = this.nodes.find(({ name }) => url.hostname === `${name}.toy`)
    if (!node) throw new Error('connect ECONNREFUSED')
    const limits = [signal ?? [], stream ? [] : AbortSignal.timeout(withinMs)].flat()
    const response = await node.serve(this, url, {
      method,
      body,
      headers,
      signal: AbortSignal.any(limits),
    } as RequestInit)
    if (!stream) return { status: response.status, text: await response.text() }
    stream.onOpen()
    for await (const chunk of response.body!) stream.onText(Buffer.from(chunk).toString())
    return { status: response.status, text: '' }
  }

  /** The network as a target; every call on its processes is noted in `calls`. */
  target({ nodes: endpoints = this.endpoints, ...more }: ToyChanges = {}, calls: string[] = []): ChaosTarget {
    const nodes = endpoints.map(
      (endpoint): TargetNode => ({
        name: endpoint.name,
        endpoint,
        act: async action => {
          const node = this.node(endpoint.name)
          calls.push(`${action} ${node.name}`)
          if (action === 'kill') node.kill()
          else if (action === 'pause' || action === 'resume') node.paused = action === 'pause'
          else node.restart()
          this.flush()
          return { pid: 1 }
        },
      }),
    )
    const wallet = (name: string) => this.node(name).wallet(this)
    return { ...buildTarget(nodes, { testnet: this.facts, fidelity: 'userspace', wallet }), ...more }
  }

  node(name: string): ToyNode {
    return this.nodes.find(node => node.name === name)!
  }

  submit(node: ToyNode, id: string): void {
    node.pool.add(id)
    this.#spread(node, { transaction: id })
  }

  /** Delivers what no row holds any more. */
  flush(): void {
    const held = this.#held
    this.#held = []
    for (const { from, to, message } of held) this.#deliver(from, to, message)
  }

  #make(node: ToyNode): void {
    if (node.paused) return
    const { head } = node
    const transactions = [...node.pool]
    const block = {
      hash: sha(`${node.name} on ${head.hash}`),
      parent: head.hash,
      height: head.height + 1,
      timestamp: Date.now(),
      producer: node.name,
      transactions,
    }
    node.take(block, 'self')
    this.#spread(node, { block })
    this.flush()
  }

  #spread(from: ToyNode, message: Message): void {
    for (const to of this.nodes) if (to !== from) this.#deliver(from, to, message)
  }

  #deliver(from: ToyNode, to: ToyNode, message: Message): void {
    if (from.drops('out', to.name) || to.drops('in', from.name) || to.paused) {
      for (const entry of from.rows.values()) entry.held += 100
      this.#held.push({ from, to, message })
      return
    }
    if ('block' in message && !to.blocks.has(message.block.parent)) {
      this.#held.push({ from, to, message })
      return
    }
    if ('block' in message) to.take(message.block, from.peerId)
    else if (!to.chain().some(({ transactions }) => transactions.includes(message.transaction)))
      to.pool.add(message.transaction)
  }
}

/** What a test replaces in the target of a toy network. */
export type ToyChanges = Partial<Omit<ChaosTarget, 'nodes'>> & { readonly nodes?: readonly NodeEndpoint[] }
