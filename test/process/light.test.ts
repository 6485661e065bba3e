// Light nodes in a network of real processes: they follow, and what they tell of accounts and transactions is proved.
// @module-tag full
import { readFile, writeFile } from 'node:fs/promises'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { NodeConfig } from '../../api/configs/node-config.ts'
import type { SentTransaction } from '../../api/workload/wallet.ts'
import { encodeBodiesRequest, encodeStatus, SYNC_PROTOCOL_VERSION } from '../../node/sync/messages.ts'
import { decodeAccountProof, decodeProofRequest, encodeAccountProof } from '../../node/sync/proofs.ts'
import { scrape } from '../support/metrics.ts'
import { describeStatuses, Network, until, untilAgreed } from '../support/network.ts'
import { Stranger } from '../support/stranger.ts'

const testnet = `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: light }
spec:
  network: { topology: { shape: full } }
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  groups:
    - { name: miner, role: miner, count: 2 }
    - { name: phone, role: light, count: 2 }
`

let network: Network
const urlOf = (node: string): string => network.node(node).client.endpoint.statusUrl

/** The answer of a node's read API, as text: equal answers are equal to the letter. */
async function answerOf(node: string, path: string): Promise<string> {
  const response = await fetch(`${urlOf(node)}${path}`, { signal: AbortSignal.timeout(20_000) })
  return `${response.status} ${await response.text()}`
}
const describeAll = async (): Promise<string> => describeStatuses(await network.statuses())

beforeAll(async () => {
  network = await Network.create(testnet)
  await network.start('miner-0', 'miner-1', 'phone-0')
  await untilAgreed(network, 6, 60_000)
})
afterAll(() => network?.stop())

it('follows head and finality, forwards a transaction, and answers like a full node', async () => {
  const phone = network.wallet('phone-0')
  const { address } = network.expanded.runAccounts[0]!
  const [sent] = await phone.send({ run: 'test', orders: [{ serial: 0, account: 0, cursor: '0' }], payloadBytes: 0 })
  const id = (sent as SentTransaction).id!
  const lookUp = async (id: string) => (await phone.query([{ kind: 'lookup', id }]))[0]
  await expect.poll(() => lookUp(id), { timeout: 30_000 }).toMatchObject({ found: 'block' })
  // No peer can prove that a transaction is in no block.
  expect(await lookUp('ab'.repeat(32))).toMatchObject({ outcome: 'unknown' })
  await until(
    'finality at the light node',
    30_000,
    async () => (await network.status('phone-0')).finalized.height > 0,
    100,
    describeAll,
  )
  for (const node of ['phone-0', 'miner-1'])
    await until(`its block is final at ${node}`, 60_000, async () =>
      (await answerOf(node, `/v1/transactions/${id}`)).includes('"finalized":true'),
    )
  const { block } = JSON.parse((await answerOf('phone-0', `/v1/transactions/${id}`)).slice(4)) as { block: string }
  const body = (answer: string) => JSON.parse(answer.slice(4)) as { transactions: string[]; stateRoot: string }
  const [ours, theirs] = await Promise.all(['phone-0', 'miner-1'].map(node => answerOf(node, `/v1/blocks/${block}`)))
  expect(body(ours!).transactions).toContain(id)
  expect({ ...body(ours!), finalized: null }).toEqual({ ...body(theirs!), finalized: null })
  const account = JSON.parse((await answerOf('phone-0', `/v1/accounts/${address}`)).slice(4)) as { nonce: number }
  expect(account.nonce).toBe(1)
  expect(await answerOf('phone-0', `/v1/accounts/${'ab'.repeat(32)}`)).toContain('404')
  expect(await answerOf('phone-0', `/v1/transactions/${'ab'.repeat(32)}`)).toContain('404')
  // Nobody asked it for bodies, or counted on it in a mesh.
  const read = await scrape(urlOf('phone-0'))
  expect(read('trellis_node_served_requests_total', { method: 'bodies' })).toBe(0)
  const miners = await network.statuses(['miner-0', 'miner-1'])
  expect(miners.map(({ mesh }) => mesh.block)).toEqual([1, 1])
})

it('keeps its height after kill -9', async () => {
  const { head } = await network.status('phone-0')
  await network.kill('phone-0')
  await network.start('phone-0')
  expect((await network.status('phone-0')).head.height).toBeGreaterThanOrEqual(head.height)
  await untilAgreed(network, head.height + 2, 30_000)
})

it('serves no bodies, drops a full peer that sends false proofs, and still answers correctly', async () => {
  const liar = await Stranger.start(network, 'miner-0', {
    number: 0,
    answer: async function* (method, bytes) {
      if (method !== 'proofs' || decodeProofRequest(bytes).kind !== 'account') return
      for (const frame of await liar.ask('proofs', bytes)) {
        const { siblings, leaf } = decodeAccountProof(frame)
        const account = { ...leaf!.account, balance: leaf!.account.balance + 1 }
        yield encodeAccountProof({ siblings, leaf: { ...leaf!, account } })
      }
    },
  })
  try {
    await liar.meet()
    const phone = network.node('phone-1')
    const config = JSON.parse(await readFile(phone.files[0]!, 'utf8')) as NodeConfig
    const peer = { name: 'liar', peerId: liar.stack.id, addresses: [...liar.stack.addresses()] }
    config.network.static.push(peer)
    await writeFile(phone.files[0]!, JSON.stringify(config))
    await network.start('phone-1')
    const met = (): boolean => liar.stack.peers().some(({ id }) => id === phone.peer.peerId)
    await until('the light node dials the liar', 30_000, met)
    const wanted = encodeBodiesRequest([(await network.status('phone-1')).head.hash])
    const bodies = liar.stack.request(phone.peer.peerId, 'bodies', wanted, { timeoutMs: 5_000 })
    await expect(Array.fromAsync(bodies)).rejects.toThrow('a light node has no bodies')

    // No transfer has touched it, so it has this balance at every head.
    const address = network.expanded.runAccounts[2]!.address
    const truth = JSON.parse((await answerOf('miner-0', `/v1/accounts/${address}`)).slice(4)) as { balance: number }
    await until(
      'the lie to be noticed',
      60_000,
      async () => {
        // It keeps up with the head, so that it is asked like the others.
        const { genesis, head, justified, finalized } = await network.status('phone-1')
        const claim = {
          protocolVersion: SYNC_PROTOCOL_VERSION,
          genesisHash: genesis,
          chainId: config.genesis.chainId,
          head: { hash: head.hash, height: head.height, work: BigInt(head.work) },
          justified,
          finalized,
          name: 'liar',
          capabilities: [],
        }
        const tell = liar.stack.request(phone.peer.peerId, 'status', encodeStatus(claim), { timeoutMs: 5_000 })
        await Array.fromAsync(tell).catch(() => undefined)
        const account = await answerOf('phone-1', `/v1/accounts/${address}`)
        // While the honest peers are late, it may ask its client to try again. It never passes on the lie.
        if (!account.startsWith('503')) expect(JSON.parse(account.slice(4))).toMatchObject({ balance: truth.balance })
        const read = await scrape(urlOf('phone-1'))
        return read('trellis_node_offences_total', { offence: 'sync-wrong-proof' }) > 0
      },
      50,
    )
    await until('the liar is dropped', 15_000, () => !met())
    await expect.poll(() => answerOf('phone-1', `/v1/accounts/${address}`)).toContain(`"balance":${truth.balance}`)
  } finally {
    await liar.stack.stop()
  }
})
