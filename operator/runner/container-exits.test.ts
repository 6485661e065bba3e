import { expect, test } from 'vitest'
import { NODE_CONTAINER } from '../build/stateful-set.ts'
import type { Pod } from '../runtime/resource.ts'
import { ContainerExits } from './container-exits.ts'

const pod = (container: object, metadata = {}): Pod =>
  ({
    metadata: { name: 't-a', uid: '1', ...metadata },
    status: { containerStatuses: [{ name: NODE_CONTAINER, ...container }] },
  }) as Pod
const end = (containerID: string, more = {}) => ({
  terminated: { containerID, exitCode: 2, message: 'started\nno space left\n', ...more },
})
const crash = 'ended with exit code 2: no space left'

test.each<[string, (Pod | 'request')[], string[]]>([
  ['a crash once', [pod({ state: end('x') }), pod({ lastState: end('x') }), pod({ lastState: end('x') })], [crash]],
  [
    'each of two crashes',
    [pod({ lastState: end('x') }), pod({ state: end('y'), lastState: end('x') })],
    [crash, crash],
  ],
  ['no end that was requested', ['request', pod({ state: end('x') }), pod({ lastState: end('x') })], []],
  ['a crash after a requested end', ['request', pod({ lastState: end('x') }), pod({ lastState: end('y') })], [crash]],
  ['no end of a deleted pod', [pod({ state: end('x') }, { deletionTimestamp: '2026-01-01T00:00:00Z' })], []],
  [
    'a lack of memory',
    [pod({ state: end('x', { reason: 'OOMKilled' }) })],
    ['was killed because it needed too much memory'],
  ],
])('collects %s', (_, steps, reasons) => {
  const exits = new ContainerExits()
  let before = pod({})
  for (const [time, step] of steps.entries()) {
    if (step === 'request') exits.expect('a', time)
    else {
      exits.update('a', before, step, time)
      before = step
    }
  }
  expect(exits.all.map(({ reason }) => reason)).toEqual(reasons)
})
