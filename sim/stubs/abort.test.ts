import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { PlainAbortController, PlainAbortSignal } from './abort.ts'

type Step = readonly [kind: 'abort' | 'combine' | 'listen' | 'remove', first: number, second: number]

/** After each step, what the listeners saw and the state of all signals. */
function history(Controller: typeof AbortController, Signal: typeof AbortSignal, steps: readonly Step[]): unknown[] {
  const controllers = [new Controller(), new Controller(), new Controller()]
  const signals = controllers.map(({ signal }) => signal)
  const signalAt = (index: number): AbortSignal => signals[index % signals.length]!
  const state = (): string => signals.map(({ aborted, reason }) => `${aborted} ${reason}`).join()
  const calls: string[] = []
  const listeners = [0, 1].map(
    id => (event: Event) => void calls.push(`${id} at ${signals.indexOf(event.target as AbortSignal)}: ${state()}`),
  )
  return steps.map(([kind, first, second]) => {
    if (kind === 'abort') controllers[first % controllers.length]!.abort(second || undefined)
    if (kind === 'combine') signals.push(Signal.any([signalAt(first), signalAt(second)]))
    if (kind === 'listen') signalAt(first).addEventListener('abort', listeners[second % 2]!)
    if (kind === 'remove') signalAt(first).removeEventListener('abort', listeners[second % 2]!)
    // The order of nested dependent signals is not that of Node.
    return [calls.splice(0).sort(), state()]
  })
}

test("signals abort and call their listeners like Node's", async () => {
  const step = fc.tuple(fc.constantFrom('abort', 'combine', 'listen', 'remove'), fc.nat(9), fc.nat(9))
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20 }), steps => {
      expect(history(PlainAbortController as never, PlainAbortSignal as never, steps)).toEqual(
        history(AbortController, AbortSignal, steps),
      )
    }),
    { seed: 1 },
  )
})
