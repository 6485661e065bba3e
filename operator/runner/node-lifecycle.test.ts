import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { lifecycleListener, noAction } from '../../runtime/lifecycle/requests.ts'
import { nodeLifecycle } from './node-lifecycle.ts'

const signal = new AbortController().signal

/** Returns the lifecycle of a node whose process 1 needs this long to shut down, and is then replaced by process 2. */
async function slowToStop(shutdownMs: number) {
  let endsAt = Number.POSITIVE_INFINITY
  const pid = (): number => (Date.now() < endsAt ? 1 : 2)
  const unused = () => expect.unreachable()
  const listener = lifecycleListener(
    {
      state: () => ({ state: 'running' }),
      get pid() {
        return pid()
      },
      kill: unused,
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
  return nodeLifecycle({ adminUrl, adminToken: '', deletePod: unused, changeImage: unused, now: Date.now })
}

test.each([
  ['stops the next process', 300, 60_000, 2],
  ['stops none if the shutdown outlasts it', 60_000, 300, null],
])('a pause during a restart %s', async (_, shutdownMs, pauseMs, pid) => {
  const pods = await slowToStop(shutdownMs)
  await pods.restart('n', signal)
  expect(await pods.pause('n', Date.now() + pauseMs, signal)).toEqual({ pid })
})
