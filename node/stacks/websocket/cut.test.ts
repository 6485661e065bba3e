// A cut network closes no socket, so the nodes must detect it.
import { afterEach, expect, test } from 'vitest'
import { LinkRows } from '../../../runtime/links/link-rows.ts'
import { linkTransport } from '../../../runtime/links/transport.ts'
import { startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { DEAD_AFTER_TICKS, PING_INTERVAL_MS } from '../keep-alive.ts'

let nodes: TestNode[] = []
afterEach(async () => {
  await Promise.all(nodes.map(node => node.stack.stop()))
  nodes = []
})

async function start(index: number): Promise<{ node: TestNode; links: LinkRows }> {
  const links = new LinkRows({ ownHost: 'none' })
  const wrapTransport = linkTransport(links).wrap
  const node = await startNode({ index, kind: 'websocket', stack: { wrapTransport } })
  nodes.push(node)
  return { node, links }
}

test('both ends measure the latency, detect a cut, time out while it lasts, and reconnect after it', async () => {
  const a = await start(4_101)
  const b = await start(4_102)
  await a.node.stack.connect(b.node.address, { timeoutMs: 5_000 })
  await until(
    () => [a, b].every(({ node }) => node.stack.peers()[0]?.latencyMs),
    () => [a.node.stack.peers(), b.node.stack.peers()],
  )

  const cutAt = Date.now()
  for (const [{ links }, { node }] of [
    [a, b],
    [b, a],
  ] as const) {
    const peers = [{ name: 'other', peerId: node.stack.id, host: node.stack.addresses()[0]!.split('/')[2]! }]
    const classes = (['in', 'out'] as const).map(direction => ({ direction, link: { drop: true }, peers }))
    links.apply({ id: 'cut', endsAt: Date.now() + 60_000, classes })
  }
  await until(
    () => a.node.disconnected.length === 1 && b.node.disconnected.length === 1,
    () => [a.node.disconnected, b.node.disconnected],
    (DEAD_AFTER_TICKS + 6) * PING_INTERVAL_MS,
  )
  expect(Date.now() - cutAt).toBeGreaterThanOrEqual((DEAD_AFTER_TICKS - 1) * PING_INTERVAL_MS)
  for (const { node } of [a, b]) expect(node.disconnected[0]!.reason).toBe('dead link')
  await expect(a.node.stack.connect(b.node.address, { timeoutMs: 500 })).rejects.toMatchObject({ code: 'timeout' })

  for (const { links } of [a, b]) links.remove('cut')
  await a.node.stack.connect(b.node.address, { timeoutMs: 5_000 })
  await until(
    () => b.node.stack.peers().length === 1,
    () => b.node.stack.peers(),
  )
})

test('a new connection of a peer replaces the old one before that is detected as dead', async () => {
  const { node: b } = await start(4_112)
  const { node: first } = await start(4_111)
  await first.stack.connect(b.address, { timeoutMs: 5_000 })
  // The same identity: a node that was restarted, or one that has lost its connection.
  const { node: second } = await start(4_111)
  await second.stack.connect(b.address, { timeoutMs: 5_000 })
  await until(
    () => first.stack.peers().length === 0,
    () => [b.connected, b.disconnected, first.disconnected],
  )
  expect(b.disconnected).toMatchObject([{ reason: 'replaced by a newer connection' }])
  expect(b.stack.peers()).toHaveLength(1)
  expect(second.stack.peers()).toHaveLength(1)
})
