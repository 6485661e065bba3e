// Serves the metrics of a testnet of this machine (api/metrics/testnet.ts) on a loopback port of its testnet
// supervisor. Unlike the control endpoint this port needs no token, and serves nothing else.
import type { IncomingMessage } from 'node:http'
import { testnetMetrics } from '../../api/metrics/testnet.ts'
import { BranchNames } from '../../chaos/model/chain/branches.ts'
import { registerMetrics } from '../../foundation/metrics/metrics-registry.ts'
import { metricsAnswer, servePlain } from '../../foundation/net/plain-server.ts'
import { OutsideMetrics } from '../../testnet/state/outside-metrics.ts'
import { ListedRuns } from '../state/runs.ts'
import { askNodes } from './ask-nodes.ts'
import { localOutcomeOf, seenExperiment, seenTestnet } from './outside-view.ts'
import type { TestnetSupervisor } from './testnet-supervisor.ts'

/**
 * The time limit for the requests to all nodes. A node that has not answered by then counts as silent, so that the
 * scrape is not late.
 */
const MAX_ASK_MS = 5_000
const MIN_ASK_MS = 100
/** Share of the scraper's timeout that these requests may take. */
const ASK_SHARE = 0.5

export interface LocalMetrics {
  readonly port: number
  close(): Promise<void>
}

/** Starts the server for the testnet in `folder`, at a free port. */
export async function serveMetrics(
  folder: string,
  supervisor: Pick<TestnetSupervisor, 'record'>,
): Promise<LocalMetrics> {
  const metrics = registerMetrics(testnetMetrics)
  const outside = new OutsideMetrics(metrics)
  const { name } = supervisor.record
  const runs = new ListedRuns(folder)
  // A run that ended under an earlier testnet supervisor is not counted again.
  let counted = new Set(runs.read().ended)
  /** Counts the runs that have ended since the last scrape, and returns the state of the running one, if any. */
  const poll = () => {
    const { claim, running, ended } = runs.read()
    // A run on several testnets counts only for the first, whose figures it has.
    for (const run of ended)
      if (!counted.has(run) && (run.follow()?.testnet ?? name) === name)
        outside.count(localOutcomeOf(name, run.follow(), run.readVerdict()))
    counted = new Set(ended)
    return claim && seenExperiment(name, claim.experiment, running?.follow())
  }
  const names = new BranchNames()
  let askMs = MAX_ASK_MS
  metrics.onScrape(async () => {
    const { record } = supervisor
    const now = await askNodes(record, { states: ['ready', 'starting'], withinMs: askMs })
    const experiment = poll()
    outside.show({
      testnets: [seenTestnet(record, now, names)],
      experiments: experiment ? [experiment] : [],
    })
  })
  return await servePlain('127.0.0.1', 0, {
    '/metrics': async request => {
      askMs = askWithinMs(request)
      return metricsAnswer(await metrics.scrape())
    },
  })
}

/** Returns the time limit for the nodes, from the timeout that Prometheus sends with each scrape. */
function askWithinMs({ headers }: IncomingMessage): number {
  const seconds = Number(headers['x-prometheus-scrape-timeout-seconds'])
  return seconds > 0 ? Math.min(MAX_ASK_MS, Math.max(MIN_ASK_MS, seconds * 1_000 * ASK_SHARE)) : MAX_ASK_MS
}
