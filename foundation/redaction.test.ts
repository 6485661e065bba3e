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
