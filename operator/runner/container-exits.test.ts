import { expect, test } from 'vitest'
import { isCrash } from '../../api/node-exit.ts'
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
const [clean, killed] = [{ exitCode: 0 }, { exitCode: 137 }]
const crash = 'ended with exit code 2: no space left'
const running = (containerID: string, image: string) => ({ containerID, image, state: { running: {} } })

test.each<[string, (Pod | 'SIGTERM' | 'SIGKILL' | 'in vain' | 'takeover' | 'swap')[], string[]]>([
  ['a crash once', [pod({ state: end('x') }), pod({ lastState: end('x') }), pod({ lastState: end('x') })], [crash]],
  [
    'each of two crashes',
    [pod({ lastState: end('x') }), pod({ state: end('y'), lastState: end('x') })],
    [crash, crash],
  ],
  [
    'no crash in a clean shutdown',
    ['SIGTERM', pod({ state: end('x', clean) }), pod({ lastState: end('x', clean) })],
    [],
  ],
  ['a crash after a kill', ['SIGKILL', pod({ lastState: end('x', killed) }), pod({ lastState: end('y') })], [crash]],
  ['a shutdown that fails', ['SIGTERM', pod({ state: end('x') })], [`got SIGTERM, and 1 ms later ${crash}`]],
  [
    'no crash in a kill after a restart that found nothing to end',
    ['SIGTERM', 'SIGKILL', pod({ state: end('x', killed) })],
    [],
  ],
  ['a crash after a kill that ended nothing', ['in vain', pod({ state: end('x') })], [crash]],
  [
    'a crash of the next image after a swap that ended nothing',
    ['swap', pod(running('y', 'docker.io/library/chain:2')), pod({ state: end('y') })],
    [crash],
  ],
  [
    'no crash in the swap of an old image that was just started again',
    ['swap', pod(running('x', 'chain:1')), pod({ ...running('y', 'chain:2'), lastState: end('x', { exitCode: 143 }) })],
    [],
  ],
  ['a crash after a takeover', ['takeover', pod({ state: end('x') })], [crash]],
  ['no crash in a kill before a takeover', ['takeover', pod({ state: end('x', killed) })], []],
  ['no crash in a restart before a takeover', ['takeover', pod({ state: end('x', clean) })], []],
  ['a crash in the next pod', ['SIGKILL', pod({}, { uid: '2' }), pod({ state: end('x') }, { uid: '2' })], [crash]],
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
    if (step === 'in vain') exits.expect('a', time, 'SIGKILL')()
    else if (step === 'takeover') exits.expect('a', time)
    else if (step === 'swap') exits.expect('a', time, 'SIGTERM', 'chain:2')
    else if (typeof step === 'string') exits.expect('a', time, step)
    else {
      exits.update('a', before, step, time)
      before = step
    }
  }
  expect(exits.all.filter(isCrash).map(({ reason }) => reason)).toEqual(reasons)
})
