import { expect, test } from 'vitest'
import type { Pod } from '../../runtime/resource.ts'
import { OtherContainers } from './other-containers.ts'

const ended = { terminated: { containerID: 'a', exitCode: 137, reason: 'OOMKilled' } }
const states = {
  creating: { state: { waiting: {} } },
  running: { state: { running: {} } },
  ended: { state: ended },
  backOff: { state: { waiting: {} }, lastState: ended },
  again: { state: { running: {} }, lastState: ended },
}
const initContainers = [{ name: 'setup' }, { name: 'native', restartPolicy: 'Always' }]

test.each<[string, (keyof typeof states)[], string]>([
  ['proxy', ['running', 'ended', 'backOff', 'again'], '1-3'],
  ['proxy', ['running', 'again'], '1-1'],
  ['proxy', ['backOff'], '0-null'],
  ['proxy', ['again', 'again'], ''],
  ['proxy', ['creating', 'running'], ''],
  ['native', ['running', 'backOff'], '1-null'],
  ['setup', ['running', 'ended'], ''],
  ['client', ['running', 'ended'], ''],
])('the container %s in the states %j interrupts its node at "%s"', (name, sequence, expected) => {
  const list = initContainers.some(each => each.name === name) ? 'initContainerStatuses' : 'containerStatuses'
  const pods = sequence.map(
    state =>
      ({
        metadata: { name: 'a', uid: 'a' },
        spec: { containers: [], initContainers },
        status: { [list]: [{ name, ...states[state] }] },
      }) as unknown as Pod,
  )
  const others = new OtherContainers()
  const noted = pods.flatMap((pod, now) => others.see('a', 'client', pods[now - 1], pod, now))
  expect(noted.map(({ from, to }) => `${from}-${to}`).join()).toBe(expected)
})
