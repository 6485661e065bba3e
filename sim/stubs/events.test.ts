import { expect, test } from 'vitest'
import { TypedEventEmitter } from './events.ts'

function callsOn(target: EventTarget, event: (type: string) => unknown): string[] {
  const calls: string[] = []
  const note = (name: string) => () => void calls.push(name)
  const twice = note('added twice')
  const removed = note('removed during the dispatch')
  const stop = new AbortController()
  target.addEventListener('a', () => target.removeEventListener('a', removed))
  for (const listener of [twice, removed, twice]) target.addEventListener('a', listener)
  target.addEventListener('a', note('once'), { once: true })
  target.addEventListener('a', note('until the signal'), { signal: stop.signal })
  target.addEventListener('a', { handleEvent: note('object') })
  target.addEventListener('b', twice)
  for (const type of ['a', 'a', 'b']) {
    target.dispatchEvent(event(type) as Event)
    stop.abort()
  }
  return calls
}

test("calls listeners as Node's EventTarget does", () => {
  expect(callsOn(new TypedEventEmitter() as never, type => ({ type }))).toEqual(
    callsOn(new EventTarget(), type => new Event(type)),
  )
})
