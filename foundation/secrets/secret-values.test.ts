import { expect, test } from 'vitest'
import { REDACTED, Redactor } from './redaction.ts'
import { secretsOfFile, secretsOfVariables } from './secret-values.ts'

const key = '11aa22bb33cc44dd55ee66ff7700881929a8b7c6d5e4f30211aa22bb33cc44d9'
const mnemonic = 'legal winner thank year wave sausage worth useful legal winner thank yellow'
const bytes = [...Buffer.from(key, 'hex')]

test.each<[value: string, printed?: string]>([
  [`0x${key}`, key],
  ['Made-Up-Passw0rd-4711'],
  ['correct-horse-battery'],
  ['hunter2'],
  ['p@ss:w/rd 1!'],
  ['/9jXk3+q0Lm2Zr8Tw4Yb6A=='],
  ['a1'.repeat(20)],
  ['8134751902837465019'],
  [mnemonic],
  ['user:MadeUpDsnPw99@tcp(db:3306)/chain', 'MadeUpDsnPw99'],
  ['user:swordfish@tcp(db:3306)/chain', 'swordfish'],
  ['postgres://app:made%2Bup!42@db/x', 'made+up!42'],
  ['host=db password=swordfish port=1', 'swordfish'],
  ['Server=db;Pwd=made+up!42;', 'made+up!42'],
  ['https://rpc.example/v3/9f2c4e7a1b3d5f60718293a4b5c6d7e8', '9f2c4e7a1b3d5f60718293a4b5c6d7e8'],
  ['https://hooks.example/T0/Zk4Tq9Lm', 'Zk4Tq9Lm'],
  [`first-made-up-value,${key}`, 'first-made-up-value'],
  [`--verbose --signer=${key}`, key],
  [JSON.stringify({ a: { b: ['Zk4Tq9Lm'] } }), 'Zk4Tq9Lm'],
])('the variable %s is secret whatever it is called', (value, printed = value) => {
  expect(new Redactor(secretsOfVariables({ COLOUR: value })).text(`got ${printed}.`)).toBe(`got ${REDACTED}.`)
})

test.each([
  'info',
  'true',
  'goleveldb',
  'production',
  'cosmoshub-4',
  '26656',
  '1h30m0s',
  '512MiB',
  'v0.38.26',
  '1767225600',
  '1000000000000000000000000',
  '0.025uatom',
  '2027-01-10T04:00:00Z',
  'info,libp2p=debug',
  'consensus:debug,*:error',
  '/tmp/tmp.Xk3fj2LqPa/runs',
  './data/jwt.hex',
  'config/genesis.json',
  '/usr/lib:/opt/lib64',
  '{home}/data',
  'node0:26656',
  '0.0.0.0:8545',
  'http://node0:26657',
  'tcp://{host}:{port.abci}',
  'ws://127.0.0.1:8546/ws',
  'rpc.example.com',
  '172.16.0.0/24',
  'eth,net,web3,debug',
  '-Xmx2g -XX:+UseG1GC',
  '--log.level=info --http',
  '/ip4/10.0.0.1/tcp/9000',
  `${'a1'.repeat(20)}@node0:26656,${'b2'.repeat(20)}@node1:26656`,
  '0x{key}',
  '0x5FbDB2315678afecb367f032d93F642f64180aa3',
  `cosmos1${'qpzry9x8gf'.repeat(4).slice(2)}`,
  'detect_leaks=0',
  '{ "flush": true }',
])('the value %s is no secret', value => expect(secretsOfVariables({ SECRET_SETTING: value })).toEqual([]))

test.each<[path: string, content: string | Buffer, printed: string]>([
  ['signer.key', `${key}\r\n`, key],
  ['password.txt', 'swordfish\n', 'swordfish'],
  ['pin', '48151623', '48151623'],
  ['hash-first', '#made+up!42\n', '#made+up!42'],
  ['words.txt', `${mnemonic}\n`, mnemonic],
  ['keys.txt', `${key}\nZk4Tq9Lm2X\n`, 'Zk4Tq9Lm2X'],
  ['wallet.json', JSON.stringify({ accounts: [{ words: mnemonic }] }, null, 2), mnemonic],
  ['wallet.json', `\uFEFF${JSON.stringify({ a: 'made "up" 42' })}`, 'made "up" 42'],
  ['id.json', JSON.stringify(bytes), JSON.stringify(bytes).slice(1, -1)],
  ['a.toml', '[db]\nlogin = "made+up!42" # ours\nport = 1\n', 'made+up!42'],
  ['a.toml', `[db]\npeers = ["a", '${mnemonic}']\n`, mnemonic],
  ['a.yaml', 'db:\n  login: made+up!42 # ours\n', 'made+up!42'],
  ['a.yaml', `list:\n  - words: ${mnemonic}\n`, mnemonic],
  ['a.conf', 'rpcuser=me\nrpcpassword=swordfish\n', 'swordfish'],
  ['a.env', 'export A=made+up!42', 'made+up!42'],
  [
    'a.pem',
    '-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEIA==\n-----END PRIVATE KEY-----\n',
    'MC4CAQAwBQYDK2VwBCIEIA==',
  ],
  ['raw.key', Buffer.from(bytes), key],
])('%s: a part that is printed alone is redacted (%#)', (path, content, printed) => {
  expect(new Redactor(secretsOfFile(path, Buffer.from(content))).text(`got ${printed}.`)).toBe(`got ${REDACTED}.`)
})

test.each([
  ['start', `#!/bin/sh\nexec node --hash ${key}`],
  ['client.mjs', `console.log('connected to Zk4Tq9Lm')`],
  ['client', `\x7fELF\0${key.repeat(9)}`],
  ['network.txt', 'mainnet\n'],
  [
    'a.toml',
    '# The level of the log.\n[consensus]\nlevel = "info"\nladdr = "tcp://0.0.0.0:26656"\ntimeout = "500ms"\n',
  ],
])('%s has no secret', (path, content) => expect(secretsOfFile(path, Buffer.from(content))).toEqual([]))

test('the address in a key file of CometBFT is public', () => {
  const file = { address: 'A1'.repeat(20), pub_key: { value: btoa('public!') }, priv_key: { value: btoa(key) } }
  expect(secretsOfFile('priv_validator_key.json', Buffer.from(JSON.stringify(file)))).toEqual([btoa(key)])
})

test('the words and links of a comment are no secrets, but an earlier value in one is', () => {
  const text = [
    '# CometBFT limits each WebSocket: https://github.com/example/chain/issues/3435',
    '# login = oldMadeUpWord',
    '# Until May this was made0up4711key, at https://me:made+up!42@example.org',
  ].join('\n')
  expect(secretsOfFile('config.toml', Buffer.from(text))).toEqual(['oldMadeUpWord', 'made+up!42', 'made0up4711key'])
})
