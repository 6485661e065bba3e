import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { WIPE_FILE } from '../../api/control/wipe.ts'
import { certify, hashNetwork, nextBlock } from '../../test/fixtures/node/chain.ts'
import { blockHash, Chain, type SignedVote } from '../chain/index.ts'
import { Store } from '../store/store.ts'
import { markDamaged, wipeIfAsked } from '../store/wipe.ts'
import { Voter } from './voter.ts'

const { genesis, validators } = hashNetwork(2, 0, { checkpointInterval: 4 })
let directory: string
let store: Store
let chain: Chain
let votes: SignedVote[]
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trellis-voter-'))
  chain = new Chain(genesis)
  store = await Store.open(directory, chain.genesisHash)
  votes = []
})
afterEach(async () => {
  await store.close()
  await rm(directory, { recursive: true })
})

const open = (): Promise<Voter> => Voter.open(chain, validators[0]!, store, async vote => void votes.push(vote))
async function grow(voter: Voter, height: number): Promise<void> {
  while (chain.head.height < height) {
    expect(chain.insert(nextBlock(chain, validators)).kind).toBe('inserted')
    await voter.headMoved()
  }
}
const targets = (): number[] => votes.map(({ message }) => message.target.height)

test('votes on every checkpoint, and after a restart on the following ones', async () => {
  const voter = await open()
  await voter.join(0)
  await grow(voter, 9)
  expect(targets()).toEqual([4, 8])
  const again = await open()
  await grow(again, 13)
  expect(targets()).toEqual([4, 8, 12])
})

test('without its data it does not vote where it may have voted before', async () => {
  const voter = await open()
  // It syncs: the network is at height 9.
  await grow(voter, 9)
  expect(targets()).toEqual([])
  await voter.join(9)
  await grow(voter, 12)
  expect(targets()).toEqual([12])
})

test('does not vote up to the target of a vote that a peer has kept, also after a restart', async () => {
  const voter = await open()
  const message = { source: chain.justified, target: { height: 12, hash: 'ab'.repeat(32) } }
  voter.recall({ message, validator: validators[0]!.publicKey, signature: new Uint8Array(64) })
  expect((await open()).hasJoined).toBe(false)
  await voter.join(0)
  await grow(voter, 9)
  await grow(await open(), 18)
  expect(targets()).toEqual([16])
})

test.each([
  ['keeps its last vote when it deletes a damaged chain', () => markDamaged(directory), [4, 8, 12]],
  ['loses its last vote in a wipe', () => writeFile(join(directory, WIPE_FILE), ''), [4, 8, 4, 8, 12]],
])('%s', async (_, ask, expected) => {
  const voter = await open()
  await voter.join(0)
  await grow(voter, 9)
  await store.close()
  await ask()
  chain = new Chain(genesis)
  await wipeIfAsked(directory, chain.genesisHash)
  store = await Store.open(directory, chain.genesisHash)
  const again = await open()
  expect(again.hasJoined).toBe(false)
  await again.join(0)
  await grow(again, 13)
  expect(targets()).toEqual(expected)
})

test('syncs a vote to the disk before it sends it', async () => {
  const batch = vi.spyOn(ClassicLevel.prototype, 'batch')
  onTestFinished(() => batch.mockRestore())
  const written: unknown[] = []
  const voter = await Voter.open(chain, validators[0]!, store, async () => {
    written.push(batch.mock.lastCall, batch.mock.settledResults.at(-1)?.type)
  })
  await voter.join(0)
  await grow(voter, 4)
  expect(written).toEqual([
    [expect.arrayContaining([expect.objectContaining({ key: 's:last-vote' })]), { sync: true }],
    'fulfilled',
  ])
})

test('waits for more blocks after an orphaned vote, up to half an interval, and for fewer as finality advances', async () => {
  const votedAt: number[] = []
  const voter = await Voter.open(chain, validators[0]!, store, async () => void votedAt.push(chain.head.height))
  await voter.join(0)
  const orphan = async (checkpoint: number): Promise<void> => {
    await grow(voter, checkpoint + 2)
    const { hash, parent } = chain.mainAt(checkpoint)!
    for (let tip = parent, blocks = 0; chain.isMain(hash); blocks++) {
      expect(blocks).toBeLessThan(4)
      const block = nextBlock(chain, validators, { parent: tip, lateMs: 1 })
      chain.insert(block)
      tip = blockHash(block.header.message)
    }
  }
  for (const checkpoint of [4, 8]) await orphan(checkpoint)
  await grow(voter, 18)
  const checkpointAt = (height: number) => ({ height, hash: chain.mainAt(height)!.hash })
  for (const height of [16, 20]) {
    const link = { source: checkpointAt(height - 4), target: checkpointAt(height) }
    chain.addCertificate(certify(validators, chain.domain, link))
    await grow(voter, height + 6)
  }
  expect(votedAt).toEqual([4, 10, 14, 18, 21, 24])
})
