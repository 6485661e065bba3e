// What a node shows as final must survive a kill. A restore from the open store reads what a kill at that moment would leave.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Log } from '../../runtime/observe/log.ts'
import { createMetrics } from '../../runtime/observe/metrics.ts'
import { Observer } from '../../runtime/observe/observer.ts'
import { certify, ed25519Network, makeBlock } from '../../test/fixtures/node/chain.ts'
import { blockHash, Chain, encodeCertificate } from '../chain/index.ts'
import { Ledger } from '../ledger.ts'
import { LightLedger } from '../light/light-ledger.ts'
import type { NodeContext } from '../node-context.ts'
import { restoreHeaders } from '../store/restore.ts'
import { Store } from '../store/store.ts'
import { readHeader } from './block-view.ts'
import { FullView, type FullViewParts } from './full-view.ts'

const { genesis, validators } = await ed25519Network(1, 0, { checkpointInterval: 2 })

/** A node with four blocks and no peers, and the certificate that finalizes the second. */
async function setUp(role: string) {
  const directory = await mkdtemp(join(tmpdir(), 'trellis-final-'))
  const chain = new Chain(genesis)
  const store = await Store.open(directory, chain.genesisHash)
  const metrics = createMetrics({ testnet: 't', node: 'n', group: 'g' })
  onTestFinished(async () => {
    metrics.stop()
    await store.close()
    await rm(directory, { recursive: true })
  })
  const now = Date.now
  const observer = new Observer({ log: { debug() {}, info() {} } as unknown as Log, metrics, now })
  const config = { genesis, keys: {} }
  const context = { config, metrics, observer, now, clock: now, jumps: () => [] } as unknown as NodeContext
  const ledger = role === 'light' ? new LightLedger(context, chain, store) : await Ledger.open(context, chain, store)
  const maker = new Chain(genesis)
  while (chain.head.height < 4) {
    const block = makeBlock(maker, validators[0]!)
    maker.insert(block)
    const hash = blockHash(block.header.message)
    await (ledger instanceof Ledger
      ? ledger.importer.import(block, hash, 'self', 0)
      : ledger.importer.import(block.header, hash))
  }
  const at = (height: number) => ({ height, hash: chain.mainAt(height)!.hash })
  const certificate = encodeCertificate(certify(validators, chain.domain, { source: at(2), target: at(4) }))
  const network = { stack: { peers: () => [], mesh: () => [] }, syncer: { progress: {} }, peering: {} }
  const unused = {
    reorgs: now,
    partitionSuspected: now,
    lagMs: now,
    storeFailure: () => undefined,
    time: { jumps: [] },
  }
  const view = new FullView({ config, ledger, network, now, ...unused } as unknown as FullViewParts)
  let event = 0
  observer.events.subscribe(({ event: seen }) => {
    if (seen.kind === 'finalized') event = seen.height
  })
  const finalHeights = async () => ({
    status: view.status().finalized.height,
    event,
    block: (await readHeader(ledger, at(2).hash))!.view.finalized ? 2 : 0,
    restored: (await restoreHeaders(genesis, store)).finalized.height,
  })
  return { ledger, store, certificate, finalHeights }
}

test.each(['full', 'light'])('a %s node shows a block as final only when that is stored', async role => {
  const { ledger, store, certificate, finalHeights } = await setUp(role)
  let beforeWrite: unknown
  vi.spyOn(store, 'setSlot').mockImplementationOnce(async (...write) => {
    beforeWrite = await finalHeights()
    await store.setSlot(...write)
  })
  await ledger.addCertificate(certificate)
  expect(beforeWrite).toEqual({ status: 0, event: 0, block: 0, restored: 0 })
  expect(await finalHeights()).toEqual({ status: 2, event: 2, block: 2, restored: 2 })
})

test('a node does not show finality that it failed to store', async () => {
  const { ledger, store, certificate, finalHeights } = await setUp('full')
  vi.spyOn(store, 'setSlot').mockRejectedValueOnce(new Error('disk full'))
  await expect(ledger.addCertificate(certificate)).rejects.toThrow('disk full')
  expect(await finalHeights()).toEqual({ status: 0, event: 0, block: 0, restored: 0 })
})
