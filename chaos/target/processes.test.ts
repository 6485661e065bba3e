import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { ProcessAct } from '../../api/control/node-action.ts'
import { Processes } from './processes.ts'
import type { ActOnNodes } from './target.ts'

/** Like a real node, it refuses to be paused while it is down. */
class Model {
  state: 'up' | 'still' | 'down' = 'up'
  starts = 0
  until = 0
  readonly act: ActOnNodes = async (_node, action, { until = 0 } = {}) => {
    if (action === 'restart' || (action === 'revive' && this.state === 'down')) return await this.restart()
    if (action === 'pause' && this.state === 'down') throw new Error('is down, it cannot be paused')
    if (action === 'resume' && this.state === 'still') this.state = 'up'
    if (action === 'kill' || action === 'pause') {
      this.state = action === 'kill' ? 'down' : 'still'
      this.until = until
    }
    return { pid: 1 }
  }
  async restart(): Promise<ProcessAct> {
    this.state = 'up'
    this.starts++
    return { pid: 1 }
  }
}

test('with overlapping faults, a node is down during any kill and otherwise paused during any pause', async () => {
  const fault = fc.constantFrom('kill', 'pause')
  await fc.assert(
    fc.property(
      fc.array(fc.record({ begin: fc.boolean(), fault, until: fc.nat(), pick: fc.nat(), restart: fc.boolean() }), {
        maxLength: 24,
      }),
      async steps => {
        const model = new Model()
        const processes = new Processes(model.act, () => 0)
        const inForce: { kind: 'kill' | 'pause'; until: number }[] = []
        for (const { begin, fault: kind, until, pick, restart } of steps) {
          if (restart) await processes.restart('n')
          else if (begin) {
            inForce.push({ kind, until })
            await (kind === 'kill' ? processes.kill('n', until) : processes.pause('n', until))
          } else if (inForce.length > 0) {
            const [over] = inForce.splice(pick % inForce.length, 1)
            await (over!.kind === 'kill' ? processes.revive('n', over!.until) : processes.resume('n', over!.until))
          }
          const kinds = inForce.map(hold => hold.kind)
          expect(model.state).toBe(kinds.includes('kill') ? 'down' : kinds.includes('pause') ? 'still' : 'up')
          // The supervisor releases the node by itself, but not before the end of the last fault on it.
          const holding = inForce.filter(hold => hold.kind === (model.state === 'down' ? 'kill' : 'pause'))
          if (model.state !== 'up')
            expect(model.until).toBeGreaterThanOrEqual(Math.max(...holding.map(hold => hold.until)))
        }
      },
    ),
    { numRuns: 60 },
  )
})

test('acts on a node one action at a time, and continues after a failure', async () => {
  const model = new Model()
  model.state = 'down'
  const processes = new Processes(model.act, () => 0)
  const [pause, kill] = await Promise.allSettled([processes.pause('n', 5), processes.kill('n', 5)])
  expect([pause.status, kill.status]).toEqual(['rejected', 'fulfilled'])
  expect(model.state).toBe('down')
})

test.each(['kill', 'pause'] as const)(
  'a %s that has waited for a slow shutdown lasts as long as it was to',
  async kind => {
    let now = 0
    const model = new Model()
    model.restart = async () => {
      now += 20_000
      return { pid: 1 }
    }
    const processes = new Processes(model.act, () => now)
    await Promise.all([processes.restart('n'), processes[kind]('n', 5_000)])
    expect(model.until).toBe(25_000)
  },
)

test('starts a node with the release of a kill that has ended before another kill', async () => {
  const starts: unknown[] = []
  const act: ActOnNodes = async (_node, action, options) => {
    if (action !== 'kill') starts.push(options?.build?.release ?? action)
    return { pid: 1 }
  }
  const processes = new Processes(act, () => 0)
  await processes.kill('n', 1)
  await processes.kill('n', 2)
  await processes.revive('n', 1, 'previous')
  await processes.revive('n', 2)
  await processes.kill('n', 3)
  await processes.revive('n', 3)
  expect(starts).toEqual(['previous', 'revive'])
})
