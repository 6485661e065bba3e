import { expect, test } from 'vitest'
import { REDACTED, Redactor } from './redaction.ts'
import { replaceSecrets, secretsIn } from './secret-fields.ts'

const key = 'a1'.repeat(32)
const account = 'b2'.repeat(32)
const token = 'c3'.repeat(32)
const config = {
  name: 'miner-0',
  genesis: { validators: [{ key: 'd4'.repeat(32) }], accounts: [{ address: 'e5'.repeat(32) }] },
  keys: { network: key },
  adminToken: token,
  load: { rate: 5, accounts: [account] },
}

test('finds private keys, load accounts and tokens, and nothing public', () => {
  expect(secretsIn(config).sort()).toEqual([key, account, token])
})

test('redacts values and keeps the names of fields', () => {
  const { genesis } = config
  expect(replaceSecrets(config, () => REDACTED)).toEqual({
    name: 'miner-0',
    genesis,
    keys: { network: REDACTED },
    adminToken: REDACTED,
    load: { rate: 5, accounts: [REDACTED] },
  })
})

const json = JSON.stringify({ keys: { network: key } })
const base64 = Buffer.from(json).toString('base64')
test.each<[string, unknown, unknown]>([
  ['a Secret', { kind: 'Secret', data: { 'keys.json': base64 } }, { kind: 'Secret', data: { 'keys.json': REDACTED } }],
  ['a variable', { env: [{ name: 'API_TOKEN', value: 'x' }] }, { env: [{ name: 'API_TOKEN', value: REDACTED }] }],
  ['no other variable', { env: [{ name: 'LEVEL', value: 'x' }] }, { env: [{ name: 'LEVEL', value: 'x' }] }],
  ['a variable of a client', { env: { SIGNER_KEY: key, A: 'x' } }, { env: { SIGNER_KEY: REDACTED, A: 'x' } }],
  [
    'the values of secret options',
    ['node', '--private-key', 'x', '--rpc.password=y', '--pubkey', 'z', '--key', '{key}', '--no-key', '--port', '1'],
    [
      'node',
      '--private-key',
      REDACTED,
      `--rpc.password=${REDACTED}`,
      '--pubkey',
      'z',
      '--key',
      '{key}',
      '--no-key',
      '--port',
      '1',
    ],
  ],
  ['options in a line for a shell', ['-c', 'run --mnemonic "a b c" -v'], ['-c', `run --mnemonic "${REDACTED}" -v`]],
])('redacts %s', (_what, value, expected) => expect(replaceSecrets(value, () => REDACTED)).toEqual(expected))

test('finds the secrets in a JSON document of a Secret', () => {
  expect(secretsIn({ kind: 'Secret', data: { 'keys.json': base64 } })).toEqual([key, json, base64])
})

const redactor = new Redactor([key, token, 'a phrase with "blanks" in it', 'short', 'c0ffee'])
test.each<[string, string]>([
  [`key=${key}`, `key=${REDACTED}`],
  [`{"k":"0x${key}${token}!"}`, `{"k":"0x${REDACTED}${REDACTED}!"}`],
  [`hash ${'f'.repeat(64)}`, `hash ${'f'.repeat(64)}`],
  ['DB_PASSWORD=short', `DB_PASSWORD=${REDACTED}`],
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
    { env: { UPSTREAM: url } },
    { env: [{ name: 'UPSTREAMS', value: `${url},http://other` }] },
    { args: ['--fork-url', url, `--l1=${url}`] },
    { checks: [{ request: { url } }] },
    { run: { command: ['sh', '-c', `curl '${url}'; curl ${url}|wc`] } },
    { files: { 'a.toml': `upstream = "${url}"`, 'b.json': JSON.stringify({ url }), 'c.toml': { url } } },
  ]
  const written = placesOf(form.replace('KEY', secret))
  for (const place of written) expect(secretsIn(place)).toEqual([secret])
  expect(replaceSecrets(written, () => REDACTED)).toEqual(placesOf(form.replace('KEY', REDACTED)))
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
