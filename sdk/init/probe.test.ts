import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, createServer as createTcpServer } from 'node:net'
import { expect, test } from 'vitest'
import { findChains } from './chains.ts'
import { forwardOnce, probePorts } from './probe.ts'

/** By port: the one path that it serves, and the text there. */
const pages: Record<number, readonly [string, string]> = {
  1: ['/debug/pprof/', '<html>Types of profiles available:'],
  2: ['/metrics', '# HELP up Whether it runs.'],
  3: ['/', '<!DOCTYPE html>'],
  4: ['/v1/height', '{}'],
}

test('prefers a port that shows nothing to those of a profiler, of metrics and of a web page', async ({
  onTestFinished,
}) => {
  async function serve(port: number): Promise<number> {
    const [path, text] = pages[port] ?? []
    const server = createServer(({ method, url }, response) =>
      method === 'GET' && url === path ? response.end(text) : response.writeHead(404).end('not found'),
    )
    onTestFinished(() => void server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return (server.address() as AddressInfo).port
  }
  const ports = await probePorts([1, 2, 3, 4], serve)
  expect(ports.map(({ format }) => format)).toEqual(['profiler', 'metrics', 'web page', undefined])
  expect(findChains([{ service: 'a', name: 'a', image: 'a', ports }])).toMatchObject([{ nodes: [{ port: 4 }] }])
})

test('sends no JSON to a port that does not answer in HTTP', async ({ onTestFinished }) => {
  const received: string[] = []
  const server = createTcpServer(socket =>
    socket
      .on('error', () => {})
      .on('data', chunk => {
        received.push(chunk.toString())
        socket.end()
      }),
  )
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  await probePorts([1], async () => (server.address() as AddressInfo).port)
  expect(received.find(text => text.startsWith('POST'))).toMatch(/\r\n\r\n$/)
})

test('forwards a port only once, but tries again after a failure', async () => {
  let attempts = 0
  const forward = forwardOnce(async () => {
    if (++attempts === 1) throw new Error('no free port')
    return attempts
  })
  await expect(forward(80)).rejects.toThrow('no free port')
  expect([await forward(80), await forward(81), await forward(80)]).toEqual([2, 3, 2])
})
