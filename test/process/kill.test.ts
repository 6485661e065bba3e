// Nodes under load that are killed: one at a time at random moments, and all at once. The tests share the testnet.
// @module-tag full

import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { NodeEvent, NodeStatus } from '../../api/observing/observation.ts'
import { collectEvents } from '../../chaos/runner/observing/event-collector.ts'
import { seededRng } from '../../foundation/math/random.ts'
import { agree, describeStatuses, Network, until, untilAgreed } from '../support/network.ts'

const testnet = `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: kills }
spec:
  network: { stack: websocket, topology: { shape: full } }
  chain: { blockInterval: 400ms, finality: { checkpointInterval: 4 } }
  load: { rate: 10, payload: 64B, accounts: 8 }
  groups:
    - { name: miner, role: miner, count: 2 }
    - { name: load, role: load }
`
const kills = 6
const transfers = 6
const seed = process.env.TRELLIS_SEED ?? 'kills'
/** A stop that is asked for must be over by then. */
const stopWithinMs = 5_000
const ended = new AbortController()
const call = () => ({ signal: AbortSignal.timeout(20_000), timeoutMs: 10_000 })

let network: Network
beforeAll(async () => {
  network = await Network.create(testnet)
  await network.start()
  await untilAgreed(network, 4, 30_000)
})
afterAll(async () => {
  ended.abort()
  await network?.stop()
})

/** Blocks that nodes reported before they were killed. */
class Acknowledged {
  readonly #all = new Map<string, Set<string>>()
  readonly #unchecked = new Map<string, Set<string>>()
  readonly equivocations: string[] = []

  note(node: string, hash: string): void {
    const all = this.#all.getOrInsertComputed(node, () => new Set())
    if (all.has(hash)) return
    all.add(hash)
    this.#unchecked.getOrInsertComputed(node, () => new Set()).add(hash)
  }

  event(node: string, event: NodeEvent): void {
    if (event.kind === 'block' || event.kind === 'head') this.note(node, event.hash)
    if (event.kind === 'equivocation') this.equivocations.push(`${node}: ${JSON.stringify(event)}`)
  }

  /** Blocks that the node has reported since the last call. */
  take(node: string): string[] {
    const hashes = [...(this.#unchecked.get(node) ?? [])]
    this.#unchecked.delete(node)
    return hashes
  }

  all(node: string): string[] {
    return [...(this.#all.get(node) ?? [])]
  }
}

async function missing(name: string, hashes: readonly string[]): Promise<string[]> {
  const base = network.node(name).client.endpoint.statusUrl
  const lost: string[] = []
  for (const hash of hashes) {
    const response = await fetch(`${base}/v1/blocks/${hash}`, { signal: AbortSignal.timeout(10_000) })
    await response.body?.cancel()
    if (response.status !== 200) lost.push(`${name} ${hash}: ${response.status}`)
  }
  return lost
}

it(`${kills} kills at random moments lose nothing that was acknowledged (seed ${seed})`, async () => {
  const names = network.nodes.map(({ name }) => name)
  const acknowledged = new Acknowledged()
  const sink = { event: acknowledged.event.bind(acknowledged), gap: () => undefined }
  const collecting = network.nodes.map(({ client }) =>
    collectEvents(client, sink, { signal: ended.signal, history: true, now: Date.now }),
  )

  const lost: string[] = []
  let left = kills
  let submitted = 0
  /** To a node that is up; a node that is killed before it spread the transaction loses it, so it is sent again later. */
  const submit = (account: number, name: string) =>
    network.wallet(name).send({ run: 'test', orders: [{ serial: 0, account, cursor: '0' }], payloadBytes: 0 })

  const rng = seededRng(seed)
  while (left > 0) {
    left--
    const name = names[Math.floor(rng() * names.length)]!
    await delay(rng() * 400)
    if (submitted < transfers) await submit(submitted++, name)
    const status = await network.status(name)
    acknowledged.note(name, status.head.hash)
    await network.kill(name)
    await network.launch(name)
    // Some die again while they start.
    if (left > 0 && rng() < 0.25) {
      left--
      await delay(rng() * 800)
      await network.kill(name)
      await network.launch(name)
    }
    await network.ready(name)
    lost.push(...(await missing(name, acknowledged.take(name))))
  }
  expect(lost).toEqual([])
  expect(network.running()).toEqual(names)

  const tip = Math.max(...(await network.statuses()).map(({ head }) => head.height))
  await untilAgreed(network, tip + 2, 40_000)
  await until(
    'finality goes on',
    40_000,
    async () => (await network.statuses()).every(({ finalized }) => finalized.height >= tip),
    100,
    async () => describeStatuses(await network.statuses()),
  )
  let open: number[] = []
  await until(
    'every submitted transaction is included, in the same block everywhere',
    40_000,
    async () => {
      open = []
      for (let index = 0; index < submitted; index++) {
        // A node that has it already ignores it.
        await submit(index, names[index % names.length]!)
        const nonces = await Promise.all(names.map(name => network.wallet(name).cursors([index])))
        if (nonces.some(([nonce]) => nonce !== '1')) open.push(index)
      }
      return open.length === 0
    },
    250,
    () => `not included: ${open.join(', ')}`,
  )
  await expect.poll(async () => agree(await network.statuses()), { timeout: 60_000 }).toBe(true)

  for (const name of names) lost.push(...(await missing(name, acknowledged.all(name))))
  expect(lost).toEqual([])
  expect(acknowledged.equivocations).toEqual([])
  ended.abort()
  await Promise.all(collecting)
})

it.each(['SIGKILL', 'SIGTERM'] as const)('after %s to all nodes they continue the same chain', async signal => {
  const [{ finalized }] = (await network.statuses()) as [NodeStatus]
  const started = performance.now()
  await Promise.all(network.running().map(name => network.kill(name, signal)))
  if (signal === 'SIGTERM') {
    expect(performance.now() - started).toBeLessThan(stopWithinMs)
    for (const { name, process } of network.nodes) {
      expect([process?.exitCode, process?.signalCode], name).toEqual([0, null])
      const log = await network.log(name)
      const lines = log.slice(log.lastIndexOf('"starting"')).trim().split('\n')
      expect(lines.filter(line => line.includes('"level":"error"'))).toEqual([])
      // The last thing a node says is that all it had open is closed.
      expect(JSON.parse(lines.at(-1)!)).toMatchObject({ msg: 'stopped' })
    }
  }
  await network.start()
  const tip = Math.max(...(await network.statuses()).map(({ head }) => head.height))
  expect(tip).toBeGreaterThanOrEqual(finalized.height)
  const isFinal = async () => (await network.statuses()).every(status => status.finalized.height > tip)
  await until('finality goes on', 40_000, isFinal, 100, async () => describeStatuses(await network.statuses()))
  for (const { name, client } of network.nodes)
    expect(await client.block(finalized.height, call()), name).toMatchObject(finalized)
})
