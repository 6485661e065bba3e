// A cut network closes no socket, so the nodes must detect it. The test simulates it with a TCP proxy that stops forwarding.
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { afterEach, expect, test } from 'vitest'
import { startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { DEAD_AFTER_TICKS, PING_INTERVAL_MS } from '../keep-alive.ts'
import { skippablePings } from './liveness.ts'

class BreakableProxy {
  readonly #sockets = new Set<Socket>()
  readonly #server: Server
  readonly port: number
  cut = false
  bytes = 0

  private constructor(server: Server) {
    this.#server = server
    this.port = (server.address() as AddressInfo).port
  }

  static async to(host: string, port: number): Promise<BreakableProxy> {
    const server = createServer()
    await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
    const proxy = new BreakableProxy(server)
    server.on('connection', near => {
      const far = connect(port, host)
      for (const [from, to] of [
        [near, far],
        [far, near],
      ] as const) {
        proxy.#sockets.add(from)
        from.on('data', (data: Buffer) => {
          proxy.bytes += data.byteLength
          if (!proxy.cut) to.write(data)
        })
        from.on('error', () => undefined)
        from.on('close', () => {
          if (!proxy.cut) to.destroy()
        })
      }
    })
    return proxy
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy()
    this.#server.close()
  }
}

let stop: (() => unknown)[] = []
afterEach(async () => {
  await Promise.all(stop.map(end => end()))
  stop = []
})

async function start(index: number): Promise<TestNode> {
  const node = await startNode({ index })
  stop.push(() => node.stack.stop())
  return node
}

test('both ends measure the latency, detect a dead link and can reconnect', async () => {
  const a = await start(201)
  const b = await start(202)
  const [, , host, , port] = b.stack.addresses()[0]!.split('/')
  const proxy = await BreakableProxy.to(host!, Number(port))
  stop.push(() => proxy.close())
  await a.stack.connect({ id: b.stack.id, addresses: [`/ip4/127.0.0.1/tcp/${proxy.port}`] }, { timeoutMs: 3_000 })
  await until(
    () => [a, b].every(node => node.stack.peers()[0]?.latencyMs !== null && node.stack.peers().length === 1),
    () => [a.stack.peers(), b.stack.peers()],
  )

  proxy.cut = true
  const cutAt = Date.now()
  await until(
    () => a.disconnected.length === 1 && b.disconnected.length === 1,
    () => [a.disconnected, b.disconnected, proxy.bytes],
    (DEAD_AFTER_TICKS + 4) * PING_INTERVAL_MS,
  )
  // Silence is counted from the first whole tick without a byte.
  expect(Date.now() - cutAt).toBeGreaterThanOrEqual((DEAD_AFTER_TICKS - 1) * PING_INTERVAL_MS)
  expect([a.disconnected[0]!.reason, b.disconnected[0]!.reason]).toEqual(['dead link', 'dead link'])

  await a.stack.connect(b.address, { timeoutMs: 3_000 })
  await until(
    () => a.stack.mesh('block').length === 1 && b.stack.mesh('block').length === 1,
    () => [a.stack.mesh('block'), b.stack.mesh('block')],
  )
})

test('a new connection of a peer replaces the old one before that is detected as dead', async () => {
  const b = await start(212)
  const first = await start(211)
  await first.stack.connect(b.address, { timeoutMs: 3_000 })
  await until(
    () => b.stack.peers().length === 1,
    () => b.stack.peers(),
  )
  const second = await start(211) // The same identity: a node that was restarted, or one that has lost its connection.
  await second.stack.connect(b.address, { timeoutMs: 3_000 })
  await until(
    () => b.connected.length === 2 && first.stack.peers().length === 0,
    () => [b.connected, b.disconnected, first.disconnected],
  )
  expect(b.disconnected).toMatchObject([{ reason: 'replaced by a newer connection' }])
  expect(b.stack.peers()).toHaveLength(1)
  await until(
    () => second.stack.mesh('block').length === 1 && b.stack.mesh('block').length === 1,
    () => [second.stack.mesh('block'), b.stack.mesh('block')],
  )
})

test('pings are left out only while the round trip is steady', () => {
  expect(skippablePings(null, 80)).toBe(0)
  expect([60, 75, 90, 100].map(measuredMs => skippablePings(80, measuredMs))).toEqual([0, 3, 3, 0])
})
