import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { testnetKind } from '../api/check/testnet.ts'
import { checkPlain } from '../api/parsing/parse.ts'
import { presetFiles } from '../api/testnet/protocols.ts'
import { readTestnetFile } from './documents.ts'
import { readHostInput } from './host/inputs.ts'

const header = (kind: string): string =>
  `apiVersion: trellis.dev/v1alpha1\nkind: ${kind}\nmetadata: { name: net }\nspec:\n`
const preset = `${header('Preset')}  chain: { blockInterval: 3s, promises: { blocks: lottery, finality: none } }
  client:
    args: [-a]
    env: { A: ./a, B: b }
    exec:
      command: [chaind, ./genesis.json]
      status: [../status.sh]
      keep: [keys]
`
const testnet = (chain: string, ...clients: string[]): string =>
  `${header('Testnet')}  chain: ${chain}\n  groups:\n${clients.map((client, index) => `    - { name: g${index}, role: miner, client: ${client} }\n`).join('')}`

/** Writes the files into a new folder, and returns its path. */
function project(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-presets-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
  return folder
}
const read = (net: string, files: Readonly<Record<string, string>> = { 'test/p/p.yaml': preset }) =>
  readTestnetFile(join(project({ ...files, 'test/net.yaml': net }), 'test/net.yaml'), undefined)

test("a testnet's fields override those of its preset, whose paths still lead to its own files", () => {
  const own = '{ from: ./p/p.yaml, args: [-b], env: { B: c }, exec: { status: null, watch: [./w], keep: [log] } }'
  const { written } = read(testnet('{ promises: { finality: reported } }', own, '{ from: ./p/p.yaml }'))
  const command = ['chaind', './p/genesis.json']
  expect(written.spec).toEqual({
    chain: { protocol: 'exec', blockInterval: '3s', promises: { blocks: 'lottery', finality: 'reported' } },
    groups: [
      { args: ['-a', '-b'], env: { A: './a', B: 'c' }, exec: { command, watch: ['./w'], keep: ['keys', 'log'] } },
      { args: ['-a'], env: { A: './a', B: 'b' }, exec: { command, status: ['./status.sh'], keep: ['keys'] } },
    ].map((client, index) => ({ name: `g${index}`, role: 'miner', client })),
  })
})

test.each([
  ['@acme/chain', 'trellis-preset.yaml'],
  ['@acme/chain/other.yaml', 'other.yaml'],
])('%s is found in the packages of the project, whatever they export', (from, file) => {
  const files = {
    [`node_modules/@acme/chain/${file}`]: preset,
    'node_modules/@acme/chain/package.json': '{"exports":{}}',
  }
  const { client } = read(testnet('{}', `{ from: '${from}' }`), files).testnet.spec.groups[0]!
  expect(client!.exec!.command).toEqual(['chaind', '../node_modules/@acme/chain/genesis.json'])
})

test.each([
  ['etcd', '{}', { protocol: 'exec' }],
  ['cometbft', '{ protocol: cometbft }', { protocol: 'cometbft' }],
])('a preset can build on %s', (name, chain, expected) => {
  const fork = `${header('Preset')}  chain: ${chain}\n  client: { preset: ${name}, command: ./fork }\n`
  const { spec } = read(testnet('{}', '{ from: ../fork.yaml }'), { 'fork.yaml': fork }).testnet
  expect(spec).toMatchObject({ chain: expected, groups: [{ client: { command: '../fork' } }] })
})

const from = '{ from: ./p.yaml }'
test.each([
  [
    preset.replace('keep', 'kep'),
    [from, from],
    /^\S+p\.yaml:12:7: spec\.client\.exec\.kep: `spec\.client\.exec` has no field `kep`; did you mean `keep`\?$/,
  ],
  [
    preset.replace('./genesis.json', "'{hom}'"),
    [from],
    /p\.yaml:10:25: spec\.client\.exec\.command\[1\]: contains \{hom\}/,
  ],
  [preset.replace('3s', '3x'), [from], /p\.yaml:5:27: spec\.chain\.blockInterval/],
  [preset.replace(/ +status.*\n/, ''), [from], /p\.yaml:10:7: spec\.client\.exec\.\w+: is missing/],
  [
    preset,
    ["{ from: ./p.yaml, exec: { command: ['{hom}'] } }"],
    /net\.yaml:7:\d+: spec\.groups\[0\]\.client\.exec\.command\[0\]/,
  ],
  [preset, ['{ from: ./q.yaml }'], /net\.yaml:7:48: spec\.groups\[0\]\.client\.from: \S+q\.yaml does not exist/],
  [preset, ['{ from: p.yaml }'], /write \.\/p\.yaml for the file/],
  [preset, ['{ from: trellis-nothing }'], /no package in a node_modules folder has trellis-nothing/],
  [preset, ['{ from: ./p.yaml, preset: etcd }'], /either `preset` or `from`/],
  [
    preset,
    [from, 'monero'],
    /its `chain\.blockInterval` is "3s", and that of another preset is "2s"; set `spec\.chain\.blockInterval`/,
  ],
  [preset.replace('{ blockI', '{ protocol: cometbft, blockI'), [from, 'etcd'], /chain\.protocol/],
  [
    `${header('Preset')}  client: ${from}\n`,
    [from],
    /p\.yaml:5:19: spec\.client\.from: more than 8 presets build on each other/,
  ],
  [testnet('{}', from), [from], /p\.yaml:2:7: kind: a Testnet does not belong here/],
])('mistake %# names its file and line', (text, clients, message) => {
  expect(() => read(testnet('{}', ...clients), { 'test/p.yaml': text })).toThrow(message)
})

test('a testnet cannot give a preset another protocol', () => {
  expect(() => read(testnet('{ protocol: bitcoin }', 'bitcoind'))).toThrow(
    'the preset has `protocol: exec`; remove this line',
  )
})

test('an object of the library gets its presets, and the lines of their mistakes', () => {
  const file = join(project({ 'p.yaml': preset.replace('keep', 'kep') }), 'p.yaml')
  const input = { metadata: { name: 'net' }, spec: { groups: [{ name: 'a', role: 'miner', client: { from: file } }] } }
  expect(() => readHostInput(input, 'Testnet')).toThrow('p.yaml:12:7')
})

test('our own files are the named ones', () => {
  const files = readdirSync(join(import.meta.dirname, '../clients/presets')).filter(name => name.endsWith('.yaml'))
  expect(files).toEqual(presetFiles.map(name => `${name}.yaml`))
})

test.each(presetFiles)('the example of %s resolves to a Testnet that the operator accepts without the preset', name => {
  const { testnet, written } = readTestnetFile(join(import.meta.dirname, `../examples/clients/${name}.yaml`), undefined)
  const { apiVersion, kind } = testnet
  expect(checkPlain(testnetKind, { apiVersion, kind, ...written })).toEqual({ value: testnet })
})
