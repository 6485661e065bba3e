// Searches with generated transactions: for the eight held-out bugs of test/mutants/market, and for false finds in sound clients.
// `--only` selects among `market-BUG` and `sound-CLIENT`.

import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import type { Verdict } from '../../../api/results/verdict.ts'
import { debianClient } from '../../clients/debian.ts'
import { marketProgram } from '../../clients/marketd.ts'
import { marketBugs } from '../../mutants/market/bugs.ts'
import type { Bench, BenchOptions, Row } from '../row.ts'
import { search, withFile } from '../searched.ts'
import { devNodeClient } from '../verdicts/dev-nodes.ts'
import { testnetText } from '../verdicts/schedule.ts'

const root = join(import.meta.dirname, '../../..')
const SEARCH_FOR = process.env.SEARCH_FOR ?? '10m'
/** Five such searches make an hour. */
const SOUND_FOR = process.env.SEARCH_FOR ?? '12m'
const MOST_TRANSACTIONS = 5

/** A find of another kind is not the planted bug. */
const showsSymptom = ({ findings }: Verdict, symptom: string): boolean =>
  findings.some(
    ({ id, passed, disputedBlock }) =>
      passed === false &&
      (symptom === 'block-panics' ? id === 'alarms' || id === 'crash' : disputedBlock !== undefined),
  )

export const marketRows: Bench = async options => {
  const rows: Row[] = []
  const counts = { found: 0, shrunk: 0 }
  for (const { name, symptom } of marketBugs.filter(({ name }) => options.only.test(`market-${name}`))) {
    const { report, foundAfterSeconds = 0 } = await searchMarket(name, options)
    const find = report.finds.find(({ verdict }) => showsSymptom(verdict, symptom))
    const isShrunk = (find?.transactions ?? Infinity) <= MOST_TRANSACTIONS
    counts.found += Number(find !== undefined)
    counts.shrunk += Number(isShrunk)
    options.say(`${name} is planted as ${symptom}${find ? `, and the verdict says: ${find.verdict.reason}` : ''}`)
    const text = find
      ? `after ${Math.round(foundAfterSeconds)} s; ${find.transactions ?? 0} transactions after ${report.seconds} s`
      : 'not found'
    rows.push({ name, unit: '', column: 'search', value: Number(isShrunk), text })
  }
  if (rows.length === 0) return []
  return [
    ...rows,
    { name: 'bugs of the market that the search found', value: counts.found, unit: 'bugs', aim: '>= 7' },
    {
      name: `those that it also shrank to ${MOST_TRANSACTIONS} transactions`,
      value: counts.shrunk,
      unit: 'bugs',
      aim: '>= 7',
    },
  ]
}

/** The search is stopped as soon as its find is short enough. */
async function searchMarket(bug: string, options: BenchOptions) {
  const found = await marketProgram(options.say)
  if ('missing' in found) throw new Error(found.missing)
  const testnet = readFileSync(join(root, 'test/mutants/market/testnet.yaml'), 'utf8')
    .replace("BUG: ''", `BUG: '${bug}'`)
    .replace('command: marketd', `command: ${found.program}`)
  const isEnough = (line: string): boolean =>
    Number(/^shrunk .* (\d+) transactions?\b/.exec(line)?.[1]) <= MOST_TRANSACTIONS
  const seed = `market-${bug}-${randomUUID().slice(0, 8)}`
  return await withFile(testnet, file =>
    search(seed, [file, '--finds', '1', '--for', SEARCH_FOR], options, { isEnough }),
  )
}

const example = (name: string): string => readFileSync(join(root, 'examples/clients', `${name}.yaml`), 'utf8')

/** The testnets of the clients that have a generator. */
const soundTestnets: Readonly<Record<string, (say: BenchOptions['say']) => Promise<string>>> = {
  cosmos: async () => example('cosmos'),
  geth: async () => example('geth'),
  btcd: async () => example('btcd'),
  async bitcoind(say) {
    const found = await debianClient('bitcoind', say)
    if ('missing' in found) throw new Error(found.missing)
    const testnet = parse(example('bitcoind'))
    for (const group of testnet.spec.groups) group.client = found.client
    return JSON.stringify(testnet)
  },
  async anvil(say) {
    const chain = { protocol: 'exec', blockInterval: '1s', promises: { finality: 'none', survivesCrash: 'nothing' } }
    return testnetText('anvil', {
      chain,
      load: { rate: 10 },
      groups: [{ name: 'node', role: 'miner', client: await devNodeClient('anvil', say) }],
    })
  },
}

/** Searches the clients that have no known bug. A find there counts as false until its cause is known. */
export const soundRows: Bench = async options => {
  const rows: Row[] = []
  for (const [client, testnetOf] of Object.entries(soundTestnets)) {
    const name = `sound-${client}`
    if (!options.only.test(name)) continue
    const { report } = await withFile(await testnetOf(options.say), file =>
      search(name, [file, '--for', SOUND_FOR], options),
    )
    const { passed, failed, inconclusive } = report.runs
    const note = `${passed} passed, ${failed} failed, ${inconclusive} inconclusive`
    rows.push({ name: `finds in ${client}`, note, value: report.finds.length, unit: 'finds', aim: '0' })
  }
  return rows
}
