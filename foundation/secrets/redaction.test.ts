import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { REDACTED, Redactor, redactError } from './redaction.ts'
import { replaceSecrets, secretFieldsOf } from './secret-fields.ts'

const key = '11aa22bb33cc44dd55ee66ff7700881929a8b7c6d5e4f30211aa22bb33cc44d9'
const token = 'c3'.repeat(32)
const mnemonic = 'legal winner thank year wave sausage worth useful legal winner thank yellow'
const isSettings = (path: string) => path.startsWith('config')
const secretsIn = (document: unknown) => secretFieldsOf(document, isSettings)

const redactor = new Redactor([key, token, 'a phrase with "blanks" in it', 'short', 'c0ffee', 'swordfish', mnemonic])
test.each<[string, string]>([
  [`key=${key}`, `key=${REDACTED}`],
  [`{"k":"0x${key}${token}!"}`, `{"k":"0x${REDACTED}${REDACTED}!"}`],
  [`hash ${'f'.repeat(64)}`, `hash ${'f'.repeat(64)}`],
  ['swordfish and swordfishes', `${REDACTED} and swordfishes`],
  [`cut at ${key.slice(0, 20)}…${key.slice(-17)}`, `cut at ${REDACTED}…${REDACTED}`],
  [`${mnemonic.slice(0, 40)}…`, `${REDACTED}…`],
  [`hash ${key.slice(0, 8)}`, `hash ${key.slice(0, 8)}`],
  ['c0ffee in 12c0ffee34', `${REDACTED} in 12c0ffee34`],
  [key.toUpperCase(), REDACTED],
  [Buffer.from(key, 'hex').toString('base64'), REDACTED],
  ['redis://:unknown@db', `redis://:${REDACTED}@db`],
  ['short words stay', 'short words stay'],
  ['says a phrase with \\"blanks\\" in it', `says ${REDACTED}`],
  ['authorization: Bearer abcdefgh.ijkl', `authorization: Bearer ${REDACTED}`],
  ['wrote __cookie__:5e1f07', `wrote __cookie__:${REDACTED}`],
  ['the bearer of news', 'the bearer of news'],
  ['basic validation failed', 'basic validation failed'],
  ['Basic dXNlcjpwYXNz', `Basic ${REDACTED}`],
  ['-----BEGIN EC PRIVATE KEY-----\nxyz\n-----END EC PRIVATE KEY-----\nrest', `${REDACTED}\nrest`],
  ['-----BEGIN PRIVATE KEY-----\ncut', REDACTED],
])('text %j', (text, expected) => expect(redactor.text(text)).toBe(expected))

test.each([
  ['JSON of Go', 'Tr0ub&<dör>', 'Tr0ub\\u0026\\u003cdör\\u003e'],
  ['JSON of Python', 'Tr0ub&<dör>', 'Tr0ub&<d\\u00f6r>'],
  ['bytes of Go', key, Buffer.from(key, 'hex').join(' ')],
  ['bytes of Rust', key, Buffer.from(key, 'hex').join(', ')],
])('a secret is found in the %s', (_, secret, printed) => {
  expect(new Redactor([secret]).text(`[${printed}]`)).toBe(`[${REDACTED}]`)
})

test('no known secret is left, however many there are and whatever they share', async () => {
  const secret = fc.stringMatching(/^(shared-start-)?[!-~]{2}[#%&][!-~]{3,40}$/).filter(it => !REDACTED.includes(it))
  await fc.assert(
    fc.property(fc.array(secret, { minLength: 1, maxLength: 40 }), fc.string(), (secrets, between) => {
      const left = new Redactor(secrets).text(secrets.join(between))
      for (const each of secrets) expect(left).not.toContain(each)
    }),
    { numRuns: 50 },
  )
})

test('a key with many zeros leaves the zeros of a hash', () => {
  const hash = `${'0'.repeat(24)}${'9f2c4e7a'.repeat(5)}`
  expect(new Redactor([`${'0'.repeat(62)}1f`]).text(hash)).toBe(hash)
})

test('an error loses its secrets, also in its lines and its cause', () => {
  const error = Object.assign(new Error(`bad ${key}`, { cause: new Error(key) }), { detail: [key], code: 7 })
  redactError(error, text => redactor.text(text))
  expect(error).toMatchObject({ message: `bad ${REDACTED}`, detail: [REDACTED], code: 7, cause: { message: REDACTED } })
  expect(error.stack).not.toContain(key)
})

const hex = '9f2c4e7a1b3d5f60718293a4b5c6d7e8'
const urlsWithKeys = [
  ['https://rpc.example/v3/KEY', hex],
  ['wss://rpc.example/ws/v2/KEY', 'xQ_hTzLwPbn-RkVsYdGcA'],
  ['https://a-b.rpc.example/KEY/ext/bc/C/rpc', `${hex}01234567`],
  ['http://127.0.0.1:8545/eth/KEY?batch=1', hex.repeat(2)],
  ['https://rpc.example/KEY', '0b9d6c1e-52f7-4a38-9e41-7c2a8f3d5b60'],
  ['https://rpc.example/rpc?network=main&project=KEY', 'Zk4Tq9Lm2Xw7Rb5N'],
  ['https://KEY@rpc.example/', hex],
  ['https://KEY.rpc.example/', hex],
  ['https://eth.KEY.rpc.example/', hex],
  ['wss://me@eth.main.KEY.example:8546', '0b9d6c1e-52f7-4a38-9e41-7c2a8f3d5b60'],
  ['https://rpc.example/eth?key=KEY&batch=1', 'abc123'],
  ['https://203.0.113.7/?key=KEY&batch=1', 'abc123'],
  ['https://rpc.example/eth?key=KEY&batch=1', 'Ab3d/E9f'],
  ['http://127.0.0.1:8545/?chain=1&key=KEY&batch=1', 'Zk4Tq9Lm'],
  ['https://rpc.example/v2/KEY', `live.${hex}`],
  ['https://rpc.example/KEY/eth', `eyJhbGciOiJub25lIn0.${'eyJzdWIiOiIxIn0'.repeat(40)}.Zk4Tq9Lm2Xw7Rb5N`],
  ['https://rpc.example/team7:KEY/eth', hex],
  ['https://rpc.example/eth-validator/KEY', hex],
  ['https://rpc.example/v3/KEY', `0x${hex}`],
  ['https://proxy.example/?to=KEY', encodeURIComponent(`https://rpc.example/v3/${hex}`)],
  ['rpc.example/v3/KEY', hex],
  ['$UPSTREAM/v2/KEY', hex],
] as const

test('finds a short key in a path that continues the URL of a provider', () => {
  expect(secretsIn({ request: { url: 'https://rpc.example', get: '/eth?key=abc123' } })).toContain('abc123')
})

test.each(urlsWithKeys)('finds the key in %s, wherever that URL is written', (form, secret) => {
  const placesOf = (url: string) => [
    { args: ['--fork-url', url, `--l1=${url}`] },
    { checks: [{ request: { url } }] },
    { run: { command: ['sh', '-c', `curl '${url}'; curl ${url}|wc`] } },
    { files: { config: `upstream = "${url}"`, 'config.json': JSON.stringify({ url }), 'config.toml': { url } } },
  ]
  const written = placesOf(form.replace('KEY', secret))
  for (const place of written) expect(secretsIn(place)).toEqual([secret])
  expect(replaceSecrets(written, isSettings, () => REDACTED)).toEqual(placesOf(form.replace('KEY', REDACTED)))
})

test.each(urlsWithKeys)('redacts the key in %s from a log, although no file has it', (form, secret) => {
  const line = `cannot dial ${form}: refused (${form}), tried ${form}.`
  expect(new Redactor().text(line.replaceAll('KEY', secret))).toBe(line.replaceAll('KEY', REDACTED))
})

test('finds the key in the path of a request to a URL', () => {
  expect(secretsIn({ request: { url: 'https://rpc.example', post: `/v3/${hex}` } })).toEqual([hex])
})

test.each([
  `http://a/eth/v2/beacon/states/0x${key}/finality_checkpoints`,
  `http://a/cosmos/tx/v1beta1/txs/${key}`,
  `http://a/block_by_hash?hash=${key}&include_transactions=true`,
  `http://a/delegations/cosmos1${'qpzry9x8gf'.repeat(4)}`,
  'http://a/api/getTransactionByBlockNumber/arbitrum-sepolia-2',
  'http://quickstart-validators-12:8545/ http://quickstart-validators-12.team.svc/',
  'http://a/get?key=color&key=0x1f&key=123456&key=users/bob',
  'https://rpc.example/get?key=entry{index}',
  'http://a/?method=engine_forkchoiceUpdatedV3',
  'http://a/abci_query?path=%22%2Fcosmos.bank.v1beta1.Query%2FAllBalances%22',
  'http://a/query?query=process_resident_memory_bytes%7Bjob%7D',
  `https://registry.example/v2/node/manifests/sha256:${key}`,
  'https://example.org/builds/client-linux-amd64-f3c696fa.tar.gz',
  `enode://${key}@a:30303 tcp://${hex}@b:26656`,
])('keeps %s, which has no key', url => {
  expect(secretsIn({ url })).toEqual([])
  expect(new Redactor().text(url)).toBe(url)
})
