import { status } from '@grpc/grpc-js'
import { expect, test } from 'vitest'
import { hashNetwork, nextBlock } from '../../../../test/fixtures/node/chain.ts'
import { emptyView } from '../../../../test/fixtures/node/stacks.ts'
import { Chain } from '../../../chain/index.ts'
import type { ChunkOptions } from '../protocol/services.ts'
import { DagServer } from './dag-server.ts'

test('a node that started from a snapshot offers no block up to its base, and refuses without seeming to lie', async () => {
  const { genesis, validators } = hashNetwork(1, 1)
  const chain = new Chain(genesis)
  while (chain.head.height < 6) chain.insert(nextBlock(chain, validators))
  const server = new DagServer(
    { ...emptyView, header: hash => chain.get(hash)?.header, base: () => 4 },
    chain.genesisHash,
    () => false,
  )
  const ancestors = (hash: string) =>
    server.ancestors({ targetBlockHashes: [Buffer.from(hash, 'hex')], knownBlockHashes: [], maxDepth: 10 })
  expect(await Array.fromAsync(ancestors(chain.head.hash))).toHaveLength(2)
  const { hash } = chain.mainAt(4)!
  for (const answer of [
    ancestors(hash),
    server.range({ startRank: 4, endRank: 6 }),
    server.block(hash, false, {} as ChunkOptions),
  ])
    await expect(answer.next()).rejects.toMatchObject({ status: status.OUT_OF_RANGE })
})
