import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { networkInterfaces } from 'node:os'
import { expect, onTestFinished, test } from 'vitest'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { EndpointPorts } from './ports.ts'

const { address } = Object.values(networkInterfaces())
  .flat()
  .find(each => each?.family === 'IPv4' && !each.internal) ?? { address: '127.0.0.1' }

test.for(['127.0.0.1', '0.0.0.0'])('in a pod, other pods reach a client that listens on %s', async host => {
  const client = createServer((_, response) => response.setHeader('connection', 'close').end('the client'))
  await once(client.listen({ host, port: 0 }), 'listening')
  const stop = new AbortController()
  onTestFinished(() => {
    stop.abort()
    client.close()
  })
  const { port } = client.address() as AddressInfo
  const config = {
    listen: { host: '0.0.0.0' },
    client: { host: '127.0.0.1', ports: { api: port }, endpointPorts: ['api'] },
  }
  const ports = new EndpointPorts(config as unknown as SidecarConfig)
  expect([ports.closed, ports.isSettled]).toEqual([['api'], false])
  await ports.watch(() => true, stop.signal)
  expect([ports.closed, ports.isSettled]).toEqual([[], true])
  expect(await (await fetch(`http://${address}:${port}`)).text()).toBe('the client')
})

test('in a pod, a client with closed methods must not listen on all addresses', async () => {
  const client = createServer()
  await once(client.listen({ host: '0.0.0.0', port: 0 }), 'listening')
  onTestFinished(() => void client.close())
  const { port } = client.address() as AddressInfo
  const filter = { ports: ['api'], closedMethods: ['stop'] }
  const config = {
    listen: { host: '0.0.0.0' },
    client: { host: '127.0.0.1', ports: { api: port }, endpointPorts: ['api'], filter },
  }
  const watching = new EndpointPorts(config as unknown as SidecarConfig).watch(() => true, new AbortController().signal)
  if (address === '127.0.0.1') await expect(watching).resolves.toBeUndefined()
  else await expect(watching).rejects.toThrow('listens on all addresses at its port `api`')
})
