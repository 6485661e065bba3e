// Nodes whose data is damaged or cannot be written, in a testnet of this machine: one of them is one node's trouble, from
// which it recovers.
// @module-tag full
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'
import { eventually } from '../local/testnet-folder.ts'
import { LocalNodes } from './local-nodes.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: disks }
spec:
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  groups: [{ name: boot, role: bootstrap }, { name: miner, role: miner, count: 3 }]
`
const signal = new AbortController().signal

let cli: CommandLine
let nodes: LocalNodes
let file: string
beforeEach(() => {
  cli = commandLine(realNodes)
  nodes = new LocalNodes(cli.home, 'disks')
  file = cli.file('testnet.yaml', testnet)
})
afterEach(() => cli.remove())

const dataOf = (node: string): string => join(cli.home, 'disks', 'nodes', node, 'data')
const heightOf = async (node: string): Promise<number> => (await nodes.client(node).status({ signal })).head.height
/** Waits for so many more blocks of the node. */
async function grows(node: string, blocks = 3): Promise<number> {
  const from = await heightOf(node)
  return await eventually(
    async () => {
      const now = await heightOf(node)
      return now >= from + blocks && now
    },
    () => nodes.records(),
  )
}
async function equivocations(): Promise<unknown[]> {
  const { host, http } = nodes.records()[0]!.address
  const answer = await fetch(`http://${host}:${http}/v1/equivocations`)
  return ((await answer.json()) as { equivocations: unknown[] }).equivocations
}

test('nodes with a damaged store sync their chain again', async () => {
  await cli.run('up', file, '--detach')
  const height = await grows('boot-0', 6)
  await cli.run('down', 'disks', '--keep-data')
  const manifest = readdirSync(dataOf('miner-0')).find(name => name.startsWith('MANIFEST'))!
  truncateSync(join(dataOf('miner-0'), manifest), 10)
  // LevelDB itself would take it for an empty one.
  rmSync(join(dataOf('boot-0'), 'CURRENT'))

  expect(await cli.run('up', file, '--detach')).toMatchObject({ code: 0 })
  await eventually(
    async () => (await heightOf('miner-0')) > height && (await heightOf('boot-0')) > height,
    () => nodes.records(),
  )
  await grows('miner-0', 8)
  // It has forgotten its votes, and casts none against them.
  expect(await equivocations()).toEqual([])
})

test('the only validator keeps its damaged store, until `restart --wipe`', async () => {
  const alone = cli.file('alone.yaml', testnet.replace('count: 3', 'count: 1'))
  await cli.run('up', alone, '--detach')
  await cli.run('down', 'disks', '--keep-data')
  rmSync(join(dataOf('miner-0'), 'CURRENT'))

  const up = await cli.run('up', alone, '--detach')
  expect(up.stderr).toMatch(/miner-0 cannot run: data directory .* is damaged .*restart disks miner-0 --wipe/)
  expect(up.code).toBe(1)
  expect(await cli.run('restart', 'miner-0', '--wipe')).toMatchObject({
    code: 0,
    stdout: 'miner-0 is ready again and syncs from the others\n',
  })
})

/** A small file system in the place of a node's data; undefined where that takes rights that we do not have. */
function mountSmall(folder: string): (() => void) | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return undefined
  renameSync(folder, `${folder}.before`)
  mkdirSync(folder)
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'tmpfs', folder]).status !== 0) return undefined
  cpSync(`${folder}.before`, folder, { recursive: true })
  return () => void execFileSync('umount', ['--lazy', folder])
}

test('a node whose disk fills up is not ready, and is back after a restart with free space', async ({ skip }) => {
  await cli.run('up', file, '--detach')
  await cli.run('down', 'disks', '--keep-data')
  const folder = dataOf('miner-1')
  const unmount = mountSmall(folder)
  if (unmount === undefined) return skip('needs root on Linux to mount a small file system')
  const filler = join(folder, 'filler')
  try {
    expect((await cli.run('up', file, '--detach')).code).toBe(0)
    await grows('miner-1')
    fill(filler)
    const { host, http } = nodes.records().find(({ name }) => name === 'miner-1')!.address
    await eventually(
      async () => (await fetch(`http://${host}:${http}/readyz`)).status === 503,
      () => nodes.records(),
    )
    const status = await cli.run('status', 'disks')
    expect(status.stdout).toMatch(/ 3\/4 [\s\S]*▲ Provisioned +cannot store data: miner-1/)
    expect(status.stderr).toMatch(
      /miner-1 cannot run: the disk of .* is full: .*`trellis restart disks miner-1` starts it again/,
    )
    await grows('miner-0')

    expect((await cli.run('restart', 'disks', 'miner-1')).stderr).toMatch(/miner-1 cannot run: the disk of .* is full/)
    rmSync(filler)
    expect(await cli.run('restart', 'disks', 'miner-1')).toMatchObject({ code: 0 })
    await grows('miner-1')
  } finally {
    await cli.run('down', 'disks', '--keep-data')
    unmount()
  }
})

function fill(path: string): void {
  try {
    for (;;) writeFileSync(path, new Uint8Array(4_096), { flag: 'a' })
  } catch {
    // Full.
  }
}
