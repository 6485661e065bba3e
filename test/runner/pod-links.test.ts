// @module-tag full

import { afterEach, expect, test } from 'vitest'
import type { LinkRow } from '../../api/control/link.ts'
import type { NodeStore } from '../../chaos/target/node.ts'
import { type NodeHosts, podLinks } from '../../operator/runner/pods/pod-links.ts'
import { until } from '../cluster/until.ts'

const closed: AbortController[] = []
afterEach(() => {
  for (const controller of closed.splice(0)) controller.abort()
})

/** Three nodes whose addresses change, with the rows that each has received. */
class Place implements NodeHosts {
  readonly hosts = new Map([
    ['a', '10.0.0.1'],
    ['b', '10.0.0.2'],
    ['c', '10.0.0.3'],
  ])
  /** By `node/id`: the hosts that the row in force names. */
  readonly rows = new Map<string, string[]>()
  readonly calls: string[] = []
  /** Nodes that do not answer. */
  readonly deaf = new Set<string>()
  readonly #listeners: ((node: string) => void)[] = []

  hostOf(node: string): string {
    return this.hosts.get(node) ?? ''
  }
  onChange(listener: (node: string) => void): void {
    this.#listeners.push(listener)
  }
  moves(node: string, host: string): void {
    this.hosts.set(node, host)
    for (const listener of this.#listeners) listener(node)
  }
  async put(node: string, { id, classes }: LinkRow): Promise<void> {
    this.calls.push(`put ${node}`)
    if (this.deaf.has(node)) throw new Error(`${node} does not answer`)
    this.rows.set(
      `${node}/${id}`,
      classes.flatMap(({ peers }) => peers.map(({ host }) => host)),
    )
  }
  async end(node: string, id: string): Promise<undefined> {
    this.calls.push(`end ${node}`)
    this.rows.delete(`${node}/${id}`)
  }
  storeOf(node: string): NodeStore<LinkRow> {
    return { put: row => this.put(node, row), end: id => this.end(node, id), inForce: async () => [] }
  }
}

const row = (peer: string, endsAt = Date.now() + 60_000): LinkRow => ({
  id: 'x.cut',
  endsAt,
  classes: [{ direction: 'out', link: { drop: true }, peers: [{ name: peer, host: 'stale', peerId: `id-${peer}` }] }],
})

function cover() {
  const place = new Place()
  const controller = new AbortController()
  closed.push(controller)
  const linksOf = podLinks(place, controller.signal)
  const at = (node: string) => linksOf(node, place.storeOf(node))
  return { place, links: { a: at('a'), b: at('b'), c: at('c') }, signal: controller.signal }
}
const soon = (place: Place, what: string, condition: () => boolean) =>
  until(
    what,
    { withinMs: 2_000, everyMs: 5, describe: () => JSON.stringify([...place.rows, ...place.calls]) },
    condition,
  )

test('uses the current addresses of peers instead of those in the row', async () => {
  const { place, links, signal } = cover()
  await links.a.put(row('b'), { signal })
  expect(place.rows.get('a/x.cut')).toEqual(['10.0.0.2'])
})

test('updates the rows of other nodes when a pod gets a new address, and sends the pod its own row', async () => {
  const { place, links, signal } = cover()
  await links.a.put(row('b'), { signal })
  await links.b.put(row('a'), { signal })
  await links.c.put(row('a'), { signal })
  const before = place.calls.length
  place.deaf.add('b')
  place.rows.delete('b/x.cut')
  place.moves('b', '10.0.0.22')
  await soon(place, 'a names it anew', () => place.rows.get('a/x.cut')?.[0] === '10.0.0.22')
  place.deaf.delete('b')
  await soon(place, 'b has its row', () => place.rows.get('b/x.cut')?.[0] === '10.0.0.1')
  expect(place.calls.slice(before)).not.toContain('put c')
})

test('does not send ended or expired rows again', async () => {
  const { place, links, signal } = cover()
  await links.a.put(row('b'), { signal })
  await links.c.put(row('b', Date.now() - 1), { signal })
  place.deaf.add('a')
  place.moves('b', '10.0.0.22')
  await links.a.end('x.cut', { signal })
  place.deaf.delete('a')
  const after = place.calls.length
  place.moves('b', '10.0.0.23')
  // Rows of one node are sent in order: these come after all that the change has caused.
  await links.b.put(row('a'), { signal })
  await links.a.put(row('c'), { signal })
  expect(place.calls.slice(after)).toEqual(['put b', 'put a'])
  expect(place.rows.get('a/x.cut')).toEqual(['10.0.0.3'])
})

test('sends the newest row again', async () => {
  const { place, links, signal } = cover()
  await links.a.put(row('b'), { signal })
  await links.a.put(row('c'), { signal })
  place.moves('c', '10.0.0.33')
  await soon(place, 'a names c anew', () => place.rows.get('a/x.cut')?.[0] === '10.0.0.33')
})
