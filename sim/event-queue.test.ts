import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { EventQueue } from './event-queue.ts'

test('events leave by time, and those of one time in the given order', async () => {
  // A time to push, or null to pop.
  const steps = fc.array(fc.option(fc.nat(20), { freq: 3 }), { maxLength: 200, size: 'max' })
  await fc.assert(
    fc.property(steps, times => {
      const queue = new EventQueue<number>((a, b) => a < b)
      const waiting: number[] = []
      for (const [event, at] of times.entries()) {
        if (at === null) expect(queue.pop()).toBe(waiting.sort((a, b) => times[a]! - times[b]!).shift())
        else {
          queue.push(at, event)
          waiting.push(event)
        }
      }
    }),
  )
})
