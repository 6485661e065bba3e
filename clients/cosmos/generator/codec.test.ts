import { GenericAuthorization, Grant } from 'cosmjs-types/cosmos/authz/v1beta1/authz'
import { CommissionRates } from 'cosmjs-types/cosmos/staking/v1beta1/staking'
import { expect, test } from 'vitest'
import { ProtoCodec } from './codec.ts'
import { ANY, DURATION, type ProtoField, TIMESTAMP } from './schema.ts'

const message = (name: string, typeName: string) => ({ name, kind: 'message' as const, typeName })
const seconds = [
  { name: 'seconds', kind: 'int64' },
  { name: 'nanos', kind: 'int32' },
] as const
const fieldsByType: Record<string, readonly Omit<ProtoField, 'number'>[]> = {
  [ANY]: [
    { name: 'type_url', kind: 'string' },
    { name: 'value', kind: 'bytes' },
  ],
  [TIMESTAMP]: seconds,
  [DURATION]: seconds,
  Grant: [message('authorization', ANY), message('expiration', TIMESTAMP)],
  Generic: [{ name: 'msg', kind: 'string' }],
  Outer: [message('inner', 'Generic')],
  Rates: [{ name: 'rate', kind: 'string', goType: 'cosmossdk.io/math.LegacyDec' }],
  Other: [
    { name: 'id', kind: 'uint64' },
    { name: 'sides', kind: 'enum', typeName: 'Side', isRepeated: true },
    { name: 'old_rate', kind: 'bytes', goType: 'github.com/cosmos/cosmos-sdk/types.Dec' },
    { name: 'data', kind: 'bytes' },
    message('period', DURATION),
  ],
}
const codec = new ProtoCodec({
  shapes: new Map(
    Object.entries(fieldsByType).map(([name, fields]) => [
      name,
      { name, signers: [], fields: fields.map((field, index) => ({ ...field, number: index + 1 })) },
    ]),
  ),
  enums: new Map([['Side', new Map([['BUY', 1]])]]),
  methods: new Map(),
})

test('writes what the generated code of the SDK reads', () => {
  const grant = { authorization: { '@type': 'Generic', msg: 'm' }, expiration: '1970-01-01T00:01:00.500Z' }
  expect(Grant.decode(codec.encode('Grant', grant))).toEqual({
    authorization: { typeUrl: '/Generic', value: GenericAuthorization.encode({ msg: 'm' }).finish() },
    expiration: { seconds: 60n, nanos: 500_000_000 },
  })
  expect(codec.decode('Grant', codec.encode('Grant', grant))).toEqual(grant)
  expect(CommissionRates.decode(codec.encode('Rates', { rate: 0.25 })).rate).toBe('250000000000000000')
})

test('keeps a nested message that is empty', () => {
  const bytes = codec.encode('Outer', { inner: {} })
  expect(bytes.toHex()).toBe('0a00')
  expect(codec.decode('Outer', bytes)).toEqual({ inner: {} })
})

test('packs repeated numbers', () => {
  expect(codec.encode('Other', { sides: ['BUY', 7] }).toHex()).toBe('12020107')
})

test('reads a text that is not valid UTF-8', () => {
  expect(codec.decode('Generic', Uint8Array.fromHex('0a01ff'))).toEqual({ msg: '\ufffd' })
})

test.each([
  [{}, { id: '0' }],
  [{ id: '18446744073709551615' }, { id: '18446744073709551615' }],
  [{ id: '1970-01-01T00:00:02.000Z in ns' }, { id: '2000000000' }],
  [{ sides: ['BUY', 7] }, { sides: ['BUY', '7'] }],
  [{ old_rate: '-0.5' }, { old_rate: '-0.5' }],
  [{ data: 'ab' }, { data: '0x6162' }],
  [{ period: '1.5s' }, { period: '1.5s' }],
  [{ data: '' }, { data: '0x' }],
])('reads %j back as %j', (written, read) => {
  expect(codec.decode('Other', codec.encode('Other', written))).toMatchObject(read)
})

test.each([
  [{ name: 1 }, 'Other has no field name: write one of id, sides'],
  [{ id: 'x' }, 'Other.id must be a whole number, and is "x"'],
  [{ sides: ['SELL'] }, 'Other.sides must be one of BUY'],
  [{ period: '1h' }, 'Other.period must be seconds such as 30s'],
])('refuses %j', (written, error) => {
  expect(() => codec.encode('Other', written)).toThrow(error)
})
