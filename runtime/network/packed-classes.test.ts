import { expect, onTestFinished, test } from 'vitest'
import { AgentClient } from '../../chaos/injector/agent-client.ts'
import type { KernelLinks } from './kernel-links.ts'
import { startServer } from './server.ts'

test('an agent gets the peers of a long row once, and again after its restart', async () => {
  const peers = Array.from({ length: 200 }, (_, at) => ({ name: `v-${at}`, host: `10.1.0.${at + 1}`, peerId: '' }))
  const classes = [{ direction: 'out', link: { drop: true }, peers }] as const
  const got: unknown[] = []
  const sizes: number[] = []
  const links = {
    put: async (_: unknown, { rows }: { rows: unknown[] }) => got.push(...rows),
    meters: { refused() {} },
  }
  const start = async (port: number) => {
    const server = await startServer({
      port,
      admit: async () => ({ links: links as unknown as KernelLinks, run: 'run', notAfter: Number.MAX_SAFE_INTEGER }),
      allLinks: () => [],
      retry: async () => {},
      onRefused: () => {},
      onDefect: error => expect.fail(String(error)),
    })
    server.listening.prependListener('request', ({ headers }, response) => {
      response.shouldKeepAlive = false
      sizes.push(Number(headers['content-length']))
    })
    return server
  }
  let server = await start(0)
  onTestFinished(() => server.close())
  const place = () => ({ url: `http://127.0.0.1:${server.port}`, pod: { name: 'pod', uid: 'uid' } })
  const client = new AgentClient({ place, token: async () => 'token', notAfter: Number.MAX_SAFE_INTEGER })
  const rows = [1, 2, 3].map(endsAt => ({ id: 'cut', endsAt, classes }))
  const put = (at: number) => client.put('run', [rows[at]!], { signal: new AbortController().signal })
  await put(0)
  await put(1)
  await server.close()
  server = await start(server.port)
  await put(2)
  expect(got).toEqual(rows)
  expect(sizes.map(bytes => bytes > 200)).toEqual([true, false, false, true])
  expect(sizes[0]).toBeLessThan(2_000)
})
