// A dump of a testnet of real nodes, half of them dead: what is in it, what it says is missing, and that no secret is.
// @module-tag full
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { appendFileSync, closeSync, openSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { nodeProgram } from '../../local/start/program.ts'
import { provision } from '../../local/start/provision.ts'
import { tailLog } from '../../local/state/log-file.ts'
import { writeRecord } from '../../local/state/record.ts'
import { controlFile, nodeConfigFile, nodeLogFile } from '../../local/state/state-folder.ts'
import { askNodes } from '../../local/supervisor/ask-nodes.ts'
import { until } from '../cluster/until.ts'
import { type CommandLine, commandLine } from './command-line.ts'

const seed = 'an orchard, 37 trees and a "gate"'
const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: net }
spec:
  seed: ${JSON.stringify(seed)}
  chain: { blockInterval: 500ms }
  network: { topology: { shape: full } }
  load: { rate: 2, accounts: 2 }
  groups:
    - { name: miner, role: miner, count: 2 }
    - { name: full, role: full }
    - { name: load, role: load }
`

let cli: CommandLine
const alive: ChildProcess[] = []
beforeAll(async () => {
  cli = commandLine()
  const file = cli.file('net.yaml', testnet)
  // As a supervisor leaves it that is gone, with half of its nodes.
  const parsed = parseResources(testnet, file)[0]!.value as Testnet
  const { folder, record } = await provision({
    root: cli.home,
    testnet: parsed,
    file,
    program: nodeProgram({}),
    clientCommand: () => [],
  })
  writeFileSync(
    controlFile(folder),
    JSON.stringify({ url: 'http://127.0.0.1:9', token: randomBytes(32).toString('hex') }),
  )
  // It names this process, which `down` would end.
  writeRecord(folder, { ...record, supervisor: null })
  const [program = '', ...args] = nodeProgram({ TRELLIS_NODE_PROGRAM: 'dist/node.js' })
  for (const node of ['miner-0', 'load-0']) {
    const log = openSync(nodeLogFile(folder, node), 'a')
    const config = ['--config', nodeConfigFile(folder, node)]
    alive.push(spawn(program, [...args, ...config], { stdio: ['ignore', log, log] }))
    closeSync(log)
  }
  const started = { ...record, nodes: record.nodes.map(node => ({ ...node, state: 'ready' as const })) }
  const answers = async (): Promise<number> => [...(await askNodes(started)).nodes.values()].filter(Boolean).length
  const describe = () => tailLog(nodeLogFile(folder, 'miner-0'), 3).join('\n')
  await until('two nodes answer', { withinMs: 40_000, everyMs: 200, describe }, async () => (await answers()) >= 2)
})
afterAll(async () => {
  for (const child of alive) child.kill('SIGKILL')
  await cli.remove()
})

function filesBelow(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map(name => join(folder, name))
    .filter(path => statSync(path).isFile())
}

/** All secrets of the testnet, as written in its files. */
function secretsOf(folder: string): string[] {
  const control = JSON.parse(readFileSync(join(folder, 'control.json'), 'utf8')) as { token: string }
  const configs = readdirSync(join(folder, 'nodes')).map(
    node =>
      JSON.parse(readFileSync(join(folder, 'nodes', node, 'config.json'), 'utf8')) as {
        keys: Record<string, string>
        load?: { accounts: string[] }
      },
  )
  return [control.token, ...configs.flatMap(({ keys, load }) => [...Object.values(keys), ...(load?.accounts ?? [])])]
}

test('a dump with half of the nodes and the supervisor dead has the rest, and no secret', async () => {
  const folder = join(cli.home, 'net')
  const secrets = secretsOf(folder)
  // Four network keys, two validator keys, two accounts, a token.
  expect(secrets.length).toBe(9)
  // What nodes must never say, should one say it: in words, within a word, in JSON, as a header.
  const log = join(folder, 'nodes', 'miner-1', 'node.log')
  for (const secret of secrets)
    appendFileSync(
      log,
      `key ${secret}\n0x${secret}ff\n${JSON.stringify({ secret })}\nAuthorization: Bearer ${secret}\n`,
    )
  appendFileSync(log, `${JSON.stringify({ seed })}\n`)

  const files = cli.folder
  const root = join(files, 'out')
  const dump = await cli.run('dump', 'net', '-o', 'out')
  expect(dump).toMatchObject({ code: 0, stdout: `${root}\n` })
  expect(dump.stderr).toMatch(/missing, such as nodes\/\S+: .*README\.txt lists all/)
  expect(statSync(root).mode & 0o777).toBe(0o700)

  const names = filesBelow(root).map(path => relative(root, path))
  for (const name of ['README.txt', 'testnet.yaml', 'record.json', 'status.json', 'nodes.json'])
    expect(names).toContain(name)
  for (const node of ['miner-0', 'miner-1', 'full-0', 'load-0']) expect(names).toContain(`nodes/${node}/config.json`)
  for (const node of ['miner-0', 'miner-1', 'load-0']) expect(names).toContain(`logs/${node}.log`)
  const read = (name: string): string => readFileSync(join(root, name), 'utf8')
  expect(read('nodes/miner-0/metrics.txt')).toContain('trellis_node_head_height')
  expect(read('nodes/miner-0/events.txt')).toMatch(/^{.*"kind":"\w+"/m)
  expect(JSON.parse(read('nodes/miner-0/status.json'))).toMatchObject({ name: 'miner-0', testnet: 'net' })
  expect(names).not.toContain('nodes/miner-1/metrics.txt')
  expect(read('README.txt')).toMatch(/nodes\/miner-1: the node's answers: .*ECONNREFUSED/)
  expect(JSON.parse(read('nodes/miner-0/config.json')).keys).toEqual({
    network: '(redacted)',
    validator: '(redacted)',
  })
  expect(read('testnet.yaml')).toContain('seed: (redacted)')

  // As files are searched, not as we write them.
  const patterns = join(files, 'patterns')
  const spelled = [seed, JSON.stringify(seed).slice(1, -1), ...secrets]
  writeFileSync(patterns, spelled.flatMap(secret => [secret, Buffer.from(secret).toString('base64')]).join('\n'))
  const grep = (where: string) => spawnSync('grep', ['-rlF', '-f', patterns, where], { encoding: 'utf8' })
  expect(grep(folder).stdout).toContain('node.log')
  expect(grep(root)).toMatchObject({ status: 1, stdout: '' })

  expect(await cli.run('dump', 'net', '-o', 'out')).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/out already exists; name another folder with -o/),
  })
  expect(await cli.run('dump', 'nett')).toMatchObject({ code: 3, stderr: expect.stringContaining('did you mean net?') })
})
