// Runs one experiment inside the simulation. It starts the simulated nodes, and then runs the ordinary runner against
// them. The *world* (world.ts) is the set of simulated hosts: one for the runner, and one for each node.

import { createHash } from 'node:crypto'
import { hasCome, type JoinTime } from '../api/testnet/join-time.ts'
import { seedOf } from '../api/testnet/testnet.ts'
import { seedOfTargets } from '../chaos/experiment/resolve.ts'
import type { JournalEntry, JournalSink } from '../chaos/journal/entries.ts'
import { journalInto } from '../chaos/journal/lines.ts'
import type { Experiment } from '../chaos/model/values.ts'
import { recordExperiment } from '../chaos/runner/chains/run.ts'
import type { SimulationJob } from '../chaos/runner/simulation-job.ts'
import { buildTarget } from '../chaos/target/build.ts'
import type { TargetNode } from '../chaos/target/node.ts'
import { NodeClient, type NodeEndpoint } from '../chaos/target/node-client.ts'
import type { ChaosTarget } from '../chaos/target/target.ts'
import { pause } from '../foundation/async/pause.ts'
import { lacksOf } from '../testnet/experiments/abilities.ts'
import { testnetFacts } from '../testnet/experiments/facts.ts'
import { experimentOn } from '../testnet/experiments/heal-time.ts'
import { walletsOf } from '../testnet/experiments/wallets.ts'
import { simulatedRequest } from './stubs/http-listener.ts'
import type { World } from './world.ts'

const HASH_DIGITS = 16
/** Without a limit, a node that never becomes ready would keep the simulation running forever. */
const READY_WITHIN_MS = 600_000
/** The time between two checks of whether a node is ready. */
const POLL_EVERY_MS = 100
/** The time between two checks of whether a later node should join. */
const JOIN_POLL_EVERY_MS = 500
/** These frequent kinds of entries are buffered, and written with the next entry of another kind. */
const frequentEntries = new Set<JournalEntry['kind']>(['event', 'recent', 'operations', 'block-reading'])

export class NodeNotReady extends Error {
  override readonly name = 'NodeNotReady'
}

/**
 * Runs the experiment, and passes the journal to `write` as it goes.
 * @throws PreflightFailed if the run cannot begin, and NodeNotReady if a node does not start.
 */
export async function runInWorld(world: World, job: SimulationJob, write: (text: string) => void): Promise<void> {
  const target = targetOf(world, job)
  const start = (name: string): void => void world.command(name, { kind: 'revive' })
  const later = new Map(target.testnet.nodes.flatMap(({ name, joins }) => (joins ? [[name, joins] as const] : [])))
  const first = target.nodes.filter(({ name }) => !later.has(name)).map(({ endpoint }) => endpoint)
  for (const { name } of first) start(name)
  await Promise.all(first.map(ready))
  void join(later, first, start)
  const digest = createHash('sha256')
  let unwritten = ''
  const lines = journalInto(line => {
    unwritten += line
  })
  const append = (entry: JournalEntry): void => {
    const own: JournalEntry =
      entry.kind === 'run' ? { ...entry, record: { ...entry.record, injector: 'simulated' } } : entry
    lines.append(own)
    if (frequentEntries.has(entry.kind)) return
    // The hash leaves out which build has written the journal, so that two builds with the same behaviour agree.
    if (own.kind !== 'run') digest.update(unwritten)
    else journalInto(line => digest.update(line)).append({ ...own, record: { ...own.record, writtenBy: undefined } })
    write(unwritten)
    unwritten = ''
  }
  const journal: JournalSink = {
    append: entry => {
      // The end is appended later, because the hash of the run must come before it.
      if (entry.kind !== 'end') append(entry)
      return entry
    },
  }
  await recordExperiment({ chains: [{ target, experiment: seededExperiment(job) }], journal })
  const checksums = await Promise.all(target.nodes.map(({ name }) => world.command(name, { kind: 'checksum' })))
  const hash = digest.copy().update(JSON.stringify(checksums)).digest('hex').slice(0, HASH_DIGITS)
  const images = job.program && [{ ...job.program, users: target.nodes.map(({ name }) => name) }]
  append({ kind: 'facts', facts: { simulation: { seed: job.seed, hash }, ...(images && { images }) } })
  append({ kind: 'end' })
}

/**
 * Returns the experiment for the job's seed. A seed other than the testnet's also changes which nodes the faults
 * choose.
 */
function seededExperiment({ testnet, experiment, seed }: SimulationJob): Experiment {
  const values = experimentOn(experiment, testnet)
  return seed === seedOf(testnet) ? values : { ...values, seed: seedOfTargets(experiment, seed) }
}

function targetOf(world: World, job: SimulationJob): ChaosTarget {
  const { configs, testnet } = world
  const addresses = new Map(configs.map(({ name, listen }) => [name, listen.host]))
  const endpoints = configs.map(({ name, listen: { host, http, admin } }) => ({
    name,
    statusUrl: `http://${host}:${http}`,
    adminUrl: `http://${host}:${admin}`,
    request: simulatedRequest,
  }))
  const nodes = endpoints.map(
    (endpoint): TargetNode => ({
      name: endpoint.name,
      endpoint,
      log: async () => world.logOf(endpoint.name),
      act: (kind, options) => world.command(endpoint.name, { kind, ...options }),
    }),
  )
  return buildTarget(nodes, {
    testnet: testnetFacts(testnet, lacksOf(job.testnet, 'simulated'), name => addresses.get(name) ?? '', Date.now()),
    fidelity: 'userspace',
    wallet: walletsOf(testnet, endpoints),
  })
}

/** Waits until the node answers that it is ready. @throws NodeNotReady */
async function ready({ name, statusUrl }: NodeEndpoint): Promise<void> {
  const limits = { withinMs: READY_WITHIN_MS, maxBytes: 65_536 }
  for (const deadline = Date.now() + READY_WITHIN_MS; Date.now() < deadline;) {
    const answer = await simulatedRequest(`${statusUrl}/readyz`, limits).catch(() => undefined)
    if (answer?.status === 200) return
    await pause(POLL_EVERY_MS)
  }
  throw new NodeNotReady(`${name} was not ready within ${READY_WITHIN_MS / 1_000} s`)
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
    await pause(JOIN_POLL_EVERY_MS)
  }
}
