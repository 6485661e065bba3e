// Imports encoded headers and bodies in one process, through the chain, the verifier and the store, as sync feeds them.
// versus/import-cost.ts loads this file and stored-blocks.ts by their paths, also from an older commit.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { blockHash, Chain, decodeBody, decodeHeader } from '../../node/chain/index.ts'
import { Store } from '../../node/store/store.ts'
import { MAX_HEADERS_PER_ANSWER } from '../../node/sync/bounds.ts'
import { Importer } from '../../node/validation/importer.ts'
import { Verifier } from '../../node/validation/verifier.ts'
import type { PreparedChain } from '../support/prepared-chain.ts'
import { type Cost, type EncodedBlock, inFlight, timed } from './stored-blocks.ts'

export async function importAll({ expanded }: PreparedChain, encoded: readonly EncodedBlock[]): Promise<Cost> {
  const directory = await mkdtemp(join(tmpdir(), 'trellis-import-'))
  const chain = new Chain(expanded.genesis)
  const store = await Store.open(directory, chain.genesisHash)
  const verifier = new Verifier()
  const none = () => undefined
  const importer = new Importer({
    chain,
    store,
    verifier,
    now: Date.now,
    pooled: () => undefined,
    events: {
      onImported: none,
      onHead: none,
      onEquivocation: none,
      onUnknownParent: none,
      onBadOrphan: none,
      onFailure: none,
    },
  })
  const cost = await timed(async () => {
    for (let at = 0; at < encoded.length; at += MAX_HEADERS_PER_ANSWER) {
      const batch = encoded.slice(at, at + MAX_HEADERS_PER_ANSWER)
      const blocks = batch.map(({ header, body }) => ({ header: decodeHeader(header), body }))
      const headers = blocks.map(({ header }) => header)
      const checked = chain.checkHeaders(headers, Date.now())
      if (checked.kind !== 'ok' || !(await verifier.verify(checked.jobs))) throw new Error(`headers: ${checked.kind}`)
      await inFlight(blocks, async ({ header, body }) => {
        const block = { header, transactions: decodeBody(body) }
        const outcome = await importer.checkBodyAndImport(block, blockHash(header.message), 'sync:bench', Date.now())
        if (outcome.kind !== 'imported') throw new Error(JSON.stringify(outcome))
      })
    }
  })
  if (chain.head.height !== encoded.length) throw new Error(`imported ${chain.head.height} of ${encoded.length}`)
  await store.close()
  await rm(directory, { recursive: true })
  return cost
}
