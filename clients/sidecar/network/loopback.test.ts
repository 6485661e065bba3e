// @module-tag gate
import { expect, onTestFinished, test } from 'vitest'
import type { ClientConfig } from '../../../api/configs/sidecar-config.ts'
import { listen } from '../../../foundation/net/http-listener.ts'
import { thisProcess } from '../../../runtime/node-process.ts'
import { forwardLoopback } from './loopback.ts'
import { isListening } from './ports.ts'

test("in a pod, an endpoint on loopback is open at the pod's address until the client ends", async () => {
  const host = '127.0.0.9'
  const ended = new AbortController()
  const server = await listen(({ socket }, response) => response.end(socket.remoteAddress), {
    host: '127.0.0.1',
    port: 0,
  })
  onTestFinished(() => server.close())
  const api = server.port
  const client = { host, api, direct: true, inPod: {}, ports: { api }, endpointPorts: ['api'], startTimeoutMs: 60_000 }
  await forwardLoopback({ client: client as unknown as ClientConfig }, thisProcess, ended.signal)
  await expect
    .poll(async () => await (await fetch(`http://${host}:${api}`)).text(), { timeout: 30_000 })
    .toBe('127.0.0.1')
  ended.abort()
  expect(await isListening(host, api)).toBe(false)
})
