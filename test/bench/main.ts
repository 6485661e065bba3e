// `npm run bench -- [--long] NAME...`: runs benchmarks and prints their tables. A table that a page shows is replaced there.
// `clients`, its part `cosmos`, `mutants`, `verdicts`, `worlds`, `pods`, `suite` and `explore` also take `--only REGEX` and `--trials N`, and `versus`, `validators`, `cluster-size`, `workload`, `first-run` and `attacks` take `--only REGEX`. A selection
// of rows is only printed unless you add `--record`, and so is everything with `--dry-run`, and a speed that was measured on a busy machine.

import { parseArgs } from 'node:util'
import { attacks } from './attacks.ts'
import { chaosCluster } from './chaos-cluster.ts'
import { bridgesBench } from './clients/bridges.ts'
import { cosmosRows } from './clients/cosmos.ts'
import { crowdBench } from './clients/crowd.ts'
import { clientsBench } from './clients/index.ts'
import { overheadBench } from './clients/overhead.ts'
import { powerLossBench } from './clients/power-loss.ts'
import { savedBench } from './clients/saved.ts'
import { clusterSize } from './cluster-size/index.ts'
import { explore } from './explore.ts'
import { firstRun } from './first-run.ts'
import { following } from './following.ts'
import { commit, machine } from './machine.ts'
import { mutants } from './mutants.ts'
import { whyNotQuiet, withOtherWork } from './other-work.ts'
import { pageBench } from './page.ts'
import { podsBench } from './pods.ts'
import { record, table } from './report.ts'
import { reportPageBench } from './report-page.ts'
import type { Bench } from './row.ts'
import { runCost } from './run-cost.ts'
import { simulation } from './simulation.ts'
import { soakBench } from './soak.ts'
import { suiteBench } from './suite.ts'
import { verdicts } from './verdicts/index.ts'
import { versus } from './versus/index.ts'
import { watchBench } from './watch.ts'
import { workloadBench } from './workload/index.ts'
import { worldFigures } from './world-figures.ts'
import { worlds } from './worlds/index.ts'

const benches: Readonly<Record<string, Bench>> = {
  versus,
  clients: clientsBench,
  cosmos: cosmosRows,
  saved: savedBench,
  bridges: bridgesBench,
  overhead: overheadBench,
  'power-loss': powerLossBench,
  validators: crowdBench,
  simulation,
  worlds,
  pods: podsBench,
  'world-figures': worldFigures,
  following,
  page: pageBench,
  watch: watchBench,
  'report-page': reportPageBench,
  'chaos-cluster': chaosCluster,
  'cluster-size': clusterSize,
  attacks,
  mutants,
  verdicts,
  explore,
  'run-cost': runCost,
  'first-run': firstRun,
  workload: workloadBench,
  soak: soakBench,
  suite: suiteBench,
}
/** These run in virtual time or only count verdicts, so other work cannot flatter or spoil a speed in their tables. */
const withoutSpeeds: ReadonlySet<Bench> = new Set([attacks, bridgesBench, mutants, podsBench])

const { values, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    long: { type: 'boolean', default: false },
    'dry-run': { type: 'boolean', default: false },
    record: { type: 'boolean', default: false },
    only: { type: 'string' },
    trials: { type: 'string' },
  },
})
const unknown = names.filter(name => !(name in benches))
if (names.length === 0 || unknown.length > 0) {
  const problem = names.length === 0 ? 'name a benchmark' : `no benchmark ${unknown.join(', ')}`
  console.error(`${problem}; there are ${Object.keys(benches).join(', ')}`)
  process.exit(3)
}
if (values.trials !== undefined && !/^[1-9]\d*$/.test(values.trials)) {
  console.error(`--trials: expected a whole number from 1, not ${values.trials}`)
  process.exit(3)
}
const selection = { only: new RegExp(values.only ?? ''), trials: values.trials ? Number(values.trials) : undefined }
for (const name of names) {
  console.error(`${name}:`)
  const options = { ...selection, long: values.long, say: (line: string) => console.error(`  ${line}`) }
  const bench = benches[name]!
  const [rows, otherWork] = await withOtherWork(() => bench(options))
  if (rows.length === 0 && values.only !== undefined) {
    console.error(`--only ${values.only}: matches nothing in ${name}`)
    process.exit(3)
  }
  const run = {
    date: new Date().toISOString(),
    commit: commit(),
    machine: machine(),
    otherWork,
    long: values.long,
    rows,
  }
  console.log(`\n${name}\n${table(run)}\n`)
  if (values['dry-run'] || (values.only !== undefined && !values.record)) continue
  const busy = withoutSpeeds.has(bench) ? undefined : whyNotQuiet(otherWork)
  if (busy === undefined) await record(name, run)
  else {
    console.error(`${name}: the docs were not changed, because ${busy}. Run it again on a quiet machine.`)
    process.exitCode = 2
  }
}
// Keep-alive connections to nodes that are gone would hold the process.
process.exit()
