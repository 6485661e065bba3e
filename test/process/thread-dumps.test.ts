// The threads of real programs of each runtime, from the request of a sidecar to the groups of the report.
// @module-tag untimed

import { spawn } from 'node:child_process'
import { EventEmitter } from 'node:events'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { $, which } from 'zx'
import { groupThreads, threadCountOf } from '../../chaos/report/evidence/thread-groups.ts'
import { dumpThreads } from '../../clients/sidecar/threads/dump.ts'
import { isProcessRunning } from '../../foundation/process/process-usage.ts'
import { sendToGroup } from '../../foundation/process/signals.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { skipped } from '../clients/testnet.ts'

const fixtures = join(import.meta.dirname, '../fixtures/scene')
const work = mkdtempDisposableSync(join(tmpdir(), 'trellis-threads-'))
afterAll(() => work.remove())

const has = async (program: string) => (await which(program, { nothrow: true })) !== null || skipped(`no ${program}`)
const [hasGo, hasJava] = await Promise.all([has('go'), has('javac')])

/** Starts a program, and resolves when it says that it is stuck. */
async function startStuck(program: string, ...args: string[]) {
  const child = spawn(program, args, { cwd: work.path, detached: true })
  const pid = child.pid ?? expect.unreachable()
  onTestFinished(() => void sendToGroup(pid, 'SIGKILL'))
  const output = new EventEmitter<{ line: [string] }>()
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', it => output.emit('line', it))
  const said = await new Promise<string>(resolve => output.on('line', line => /^stuck/.test(line) && resolve(line)))
  const dump = async (mayEnd: boolean, ports = {}) => {
    const text = await dumpThreads({ node: thisProcess, pids: [pid], ports, output }, { mayEnd })
    const { groups, notes } = groupThreads([{ node: 'a', text }])
    return { notes: [...notes.keys()], groups: groups.map(group => ({ ...group, count: threadCountOf(group) })) }
  }
  return { said, dump, isRunning: () => isProcessRunning(pid) }
}

describe.runIf(process.platform === 'linux')('the threads of', () => {
  describe.skipIf(!hasGo)('a Go program', () => {
    const program = join(work.path, 'stuck')
    beforeAll(() => $`CGO_ENABLED=0 go build -trimpath -o ${program} ${fixtures}/stuck.go`.then(() => {}), 600_000)
    const waiters = {
      program: 'stuck',
      state: 'sync.Mutex.Lock',
      count: 3,
      frames: [
        expect.stringContaining('sync.(*Mutex).Lock'),
        expect.stringMatching(/^main\.commitBlock \(.*stuck\.go:\d+\)$/),
        expect.stringMatching(/^created by main\.main /),
      ],
    }

    test('end it, and so are taken only if it may end', async () => {
      const { dump, isRunning } = await startStuck(program)
      const spared = await dump(false)
      expect(spared.notes).toEqual([expect.stringContaining('this node keeps running; serve pprof')])
      expect(spared.groups.flatMap(({ frames }) => frames).join()).toContain('futex')
      expect(isRunning()).toBe(true)
      const { groups, notes } = await dump(true)
      expect(groups[0]).toMatchObject(waiters)
      expect(groups.flatMap(({ frames }) => frames).filter(frame => frame.startsWith('runtime.'))).toEqual([])
      expect([notes, isRunning()]).toEqual([[], false])
    })

    test('come from pprof where it has that', async () => {
      const { said, dump, isRunning } = await startStuck(program, '127.0.0.1:0')
      const { groups } = await dump(false, { pprof: Number(said.split(':')[1]) })
      expect(groups[0]).toMatchObject(waiters)
      expect(isRunning()).toBe(true)
    })

    test('are found below a script that sends its errors to a file', async () => {
      const { dump } = await startStuck('sh', '-c', `${program} 2>errors.log; sleep 60`)
      expect((await dump(true)).groups[0]).toMatchObject(waiters)
    })
  })

  describe.skipIf(!hasJava)('a JVM', () => {
    beforeAll(() => $`javac -d ${work.path} ${fixtures}/Stuck.java`.then(() => {}), 600_000)

    test('are taken while it runs on', async () => {
      const { dump, isRunning } = await startStuck('java', 'Stuck')
      const [first] = (await dump(false)).groups
      expect(first).toMatchObject({ program: 'java', state: 'BLOCKED (on object monitor)', count: 3 })
      expect(first?.names).toEqual(new Set(['committer-0', 'committer-1', 'committer-2']))
      expect(first?.frames.slice(0, 2)).toEqual([
        'Stuck.commitBlock(Stuck.java:3)',
        '- waiting to lock (a java.lang.Class for Stuck)',
      ])
      expect(isRunning()).toBe(true)
    })

    test('are not asked for where the signal would end it', async () => {
      const { dump, isRunning } = await startStuck('java', '-Xrs', 'Stuck')
      const { groups } = await dump(false)
      expect(groups.flatMap(({ names }) => [...names])).toContain('committer-0')
      expect(isRunning()).toBe(true)
    })
  })

  describe('Node.js', () => {
    const script = join(fixtures, 'stuck.mjs')
    const summaryOf = ({ names, state, frames }: { names: Set<string>; state: string; frames: readonly string[] }) =>
      `${[...names]} ${state} ${frames.find(frame => !frame.startsWith('Atomics'))?.replace(/ \(.*/, '')}`
    const expected = ['main running commitBlock', 'worker running awaitLock', 'worker idle the event loop']
    /** Another test may use the usual port. */
    const port = 20_000 + (process.pid % 10_000)

    test('include its workers, and it is signalled only if it may end', async () => {
      const { dump } = await startStuck(process.execPath, `--inspect-port=${port}`, script)
      const refusal = [expect.stringContaining('this node keeps running; start it with --inspect')]
      expect((await dump(false)).notes).toEqual(refusal)
      expect((await dump(true)).groups.map(summaryOf)).toEqual(expected)
      // The inspector is closed again.
      await expect.poll(async () => (await dump(false)).notes).toEqual(refusal)
    })

    test('come from an inspector that is open', async () => {
      const { dump, isRunning } = await startStuck(process.execPath, `--inspect=127.0.0.1:${port + 1}`, script)
      expect((await dump(false)).groups.map(summaryOf)).toEqual(expected)
      expect(isRunning()).toBe(true)
    })
  })

  test('any other program are those that the kernel shows, and it gets no signal', async () => {
    const { dump, isRunning } = await startStuck('sh', '-c', 'echo stuck; exec sleep 60')
    await expect.poll(async () => (await dump(true)).groups).toMatchObject([{ program: 'sleep', state: 'sleeping' }])
    expect(isRunning()).toBe(true)
  })
})
