import { expect, test } from 'vitest'
import { REDACTED, Redactor } from './redaction.ts'
import { replaceSecrets, secretsIn } from './secret-fields.ts'

const key = '11aa22bb33cc44dd55ee66ff7700881929a8b7c6d5e4f30211aa22bb33cc44d9'
const isSettings = (path: string) => path === 'genesis.json'
const redacted = (document: unknown) => replaceSecrets(document, isSettings, () => REDACTED)

// In each case, <<...>> marks what is secret.
test.each<object>([
  { keys: { network: `<<${key}>>` }, adminToken: '<<x>>', load: { accounts: [`<<${key}>>`] }, validators: [{ key }] },
  { accounts: [{ address: key, privateKey: '<<abc>>' }] },
  {
    env: {
      COLOUR: `<<${key}>>`,
      PASSWORD: '{password}',
      LEVEL: 'info',
      DB_PASSWORD: '<<swordfish>>',
      PHRASE: { fromEnv: 'A_LONG_NAME_OF_1' },
    },
  },
  { env: [{ name: 'COLOUR', value: '<<Zk4Tq9Lm>>' }] },
  { headers: { 'X-Team': '<<Zk4Tq9Lm>>', Accept: 'application/json' } },
  { files: { notes: '<<abc>>', 'a.toml': { db: { login: '<<abc>>', port: 1, wait: '5s', at: '{host}' } } } },
  {
    files: {
      'genesis.json': `{ "hash": "${key}" }`,
      'a.mjs': `send('${key}')`,
      phrase: '{TRELLIS_ACCOUNT_0_MNEMONIC}',
    },
  },
  { compose: { files: ['compose.yaml'] } },
  {
    scripts: [
      { path: './a.key', text: `<<${key}>>` },
      { path: './run', text: `#!/bin/sh\n${key}` },
    ],
  },
  { args: ['--private-key', '<<x>>', '--rpc.password=<<y z>>', '--nodekeyhex', `<<${key}>>`, '--pubkey', key] },
  {
    args: [
      '--key',
      '{key}',
      '--no-key',
      '--port',
      '1',
      '--key',
      './key',
      '--jwt-secret=data/jwt.hex',
      '--key',
      'alice',
    ],
  },
  { args: ['--keyring-backend', 'test', '--peers=tcp://a:26656,ab12@b:26656', '-u', '10:10', '--genesis-hash', key] },
  {
    args: [
      '-u',
      'app:<<made+up>>',
      '--db=mysql://app:<<made+up>>@db',
      'https://rpc/?chain=1&apikey=<<made+up!42>>&v=2',
    ],
  },
  { command: ['sh', '-c', `DB_PASS='<<a b>>' run --mnemonic "<<a b c>>" -v; curl -H "X-Api-Key: <<made+up>>" x`] },
  { command: ['sh', '-c', 'run --password "$PASSWORD" --key="0x{key}" http://user:{password}@{host}'] },
  { request: { body: { apiKey: '<<abc>>', token: 'uatom', key: 'color' } } },
  { select: { seed: 'the-same-nodes-as-before' }, topologyKey: 'a.io/zone' },
  {
    nodes: [
      { url: 'https://me:<<pw>>@<<k3x9q2>>.eth-mainnet.example:8545/v3/<<abc123>>/rpc?id=<<purple>>&<<k=ab>>&v=2' },
    ],
  },
  {
    nodes: [
      { url: 'http://<<lone>>@10.0.0.1:8545/ext/bc/C/rpc' },
      { url: 'http://quickstart-validators-12.team.svc/' },
    ],
  },
  { api: { url: 'http://user:{password}@{host}:{port.api}/wallet/default' } },
])('finds the secrets of %j', marked => {
  const text = JSON.stringify(marked)
  const document = JSON.parse(text.replace(/<<|>>/g, ''))
  expect(redacted(document)).toEqual(JSON.parse(text.replace(/<<.*?>>/g, REDACTED)))
})

test('finds the secrets in the values of a Kubernetes Secret', () => {
  const data = { 'keys.json': btoa(JSON.stringify({ keys: { network: key } })), own: btoa('Zk4Tq9Lm') }
  const secret = { kind: 'Secret', data }
  expect(redacted(secret)).toEqual({ kind: 'Secret', data: { 'keys.json': REDACTED, own: REDACTED } })
  expect(new Redactor(secretsIn(secret)).text(`${key} Zk4Tq9Lm`)).toBe(`${REDACTED} ${REDACTED}`)
})

test("a log loses the short keys of a node's URL", () => {
  const url = 'https://K3x9Q2.example/abc123?id=ab12'
  const redactor = new Redactor(secretsIn({ nodes: [{ url }] }))
  expect(redactor.text(`no k3x9q2.example, GET /abc123?id=ab12`)).not.toMatch(/k3x9|abc1|ab12/)
})

test('takes a typed number for its digits', () => {
  const document = { files: { 'a.json': { rate: '!number 1.0', pin: '!number 81726354091827364554' } } }
  expect(redacted(document)).toEqual({ files: { 'a.json': { rate: '!number 1.0', pin: REDACTED } } })
  expect(secretsIn(document)).toEqual(['81726354091827364554'])
})

test('takes a list of bytes for a key, except in the settings', () => {
  const bytes = [...Buffer.from(key, 'hex')]
  const document = { files: { 'id.json': { bytes, ports: [80, 81] }, 'genesis.json': { bytes } } }
  expect(redacted(document)).toEqual({ files: { ...document.files, 'id.json': { bytes: REDACTED, ports: [80, 81] } } })
  expect(new Redactor(secretsIn(document, isSettings)).text(key)).toBe(REDACTED)
})
