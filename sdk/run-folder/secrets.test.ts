import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { recordTexts } from '../../chaos/journal/record-pieces.ts'
import { runJson } from '../../chaos/report/formats/json.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { REDACTED } from '../../foundation/secrets/redaction.ts'
import { secretsIn } from '../../foundation/secrets/secret-fields.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { clientPorts, sidecarConfigs } from '../../testnet/configs/sidecar-config.ts'
import { expand } from '../../testnet/expand.ts'
import { secretSeedOf } from '../../testnet/secrets.ts'
import { readRun } from '../recorded-run.ts'
import { keysOfTestnet, RunSecrets } from './secrets.ts'

const testnetOf = (client: object, spec: object = {}) =>
  parseDocuments(
    testnetText({
      chain: { protocol: 'cometbft' },
      groups: [{ name: 'long-named-signer', role: 'miner', count: 4, client }],
      ...spec,
    }),
    'net.yaml',
    [testnetKind],
  )[0]!.value

test('the settings files stay in the Testnet and in the logs, and other files are left out of both', () => {
  const hash = '9f2c4e7a1b3d5f60718293a4b5c6d7e8'
  const settings = { 'config/config.toml': { statesync: { trust_hash: hash } }, 'app/rules.txt': `root ${hash}` }
  const testnet = testnetOf({
    settingsFiles: ['rules.txt'],
    files: { ...settings, notes: 'Zk4Tq9Lm' },
    args: ['Zk4Tq9Lm'],
  })
  const secrets = new RunSecrets({ testnet })
  expect(secrets.documents(testnet).spec.groups[0]!.client).toMatchObject({
    files: { ...settings, notes: REDACTED },
    args: [REDACTED],
  })
  expect(secrets.text(`${hash} Zk4Tq9Lm`)).toBe(`${hash} ${REDACTED}`)
})

test('a setting stays although a variable has the same value, unless it is a key or a password', () => {
  const id = 'acme_9000-devnet1'
  const password = 'Zk4Tq9Lm'
  const key = '9f2c4e7a1b3d5f60718293a4b5c6d7e8'
  const files = {
    'config/genesis.json': { chain_id: id },
    'config/config.toml': { signer: key, rpc_password: password },
    'node.conf': 'db = postgres://chain:Xw7Rb5Nq1@db/chain',
  }
  const testnet = testnetOf({ settingsFiles: ['node.conf'], files })
  const secrets = new RunSecrets({ testnet }, [id, password, key, 'Xw7Rb5Nq1'])
  expect(secrets.documents(testnet).spec.groups[0]!.client!.files).toEqual({
    'config/genesis.json': { chain_id: id },
    'config/config.toml': { signer: REDACTED, rpc_password: REDACTED },
    'node.conf': `db = postgres://chain:${REDACTED}@db/chain`,
  })
  expect(secrets.text(`${id} ${password} Xw7Rb5Nq1`)).toBe(`${id} ${REDACTED} ${REDACTED}`)
})

test.each([
  { api_keys: ['Tr0ub4dor-horse77'] },
  { password: { value: 'Tr0ub4dor-horse77' } },
  { args: ['--password', 'Tr0ub4dor-horse77'] },
  'tokens = [\n  "Tr0ub4dor-horse77",\n]',
  '[auth]\nvalue = Tr0ub4dor-horse77',
  'requirepass Tr0ub4dor-horse77',
])('a password of the environment stays secret in the settings %j', content => {
  const testnet = testnetOf({ settingsFiles: ['node.json'], files: { 'node.json': content } })
  expect(new RunSecrets({ testnet }, ['Tr0ub4dor-horse77']).text('Tr0ub4dor-horse77')).toBe(REDACTED)
})

test('a secret with a colour code inside stays out of a record, and other colours stay', () => {
  const secrets = new RunSecrets({}, ['Zq8-hunter-77-Wolf'])
  expect(secrets.recorded({ output: 'A=Zq8-\x1b[31mhunter\x1b[m-77-Wolf' })).toEqual({ output: `A=${REDACTED}` })
  expect(secrets.text('\x1b[31mZq8-hunter-77-Wolf\x1b[m')).toBe(`\x1b[31m${REDACTED}\x1b[m`)
})

test('a file of `spec.scripts` with a secret is named by its path', () => {
  const script = { path: './start.sh', text: 'echo Zk4Tq9Lm2X' }
  const testnet = testnetOf({}, { scripts: [script, { path: './signer', text: 'Xw7Rb5Nq1' }] })
  const repeating = new RunSecrets({ testnet }).repeating({ testnet } as Candidate)
  expect(repeating.testnet.spec.scripts).toEqual([script, { path: './signer' }])
})

test.each([
  ['a-long-name-of-a-testnet-12ab34', 'a-long-name-of-a-testnet', ''],
  ['net', 'chosen to be hard to guess', 'chosen to be hard to guess'],
])('the seed of %s is secret only if the name does not give it away', (name, seed, secret) =>
  expect(secretSeedOf({ metadata: { name }, spec: { seed } } as Candidate['testnet'])).toBe(secret),
)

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

test('a secret is gone from output in any encoding', () => {
  const password = 'made+up!42'
  const secrets = new RunSecrets({
    testnet: testnetOf({ env: { DB: `postgres://app:${encodeURIComponent(password)}@db/x` } }),
  })
  for (const form of [password, encodeURIComponent(password), btoa(password), Buffer.from(password).toString('hex')])
    expect(secrets.text(`got ${form}.`)).toBe(`got ${REDACTED}.`)
  for (const user of ['a', 'ab', 'abc']) expect(secrets.text(btoa(`${user}:${password}@db`))).toContain(REDACTED)
})

test('the name of a node stays in the verdict, even if it is also the value of a variable', () => {
  const name = 'long-named-signer-3'
  const secrets = new RunSecrets({ testnet: testnetOf({ env: { SIGNER: name } }) }, [name])
  expect(secrets.recorded({ reason: `kill of ${name}` }).reason).toBe(`kill of ${name}`)
})

test('a secret of plain words is redacted in free text, and stays where a schema has the same word', () => {
  const recorded = (free: string) => ({ seed: free, output: free, notes: [free], step: 'made-up-of-words' })
  expect(new RunSecrets({}, ['made-up-of-words']).recorded(recorded('made-up-of-words'))).toEqual(recorded(REDACTED))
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

test('a record can still be read if each of its texts is also a secret', () => {
  const record = readRun('test/clients/records/cometbft-halves.json.gz')
  record.testnet.knownBugs = [{ symptom: 'index-lost-at-crash', versions: ['0.38'], issue: 'https://example.org/7312' }]
  const texts = new Set(JSON.stringify([record.testnet, record.exits]).match(/(?<=")[^",:{}[\]][^"]*(?=")/g))
  const safe = new RunSecrets({}, [...texts]).recorded(record)
  expect(parseRunRecord([...recordTexts(safe, runJson)].join('')).testnet.knownBugs).toEqual(record.testnet.knownBugs)
})
