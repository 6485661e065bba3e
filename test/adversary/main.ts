// `npm run adversary`: judges simulated runs on all processors and prints where the verdict is wrong.
import { writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { chainKinds } from './chains.ts'
import { runSeeds } from './parallel.ts'
import { TrialCounts } from './tally.ts'
import { caseOf, trialKinds } from './trial.ts'

const USAGE = `usage: npm run adversary -- [--seeds COUNT] [--from SEED] [--only KIND] [--chain CHAIN] [--record FILE]
kinds: ${trialKinds.join(', ')}
chains: ${chainKinds.join(', ')}`

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      seeds: { type: 'string', default: '10000' },
      from: { type: 'string', default: '1' },
      only: { type: 'string' },
      chain: { type: 'string' },
      record: { type: 'string' },
    },
  })
  const count = Number(values.seeds)
  const from = Number(values.from)
  const only = trialKinds.find(kind => kind === values.only)
  const chain = chainKinds.find(kind => kind === values.chain)
  const isUnknown = (values.only && !only) || (values.chain && !chain)
  if (!Number.isInteger(count) || count < 1 || !Number.isInteger(from) || from < 0 || isUnknown) {
    console.error(USAGE)
    return 2
  }
  if (values.record !== undefined) {
    const { record, truth } = caseOf(from, only, chain)
    writeFileSync(values.record, JSON.stringify(record))
    console.log(`seed ${from}: ${truth.allowed.join(' or ')}: ${truth.why}`)
    return 0
  }
  const tally = new TrialCounts()
  await runSeeds({ from, count, only, chain }, trial => tally.add(trial))
  console.log(tally.lines().join('\n'))
  return tally.disagreements > 0 ? 1 : 0
}

process.exitCode = await main()
