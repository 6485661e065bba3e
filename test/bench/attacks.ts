// The experiments of examples/attacks, simulated, with the default defences and with none; then what defences cost real nodes.
// `--only` selects examples by name, or `speed`.
import { readdirSync } from 'node:fs'
import { parse } from 'yaml'
import { stacks } from '../../api/stacks.ts'
import type { Verdict } from '../../api/verdict.ts'
import { figureOf } from '../../chaos/report/comparison.ts'
import { commandLine } from '../local/command-line.ts'
import { attackExample, noDefences, simulateAttack } from '../support/simulated-attack.ts'
import { defenceSpeed } from './defence-speed.ts'
import type { Bench, BenchOptions, Row } from './row.ts'

/** The defences that are off by default are meant for these. */
const againstRelay = ['covert-flash', 'degrade', 'censor', 'always-new']
const figures = [
  ['victims', 'offChainMs', 'victim off the chain', 'ms'],
  ['honest-delivery', 'timelyPercent', 'deliveries in time', '%'],
  ['honest-delivery', 'duringMs', 'delay, 99th percentile', 'ms'],
  ['attacked-join', 'waitedMs', 'newcomer waited', 'ms'],
  ['recognised', 'dropped', 'dropped', 'peers'],
  ['attack-cost', 'servedBytes', 'served to attackers', 'bytes'],
] as const

export const attacks: Bench = async options => {
  const experiments = readdirSync(new URL('../../examples/attacks', import.meta.url))
    .map(file => file.replace(/\.yaml$/, ''))
    .filter(name => options.only.test(name) && parse(attackExample(name)).kind === 'ChaosExperiment')
  const rows: Row[] = []
  for (const name of experiments)
    for (const stack of options.long ? stacks : [undefined]) rows.push(...(await compare(name, stack, options)))
  return options.only.test('speed') ? [...rows, ...(await defenceSpeed())] : rows
}

/** Without `stack` on that of the example. */
async function compare(name: string, stack: string | undefined, { say }: BenchOptions): Promise<Row[]> {
  const columns = {
    'with defences': {},
    without: noDefences,
    ...(againstRelay.includes(name) && { 'with the optional ones': { floodPublish: true, eagerGossip: true } }),
  }
  const title = stack ? `${name} on ${stack}` : name
  const cli = commandLine()
  const rows: Row[] = []
  try {
    for (const [column, defences] of Object.entries(columns)) {
      const verdict = await simulateAttack(cli, name, { defences, ...(stack && { stack }) })
      say(`${title}, ${column}: ${verdict.result}: ${verdict.reason}`)
      rows.push(...rowsOf(verdict, title, column))
    }
    return rows
  } finally {
    await cli.remove()
  }
}

const rowsOf = (verdict: Verdict, title: string, column: string): Row[] => [
  { name: `${title}: passed`, column, value: Number(verdict.result === 'passed'), unit: 'runs' },
  ...figures.flatMap(([id, figure, what, unit]) => {
    const value = figureOf(verdict, id, figure)
    return value === undefined ? [] : { name: `${title}: ${what}`, column, value, unit }
  }),
]
