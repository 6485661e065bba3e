import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { apiTargetOf } from '../observer/api-target.ts'
import { exchangeText } from '../observer/json-request.ts'
import { createClientMeter } from './client-usage.ts'

/** It keeps ten more files open for each request. */
const LEAKING_SERVER = `http.createServer((_, response) => {
  for (let count = 0; count < 10; count++) fs.openSync('/dev/null')
  response.end('queue 3')
}).listen(0, '127.0.0.1', function () { console.log('' + this.address().port) })`

async function processNamed(name: string): Promise<number> {
  const child = spawn('sh', ['-c', `printf ${name} > /proc/self/comm; echo; read _`])
  onTestFinished(() => void child.kill())
  await once(child.stdout, 'data')
  return child.pid!
}

test.runIf(process.platform === 'linux')('measures a daemon of the node, and notices one that is not', async () => {
  const server = spawn(process.execPath, ['-e', LEAKING_SERVER])
  const wrapper = spawn('cat')
  for (const child of [server, wrapper]) onTestFinished(() => void child.kill())
  const api = Number(await once(server.stdout, 'data'))
  const client = { host: '127.0.0.1', api, ports: { api }, metricsUrl: `http://127.0.0.1:${api}` }
  const config = { client, dataDir: '' } as unknown as SidecarConfig
  const programs = [wrapper.pid!]
  const meterOf = (...roots: number[]) =>
    createClientMeter(
      { config, node: { ...thisProcess, roots } },
      () => programs,
      () => true,
    )
  const query = { selectors: ['queue'], withGauges: false }
  expect(await meterOf()(query)).toMatchObject({ isOutOfReach: true, threads: 1 })

  const meter = meterOf(server.pid!)
  const first = (await meter(query))!
  const second = (await meter(query))!
  expect(first.isOutOfReach).toBeUndefined()
  expect(first.threads).toBeGreaterThan(2)
  // The standard streams of both processes, the listener and one connection.
  expect(second).toMatchObject({ openFiles: first.openFiles! + 10, sockets: 8, metrics: { queue: 3 } })
  await exchangeText(apiTargetOf(client), undefined, { withinMs: 20_000, maxBytes: 100 })
  expect(await meter(query), 'without the connection of the observer').toMatchObject({ sockets: 8 })

  const docker = await processNamed('docker')
  expect(await meterOf(server.pid!, docker)(query), 'with a status command in a container').not.toHaveProperty(
    'isOutOfReach',
  )
  programs.push(docker)
  expect(await meterOf(server.pid!)(query), 'with a program in a container').toMatchObject({ isOutOfReach: true })
})

test.runIf(process.platform === 'linux').each([
  ['docker', true],
  ['chaind', undefined],
])('notices a container whose ports are not open here, if the node runs %s: %s', async (name, isOutOfReach) => {
  const pid = await processNamed(name)
  const config = { client: { host: '127.0.0.1', api: 1, ports: { api: 1 } }, dataDir: '' } as unknown as SidecarConfig
  const meter = createClientMeter(
    { config, node: { ...thisProcess, roots: [] } },
    () => [pid],
    () => true,
  )
  expect((await meter({ selectors: [], withGauges: false }))!.isOutOfReach).toBe(isOutOfReach)
})
