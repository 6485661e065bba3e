// `trellis save` and `up --from`, with real clients and with our own node.
// @module-tag full
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createSync, extractSync } from 'tar'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import type { NodeStatus, PeerStatus } from '../../api/observing/observation.ts'
import { attach, type RunningTestnet, start } from '../../sdk/library/index.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { clientYaml, hasClient } from './testnet.ts'

const cli = commandLine(realNodes)
vi.stubEnv('TRELLIS_HOME', cli.home)
afterAll(() => cli.remove())

const at = (name: string): string => join(cli.folder, name)
const read = async <T>({ nodes }: RunningTestnet, path: string): Promise<T[]> =>
  Promise.all(nodes.map(async ({ endpoints }) => (await (await fetch(endpoints.trellis + path)).json()) as T))
const secondBlocks = async (net: RunningTestnet) =>
  (await read<{ hash: string }>(net, '/v1/blocks/2')).map(({ hash }) => hash)
const validatorsOf = (client: Parameters<typeof clientYaml>[0], count: number): string =>
  clientYaml(client, 'net', `    - { name: validator, role: miner, count: ${count} }`, {})

describe('a saved testnet of CometBFT', { skip: !(await hasClient('cometbft')) }, () => {
  const [up, save, restore] = exampleOf('docs/guides/saved-testnets.md').commands({
    'examples/clients/cometbft.yaml': 'testnet.yaml',
    cometbft: 'net',
    'chain.tgz': 'net.tgz',
    second: 'copy',
  })
  let original: RunningTestnet
  beforeAll(async () => {
    cli.file('testnet.yaml', validatorsOf('cometbft', 2))
    expect(await cli.shell(up!).ended).toMatchObject({ code: 0 })
    original = await attach('net')
    await original.until({ height: 4 })
    expect(await cli.shell(save!).ended).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('is saved at height'),
    })
  })
  afterAll(async () => {
    await original.stop()
    await cli.run('down', 'net')
  })

  test('continues under another name, beside the original, and again after a stop', async () => {
    expect(statSync(at('net.tgz')).mode & 0o777).toBe(0o600)
    expect(await cli.shell(restore!).ended).toMatchObject({ code: 0 })
    await cli.run('down', 'copy', '--keep-data')
    expect(await cli.run('up', 'testnet.yaml', '--name', 'copy', '-d')).toMatchObject({ code: 0 })
    await using copy = await attach('copy')
    expect(await secondBlocks(copy)).toEqual(await secondBlocks(original))
    for (const net of [copy, original]) await net.until({ height: (await net.status())[0]!.height! + 2 })
    await cli.run('down', 'copy')
  })

  /** Returns a well-formed archive in which one file is changed. */
  function repacked(file: string, change: (text: string) => string): string {
    const cwd = at('unpacked')
    mkdirSync(cwd, { recursive: true })
    extractSync({ file: at('net.tgz'), cwd })
    writeFileSync(join(cwd, file), change(readFileSync(join(cwd, file), 'utf8')))
    createSync({ file: at('changed.tgz'), cwd, gzip: true }, ['manifest.json', 'nodes'])
    return 'changed.tgz'
  }
  const withBytes = (change: (bytes: Buffer) => Uint8Array) => cli.file('bad.tgz', change(readFileSync(at('net.tgz'))))
  const withCount = (text: string): string =>
    cli.file('other.yaml', validatorsOf('cometbft', 2).replace('count: 2', text))

  test.each<[string, () => string[], string]>([
    ['without its last byte', () => [withBytes(bytes => bytes.subarray(0, -1))], 'is damaged'],
    ['with a flipped bit', () => [withBytes(bytes => bytes.with(-2_000, bytes.at(-2_000)! ^ 1))], 'is damaged'],
    [
      'with a changed file',
      () => [repacked('nodes/validator-1/data/priv_validator_state.json', () => '{}')],
      'validator-1 do not match their checksum',
    ],
    ['for other validators', () => ['net.tgz', withCount('count: 3')], 'does not fit; it differs in the validators'],
    [
      'whose block the nodes lack',
      () => [repacked('manifest.json', text => text.replace(/"hash": "./, '"hash": "x'))],
      'it has another block at height',
    ],
  ])('is refused %s, and leaves nothing', async (_, args, reason) => {
    expect(await cli.run('up', '-d', '--name', 'bad', '--from', ...args())).toMatchObject({
      code: 3,
      stderr: expect.stringContaining(reason),
    })
    expect(existsSync(join(cli.home, 'bad'))).toBe(false)
  })

  test('overwrites neither a file nor the data of a testnet', async () => {
    expect(await cli.run('save', 'net', cli.file('mine', 'text'))).toMatchObject({ code: 3 })
    expect(cli.read('mine')).toBe('text')
    await cli.run('down', 'net', '--keep-data')
    const files = () => readdirSync(join(cli.home, 'net'), { recursive: true })
    const before = files()
    expect(await cli.run('up', '-d', '--from', 'net.tgz')).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('would overwrite its data'),
    })
    expect(files()).toEqual(before)
  })
})

test('a copy of our own nodes does not dial the original, which has the same keys', async () => {
  const groups = [
    { name: 'boot', role: 'bootstrap' as const },
    { name: 'miner', role: 'miner' as const, count: 2 },
  ]
  const testnet = {
    metadata: { name: 'own' },
    spec: { chain: { blockInterval: '300ms', finality: { checkpointInterval: 4 } }, groups },
  }
  await using original = await start(testnet)
  await original.until({ finalized: 4 })
  const { height } = await original.save(at('own.tgz'))
  await using copy = await start(testnet, { from: at('own.tgz') })
  expect([copy.chainId, await secondBlocks(copy)]).toEqual([original.chainId, await secondBlocks(original)])
  await copy.until({ finalized: height + 8 })
  const subnet = new URL(copy.nodes[0]!.endpoints.trellis).hostname.replace(/\d+$/, '')
  const peers = (await read<{ peers: PeerStatus[] }>(copy, '/v1/peers')).flatMap(each => each.peers)
  expect(peers.filter(({ address, direction }) => direction === 'outbound' && !address.includes(subnet))).toEqual([])
})

for (const [client, count] of [
  ['btcd', 2],
  ['cosmos', 1],
  ['geth', 1],
] as const)
  test(`${client} continues from a saved chain`, { skip: !(await hasClient(client)) }, async () => {
    const file = at(cli.file(`${client}.yaml`, validatorsOf(client, count)))
    await using original = await start(file)
    await original.until({ height: (await original.status())[0]!.height! + 8 })
    const { height } = await original.save(at(`${client}.tgz`))
    const saved = await secondBlocks(original)
    await original.stop()
    await using copy = await start(file, { from: at(`${client}.tgz`) })
    for (const { head } of await read<NodeStatus>(copy, '/status')) expect(head.height).toBeGreaterThanOrEqual(height)
    expect(await secondBlocks(copy)).toEqual(saved)
    await copy.until({ height: height + 5 })
  })
