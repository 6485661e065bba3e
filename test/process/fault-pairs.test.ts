// Every pair of faults on one client with threads, at the level of signals, the tracer and files.
// @module-tag full
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { HostCounters } from '../../api/control/host-faults.ts'
import { freeze, thaw } from '../../foundation/process/freeze.ts'
import { findNativeTracer } from '../../foundation/programs/native-program.ts'
import { applyFileLoss } from '../../runtime/host/lose-data.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'

const tracer = findNativeTracer()
if ('problem' in tracer) console.log(`skipped: ${tracer.problem}`)
const fixtures = join(import.meta.dirname, '../fixtures')
const { root, remove } = temporaryRoot()
const program = join(root, 'client')
afterAll(remove)

const patiently = { timeout: 20_000, interval: 10 }
const healthy = { kind: 'disk', full: false, delayMs: 0, errors: 0 }
const leases = {
  clock: { kind: 'clock', offsetMs: 3_600_000 },
  cpu: { kind: 'cpu', milliCores: 10 },
  'slow disk': { ...healthy, delayMs: 30 },
  'failing disk': { ...healthy, errors: 0.5 },
  // It is the last, because its filter stays in the process. So the other pairs run both before it and with it.
  watch: { kind: 'powerLoss' },
}
type Name = keyof typeof leases
const names = Object.keys(leases) as Name[]

/** Starts the tracer, a sidecar and the client, in a new data folder unless one is given. */
async function startNode(folder = mkdtempSync(join(root, 'data-'))) {
  const reportFile = `${folder}.report`
  writeFileSync(reportFile, Buffer.alloc(48))
  const sidecar = [
    join(fixtures, 'host-sidecar.ts'),
    'program' in tracer ? tracer.program : '',
    folder,
    program,
    reportFile,
  ]
  const child = spawn(process.execPath, sidecar, {
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const ended = once(child, 'exit')
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  const answer = async () => JSON.parse((await lines.next()).value!)
  const pid: number = await answer()
  const ask = (order: unknown): Promise<HostCounters> => {
    child.stdin.write(`${JSON.stringify(order)}\n`)
    return answer()
  }
  const threads = () => {
    const report = readFileSync(reportFile)
    return [0, 24].map(at => ({
      rounds: report.readDoubleLE(at),
      failedWrites: report.readDoubleLE(at + 8),
      hoursAhead: Math.round((1_000 * report.readDoubleLE(at + 16) - Date.now()) / 3_600_000) + 0,
    }))
  }
  const end = async (signal: 'SIGKILL' | 'SIGTERM') => {
    if (child.exitCode !== null || child.signalCode !== null) return
    child.kill(signal === 'SIGKILL' ? 'SIGINT' : signal)
    await ended
  }
  return {
    pid,
    folder,
    threads,
    end,
    counters: () => ask(null),
    apply: (id: Name, fields = {}) => ask({ ...leases[id], id, endsAt: Date.now() + 3_600_000, ...fields }),
    lift: (id: Name) => ask(id),
    logSize: () => statSync(join(folder, 'log')).size,
  }
}
type TestNode = Awaited<ReturnType<typeof startNode>>

/** Waits until each thread has made a whole round from now on. */
async function expectRunning(node: TestNode): Promise<void> {
  const before = node.threads()
  await expect
    .poll(() => node.threads().every(({ rounds }, at) => rounds > before[at]!.rounds + 1), patiently)
    .toBe(true)
}

/** Expects that exactly these faults act on the client. */
async function expectInForce(node: TestNode, ...inForce: Name[]): Promise<void> {
  await expectRunning(node)
  const totals = async (): Promise<Partial<Record<Name, number>>> => {
    const { stoppedMs, delayedCalls } = await node.counters()
    const failed = node.threads().reduce((sum, { failedWrites }) => sum + failedWrites, 0)
    return { cpu: stoppedMs, 'slow disk': delayedCalls, 'failing disk': failed }
  }
  const before = await totals()
  await expectRunning(node)
  const acting = async () =>
    Object.entries(await totals()).flatMap(([name, total]) => (total > before[name as Name]! ? name : []))
  await expect.poll(acting, patiently).toEqual(names.filter(name => name in before && inForce.includes(name)))
  const hours = Number(inForce.includes('clock'))
  expect(node.threads().map(({ hoursAhead }) => hoursAhead)).toEqual([hours, hours])
}

async function expectPaused(node: TestNode, forMs = 200): Promise<void> {
  expect(await freeze(node.pid)).toBe(0)
  const before = [node.threads().map(({ rounds }) => rounds), node.logSize()]
  await delay(forMs)
  expect([node.threads().map(({ rounds }) => rounds), node.logSize()]).toEqual(before)
}

async function ownNode(...parameters: Parameters<typeof startNode>): Promise<TestNode> {
  const node = await startNode(...parameters)
  onTestFinished(() => node.end('SIGKILL'))
  await expectRunning(node)
  return node
}

describe.skipIf('problem' in tracer)('a client with threads', () => {
  let shared: TestNode
  beforeAll(async () => {
    execFileSync('cc', ['-pthread', '-o', program, join(fixtures, 'threaded-client.c')])
    shared = await startNode()
    return () => shared.end('SIGKILL')
  })

  test.each(names)('is paused under the fault %s, which goes on afterwards', async name => {
    const node = name === 'watch' ? await ownNode() : shared
    await node.apply(name)
    await expectInForce(node, name)
    await expectPaused(node)
    thaw(node.pid)
    await expectInForce(node, name)
    await node.lift(name)
  })

  test('stays paused when faults end meanwhile', async () => {
    for (const name of ['clock', 'cpu', 'slow disk'] as const) await shared.apply(name, { endsAt: Date.now() + 1_500 })
    await expectPaused(shared, 1_700)
    thaw(shared.pid)
    await expectInForce(shared)
  })

  const pairs = names.flatMap(first => names.flatMap(second => (first === second ? [] : [[first, second] as const])))
  const hasWatch = (pair: readonly Name[]): number => Number(pair.includes('watch'))
  test.each(pairs.toSorted((one, other) => hasWatch(one) - hasWatch(other)))(
    'has %s and then also %s, which outlasts it',
    async (first, second) => {
      await shared.apply(first)
      await shared.apply(second)
      await expectInForce(shared, first, second)
      await shared.lift(first)
      await expectInForce(shared, second)
      await shared.lift(second)
    },
  )

  test.each([...names.slice(0, -1), 'pause'] as const)(
    'loses its unsynced writes with its power under %s',
    async name => {
      const node = await ownNode()
      const sizeBefore = node.logSize()
      await node.apply('watch')
      const sizeAfter = node.logSize()
      if (name !== 'pause') await node.apply(name)
      await expect.poll(node.logSize, patiently).toBeGreaterThan(sizeAfter + 2)
      if (name === 'pause') await expectPaused(node)
      await node.end('SIGKILL')
      expect(applyFileLoss(node.folder, { kind: 'powerLoss' }, Date.now())).toMatchObject({ files: ['log'] })
      expect(node.logSize()).toBeGreaterThanOrEqual(sizeBefore)
      expect(node.logSize()).toBeLessThanOrEqual(sizeAfter)
    },
  )

  test('keeps all faults but the CPU limit through a restart in a pause, and only the watch through a kill', async () => {
    const first = await ownNode()
    for (const name of names) await first.apply(name)
    await expectPaused(first)
    await first.end('SIGTERM')
    const second = await ownNode(first.folder)
    await expectInForce(second, 'clock', 'slow disk', 'failing disk')
    await second.apply('cpu')
    await second.end('SIGKILL')

    const killedAt = Date.now()
    const size = second.logSize()
    const third = await ownNode(first.folder)
    await expectInForce(third)
    await third.end('SIGKILL')
    const { watchedSince } = applyFileLoss(first.folder, { kind: 'powerLoss' }, Date.now())!
    // What the earlier processes had not synced is lost too.
    expect([third.logSize() < size, watchedSince! < killedAt]).toEqual([true, true])

    const fourth = await ownNode(first.folder)
    await fourth.apply('watch', { isLast: true })
    await fourth.end('SIGKILL')
    expect(applyFileLoss(first.folder, { kind: 'powerLoss' }, Date.now())).toMatchObject({
      watchedSince,
      files: ['log'],
    })

    const fifth = await ownNode(first.folder)
    await fifth.end('SIGKILL')
    expect(applyFileLoss(first.folder, { kind: 'powerLoss' }, Date.now())).toBeUndefined()
  })

  test('that a pause may not stop is reported with its threads', async ({ skip }) => {
    if (process.getuid!() !== 0) return skip('only root can become another user')
    writeFileSync(join(root, 'report'), Buffer.alloc(48))
    const client = spawn(program, [join(root, 'report')], { cwd: root })
    onTestFinished(() => void client.kill('SIGKILL'))
    const script = `const { freeze } = await import(process.argv[1])
      process.setuid(65534)
      console.log(String(await freeze(${client.pid})))`
    const source = join(import.meta.dirname, '../../foundation/process/freeze.ts')
    expect(String(execFileSync(process.execPath, ['--input-type=module', '-e', script, source]))).toMatch(/^[123]\n$/)
  })
})
