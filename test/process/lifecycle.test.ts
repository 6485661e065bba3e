// A node below the supervisor of a pod, which the runner's own code controls. No fault may end the supervisor, which stands for the container.
// @module-tag full
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, statSync } from 'node:fs'
import { cp, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { SUPERVISOR_PORT } from '../../api/cluster/pod-supervisor.ts'
import { isCrash } from '../../api/observing/node-exit.ts'
import { NodeClient } from '../../chaos/target/node-client.ts'
import { askNode } from '../../chaos/target/node-watcher.ts'
import { findNativeTracer, NATIVE_PROGRAM } from '../../foundation/programs/native-program.ts'
import { PodControl } from '../../operator/runner/pods/pod-control.ts'
import { PodHistory } from '../../operator/runner/pods/pod-history.ts'
import { podNode } from '../../operator/runner/pods/pod-node.ts'
import { shadowOf } from '../../runtime/host/shadows.ts'
import { supervisorEnvironment } from '../../runtime/supervisor/become-supervisor.ts'
import { addressWaitFile } from '../../runtime/supervisor/container.ts'
import { nodeConfigs } from '../../testnet/configs/node-config.ts'
import { expand } from '../../testnet/expand.ts'
import { until } from '../cluster/until.ts'

const host = `127.91.${(process.pid >> 8) & 255}.${process.pid & 255 || 1}`
const ports = { p2p: 4001, websocket: 4002, http: 8080, admin: 8081 }
const url = `http://${host}:${SUPERVISOR_PORT}`
const adminToken = 'the token of the test'
const main = join(import.meta.dirname, '../../dist/node.js')
const NODE = 'miner-0'
const signal = new AbortController().signal
const farAhead = (): number => Date.now() + 400 * 24 * 3_600_000

async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'trellis-lifecycle-'))
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  return folder
}

/** Starts a container on the data in the folder. `more` changes the node's configuration. */
async function startContainer(folder: string, { script = main, more = {} } = {}) {
  const spec = { chain: { blockInterval: '200ms' }, groups: [{ name: 'miner', role: 'miner' }] }
  const header = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'alone' } }
  const expanded = expand(testnetKind.schema.parse({ ...header, spec }))
  const [config] = nodeConfigs(expanded, new Map([[NODE, { host, ...ports }]]), () => join(folder, 'data'))
  const file = join(folder, 'node.json')
  await writeFile(file, JSON.stringify({ ...config, adminToken, ...more }))
  const env = { ...process.env, ...supervisorEnvironment({ port: SUPERVISOR_PORT, stopTimeoutMs: 0 }) }
  const child = spawn(process.execPath, [script, '--config', file], { env })
  let log = ''
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', text => {
      log = (log + text).slice(-4_000)
    })
  const ended = once(child, 'close').then(([code]) => code as number | null)
  const stop = () => child.kill('SIGTERM') && ended
  onTestFinished(async () => void (await stop()))

  const history = new PodHistory()
  const supervisors = new PodControl({ podOf: () => ({ uid: '', url }), adminToken, stopsWithinMs: 0, history })
  const unused = () => expect.unreachable()
  const status = async () =>
    (await askNode({ name: NODE, host, port: ports.http }, { testnet: 'alone', maxRecent: 1, withinMs: 1_000 })).status
  const waitFor = <T>(what: string, condition: () => Promise<T> | T) =>
    until(what, { withinMs: 20_000, everyMs: 20, describe: () => log }, condition)
  return {
    ended,
    stop,
    status,
    waitFor,
    log: () => log,
    node: podNode(NODE, {
      signal,
      supervisors,
      history,
      deletePod: unused,
      imageChange: unused,
      commandWith: unused,
      imageIn: unused,
      endsBy: farAhead(),
      stop: signal,
    }),
    read: () => supervisors.read(NODE),
    exits: () => supervisors.read(NODE).then(() => history.exits),
    interruptions: () => supervisors.read(NODE).then(() => history.interruptions),
    untilAnswers: () => waitFor('the node answers', status),
    isLive: async () => (await fetch(`${url}/healthz`)).ok,
  }
}

test('a paused node stays live, and continues on request or at the end of the pause', async () => {
  const { node, untilAnswers, status, isLive } = await startContainer(await temporaryFolder())
  const { pid, startedAt } = await untilAnswers()
  expect(await node.act('pause', { until: farAhead() })).toEqual({ pid })
  expect([await status(), await isLive()]).toEqual([undefined, true])
  await node.act('resume')
  await untilAnswers()

  await node.act('pause', { until: farAhead() })
  const end = Date.now() + 1_000
  expect(await node.act('pause', { until: end })).toEqual({ pid: null })
  expect(await untilAnswers()).toMatchObject({ pid, startedAt })
  expect(Date.now()).toBeGreaterThanOrEqual(end)
})

test('a kill lasts until its end, also in another container, and a wipe leaves the keys', async () => {
  const folder = await temporaryFolder()
  const first = await startContainer(folder)
  const before = await first.waitFor('a few blocks', async () => {
    const status = await first.status()
    return status && status.head.height >= 10 && status
  })
  // A sidecar writes this while it waits for DNS, and the end of its process ends the wait.
  addressWaitFile(join(folder, 'data')).write({ from: 1, to: null, nodes: 'miner-1' })
  expect(await first.interruptions()).toMatchObject([{ from: 1, to: null, reasons: [{ reason: 'DNS' }] }])
  expect(await first.node.act('kill', { until: farAhead(), wipe: true })).toEqual({ pid: before.pid })
  expect(await first.interruptions()).toMatchObject([{ from: 1, to: expect.any(Number) }])
  expect(await first.exits()).toMatchObject([{ askedBy: 'experiment', sent: ['SIGKILL'] }])
  expect([await first.isLive(), await first.stop()]).toEqual([true, 0])

  const second = await startContainer(folder)
  expect(await second.waitFor('its supervisor answers', second.read)).toMatchObject({ state: 'killed' })
  const end = Date.now() + 1_000
  expect(await second.node.act('kill', { until: end })).toEqual({ pid: null })
  const after = await second.untilAnswers()
  expect(after.startedAt).toBeGreaterThanOrEqual(end)
  expect(after).toMatchObject({ peerId: before.peerId, genesis: before.genesis })
  expect((await fetch(`http://${host}:${ports.http}/v1/blocks/${before.head.hash}`)).status).toBe(404)
})

test('a new pod gets the jumps of the time from its ConfigMap, and one that is down gets a further jump', async () => {
  const folder = await temporaryFolder()
  const earlier = { at: Date.now() - 1_000, byMs: 3_600_000 }
  await writeFile(join(folder, 'time-jumps.json'), JSON.stringify([earlier]))
  const { node, untilAnswers, status, waitFor } = await startContainer(folder)
  expect((await untilAnswers()).jumped?.aheadMs).toBe(3_600_000)
  await node.act('kill', { until: farAhead() })
  await node.act('store-jumps', { jumps: [{ at: Date.now(), byMs: 3_600_000 }] })
  await node.act('revive')
  const hoursAhead = async () => Math.round((((await status())?.jumped?.headTime ?? 0) - Date.now()) / 3_600_000)
  await waitFor('a block with the new time', async () => (await hoursAhead()) === 2)
})

test('a restart of a paused node is a clean end, and a crash is reported and followed by a start', async () => {
  const { node, untilAnswers, exits, waitFor, status } = await startContainer(await temporaryFolder())
  const { pid } = await untilAnswers()
  await node.act('pause', { until: farAhead() })
  expect(await node.act('restart')).toEqual({ pid })
  const second = await untilAnswers()
  process.kill(second.pid, 'SIGKILL')
  await waitFor('a third process answers', async () => ((await status())?.pid ?? second.pid) !== second.pid)
  expect((await exits()).map(exit => [exit.code, isCrash(exit)])).toEqual([
    [0, false],
    [null, true],
  ])
})

test('a node that cannot run ends its container with the reason', async () => {
  const { ended, log } = await startContainer(await temporaryFolder(), { more: { logLevel: 'loud' } })
  expect(await ended).toBe(1)
  expect(log()).toMatch(/the node has failed.*logLevel/)
})

test('a node with the tracer beside its bundle loses power and has its files damaged', async ({ skip }) => {
  const tracer = findNativeTracer()
  if ('problem' in tracer) return skip(tracer.problem)
  const folder = await temporaryFolder()
  await cp(dirname(main), join(folder, 'app'), { recursive: true })
  await cp(tracer.program, join(folder, 'app', NATIVE_PROGRAM))
  for (const name of ['node_modules', 'package.json']) await symlink(join(main, '../..', name), join(folder, name))
  const { node, untilAnswers, waitFor } = await startContainer(folder, { script: join(folder, 'app/node.js') })
  const { pid } = await untilAnswers()
  const client = new NodeClient({ name: NODE, statusUrl: '', adminUrl: `http://${host}:${ports.admin}`, adminToken })

  const end = Date.now() + 60_000
  await client.putHostFault({ id: 'watch', kind: 'powerLoss', endsAt: end }, { signal })
  // So that no sync follows the next write before the power loss.
  await client.putHostFault(
    { id: 'slow', kind: 'disk', endsAt: end, full: false, errors: 0, delayMs: 3_000 },
    { signal },
  )
  await waitFor('a write has landed', async () => {
    const data = join(folder, 'data')
    return readdirSync(data, { recursive: true }).some(path => {
      const stats = statSync(join(data, `${path}`), { bigint: true, throwIfNoEntry: false })
      return stats && stats.size > (shadowOf(data, stats)?.size ?? stats.size)
    })
  })
  const power = await node.act('kill', { until: end, loss: { kind: 'powerLoss' } })
  expect(power).toMatchObject({ pid, lost: { files: expect.arrayContaining([expect.any(String)]) } })
  const loss = { kind: 'damage', file: 'LOG', how: 'flip', at: 0 } as const
  expect(await node.act('kill', { until: end, loss })).toEqual({
    pid: null,
    lost: { bytes: 1, files: ['LOG'] },
  })

  await node.act('revive')
  await untilAnswers()
  expect((await client.machine({ signal })).faults.map(({ id }) => id)).toEqual(['watch'])
})

test('the supervisor refuses a wrong token and invalid times', async () => {
  const { untilAnswers, exits } = await startContainer(await temporaryFolder())
  await untilAnswers()
  const refusal = (action: string, options: object, token = adminToken) =>
    new PodControl({ podOf: () => ({ uid: '', url }), adminToken: token, stopsWithinMs: 0, history: undefined! })
      .act(NODE, action as never, signal, options)
      .catch(({ status, message }) => `${status} ${message}`)
  expect(await refusal('kill', { until: farAhead() }, 'another')).toMatch(/^401 /)
  expect(await refusal('kill', { until: Date.now() - 1 })).toMatch(/^422 until: was/)
  expect(await refusal('kill', { until: farAhead(), loss: 'all' })).toMatch(/^422 .*loss/s)
  expect(await refusal('pause', {})).toMatch(/^422 .*until/s)
  expect(await refusal('explode', {})).toMatch(/^422 there is no action/)
  expect(await exits()).toEqual([])
})
