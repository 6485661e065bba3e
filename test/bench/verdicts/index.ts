// How often the verdict is right. `--only` selects among the `parts` below and `answers` (answers/index.ts). `--trials` is the
// number of live runs in each half, of seeds, or of timed runs of each build. live.ts describes the variables of the live runs.
import { runSeeds } from '../../adversary/parallel.ts'
import { disagrees } from '../../adversary/trial.ts'
import type { Bench } from '../row.ts'
import { inParts } from '../row.ts'
import { changedAnswers } from './answers/index.ts'
import { soundClients } from './live.ts'
import { presetsAsShipped, withoutSyncs } from './no-sync.ts'
import { overhead } from './overhead.ts'
import { plantedBugs } from './planted.ts'

const adversary: Bench = async ({ trials: count = 100_000, say }) => {
  const wrong = { passed: 0, failed: 0, inconclusive: 0 }
  await runSeeds({ from: 1, count }, trial => {
    if (!disagrees(trial)) return
    wrong[trial.result]++
    say(`seed ${trial.seed}: ${trial.result}, but ${trial.allowed.join(' or ')}: ${trial.reason}`)
  })
  const note = `${count.toLocaleString('en')} seeds`
  return [
    { name: 'the adversary: wrong passes', note, value: wrong.passed, unit: 'runs', aim: '0' },
    { name: 'the adversary: wrong failures', note, value: wrong.failed, unit: 'runs', aim: '0' },
    { name: 'the adversary: wrongly inconclusive', note, value: wrong.inconclusive, unit: 'runs' },
  ]
}

const parts: Readonly<Record<string, Bench>> = {
  quiet: soundClients('quiet'),
  busy: soundClients('busy'),
  planted: plantedBugs,
  'no-sync': withoutSyncs,
  'power-loss': presetsAsShipped,
  adversary,
  overhead,
}

export const verdicts: Bench = async options => [...(await inParts(parts)(options)), ...(await changedAnswers(options))]
