// The supervisor with real processes: the stub node of test/fixtures.
// @module-tag full
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { afterEach, expect, test } from 'vitest'
import { WIPE_FILE } from '../../api/control/wipe.ts'
import { isAlive } from '../../local/state/process-identity.ts'
import { type NodeRecord, readRecord, type TestnetRecord } from '../../local/state/record.ts'
import { controlFile, nodeLogFile, testnetFolder } from '../../local/state/state-folder.ts'
import { findTestnet } from '../../local/state/testnets.ts'
import { liveNodes } from '../../local/stop/orphans.ts'
import { askStop, controlNode } from '../../local/supervisor/control-client.ts'
import { supervise } from '../../local/supervisor/supervise.ts'
import { eventually, makeTestnet, temporaryRoot } from './testnet-folder.ts'

const cleanups: (() => void | Promise<void>)[] = []
afterEach(async () => {
  for (const clean of cleanups.splice(0).reverse()) await clean()
})

interface Run {
  readonly folder: string
  readonly stop: AbortController
  readonly force: AbortController
  readonly ended: Promise<'signal' | 'request' | 'ttl'>
  ready(): boolean
  last(): TestnetRecord | undefined
  node(name: string): NodeRecord | undefined
}

async function run(nodes: string[], options: { readyTimeoutMs?: number } = {}): Promise<Run> {
  const { root, remove } = temporaryRoot()
  await makeTestnet(root, 'net', nodes)
  const stop = new AbortController()
  const force = new AbortController()
  let last: TestnetRecord | undefined
  let ready = false
  const ended = supervise({
    root,
    name: 'net',
    readyTimeoutMs: options.readyTimeoutMs ?? 20_000,
    stop: stop.signal,
    force: force.signal,
    onChange: record => {
      last = record
    },
    onReady: () => {
      ready = true
    },
    warn: () => {},
  })
  ended.catch(() => {})
  cleanups.push(async () => {
    stop.abort()
    force.abort()
    await ended.catch(() => {})
    remove()
  })
  return {
    folder: testnetFolder(root, 'net'),
    stop,
    force,
    ended,
    ready: () => ready,
    last: () => last,
    node: name => last?.nodes.find(node => node.name === name),
  }
}

const processes = (record: TestnetRecord | undefined): NodeRecord['process'][] =>
  record?.nodes.map(node => node.process) ?? []

test('starts all nodes, writes their state to the record, and keeps their data when it stops', async () => {
  const it = await run(['good-0', 'good-1', 'good-2'])
  await eventually(it.ready, it.last)
  const record = await eventually(() => {
    const read = readRecord(it.folder)
    return read?.phase === 'running' && read
  }, it.last)
  expect(record.nodes.map(node => node.state)).toEqual(['ready', 'ready', 'ready'])
  expect(isAlive(record.supervisor)).toBe(true)
  expect(record.nodes.every(node => isAlive(node.process))).toBe(true)
  expect(new Set(record.nodes.map(node => node.address.host + node.address.http)).size).toBe(3)
  it.stop.abort()
  expect(await it.ended).toBe('signal')
  expect(record.nodes.some(node => isAlive(node.process))).toBe(false)
  expect(readRecord(it.folder)).toMatchObject({ phase: 'stopped', supervisor: null })
  expect(existsSync(`${it.folder}/nodes/good-0/data/started`)).toBe(true)
})

test('starts a crashed node again, and counts it', async () => {
  const it = await run(['good-0', 'good-1'])
  await eventually(it.ready, it.last)
  const before = it.node('good-0')?.process?.pid ?? 0
  process.kill(before, 'SIGKILL')
  const node = await eventually(() => {
    const now = it.node('good-0')
    return now?.state === 'ready' && now.process?.pid !== before && now
  }, it.last)
  expect(node.restarts).toBe(1)
  expect(it.node('good-1')?.restarts).toBe(0)
})

test('gives up a node at its second crash during the start, with its last error as the reason; the others run', async () => {
  const it = await run(['good-0', 'crash-0'])
  await eventually(it.ready, it.last)
  expect(it.node('good-0')?.state).toBe('ready')
  expect(it.node('crash-0')).toMatchObject({
    state: 'failed',
    reason: expect.stringMatching(/crashed twice at its start.*boiler burst/),
    restarts: 1,
  })
})

test('a node that exits 3 is not started again, and its error line is the reason; the others run', async () => {
  const it = await run(['good-0', 'refuse-0'])
  await eventually(it.ready, it.last)
  expect(it.node('good-0')?.state).toBe('ready')
  expect(it.node('refuse-0')).toMatchObject({ state: 'failed', reason: 'port 7 is taken', restarts: 0 })
})

test('fails when no node can run, and leaves nothing that never ran', async () => {
  const it = await run(['refuse-0', 'refuse-1'])
  await expect(it.ended).rejects.toMatchObject({
    code: 'node-failed',
    message: 'refuse-0 cannot run: port 7 is taken',
  })
  expect(processes(it.last()).some(ref => isAlive(ref))).toBe(false)
  expect(existsSync(it.folder)).toBe(false)
})

test('a node that loses its disk while it runs is not ready any more, and says why', async () => {
  const it = await run(['good-0', 'diskless-0'])
  await eventually(it.ready, it.last)
  const node = await eventually(() => it.node('diskless-0')?.state === 'unable' && it.node('diskless-0'), it.last)
  expect(node).toMatchObject({ reason: 'the disk is full', process: { pid: expect.any(Number) } })
  expect(it.node('good-0')?.state).toBe('ready')
})

test('names the nodes that are not ready when the time is over', async () => {
  const it = await run(['good-0', 'unready-0'], { readyTimeoutMs: 4_000 })
  await expect(it.ended).rejects.toMatchObject({
    code: 'not-ready',
    message: '1 of 2 nodes are not ready after 4 s: unready-0 is starting',
  })
  // The other one has begun a chain.
  expect(existsSync(`${it.folder}/nodes/good-0/data/started`)).toBe(true)
})

test('a second request to stop kills what ignores the first', async () => {
  const it = await run(['stubborn-0'])
  await eventually(it.ready, it.last)
  const [ref] = processes(it.last())
  it.stop.abort()
  await eventually(() => readFileSync(nodeLogFile(it.folder, 'stubborn-0'), 'utf8').includes('not now'), it.last)
  expect(isAlive(ref ?? null)).toBe(true)
  it.force.abort()
  await it.ended
  expect(isAlive(ref ?? null)).toBe(false)
})

test('stops while nodes are still starting', async () => {
  const it = await run(['unready-0', 'unready-1'])
  await eventually(() => it.node('unready-1')?.state === 'starting', it.last)
  it.stop.abort()
  await it.ended
  expect(existsSync(it.folder)).toBe(false)
})

test('control: kill leaves a node down until start, pause and resume keep the process, restart makes a new one', async () => {
  const it = await run(['good-0', 'good-1'])
  await eventually(it.ready, it.last)
  const pid = (): number | undefined => it.node('good-0')?.process?.pid
  const first = pid()

  expect(await controlNode(it.folder, 'good-0', 'pause')).toEqual({ pid: first })
  expect(await controlNode(it.folder, 'good-0', 'pause')).toEqual({ pid: null })
  expect(it.node('good-0')?.state).toBe('paused')
  await controlNode(it.folder, 'good-0', 'resume')
  await eventually(() => it.node('good-0')?.state === 'ready', it.last)
  expect(pid()).toBe(first)

  expect(await controlNode(it.folder, 'good-0', 'kill')).toEqual({ pid: first })
  expect(await controlNode(it.folder, 'good-0', 'kill')).toEqual({ pid: null })
  expect(await controlNode(it.folder, 'good-0', 'pause')).toEqual({ pid: null })
  expect(it.node('good-0')).toMatchObject({ state: 'killed', process: null })
  expect(await controlNode(it.folder, 'good-0', 'restart')).toEqual({ pid: null })
  await eventually(() => it.node('good-0')?.state === 'ready', it.last)

  const second = pid()
  await controlNode(it.folder, 'good-0', 'pause')
  expect(await controlNode(it.folder, 'good-0', 'restart')).toEqual({ pid: second })
  await eventually(() => it.node('good-0')?.state === 'ready', it.last)
  expect(new Set([first, second, pid()]).size).toBe(3)
  await expect(controlNode(it.folder, 'nobody', 'kill')).rejects.toThrow('has no node nobody')
})

test('control: kills and pauses last until their end, and a node to wipe is marked', async () => {
  const it = await run(['good-0', 'good-1'])
  await eventually(it.ready, it.last)
  const until = Date.now() + 40 * 24 * 3_600_000
  const [first, second] = processes(it.last())
  expect(await controlNode(it.folder, 'good-0', 'kill', { until, wipe: true })).toEqual({ pid: first?.pid })
  expect(await controlNode(it.folder, 'good-1', 'pause', { until })).toEqual({ pid: second?.pid })
  expect(readdirSync(`${it.folder}/nodes/good-0/data`).sort()).toEqual(['started', WIPE_FILE])
  // Both are as they were, and a nearer end counts from when it is said.
  expect(await controlNode(it.folder, 'good-0', 'kill', { until: Date.now() + 100 })).toEqual({ pid: null })
  expect(await controlNode(it.folder, 'good-1', 'pause', { until: Date.now() + 100 })).toEqual({ pid: null })
  await eventually(() => it.last()?.nodes.every(({ state }) => state === 'ready'), it.last)
})

test('control: refuses a wrong token; stop keeps data and nothing else', async () => {
  const it = await run(['good-0'])
  await eventually(it.ready, it.last)
  const written = readFileSync(controlFile(it.folder), 'utf8')
  writeFileSync(controlFile(it.folder), JSON.stringify({ ...JSON.parse(written), token: '0'.repeat(64) }))
  await expect(askStop(it.folder)).rejects.toThrow('does not answer')
  writeFileSync(controlFile(it.folder), written)
  expect(it.node('good-0')?.state).toBe('ready')

  await askStop(it.folder)
  expect(await it.ended).toBe('request')
  expect(readRecord(it.folder)).toMatchObject({
    phase: 'stopped',
    supervisor: null,
    nodes: [{ state: 'stopped', process: null }],
  })
  expect(existsSync(`${it.folder}/nodes/good-0/data/started`)).toBe(true)
  const found = findTestnet(it.folder.replace(/\/net$/, ''), 'net')
  expect(found?.standing).toBe('stopped')
  expect(found && liveNodes(found)).toEqual([])
})
