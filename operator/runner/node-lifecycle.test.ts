import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { lifecycleListener, noAction } from '../../runtime/lifecycle/requests.ts'
import { nodeLifecycle } from './node-lifecycle.ts'

const signal = new AbortController().signal

/** Returns the lifecycle of a node whose process 1 needs this long to shut down, and is then replaced by process 2. */
async function slowToStop(shutdownMs: number, announced = new Set<string>()) {
  let endsAt = Number.POSITIVE_INFINITY
  const pid = (): number => (Date.now() < endsAt ? 1 : 2)
  const unused = () => expect.unreachable()
  const listener = lifecycleListener(
    {
      state: () => ({ state: 'running' }),
      get pid() {
        return pid()
      },
      kill: async () => noAction,
      revive: unused,
      pause: async () => ({ pid: pid() }),
      resume: async () => noAction,
      restart: async () => {
        endsAt = Date.now() + shutdownMs
        return { pid: 1 }
      },
    },
    () => {},
  )
  const server = createServer(listener).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const adminUrl = () => `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const onEnding = (_: string, sent: string) => {
    announced.add(sent)
    return () => void announced.delete(sent)
  }
  return nodeLifecycle({ adminUrl, adminToken: '', deletePod: unused, changeImage: unused, onEnding, now: Date.now })
}

test.each([
  ['stops the next process', 300, 60_000, 2],
  ['stops none if the shutdown outlasts it', 60_000, 300, null],
])('a pause during a restart %s', async (_, shutdownMs, pauseMs, pid) => {
  const pods = await slowToStop(shutdownMs)
  await pods.restart('n', signal)
  expect(await pods.pause('n', Date.now() + pauseMs, signal)).toEqual({ pid })
})

test('an end stays announced only if the request found a process', async () => {
  const announced = new Set<string>()
  const pods = await slowToStop(0, announced)
  await pods.restart('n', signal)
  await pods.kill('n', { until: Date.now() + 1_000, signal })
  expect([...announced]).toEqual(['SIGTERM'])
})
