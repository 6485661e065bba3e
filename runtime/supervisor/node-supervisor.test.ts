// Actions that overlap, on real processes. Only the timers are simulated.
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { childLife } from './node-life.ts'
import { NodeSupervisor } from './node-supervisor.ts'

const build = { args: ['301'] }

/** Returns a node that has been started. `prepare` runs before each of its starts. */
function startedNode(prepare = (): void => {}): NodeSupervisor {
  vi.useFakeTimers({ now: 0 })
  const dataDir = mkdtempSync(join(tmpdir(), 'trellis-supervised-'))
  const node = new NodeSupervisor({
    dataDir,
    stopTimeoutMs: 0,
    begin(other) {
      prepare()
      return childLife(spawn('sleep', other?.args ?? ['300'], { detached: true, stdio: 'ignore' }), dataDir)
    },
    cleanUp() {},
    lastLines: () => [],
    onStatus() {},
    onExits() {},
  })
  onTestFinished(async () => {
    await node.stop(true)
    vi.useRealTimers()
    rmSync(dataDir, { recursive: true })
  })
  node.start()
  return node
}

test('the end of another build does not start a node that is being killed', async () => {
  const node = startedNode()
  await node.act('restart', { build })
  await Promise.all([node.act('kill', { until: 1_000 }), node.act('restore')])
  expect(node.status.state).toBe('killed')
  await vi.advanceTimersByTimeAsync(1_000)
  expect(node.status.state).toBe('running')
  expect(node.status.build).toBeUndefined()
})

test('restores the own build of a node that is still shutting down for another', async () => {
  const node = startedNode()
  await Promise.all([node.act('restart', { build }), node.act('restore')])
  expect(node.status.state).toBe('running')
  expect(node.status.build).toBeUndefined()
})

test('a lease that ends during the change to a third build leaves that build alone', async () => {
  const node = startedNode()
  const third = { args: ['302'] }
  await node.act('restart', { build, until: 1_000 })
  const changed = node.act('restart', { build: third, until: 2_000 })
  vi.advanceTimersByTime(1_000)
  await changed
  await vi.advanceTimersByTimeAsync(999)
  // This action does nothing but wait for all earlier ones.
  await node.act('resume')
  expect(node.status).toMatchObject({ build: third, restarts: 2 })
  await vi.advanceTimersByTimeAsync(1)
  await node.act('resume')
  expect(node.status.build).toBeUndefined()
})

test('revives a failed node after a pause that has found no process', async () => {
  const node = startedNode(
    vi.fn().mockImplementationOnce(() => {
      throw new Error('the disk is full')
    }),
  )
  await node.act('pause')
  expect(node.status.state).toBe('failed')
  await node.act('revive')
  expect(node.status.state).toBe('running')
})

test.each(['kill', 'pause'] as const)('a %s that a stop has overtaken leaves no timer', async action => {
  const node = startedNode()
  await Promise.all([node.act('halt'), node.act('revive'), node.act(action, { until: 60_000 }), node.stop()])
  expect(node.status.state).toBe('stopped')
  expect(vi.getTimerCount()).toBe(0)
})
