// Runs one experiment on a testnet in virtual time: `node sim.js JOB`. Prints its progress, one JSON line each. tools/build.mjs
// puts the modules of stand-ins/ in the place of others.
// Exit codes: 0 when the record is written, 3 when the experiment could not begin, 1 for a defect.
import './globals.ts'
import { createHash } from 'node:crypto'
import { openSync, readFileSync, writeFileSync, writeSync } from 'node:fs'
import { hasCome, type JoinTime } from '../api/join-time.ts'
import type { RunRecord } from '../api/run.ts'
import type { SimulationJob } from '../api/simulation-job.ts'
import { NodeClient, type NodeEndpoint } from '../chaos/runner/node-client.ts'
import { nodeFaultStores } from '../chaos/runner/node-fault-stores.ts'
import { PreflightFailed } from '../chaos/runner/preflight.ts'
import type { RunProgress } from '../chaos/runner/progress.ts'
import { runExperiment } from '../chaos/runner/run.ts'
import type { ChaosTarget } from '../chaos/runner/target.ts'
import { pause } from '../foundation/pause.ts'
import { Log } from '../node/observe/log.ts'
import { addressesIn } from '../operator/local/addresses.ts'
import { canarySigner } from '../operator/testnet/canary.ts'
import { expand } from '../operator/testnet/expand.ts'
import { testnetFacts } from '../operator/testnet/facts.ts'
import { experimentOn } from '../operator/testnet/heal-time.ts'
import { nodeConfigs } from '../operator/testnet/node-config.ts'
import { setSeed } from './chance.ts'
import { play, runner, schedule } from './clock.ts'
import { guardAgainstRealWorld } from './guard.ts'
import { fetch } from './stand-ins/http-listener.ts'
import { World } from './world.ts'

const FIRST_PORT = 17_400
const HASH_DIGITS = 16
const MAX_LOGGED = 20
/** Between two lines of progress, in real time. */
const TELL_EVERY_MS = 200
/** Between two looks at whether a node is ready. */
const LOOK_EVERY_MS = 100
/** Between two looks at whether the time of a later node has come. */
const JOIN_LOOK_EVERY_MS = 500

const realMs = (): number => Number(process.hrtime.bigint() / 1_000_000n)
/** The last lines of all nodes, for a run that fails. */
const logged: string[] = []

let toldAt = 0
function tell(progress: RunProgress): void {
  if (realMs() - toldAt < TELL_EVERY_MS) return
  toldAt = realMs()
  const left = (until: number | null): number | null => until && until - Date.now()
  const faults = progress.faults.map(fault => ({ ...fault, until: left(fault.until) }))
  writeSync(1, `${JSON.stringify({ ...progress, until: left(progress.until), faults })}\n`)
}

async function simulate({ testnet, experiment, seed, recordFile, logFile }: SimulationJob): Promise<void> {
  // Identities too, and with them who makes which block.
  const { nodes, ...rest } = expand({ ...testnet, spec: { ...testnet.spec, seed } })
  // Only browsers need their WebSocket port, which would be a real one.
  const expanded = { ...rest, nodes: nodes.map(node => ({ ...node, websocket: false })) }
  const addresses = addressesIn(
    0,
    FIRST_PORT,
    expanded.nodes.map(({ name }) => name),
  )
  const configs = nodeConfigs(expanded, addresses, name => `/simulated/${name}`)
  const file = logFile === undefined ? undefined : openSync(logFile, 'w')
  const write = (line: string): void => {
    if (logged.push(line) > MAX_LOGGED) logged.shift()
    if (file !== undefined) writeSync(file, line)
  }
  const log = new Log({ write })
  const world = new World(configs, log, fail)
  const endpoints = configs.map(({ name, listen: { host, http, admin } }) => ({
    name,
    statusUrl: `http://${host}:${http}`,
    adminUrl: `http://${host}:${admin}`,
  }))
  const target: ChaosTarget = {
    testnet: testnetFacts(expanded, name => addresses.get(name)!.host, Date.now()),
    nodes: endpoints,
    fidelity: 'userspace',
    ...nodeFaultStores(endpoints),
    lifecycle: world.lifecycle,
    canaries: canarySigner(expanded),
  }
  const later = new Map(target.testnet.nodes.flatMap(({ name, joins }) => (joins ? [[name, joins] as const] : [])))
  const first = endpoints.filter(({ name }) => !later.has(name))
  for (const { name } of first) world.start(name)
  await Promise.all(first.map(({ statusUrl }) => ready(statusUrl)))
  void join(later, first, name => world.start(name))
  const { record } = await runExperiment({ target, experiment: experimentOn(experiment, testnet), onProgress: tell })
  const text = JSON.stringify(record)
  const hash = createHash('sha256').update(text).digest('hex').slice(0, HASH_DIGITS)
  const simulated: RunRecord = { ...record, injector: 'simulated', simulation: { seed, hash } }
  writeFileSync(recordFile, JSON.stringify(simulated))
}

async function ready(url: string): Promise<void> {
  for (;;) {
    const answer = await fetch(`${url}/readyz`).catch(() => undefined)
    if (answer?.ok) return
    await pause(LOOK_EVERY_MS)
  }
}

/** Starts nodes when their time or height has come, as a supervisor does. */
async function join(
  waiting: Map<string, JoinTime>,
  running: readonly NodeEndpoint[],
  start: (name: string) => void,
): Promise<void> {
  const clients = running.map(endpoint => new NodeClient(endpoint))
  while (waiting.size > 0) {
    const answers = await Promise.allSettled(
      clients.map(client => client.status({ signal: AbortSignal.timeout(5_000) })),
    )
    const heights = answers.flatMap(answer => (answer.status === 'fulfilled' ? [answer.value.head.height] : []))
    for (const [name, joins] of waiting) {
      if (!hasCome(joins, heights.length > 0 ? Math.max(...heights) : undefined, Date.now())) continue
      waiting.delete(name)
      start(name)
    }
    await pause(JOIN_LOOK_EVERY_MS)
  }
}

function fail(error: unknown): never {
  const isRefusal = error instanceof PreflightFailed
  writeSync(2, `${isRefusal ? '' : logged.join('')}${error instanceof Error ? error.message : error}\n`)
  process.exit(isRefusal ? 3 : 1)
}

process.on('uncaughtException', fail)
process.on('unhandledRejection', fail)
const job = JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8')) as SimulationJob
setSeed(job.seed)
globalThis.fetch = fetch as typeof globalThis.fetch
guardAgainstRealWorld(fail)
let isDone = false
schedule(runner, 0, () => {
  simulate(job).then(() => {
    isDone = true
  }, fail)
})
await play(() => isDone)
process.exit(0)
