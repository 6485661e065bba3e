// One real testnet under the eyes of one real Prometheus: healthy, then cut in half by an experiment, then cut without
// one. The tests query what Prometheus stored.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { NodeClient } from '../../chaos/target/node-client.ts'
import { ruleFile } from '../../dashboards/alerts/rules.ts'
import { type NodeRecord, readRecord } from '../../local/state/record.ts'
import { targetsFile, testnetFolder } from '../../local/state/state-folder.ts'
import { until } from '../cluster/until.ts'
import { LocalNodes } from '../process/local-nodes.ts'
import { cutsFile, RealTestnet } from '../watch/real-testnet.ts'
import type { Span } from './dashboards.ts'
import { Prometheus, type Sample } from './prometheus.ts'

export const TESTNET = 'observed'
/** With all that a testnet can have that makes no trouble: regions apart from each other, load, finality. */
const testnetFile = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: ${TESTNET} }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network:
    regions: [{ name: east }, { name: west }]
    links: [{ from: east, to: west, delay: 10ms }]
  load: { rate: 10, payload: 64B }
  groups:
    - { name: boot, role: bootstrap, region: east }
    - { name: miner, role: miner, count: 2 }
    - { name: load, role: load, region: west }
`
/** Rates over a window need two scrapes of every target in it, and something that happened between. */
const HEALTHY_MS = 12_000
const CUT_SECONDS = 10
/** The rows end by themselves if this process dies. */
const ROWS_END_MS = 90_000
/** Samples get the time at which their scrape began, so the answer for a more recent moment can still change. */
const SETTLED_MS = 2_000
const WITHIN_MS = 60_000
const never = new AbortController().signal

export interface ObservedRun {
  readonly prometheus: Prometheus
  readonly nodes: readonly string[]
  /** A quiet time. */
  readonly healthy: Span
  /** The announced experiment, from before its first phase until its end. */
  readonly experiment: Span
  /** From the first to the last moment at which Prometheus had both the announced experiment and two chains. */
  readonly announced: Span
  /** From the cut without an experiment to its end. */
  readonly unannounced: Span
  stop(): Promise<void>
}

export async function observeRun(program: string): Promise<ObservedRun> {
  const home = mkdtempSync(join(tmpdir(), 'trellis-observed-'))
  const undo: (() => Promise<void>)[] = [async () => rmSync(home, { recursive: true, force: true })]
  const stop = async (): Promise<void> => {
    for (const step of undo.splice(0).reverse()) await step()
  }
  try {
    const testnet = await RealTestnet.up(home, TESTNET, testnetFile)
    undo.push(() => testnet.down())
    const rules = join(home, 'trellis.rules.yaml')
    writeFileSync(rules, ruleFile())
    const targets = targetsFile(testnetFolder(home, TESTNET))
    const prometheus = await Prometheus.start({ program, targets: [targets], rules: [rules] })
    undo.push(() => prometheus.stop())
    const { nodes } = readRecord(testnetFolder(home, TESTNET))!

    const seen = { withinMs: WITHIN_MS, everyMs: 250, describe: () => describeState(prometheus) }
    const chains = async (): Promise<number> => value(await prometheus.query(`max(trellis_testnet_head_groups)`))
    await until('every node scraped, one chain, blocks finalized', seen, async () => {
      const [up, finalized] = await Promise.all([
        prometheus.query('sum(up{node!=""})'),
        prometheus.query('min(trellis_node_finalized_height)'),
      ])
      return value(up) === nodes.length && value(finalized) > 0 && (await chains()) === 1
    })
    const quietSince = Date.now()
    // Tests read all targets at `beginsAt`, so choose a moment without a missed scrape.
    const beginsAt = await until('a moment with every target up', seen, async () => {
      const at = Date.now() - SETTLED_MS
      return at - quietSince >= HEALTHY_MS && value(await prometheus.query('min(up)', at)) === 1 && at
    })

    const announced = await announcedCut(testnet, prometheus)
    const endedAt = Date.now()
    await until('one chain again', seen, async () => (await chains()) === 1)

    const clientOf = ({ name }: NodeRecord) => new LocalNodes(home, TESTNET).client(name)
    const cutAt = Date.now()
    const left = nodes.slice(0, nodes.length / 2)
    const right = nodes.slice(nodes.length / 2)
    await Promise.all([
      ...left.map(node => cut(clientOf(node), right)),
      ...right.map(node => cut(clientOf(node), left)),
    ])
    await until('the alert of the partition', seen, async () =>
      (await firing(prometheus)).includes('TestnetPartitioned'),
    )
    await Promise.all(nodes.map(node => clientOf(node).deleteRow('unannounced', { signal: never })))
    const healedAt = Date.now()
    await until('the end of the alert', seen, async () => !(await firing(prometheus)).includes('TestnetPartitioned'))
    return {
      prometheus,
      nodes: nodes.map(({ name }) => name),
      healthy: [quietSince, beginsAt],
      experiment: [beginsAt, endedAt],
      announced,
      unannounced: [cutAt, healedAt],
      stop,
    }
  } catch (error) {
    await stop()
    throw error
  }
}

/** Runs the experiment. Returns the span in which Prometheus saw its cut. */
async function announcedCut(testnet: RealTestnet, prometheus: Prometheus): Promise<Span> {
  const file = testnet.file('cut.yaml', cutsFile(TESTNET, [{ name: 'halves', atSeconds: 0, forSeconds: CUT_SECONDS }]))
  let over = false
  let said = ''
  const run = testnet
    .trellis('chaos', 'run', file)
    .then(
      text => {
        said = text
      },
      // Passed or not: here it matters that it ran and was seen.
      error => {
        said = `${error.stdout}${error.stderr}`
      },
    )
    .finally(() => {
      over = true
    })
  const moments: number[] = []
  await until(
    'the end of the experiment',
    { withinMs: 2 * WITHIN_MS, everyMs: 250, describe: () => said },
    async () => {
      const both = 'trellis_testnet_head_groups > 1 and on (namespace, testnet) trellis_experiment_faults_active > 0'
      const at = Date.now() - SETTLED_MS
      if ((await prometheus.query(both, at)).length > 0) moments.push(at)
      return over
    },
  )
  await run
  const first = moments[0]
  const last = moments.at(-1)
  if (first === undefined || last === undefined)
    throw new Error(`Prometheus saw no partition during the experiment:\n${said}\n${await describeState(prometheus)}`)
  return [first, last]
}

/** Drops what the node sends to the others and hears from them. */
const cut = (client: NodeClient, others: readonly NodeRecord[]): Promise<void> =>
  client.putRow(
    {
      id: 'unannounced',
      endsAt: Date.now() + ROWS_END_MS,
      classes: (['in', 'out'] as const).map(direction => ({
        direction,
        link: { drop: true },
        peers: others.map(({ name, peerId, address: { host } }) => ({ name, peerId, host })),
      })),
    },
    { signal: never },
  )

/** Names of the alerts that fire now. */
export const firing = async (prometheus: Prometheus): Promise<string[]> =>
  (await prometheus.alerts()).filter(({ state }) => state === 'firing').map(({ labels }) => labels.alertname!)

/** Of the only sample; NaN without one. */
const value = ([sample]: readonly Sample[]): number => sample?.value ?? Number.NaN

async function describeState(prometheus: Prometheus): Promise<string> {
  const [targets, alerts, groups] = await Promise.all([
    prometheus.targets(),
    prometheus.alerts(),
    prometheus.query('{__name__=~"trellis_testnet_.+|trellis_experiment_(faults_active|end_timestamp_seconds)"}'),
  ])
  return JSON.stringify({ targets, alerts, groups }, null, 1)
}
