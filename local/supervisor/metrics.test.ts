// The supervisor's metrics over HTTP, with nodes that answer and a silent one.

import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { compile } from '../../chaos/faults/compile.ts'
import { journalInto } from '../../chaos/journal/lines.ts'
import { runLength } from '../../chaos/model/run-length.ts'
import { verdictJson } from '../../chaos/report/formats/json.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import type { RunningServer } from '../../foundation/net/http-listener.ts'
import { servePlain } from '../../foundation/net/plain-server.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { claimTestnet } from '../state/experiment-claim.ts'
import type { NodeRecord, TestnetRecord } from '../state/record.ts'
import { listRun } from '../state/runs.ts'
import { type LocalMetrics, serveMetrics } from './metrics.ts'

const ref = (height: number) => ({ hash: `h${height}`, height })
const status = (name: string, height: number) => ({
  name,
  testnet: 'net',
  role: 'miner',
  group: 'miner',
  region: 'default',
  version: '0',
  stack: 'gossipsub',
  peerId: 'p',
  pid: 1,
  startedAt: 0,
  now: 0,
  genesis: 'g',
  head: { ...ref(height), timestamp: 0, producer: '00', work: '1' },
  justified: ref(1),
  finalized: ref(height - 2),
  recent: Array.from({ length: height }, (_, back) => ref(height - back)),
  sync: { state: 'idle', target: 0 },
  peers: { inbound: 1, outbound: 1 },
  mesh: {},
  pool: { count: 0, bytes: 0 },
  reorgs: { count: 0, deepest: 0 },
})

let folder: string
let silent: Promise<never>
const servers: RunningServer[] = []
let metrics: LocalMetrics
let nodes: NodeRecord[]
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'trellis-metrics-'))
  silent = new Promise(() => {})
  const answers = [status('miner-0', 9), status('miner-1', 8), undefined].map(
    reported => async () => (reported ? { status: 200, body: JSON.stringify(reported) } : await silent),
  )
  for (const answer of answers) servers.push(await servePlain('127.0.0.1', 0, { '/status': answer }))
  nodes = servers.map(
    ({ port }, index) =>
      ({
        name: `miner-${index}`,
        group: 'miner',
        state: 'ready',
        address: { host: '127.0.0.1', http: port, p2p: 0, admin: 0 },
      }) as unknown as NodeRecord,
  )
  const record = { name: 'net', nodes, chain: { blockIntervalMs: 1_000, checkpointInterval: 4 } }
  metrics = await serveMetrics(folder, { record: record as unknown as TestnetRecord })
})
afterEach(async () => {
  await metrics.close()
  for (const server of servers.splice(0)) await server.close()
  rmSync(folder, { recursive: true, force: true })
})

async function scrape(timeoutSeconds: number): Promise<string> {
  const headers = { 'x-prometheus-scrape-timeout-seconds': String(timeoutSeconds) }
  return await (await fetch(`http://127.0.0.1:${metrics.port}/metrics`, { headers })).text()
}
const own = 'namespace="local",testnet="net"'

test('a silent node does not delay the scrape, and is in no head group', async () => {
  const startedAt = performance.now()
  const text = await scrape(1)
  expect(performance.now() - startedAt).toBeLessThan(5_000)
  expect(text).toContain(`trellis_testnet_head_groups{${own}} 1`)
  expect(text).toContain(`trellis_testnet_node_branch{${own},group="miner",node="miner-1"} 1`)
  expect(text).toContain(`trellis_testnet_node_branch{${own},group="miner",node="miner-2"} 0`)
  expect(text).toContain(`trellis_testnet_head_height{${own},bound="max"} 9`)
  expect(text).toContain(`trellis_testnet_finalized_height{${own}} 6`)
})

function claim(experiment: string): () => void {
  const got = claimTestnet(folder, experiment)
  if (!('release' in got)) throw new Error('the testnet is already claimed')
  return got.release
}

/** Lists a run whose journal has its first entry. */
function openJournal(name: string) {
  const paths = { journal: join(folder, `${name}.jsonl`), verdict: join(folder, `${name}.json`) }
  const { append } = journalInto(line => appendFileSync(paths.journal, line))
  const record = healthyRun()
  append({ kind: 'run', record: { ...record, testnet: { ...record.testnet, name: 'net' } } })
  listRun(folder, paths)
  return { append, ...paths }
}

test('an experiment is shown from its claim on, and counted once when it is over', async () => {
  const release = claim('cut')
  expect(await scrape(0.4)).toContain(`trellis_experiment_active{${own},experiment="cut",phase="Pending"} 1`)
  const { append, verdict } = openJournal('cut')
  expect(await scrape(0.4)).toContain(`trellis_experiment_active{${own},experiment="cut",phase="SteadyState"} 1`)
  append({ kind: 'wait', phase: 'heal', message: 'one head', until: null })
  const during = await scrape(0.4)
  expect(during).toContain(`trellis_experiment_active{${own},experiment="cut",phase="Healing"} 1`)
  const { experiment, testnet } = healthyRun()
  const { restMs } = runLength(experiment, compile(experiment, testnet.nodes), testnet)
  // The faults begin after 20 s, and the judge gets 10 s.
  expect(during).toContain(`trellis_experiment_end_timestamp_seconds{${own},experiment="cut"} ${30 + restMs / 1_000}`)
  append({ kind: 'end' })
  writeFileSync(verdict, verdictJson(judge(healthyRun())))
  release()
  for (let scrapes = 0; scrapes < 2; scrapes++) {
    const after = await scrape(0.4)
    expect(after).not.toContain('trellis_experiment_active{')
    expect(after).toContain(`trellis_experiments_total{${own},verdict="passed"} 1`)
    expect(after).toContain(`trellis_experiment_heal_seconds_sum{${own}} 0.85`)
  }
})

test('all runs between two scrapes are counted, and one without a verdict as inconclusive', async () => {
  for (const name of ['first', 'queued', 'killed']) {
    const release = claim(name)
    const { append } = openJournal(name)
    if (name !== 'killed') append({ kind: 'end', isRequested: true })
    release()
  }
  for (let scrapes = 0; scrapes < 2; scrapes++) {
    const text = await scrape(0.4)
    expect(text).toContain(`trellis_experiments_total{${own},verdict="aborted"} 2`)
    expect(text).toContain(`trellis_experiments_total{${own},verdict="inconclusive"} 1`)
  }
})
