// Nodes whose data is damaged or cannot be written, in a testnet of this machine: one of them is one node's trouble, from
// which it recovers. The tests share the testnet, which is down between them.
// @module-tag full
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { callCommand } from '../local/call-command.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'
import { eventually } from '../local/testnet-folder.ts'
import { LocalNodes } from './local-nodes.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: disks }
spec:
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  network: { stack: websocket, topology: { shape: full } }
  groups: [{ name: miner, role: miner }, { name: full, role: full }]
`
const signal = new AbortController().signal

let cli: CommandLine
let nodes: LocalNodes
let file: string
beforeAll(() => {
  cli = commandLine(realNodes)
  nodes = new LocalNodes(cli.home, 'disks')
  file = cli.file('testnet.yaml', testnet)
})
afterAll(() => cli.remove())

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

test('a node with a damaged store syncs its chain again', async () => {
  await cli.run('up', file, '--detach')
  const height = await grows('full-0')
  await callCommand(cli, 'down', 'disks', '--keep-data')
  const manifest = readdirSync(dataOf('full-0')).find(name => name.startsWith('MANIFEST'))!
  truncateSync(join(dataOf('full-0'), manifest), 10)

  expect(await cli.run('up', file, '--detach')).toMatchObject({ code: 0 })
  await eventually(
    async () => (await heightOf('full-0')) > height,
    () => nodes.records(),
  )
  await callCommand(cli, 'down', 'disks', '--keep-data')
})

test('the only validator keeps its damaged store, until `restart --wipe`', async () => {
  // LevelDB itself would take the store for an empty one.
  rmSync(join(dataOf('miner-0'), 'CURRENT'))
  const up = await cli.run('up', file, '--detach')
  expect(up.stderr).toMatch(/miner-0 cannot run: data directory .* is damaged .*restart disks miner-0 --wipe/)
  expect(up.code).toBe(1)
  expect(await callCommand(cli, 'restart', 'miner-0', '--wipe')).toMatchObject({
    code: 0,
    stdout: 'miner-0 is ready again and syncs from the others\n',
  })
  await callCommand(cli, 'down', 'disks', '--keep-data')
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
  const folder = dataOf('full-0')
  const unmount = mountSmall(folder)
  if (unmount === undefined) return skip('needs root on Linux to mount a small file system')
  const filler = join(folder, 'filler')
  try {
    expect((await cli.run('up', file, '--detach')).code).toBe(0)
    await grows('full-0')
    fill(filler)
    const { host, http } = nodes.records().find(({ name }) => name === 'full-0')!.address
    await eventually(
      async () => (await fetch(`http://${host}:${http}/readyz`)).status === 503,
      () => nodes.records(),
    )
    const status = await cli.run('status', 'disks')
    expect(status.stdout).toMatch(/ 1\/2 [\s\S]*▲ Provisioned +cannot store data: full-0/)
    expect(status.stderr).toMatch(
      /full-0 cannot run: the disk of .* is full: .*`trellis restart disks full-0` starts it again/,
    )
    await grows('miner-0')

    expect((await callCommand(cli, 'restart', 'disks', 'full-0')).stderr).toMatch(
      /full-0 cannot run: the disk of .* is full/,
    )
    rmSync(filler)
    expect(await callCommand(cli, 'restart', 'disks', 'full-0')).toMatchObject({ code: 0 })
    await grows('full-0')
  } finally {
    await callCommand(cli, 'down', 'disks', '--keep-data')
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
