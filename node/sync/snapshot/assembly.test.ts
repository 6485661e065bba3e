import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { endless } from '../../../test/fixtures/endless.ts'
import { certify, ed25519Network, hashNetwork, nextBlock } from '../../../test/fixtures/node/chain.ts'
import { Chain, DecodeError, encodeCertificate, encodeHeaders, type SignedHeader } from '../../chain/index.ts'
import { accountsOf, stateRoot } from '../../chain/state/accounts.ts'
import { MAX_CHUNK_ACCOUNTS, stateChunkAt } from '../../chain/state/state-chunks.ts'
import { areSigned } from '../../validation/signature.ts'
import { SnapshotAssembly, type SnapshotPart } from './assembly.ts'
import { decodeSnapshotRequest, encodeSnapshotRequest, encodeStateChunk } from './messages.ts'

const { accounts } = hashNetwork(0, 2.2 * MAX_CHUNK_ACCOUNTS).genesis
const { genesis, validators } = await ed25519Network(3, 0, { accounts })
const empty = new Chain(genesis)
const chain = new Chain(genesis)
while (chain.head.height < 12) chain.insert(nextBlock(chain, validators))
const checkpoint = chain.mainAt(4)!
const state = chain.stateAt(checkpoint.hash)!
const headers = [4, 3, 2, 1].map(height => chain.mainAt(height)!.header)

const newAssembly = () => new SnapshotAssembly(empty, async jobs => areSigned(jobs))
const certificate = (source: number, target: number, voters = validators, domain = chain.domain) =>
  encodeCertificate(certify(voters, domain, { source: chain.mainAt(source)!, target: chain.mainAt(target)! }))

function answerTo(part: SnapshotPart): Uint8Array {
  const request = decodeSnapshotRequest(encodeSnapshotRequest(part))
  if (request.kind === 'state') return encodeStateChunk(stateChunkAt(state, request.path)!)
  return request.kind === 'headers' ? encodeHeaders(headers) : certificate(4, 8)
}

test('refuses every part with a changed bit, and gives the state and work of the checkpoint from the true ones', async () => {
  const property = fc.property(endless(fc.noBias(fc.nat())), async numbers => {
    const draw = (below: number): number => numbers.next().value % below
    const assembly = newAssembly()
    const wanted: SnapshotPart[] = [{ kind: 'checkpoint' }]
    while (wanted.length > 0) {
      const part = wanted.splice(draw(wanted.length), 1)[0]!
      const lie = answerTo(part)
      lie[draw(lie.length)]! ^= 1 << draw(8)
      expect(
        await assembly.add(part, lie).catch(error => void expect(error).toBeInstanceOf(DecodeError)),
      ).toBeUndefined()
      wanted.push(...(await assembly.add(part, answerTo(part)))!.next)
    }
    const result = assembly.result()
    expect(result.records.map(({ hash }) => hash)).toEqual(result.hashes)
    expect(result.records.at(-1)).toMatchObject({ hash: checkpoint.hash, work: checkpoint.work })
    expect(stateRoot(result.state)).toEqual(stateRoot(state))
    expect([...accountsOf(result.state)]).toHaveLength(accounts.length)
  })
  await fc.assert(property, { numRuns: 4 })
}, 60_000)

test.each([
  ['less than the quorum', certificate(4, 8, validators.slice(0, 1))],
  ['one voter twice', certificate(4, 8, [validators[0]!, validators[0]!])],
  ['a link that only justifies', certificate(4, 12)],
  ['genesis as its source', certificate(0, 4)],
  ['votes of another testnet', certificate(4, 8, validators, new Uint8Array(32))],
])('refuses a certificate with %s', async (_, bytes) => {
  expect(await newAssembly().add({ kind: 'checkpoint' }, bytes)).toBeUndefined()
})

test.each<[string, SignedHeader[]]>([
  ['end early', headers.slice(0, 3)],
  ['begin at another block', headers.slice(1)],
  ['do not link', headers.with(2, headers[3]!)],
  ['have a false signature', headers.with(2, { ...headers[2]!, signature: headers[1]!.signature })],
])('refuses headers that %s', async (_, list) => {
  expect(await newAssembly().add({ kind: 'headers', block: checkpoint.hash }, encodeHeaders(list))).toBeUndefined()
})

test('refuses a chunk that omits an account', async () => {
  const part = { kind: 'state', block: checkpoint.hash, path: '01', root: state.left.right.root } as const
  const all = [...accountsOf(state.left.right)]
  const add = (some: typeof all) => newAssembly().add(part, encodeStateChunk({ kind: 'accounts', accounts: some }))
  expect(await add(all)).toEqual({ next: [] })
  expect(await add(all.slice(1))).toBeUndefined()
})
