import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'vitest'
import type { ClientConfig } from '../../api/configs/sidecar-config.ts'
import type { ProcessFault } from '../../api/control/host-faults.ts'
import { threadStates } from '../../foundation/process/freeze.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import type { ClientEnd } from '../../runtime/supervisor/node-programs.ts'
import { ClientProcess } from './client-process.ts'

const idle = ['sleep', '600']
const wait = { timeout: 20_000 }

async function started({ onTestFinished, expect }: TestContext, appCommand = idle) {
  const dataDir = mkdtempSync(join(tmpdir(), 'trellis-client-'))
  const processes = ['app', 'signer'].map(name => ({ name, command: name === 'app' ? appCommand : idle }))
  const empty = { env: {}, files: {}, initial: {}, keep: [], prepare: [], ports: {}, udp: [] }
  const config = { ...empty, processes, command: idle, stopTimeoutMs: 20_000 } as unknown as ClientConfig
  const changes = [] as string[]
  const ends = [] as ClientEnd[]
  const client = new ClientProcess({
    node: thisProcess,
    config: { dataDir, client: config },
    onEnd: end => ends.push(end),
    emit: event => {
      if (event.kind === 'process') changes.push(`${event.name} ${event.change}`)
      if (event.kind === 'exit' && event.isConsequence) changes.push(`${event.process} followed`)
    },
  })
  onTestFinished(async () => {
    await client.stop()
    rmSync(dataDir, { recursive: true })
  })
  await client.start()
  const [app = 0, signer = 0, main = 0] = client.pids
  return {
    client,
    ends,
    pids: { app, signer, main },
    apply: (...all: ProcessFault['does'][]) =>
      client.programs.apply(all.map(does => ({ kind: 'process', id: does, endsAt: 1, name: 'app', does }))),
    until: (...expected: string[]) => expect.poll(() => changes, wait).toEqual(expected),
  }
}

test.concurrent('a process that ends without a killed one starts after it, and the others run on', async context => {
  const { client, ends, pids, apply, until } = await started(context)
  apply('kill')
  await until('app killed')
  process.kill(pids.main)
  await until('app killed', 'main followed')
  apply('kill')
  apply()
  await until('app killed', 'main followed', 'app started', 'main started')
  context.expect(client.pids.map(pid => Object.values(pids).includes(pid))).toEqual([false, true, false])
  context.expect(ends).toEqual([])

  // The new process has never lost anything.
  process.kill(client.pids[2]!)
  await context.expect.poll(() => ends, wait).toMatchObject([{ signal: 'SIGTERM' }])
})

test.concurrent('a restart is made once, and a crash of its own process is a crash', async context => {
  const { client, ends, apply, until } = await started(context)
  apply('restart')
  apply('restart')
  await until('app stopped', 'app started')
  process.kill(client.pids[0]!, 'SIGKILL')
  await context.expect.poll(() => ends, wait).toMatchObject([{ process: 'app', signal: 'SIGKILL' }])
})

test.concurrent('a pause stops one process, and does not keep the node from shutting down', async context => {
  const { client, pids, apply, until } = await started(context)
  apply('pause')
  await until('app paused')
  context.expect([pids.app, pids.main].map(pid => threadStates(pid).includes('T'))).toEqual([true, false])
  apply()
  await until('app paused', 'app resumed')
  context.expect(threadStates(pids.app)).not.toContain('T')
  apply('pause')
  await until('app paused', 'app resumed', 'app paused')
  context.expect((await client.stop()).map(({ sent }) => sent)).toEqual(Array(3).fill(['SIGTERM']))
})

test.concurrent('either end of a cut may give up', async context => {
  const { ends, pids, apply, until } = await started(context)
  apply('cut')
  process.kill(pids.app)
  await until('app followed')
  apply()
  await until('app followed', 'app started')
  context.expect(ends).toEqual([])
})

test.concurrent('a kill does not hide a crash whose last words are still being read', async context => {
  const script = 'sleep 5 & trap "exit 7" USR1; touch trapped; wait'
  const { client, ends, pids, apply } = await started(context, ['sh', '-c', script])
  await context.expect.poll(() => existsSync(join(client.home, 'trapped')), wait).toBe(true)
  process.kill(pids.app, 'SIGUSR1')
  await context.expect.poll(() => client.pids, wait).not.toContain(pids.app)
  apply('kill')
  await context.expect.poll(() => ends, wait).toMatchObject([{ process: 'app', code: 7 }])
})

test.concurrent('such a crash is reported on demand, before the whole node is killed', async context => {
  const script = 'sleep 5 & trap "exit 7" USR1; touch trapped; wait'
  const { client, ends, pids } = await started(context, ['sh', '-c', script])
  await context.expect.poll(() => existsSync(join(client.home, 'trapped')), wait).toBe(true)
  process.kill(pids.app, 'SIGUSR1')
  await context.expect.poll(() => client.pids, wait).not.toContain(pids.app)
  client.programs.reportEnds()
  context.expect(ends).toMatchObject([{ process: 'app', code: 7 }])
})
