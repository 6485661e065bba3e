import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { REDACTED } from '../../foundation/secrets/redaction.ts'
import { secretsIn } from '../../foundation/secrets/secret-fields.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { clientPorts, sidecarConfigs } from '../../testnet/configs/sidecar-config.ts'
import { expand } from '../../testnet/expand.ts'
import { keysOfTestnet, numberedSecrets, RunSecrets, secretSeedOf } from './secrets.ts'

const redacted = <T>(value: T): T => new RunSecrets({} as Candidate).documents(value)

test.each([
  [{ env: { API_TOKEN: 'short', HOST: 'a' } }, { env: { API_TOKEN: REDACTED, HOST: 'a' } }],
  [{ args: ['--private-key', 'abc'] }, { args: ['--private-key', REDACTED] }],
  [
    { env: { A_SECRET: 'long enough to be searched' }, args: ['say long enough to be searched'] },
    { env: { A_SECRET: REDACTED }, args: [`say ${REDACTED}`] },
  ],
])('replaces the secret in %j', (value, expected) => expect(redacted(value)).toEqual(expected))

test.each([
  { env: { RPC_PASSWORD: '{password}' } },
  { command: ['sh', '-c', 'run --key="0x{key}"'] },
  { args: ['--key', './key', '--jwt-secret=data/jwt.hex'] },
  { env: { STAKE_TOKEN: 'uatom', SIGNER_KEY: 'alice', MAX_TOKENS: '1000000000', FEE_TOKEN: `0x${'a1'.repeat(20)}` } },
  { env: { PASSWORD_FILE: 'pw', JWT_SECRET: '/run/secrets/jwt', TOKEN_DENOM: 'erc20-a1', USE_SECRET: 'true' } },
  { args: ['--keyring-backend', 'test', '--key-type=ed25519', '--peers=tcp://a:26656,ab12@b:26656', '-u', '10:10'] },
  { command: ['sh', '-c', 'run --password "$PASSWORD" http://user:{password}@{host}'] },
  { files: { 'a.js': 'const token = await read()\nsend({ secret: config.secret })' } },
  { env: { SORT_KEY: 'blockRate', TOKEN_TTL: '1h30m0s' }, args: ['http://a/tx?key=value1'] },
  { args: ['--p2p.seeds=ab12@b:1', '--seed-node=10.0.0.1:80', '--authrpc.port=8551'], topologyKey: 'a.io/zone' },
  { select: { seed: 'the-same-nodes-as-before' } },
])('keeps %j, which is needed to run it again', value => expect(redacted(value)).toEqual(value))

test.each([
  ['a-long-name-of-a-testnet-12ab34', 'a-long-name-of-a-testnet', ''],
  ['net', 'chosen to be hard to guess', 'chosen to be hard to guess'],
])('the seed of %s is secret only if the name does not give it away', (name, seed, secret) =>
  expect(secretSeedOf({ metadata: { name }, spec: { seed } } as Candidate['testnet'])).toBe(secret),
)

test('copies of a short secret are replaced in lines and sentences, unless it is a word', () => {
  const secrets = new RunSecrets({ testnet: { env: { A_TOKEN: 'hunter2', PASSWORD: 'password' } } } as never)
  const [line] = secrets.logs([{ at: 0, node: 'a', source: 'client', text: 'password=hunter2' }])
  expect(line!.text).toBe(`password=${REDACTED}`)
})

test('numbered secrets are gone from all texts, and come back', () => {
  const files = { env: { A_TOKEN: 'hunter2+', B_TOKEN: 'hunter2+ and some more' } }
  const state = [files, { args: ['say hunter2+'] }]
  const { hide, restore } = numberedSecrets(files)
  expect(JSON.stringify(hide(state))).not.toMatch(/hunter|more/)
  expect(restore(hide(state))).toEqual(state)
})

test('a key in PEM is replaced although the lines of another node lie between its own', () => {
  const lines = [
    ['a', '-----BEGIN PRIVATE KEY-----'],
    ['b', 'ready'],
    ['a', 'MC4CAQAwBQYDK2Vw'],
    ['a', '-----END PRIVATE KEY-----'],
    ['a', 'ready'],
  ].map(([node, text]) => ({ at: 0, node: node!, source: 'client' as const, text: text! }))
  const texts = new RunSecrets({} as Candidate).logs(lines).map(({ text }) => text)
  expect(texts).toEqual([REDACTED, 'ready', REDACTED, '-----END PRIVATE KEY-----', 'ready'])
})

test('a record loses the secrets of its samples, and its other samples are not copied', () => {
  const secret = 'a-token-of-the-testnet'
  const run = healthyRun()
  const [clean, other] = run.samples.filter(({ status }) => status)
  const leaking = { ...other!, status: { ...other!.status!, problem: secret } }
  const { samples } = new RunSecrets({} as Candidate, [secret]).recorded({ ...run, samples: [clean!, leaking] })
  expect(samples[0]).toBe(clean)
  expect(samples[1]!.status!.problem).toBe(REDACTED)
})

test.each([
  ['PASSWORD_PROD', 'correct-horse'],
  ['DB_PASSWORD', 'x9{Kq}7zLm2'],
  ['TOKEN', `a1${'c3'.repeat(19)}`],
])('%s=%s only looks harmless', (name, value) => expect(redacted({ env: { [name]: value } }).env[name]).toBe(REDACTED))

const PASSWORD = 'made+up!42'
test.each([
  { env: { DB_URL: `postgres://app:${encodeURIComponent(PASSWORD)}@db/x` } },
  { env: { DSN: `host=db password=${PASSWORD} port=1` } },
  { args: [`--db=mysql://app:${PASSWORD}@db`] },
  { args: [`https://rpc/?chain=1&apikey=${PASSWORD}&v=2`] },
  { args: ['-u', `app:${PASSWORD}`] },
  { args: ['-c', `DB_PASS='${PASSWORD}' run`] },
  { args: ['-c', `curl -H "X-Api-Key: ${PASSWORD}" x`] },
  ...['SEED', 'JWT', 'RPC_AUTH', 'KEYSTORE_PW', 'SECRET_URL'].map(name => ({ env: { [name]: PASSWORD } })),
  { files: { 'a.json': JSON.stringify({ privateKeys: [PASSWORD] }) } },
  { files: { 'a.json': { signingKey: PASSWORD } } },
  { files: { 'node.key': PASSWORD } },
  { headers: { Authorization: `Bearer ${PASSWORD}` } },
  { files: { 'a.toml': `[db]\npassword = "${PASSWORD}"\n` } },
  { files: { 'a.yaml': `db:\n  password: ${PASSWORD}\n` } },
  { files: { 'a.toml': { db: { api_key: PASSWORD } } } },
])('the password in %j is gone from the file, and from output in any encoding', testnet => {
  const secrets = new RunSecrets({ testnet } as never)
  expect(JSON.stringify(secrets.documents(testnet))).not.toContain('made')
  for (const form of [PASSWORD, encodeURIComponent(PASSWORD), btoa(PASSWORD), Buffer.from(PASSWORD).toString('hex')])
    expect(secrets.text(`got ${form}.`)).toBe(`got ${REDACTED}.`)
  for (const user of ['a', 'ab', 'abc']) expect(secrets.text(btoa(`${user}:${PASSWORD}@db`))).toContain(REDACTED)
})

test('the name of a node stays in the verdict, even if it is also a password', () => {
  const name = 'long-named-signer-3'
  const group = { name: 'long-named-signer', count: 4, env: { SIGNER_KEY: name, PASSWORD: name } }
  const secrets = new RunSecrets({ testnet: { groups: [group] } } as never)
  expect(secrets.documents(group).env).toEqual({ SIGNER_KEY: name, PASSWORD: REDACTED })
  expect(secrets.recorded({ reason: `kill of ${name}` }).reason).toBe(`kill of ${name}`)
})

test('a record stays readable and keeps its verdict when its hashes and words are secrets, or a text is full', () => {
  const output = 'hunter2 '.repeat(512)
  const step = { name: 'a', node: 'a', startedAt: 1, endedAt: 2, exitCode: 0, output } as const
  const run = { ...healthyRun(), commands: [step] }
  const hashes = run.samples.flatMap(({ status }) => status?.head.hash ?? [])
  const stored = JSON.stringify(new RunSecrets({}, [...hashes, 'steady-state', 'hunter2']).recorded(run))
  expect(stored).not.toContain('hunter2')
  expect(judge(parseRunRecord(stored))).toEqual(judge(run))
})

test('no key of a client is left in its commands, its files or its log, and its identity stays', () => {
  const command = [
    'run',
    '{key}',
    '0x{key.secp256k1}',
    'a:{validator.key}',
    '{validator.key.secp256k1}',
    '{password}',
    '{id.libp2p}',
  ]
  const groups = [{ name: 'a', role: 'miner', client: { exec: { command } } }]
  const text = testnetText({ chain: { protocol: 'cometbft' }, groups })
  const testnet = parseDocuments(text, 'net.yaml', [testnetKind])[0]!.value
  const expanded = expand(testnet)
  const addresses = new Map([['a-0', { host: 'a-0', p2p: 1, http: 2, admin: 3, client: clientPorts(expanded)('a-0') }]])
  const places = {
    addresses,
    dataDirOf: () => '/data',
    commandOf: (_: unknown, words: readonly string[]) => [...words],
  }
  const [config] = sidecarConfigs(expanded, places)
  const { command: filled, files } = config!.client
  const secrets = new RunSecrets({ testnet }, [...secretsIn(config), ...keysOfTestnet(testnet)])

  const expected = ['run', REDACTED, `0x${REDACTED}`, `a:${REDACTED}`, REDACTED, REDACTED, filled.at(-1)]
  expect(secrets.documents(config)).toMatchObject({ client: { command: expected } })
  expect(secrets.text(`starting ${filled.join(' ')}`)).toBe(`starting ${expected.join(' ')}`)
  for (const file of ['config/node_key.json', 'config/priv_validator_key.json'])
    expect(JSON.stringify(secrets.documents(config))).not.toContain(JSON.parse(files[file]!).priv_key.value)
})

test('what a node says about a transaction is redacted, and what the judge replays is not', () => {
  const secret = '123456789012345'
  const changes = [{ key: 'a', add: secret }]
  const lists = (said: string) => ({
    operations: [{ changes, reason: said }],
    blockReadings: [{ transactions: [{ changes, failure: said }] }],
  })
  expect(new RunSecrets({}, [secret]).recorded(lists(secret))).toEqual(lists(REDACTED))
})
