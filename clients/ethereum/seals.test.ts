import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { RLP } from 'micro-eth-signer/core/rlp.js'
import { describe, expect, test } from 'vitest'
import { developerAccounts } from './preset/ethereum.ts'
import { addressInKeyFile, isClique, readBftSeal, readCliqueSeal } from './seals.ts'

type Header = Record<string, string>
/** The first two blocks of real clients with one validator, whose address is from its key or its log. */
const recorded: Record<string, { validator: string; genesis: Header; first: Header }> = JSON.parse(
  readFileSync(new URL('../../test/fixtures/sealed-headers.json', import.meta.url), 'utf8'),
)
function chainOf(name: string) {
  const { validator, genesis, first } = recorded[name]!
  const logsBloom = `0x${'00'.repeat(256)}`
  return { validator, genesis: { ...genesis, logsBloom } as Header, first: { ...first, logsBloom } as Header }
}
const stranger = `0x${'12'.repeat(20)}`

describe.each([
  ['Polygon Edge with BLS keys', 'IBFT'],
  ['Polygon Edge with ECDSA keys', 'IBFT'],
  ['GoQuorum with IBFT', 'IBFT'],
  ['GoQuorum with QBFT', 'QBFT'],
])('a header of %s', (name, consensus) => {
  const { validator, genesis, first } = chainOf(name)

  test('names its producer and the validators', () => {
    expect(readBftSeal(first)).toEqual({ consensus, producer: validator, validators: [validator] })
    expect(readBftSeal(genesis)?.producer).toBeUndefined()
    expect(isClique(genesis, first)).toBe(false)
  })

  test('gives no other producer when its extra data are damaged', async () => {
    const extra = Uint8Array.fromHex(first.extraData!.slice(2))
    const damage = fc.record({ at: fc.nat(extra.length - 1), byte: fc.nat(255), cut: fc.nat(1) })
    await fc.assert(
      fc.property(damage, ({ at, byte, cut }) => {
        const extraData = `0x${(cut ? extra.subarray(0, at) : extra.with(at, byte)).toHex()}`
        expect([validator, undefined]).toContain(readBftSeal({ ...first, extraData })?.producer)
      }),
      { numRuns: 50 },
    )
  })
})

test.each(['Polygon Edge with BLS keys', 'Polygon Edge with ECDSA keys', 'GoQuorum with IBFT'])(
  'only the signature names the producer of %s',
  name => {
    const { validator, first } = chainOf(name)
    expect(first.miner).not.toBe(validator)
    const forged = readBftSeal({ ...first, gasUsed: '0x1', hash: `0x${'12'.repeat(32)}` })
    expect(forged).toEqual({ consensus: 'IBFT', producer: undefined, validators: [validator] })
  },
)

test('reads the list of IBFT 2.0, whose round has four bytes', () => {
  const { validator, first } = chainOf('GoQuorum with QBFT')
  const list = [new Uint8Array(32), [validator, stranger], null, new Uint8Array(4), []]
  expect(readBftSeal({ ...first, extraData: `0x${RLP.encode(list).toHex()}` })).toEqual({
    consensus: 'IBFT 2.0',
    producer: validator,
    validators: [validator, stranger],
  })
})

describe('Clique', () => {
  const { validator, genesis, first } = chainOf('GoQuorum with Clique')

  test('has its signers in the genesis, and its producer in the signature', () => {
    expect(isClique(genesis, first)).toBe(true)
    expect(readCliqueSeal(genesis)).toEqual({ consensus: 'Clique', producer: undefined, validators: [validator] })
    expect(readCliqueSeal(first)).toEqual({ consensus: 'Clique', producer: validator, validators: [] })
    expect(readBftSeal(first)).toBeUndefined()
  })

  test('is also read where a client shows the signer as the miner', () => {
    expect(readCliqueSeal({ ...first, miner: validator })?.producer).toBe(validator)
  })

  test('is not assumed of a chain with the same form that signs other bytes', () => {
    expect(isClique(genesis, { ...first, gasUsed: '0x1' })).toBe(false)
  })
})

test('takes an address or a private key from a file, and nothing else', () => {
  const { address, privateKey } = developerAccounts()[0]!
  const texts = [`${privateKey}\n`, privateKey.slice(2), address, `key: ${privateKey}`, '0'.repeat(64), '']
  const own = address.toLowerCase()
  expect(texts.map(addressInKeyFile)).toEqual([own, own, own, undefined, undefined, undefined])
})
