// How often a run fails when a proxy before one real node changes one field of one answer about a final block, or answers one
// kind of request with errors. `--only answers-geth` selects a client, and `--trials` is the number of changes for each.
//   RECORDS=FOLDER  keeps each run there as live.ts does, with NAME.plan.json and the proxy's log NAME.proxy.jsonl.
//                   A run with a record is only judged again, so use a new folder for a new build.
//   SEED=TEXT       draws other bugs.
import { mkdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { Chance } from '../../../../foundation/math/chance.ts'
import { shuffled } from '../../../../foundation/math/random.ts'
import { abridged } from '../../../../foundation/text/truncated.ts'
import { temporaryRoot } from '../../../local/testnet-folder.ts'
import type { Bench, Row } from '../../row.ts'
import { untilInterrupted } from '../commands.ts'
import { isAttributed } from './attribution.ts'
import { fieldAt } from './fields.ts'
import { hiddenNodes, type ProxiedClient } from './hidden-nodes.ts'
import { type ProxiedRun, type RunSetting, runProxied } from './proxied-run.ts'
import type { Hit, PlannedBug } from './tamperer.ts'

type Sort = PlannedBug['sort']

/** One run has at most this many bugs, because more would hide each other. */
const BUGS_PER_RUN = { change: 40, error: 3 }
const CHANGES_PER_ERROR = 8
/**
 * Errors are planted only in kinds of requests that occur this often in a run. A rarer kind may never be asked again
 * after its first error.
 */
const MIN_REQUESTS = 8
/**
 * A bug gets this many tries, because a run may not reach the answer that was drawn, or that answer may lack the field.
 */
const TRIES = 3
const MAX_SHOWN_CHARS = 160

interface Trial {
  readonly sort: Sort
  readonly isCaught: boolean
}

/** Returns for each kind the places at which a bug may begin, as values of `after`. */
function placesIn(control: ProxiedRun, sort: Sort): Map<string, number[]> {
  const entries = control.log.filter(entry => entry.sort === sort)
  const places = new Map<string, number[]>()
  for (const [kind, same] of Map.groupBy(entries, entry => entry.kind)) {
    const inRun = [...same.keys()].filter(index => same[index]!.isInRun)
    if (sort === 'change' && inRun.length > 0) places.set(kind, inRun)
    // Errors begin in the second quarter, so that they last for about half of the run or longer.
    if (sort === 'error' && inRun.length >= MIN_REQUESTS)
      places.set(kind, inRun.slice(inRun.length / 4, inRun.length / 2))
  }
  return places
}

const hitOf = ({ log }: ProxiedRun, { id }: PlannedBug): Hit | undefined =>
  log.find(({ hit, isInRun }) => isInRun && hit?.id === id)?.hit

function describe({ request, change }: Hit): string {
  const shown = (value: unknown): string => abridged(JSON.stringify(value), MAX_SHOWN_CHARS)
  const effect = change ? `${change.path} was ${shown(change.to)} instead of ${shown(change.from)}` : 'errors'
  return `${abridged(request, MAX_SHOWN_CHARS)}: ${effect}`
}

/** Returns why a bug of the run counts as a miss, if it does. Where the run cannot tell, it repeats the bug alone. */
async function whyMissed(setting: RunSetting, first: ProxiedRun, bug: PlannedBug, places: readonly number[]) {
  const hit = hitOf(first, bug)!
  if (first.verdict.result === 'passed') return `${first.name} passed with ${describe(hit)}`
  if (isAttributed(first, hit)) return undefined
  const chance = new Chance(bug.id)
  const field = hit.change && fieldAt(hit.change.path)
  for (let attempt = 1; attempt <= TRIES; attempt++) {
    const after = attempt === 1 ? bug.after : chance.pick(places)
    const run = await runProxied(setting, `${bug.id}.alone-${attempt}`, [{ ...bug, field, after }])
    const repeated = hitOf(run, bug)
    if (repeated && run.verdict.result === 'failed') return undefined
    if (repeated) return `${run.name} ${run.verdict.result} with ${describe(repeated)}`
  }
  return `${bug.id} could not be repeated alone: ${describe(hit)}`
}

/** Plants this many bugs of a sort. Every kind of request is equally likely, and then every answer of that kind. */
async function plant(setting: RunSetting, control: ProxiedRun, sort: Sort, count: number): Promise<Trial[]> {
  const { client, say } = setting
  const places = placesIn(control, sort)
  say(`${client}: ${sort}s can hit ${[...places.keys()].sort().join(', ')}`)
  const trials: Trial[] = []
  let idleRuns = 0
  for (let round = 1; trials.length < count; round++) {
    const name = `${client}.${process.env.SEED ?? 'answers'}.${sort}-${round}`
    const chance = new Chance(name)
    const allKinds = [...places.keys()].sort()
    const missing = count - trials.length
    // Some changes are spare, for those that the run does not reach.
    const kinds =
      sort === 'change'
        ? Array.from({ length: Math.ceil(1.5 * missing) }, () => chance.pick(allKinds))
        : shuffled(allKinds, chance.rng).slice(0, missing)
    const bugs = kinds
      .slice(0, BUGS_PER_RUN[sort])
      .map((kind, index) => ({ sort, kind, after: chance.pick(places.get(kind)!), id: `${name}.${index + 1}` }))
    const run = await runProxied(setting, name, bugs)
    const made = bugs.filter(bug => hitOf(run, bug)).slice(0, missing)
    idleRuns = made.length === 0 ? idleRuns + 1 : 0
    if (idleRuns === TRIES) throw new Error(`${name}: no bug had an effect in ${TRIES} runs`)
    for (const bug of made) {
      const miss = await whyMissed(setting, run, bug, places.get(bug.kind)!)
      say(miss ? `MISSED: ${miss}` : `caught: ${describe(hitOf(run, bug)!)}`)
      trials.push({ sort, isCaught: !miss })
    }
  }
  return trials
}

function shareRow(name: string, trials: readonly Trial[]): Row {
  const caught = trials.filter(({ isCaught }) => isCaught).length
  return { name, note: `${caught} of ${trials.length}`, value: (100 * caught) / trials.length, unit: '%' }
}

export const changedAnswers: Bench = ({ only, trials: changes = 25, say }) =>
  untilInterrupted(async stop => {
    const clients = (Object.keys(hiddenNodes) as ProxiedClient[]).filter(client => only.test(`answers-${client}`))
    if (clients.length === 0) return []
    const { root, remove } = temporaryRoot()
    const folder = resolve(process.env.RECORDS ?? root)
    const trials: Trial[] = []
    const rows: Row[] = []
    let spoiledControls = 0
    try {
      mkdirSync(folder, { recursive: true })
      for (const client of clients) {
        const setting = { client, folder, stop, say }
        const control = await runProxied(setting, `${client}.control`, [])
        // Where a run fails without a bug, a failure with one proves nothing.
        if (control.verdict.result !== 'passed') spoiledControls++
        if (control.verdict.result === 'failed') continue
        const own = [
          ...(await plant(setting, control, 'change', changes)),
          ...(await plant(setting, control, 'error', Math.ceil(changes / CHANGES_PER_ERROR))),
        ]
        trials.push(...own)
        rows.push(shareRow(`… with ${client}`, own))
      }
    } finally {
      remove()
    }
    const { change = [], error = [] } = Object.groupBy(trials, ({ sort }) => sort)
    return [
      { ...shareRow('changed answers and lasting errors that fail the run', trials), aim: '>= 99 %' },
      shareRow('… changed answers', change),
      shareRow('… lasting errors', error),
      ...rows,
      {
        name: 'runs that do not pass with a proxy that changes nothing',
        value: spoiledControls,
        unit: 'runs',
        aim: '0',
      },
    ]
  })
