import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import * as fc from 'fast-check'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { testnetKind } from '../api/check/testnet.ts'
import { escapePlaceholders, fill, placeholdersIn } from '../api/client/placeholders.ts'
import { vary } from '../api/experiment/vary.ts'
import { referencedValues, withoutReferencedValues, withReferences } from '../api/testnet/references.ts'
import { testnetSchema } from '../api/testnet/testnet.ts'
import { whyOtherChain } from '../local/saved/manifest.ts'
import { readTestnet, readTestnetFile } from './documents.ts'
import { savedTestnet } from './local/saved.ts'
import { documentsForCluster } from './scripts.ts'

const KEY = `0x${'17'.repeat(32)}`
const MNEMONIC = 'test test test test test test test test test test test junk'
const exec = { command: ['mychain'], status: ['true'] }

afterEach(() => vi.unstubAllEnvs())

function folderWith(files: Record<string, string>) {
  const root = mkdtempSync(join(tmpdir(), 'trellis-references-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  return root
}

const documentOf = (spec: object) =>
  JSON.stringify({ apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'net' }, spec })

/** Writes a Testnet with this client beside the files, and returns its path. */
function testnetWith(client: Record<string, object | string>, files = {}, spec = {}) {
  const groups = [{ name: 'm', role: 'miner', client: { ...client, exec: { ...exec, ...Object(client.exec) } } }]
  const text = documentOf({ chain: { protocol: 'exec' }, groups, ...spec })
  return join(folderWith({ ...files, 'net.yaml': text }), 'net.yaml')
}
const clientIn = (file: string) => readTestnet(file, undefined).spec.groups[0]?.client
const accountWith = (privateKey: object) => ({ exec: { accounts: [{ address: '0xabc', privateKey }] } })

test('reads keys, variables, arguments and files from the environment and from files beside the Testnet', () => {
  vi.stubEnv('MADE_UP_TOKEN', 'token-of-the-shell')
  const file = testnetWith(
    {
      ...accountWith({ fromFile: 'keys/payer' }),
      args: ['--token', { fromEnv: 'MADE_UP_TOKEN' }],
      env: { TOKEN: { fromEnv: 'MADE_UP_TOKEN' }, DSN: { fromEnv: 'MADE_UP_DSN' } },
      files: { 'jwt.hex': { fromFile: './keys/payer' } },
    },
    { 'keys/payer': `\uFEFF${KEY}\r\n`, '.env': 'MADE_UP_TOKEN=loses\nMADE_UP_DSN=postgres://u:p@db\n' },
  )
  expect(clientIn(file)).toMatchObject({
    exec: { accounts: [{ privateKey: KEY }] },
    args: ['--token', 'token-of-the-shell'],
    env: { TOKEN: 'token-of-the-shell', DSN: 'postgres://u:p@db' },
    files: { 'jwt.hex': `${KEY}\r\n` },
  })
})

test.each([
  ['a BOM and CRLF', `\uFEFFMADE_UP_WORDS=${MNEMONIC}\r\n`],
  ['a comment', `MADE_UP_WORDS=${MNEMONIC} # the deployer\n`],
  ['export and quotes', `export MADE_UP_WORDS="${MNEMONIC}"`],
])('derives the key of a mnemonic in a .env with %s', (_, text) => {
  const file = testnetWith(accountWith({ fromEnv: 'MADE_UP_WORDS', hdPath: "m/44'/60'/0'/0/1" }), { '.env': text })
  expect(clientIn(file)?.exec?.accounts?.[0]?.privateKey).toBe(
    '0x59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d',
  )
})

test.each([
  ['the .env beside the Compose file', {}, {}, 'beside'],
  ['the last of `envFiles`', { envFiles: ['a.env', 'b.env'] }, {}, 'second'],
  ['its `envFile`', {}, { envFile: 'a.env' }, 'first'],
])('finds a variable in %s', (_, compose, reference, expected) => {
  const client = { exec: { api: 'ethereum', ...accountWith({ fromEnv: 'MADE_UP_KEY', ...reference }).exec } }
  const groups = [{ name: 'm', role: 'miner', containers: { services: ['node'], port: 8545 }, client }]
  const folder = folderWith({
    'net.yaml': documentOf({ compose: { files: ['docker/compose.yaml'], ...compose }, groups }),
    '.env/pyvenv.cfg': '',
    'docker/.env': 'MADE_UP_KEY=beside',
    'a.env': 'MADE_UP_KEY=first',
    'b.env': 'MADE_UP_KEY=second',
  })
  expect(clientIn(join(folder, 'net.yaml'))?.exec?.accounts?.[0]?.privateKey).toBe(expected)
})

test.each([
  [{ fromEnv: 'MADE_UP_NONE' }, /privateKey: the variable MADE_UP_NONE is not set.*add a line MADE_UP_NONE=/s],
  [{ fromEnv: 'MADE_UP_EMPTY' }, /MADE_UP_EMPTY is not set, or is empty/],
  [{ fromEnv: 'toString' }, /toString is not set/],
  [{ fromFile: 'none' }, /none does not exist.*or correct the path/s],
  [{ fromEnv: KEY }, /is not a valid reference/],
  [{ fromEnv: 'MADE_UP_KEY', fromFile: 'key' }, /is not a valid reference/],
  [{ fromEnv: 'MADE_UP_KEY', hdPath: 'm/0' }, /the variable MADE_UP_KEY has no mnemonic/],
])('refuses %j without showing a value', (reference, message) => {
  const file = testnetWith(accountWith(reference), { '.env': `MADE_UP_EMPTY=\nMADE_UP_KEY=${KEY}` })
  expect(() => clientIn(file)).toThrow(message)
  expect(() => clientIn(file)).not.toThrow(KEY.slice(2, 20))
})

test('refuses a reference in a field that takes none, and in a preset', () => {
  const files = { '.env': 'MADE_UP_KEY=x' }
  const reference = { fromEnv: 'MADE_UP_KEY' }
  expect(() => clientIn(testnetWith({ command: reference }, files))).toThrow(
    /client.command: .*write the value itself/s,
  )
  const spec = { client: { env: { A: reference } } }
  const preset = JSON.stringify({ apiVersion: 'trellis.dev/v1alpha1', kind: 'Preset', metadata: { name: 'p' }, spec })
  expect(() => clientIn(testnetWith({ from: './p.yaml' }, { ...files, 'p.yaml': preset }))).toThrow(/p.yaml.*env.A/s)
})

test('a value reaches the client as it is, whatever braces it has', async () => {
  vi.stubEnv('MADE_UP_PASSWORD', 'a{home}b{{nothing}}')
  const testnet = readTestnet(testnetWith({ env: { P: { fromEnv: 'MADE_UP_PASSWORD' } } }), undefined)
  expect(fill(testnet.spec.groups[0]?.client?.env, { home: '/data' })).toEqual({ P: 'a{home}b{{nothing}}' })
  expect(referencedValues(testnet)).toEqual(['a{home}b{{nothing}}'])
  const texts = fc.string({ unit: fc.constantFrom('{', '}', 'a', '$', '%', '.', 'home') })
  await fc.assert(
    fc.property(texts, text => {
      expect(fill(escapePlaceholders(text), () => 'filled')).toBe(text)
      expect(placeholdersIn(escapePlaceholders(text))).toEqual([])
    }),
    { seed: 1, numRuns: 500 },
  )
})

test('a stored Testnet has the references again, also after JSON and a variation, and works from another folder', () => {
  const env = { A: { fromEnv: 'MADE_UP_KEY' }, B: { fromEnv: 'MADE_UP_KEY' }, C: 'plain' }
  const file = testnetWith(
    { env, files: { jwt: { fromFile: 'jwt' } } },
    { '.env': `MADE_UP_KEY=${KEY}`, jwt: 'made-up-jwt' },
    { seed: { fromEnv: 'MADE_UP_KEY' } },
  )
  const recorded = JSON.parse(JSON.stringify(readTestnet(file, undefined)))
  const varied = vary(testnetKind, recorded, [{ field: 'groups.m.client.env.B', value: 'varied', path: [] }])
  const stored = JSON.stringify('value' in varied && withReferences(varied.value))
  expect(stored).not.toMatch(/1717|made-up-jwt|annotations/)
  expect(clientIn(join(folderWith({ 'copy.yaml': stored }), 'copy.yaml'))).toMatchObject({
    env: { A: KEY, B: 'varied', C: 'plain' },
    files: { jwt: 'made-up-jwt' },
  })
})

test('a saved Testnet has no key and no variable, still fits its file, and reads them again for a start', () => {
  vi.stubEnv('MADE_UP_KEY', KEY)
  const reference = { fromEnv: 'MADE_UP_KEY' }
  const client = { ...accountWith(reference), env: { A: reference }, files: { 'genesis.json': { fromFile: 'g.json' } } }
  const file = testnetWith(client, { 'g.json': '{"height":1}' })
  const testnet = readTestnet(file, undefined)
  const manifest = { testnet: testnetSchema.parse(withoutReferencedValues(testnet)), file, nodes: [] }
  expect(JSON.stringify(manifest)).not.toContain('1717')
  expect(whyOtherChain(testnet, manifest)).toBeUndefined()
  expect(savedTestnet(manifest).spec).toEqual(testnet.spec)
  vi.stubEnv('MADE_UP_KEY', '')
  expect(() => savedTestnet(manifest)).toThrow(/the saved Testnet net.*MADE_UP_KEY is not set/)
})

test('a cluster gets no Testnet with references', () => {
  const file = testnetWith({ env: { A: { fromEnv: 'MADE_UP_KEY' } } }, { '.env': `MADE_UP_KEY=${KEY}` })
  expect(() => documentsForCluster(readTestnetFile(file, undefined), file)).toThrow(
    'spec.groups[0].client.env.A refers to the variable MADE_UP_KEY, and a Testnet in a cluster cannot keep that value secret',
  )
})
