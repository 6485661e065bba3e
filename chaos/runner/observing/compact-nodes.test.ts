// The compact forms against the real servers of a node: each must say what the plain form says.
import { hash } from 'node:crypto'
import { Registry } from 'prom-client'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import type { LinkRow } from '../../../api/control/link.ts'
import type { NodeEvent, NodeStatus } from '../../../api/observing/observation.ts'
import { listen, type RunningServer } from '../../../foundation/net/http-listener.ts'
import { startAdminServer } from '../../../runtime/http/admin.ts'
import { startPublicServer } from '../../../runtime/http/public.ts'
import type { NodeControl, NodeReader } from '../../../runtime/http/view.ts'
import { LinkRows } from '../../../runtime/links/link-rows.ts'
import { Events } from '../../../runtime/observe/events.ts'
import { SimulatedChain } from '../../../test/support/simulated-chain.ts'
import { NodeClient, type NodeEndpoint } from '../../target/node-client.ts'
import { CompactReaders, compactLinks } from './compact-nodes.ts'
import { collectEvents } from './event-collector.ts'

const options = { signal: new AbortController().signal }
const peers = Array.from({ length: 200 }, (_, at) => ({
  name: `v-${at}`,
  host: `10.0.0.${at}`,
  peerId: hash('sha256', `${at}`),
}))
const servers: RunningServer[] = []
afterEach(() => Promise.all(servers.splice(0).map(server => server.close())))

const chain = new SimulatedChain(1)
const statusNow = (): NodeStatus => ({
  ...chain.status('v-0', 'net', {}),
  validators: { fromHeight: 1, members: peers.map(({ peerId }) => ({ key: peerId, weight: 1 })) },
  consensus: { height: 5, round: 0, missing: peers.map(({ name }) => name) },
})

async function startNode(readers = new CompactReaders(), known = peers) {
  const links = new LinkRows({ ownHost: '127.0.0.1' })
  const events = new Events()
  const state = { status: statusNow(), bytes: 0, streams: 0 }
  const common = { host: '127.0.0.1', port: 0, onDefect: (error: unknown) => expect.fail(String(error)) }
  const peerIds = () => new Map(known.map(({ name, peerId }) => [name, peerId]))
  const admin = await startAdminServer({ ...common, control: { faults: links, peerIds } as unknown as NodeControl })
  const open = await startPublicServer({
    ...common,
    view: { status: () => state.status } as NodeReader,
    metrics: { registry: new Registry(), scrape: async () => '' },
    events: { events, startedAt: 1, onClients: count => Object.assign(state, { streams: count }) },
  })
  servers.push(admin, open)
  const sockets: { bytesRead: number; bytesWritten: number }[] = []
  for (const { listening } of [admin, open]) listening.on('connection', socket => sockets.push(socket))
  const total = () => sockets.reduce((sum, socket) => sum + socket.bytesRead + socket.bytesWritten, 0)
  const bytesOf = async (work: () => Promise<unknown>): Promise<number> => {
    const before = total()
    await work()
    return total() - before
  }
  const statusUrl = `http://127.0.0.1:${open.port}`
  const adminUrl = `http://127.0.0.1:${admin.port}`
  const endpoint: NodeEndpoint = { name: 'v-0', statusUrl, adminUrl, ...readers.forNode(() => statusUrl) }
  const store = compactLinks(endpoint)
  return { links, events, state, bytesOf, store, client: new NodeClient(endpoint) }
}

test('reads the same status in few bytes, and a long list from one node only', async () => {
  const readers = new CompactReaders()
  const a = await startNode(readers)
  const b = await startNode(readers)
  const reads = async ({ client, state }: typeof a) => {
    const { ageMs: _, ...status } = await client.status(options)
    expect(status).toEqual(state.status)
  }
  expect(await a.bytesOf(() => reads(a))).toBeGreaterThan(15_000)
  expect(await b.bytesOf(() => reads(b))).toBeLessThan(2_000)
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const onEvent = vi.fn()
  b.events.emit({ kind: 'timeout', reason: '' })
  void b.client.follow({ signal: stop.signal, history: true, onEvent })
  await expect.poll(() => onEvent).toHaveBeenCalled()
  await reads(b)
  b.state.status = { ...b.state.status, now: 7, lagMs: 3 }
  expect(await b.bytesOf(() => reads(b))).toBeLessThan(100)
  b.state.status = {
    ...statusNow(),
    consensus: { height: 5, round: 1, missing: peers.slice(1).map(({ name }) => name) },
  }
  await reads(b)
  await reads(a)
})

test('reads a node that knows only the plain status', async () => {
  const status = statusNow()
  const server = await listen((_, response) => response.end(JSON.stringify(status)), { host: '127.0.0.1', port: 0 })
  servers.push(server)
  const statusUrl = `http://127.0.0.1:${server.port}`
  const client = new NodeClient({
    name: 'v-0',
    statusUrl,
    adminUrl: '',
    ...new CompactReaders().forNode(() => statusUrl),
  })
  expect(await client.status(options)).toEqual(status)
})

test('collects the same events from a packed stream', async () => {
  const { client, events, state } = await startNode()
  const got = [] as NodeEvent[]
  const stop = new AbortController()
  const sink = { event: (_: string, event: NodeEvent) => void got.push(event), gap: () => expect.fail('a gap') }
  const collecting = collectEvents(client, sink, { signal: stop.signal, history: false, now: Date.now })
  await expect.poll(() => state.streams).toBe(1)
  for (const [height, { peerId }] of peers.entries())
    events.emit({ kind: 'head', hash: peerId, height, producer: '🌿'.repeat(height), work: '1' })
  await expect.poll(() => got).toEqual(events.after(0).map(({ event }) => event))
  stop.abort()
  await collecting
})

const rowUntil = (ms: number, classes: LinkRow['classes']): LinkRow => ({ id: 'cut', endsAt: Date.now() + ms, classes })
const cutFrom = (some: typeof peers) => [{ direction: 'out', link: { drop: true }, peers: some }] as const

test('packs a row, renews it without its content, and sends it again when it was lost or has changed', async () => {
  const { store, links, bytesOf } = await startNode()
  const isCut = (remote: { host: string; peerId?: string }) => links.effect(remote, 'out').link.drop
  const classes = cutFrom(peers.slice(1))
  expect(await bytesOf(() => store.put(rowUntil(10_000, classes), options))).toBeLessThan(2_500)
  expect([{ host: '10.0.0.7' }, { ...peers[7]!, host: '' }, peers[0]!].map(isCut)).toEqual([true, true, false])
  const renewed = rowUntil(20_000, classes)
  expect(await bytesOf(() => store.put(renewed, options))).toBeLessThan(500)
  expect(links.find('cut')?.endsAt).toBe(renewed.endsAt)
  links.remove('cut')
  await store.put(renewed, options)
  expect(isCut(peers[7]!)).toBe(true)
  await store.put(rowUntil(20_000, cutFrom(peers.slice(8))), options)
  expect(isCut(peers[7]!)).toBe(false)
  links.effect(peers[9]!, 'out').entries[0]!.counts.heldBytes = 5
  expect((await store.end('cut', options))?.links).toMatchObject([{ peer: 'v-9', heldBytes: 5 }])
})

test('sends the whole row to a node that does not know all its peers', async () => {
  const { store, links } = await startNode(undefined, peers.slice(0, -1))
  await store.put(rowUntil(10_000, cutFrom(peers)), options)
  expect(links.effect({ ...peers.at(-1)!, host: '' }, 'out').link.drop).toBe(true)
  links.stop()
})
