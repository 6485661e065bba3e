// Each experiment of examples/attacks, simulated without defences and with the default ones.
// `--only` selects examples by name. `--only large` runs those of gossipsub-hardening with 40 honest nodes and 80 identities,
// and `--long` runs the examples on all stacks.
import { readdirSync } from 'node:fs'
import { parse } from 'yaml'
import type { Verdict } from '../../api/results/verdict.ts'
import { stacks } from '../../api/testnet/stacks.ts'
import { figureOf } from '../../chaos/report/outcome.ts'
import { commandLine } from '../local/command-line.ts'
import { attackExample, noDefences, simulateAttack } from '../support/simulated-attack.ts'
import type { Bench, BenchOptions, Row } from './row.ts'

const largeTestnets = {
  'covert-flash': 'large-testnet',
  censor: 'large-testnet',
  degrade: 'large-testnet',
  eclipse: 'scarce-slots-large',
  'eclipse-publishers': 'scarce-slots-large',
  'eclipse-network': 'scarce-slots-large',
  'cold-boot': 'scarce-slots-large',
}

interface Run {
  readonly title: string
  readonly example: string
  readonly testnet: Parameters<typeof simulateAttack>[2]
}

export const attacks: Bench = async options => {
  const rows: Row[] = []
  for (const { title, example, testnet } of runsOf(options)) {
    const cli = commandLine()
    try {
      const verdict = await simulateAttack(cli, example, testnet)
      options.say(`${title}: ${verdict.result}: ${verdict.reason}`)
      rows.push(...cellsOf(verdict).map(cell => ({ name: title, unit: '', ...cell })))
    } finally {
      await cli.remove()
    }
  }
  return rows
}

function runsOf({ only, long }: BenchOptions): Run[] {
  if (only.source === 'large')
    return Object.entries(largeTestnets).map(([example, on]) => ({ title: example, example, testnet: { on } }))
  return readdirSync(new URL('../../examples/attacks', import.meta.url))
    .map(file => file.replace(/\.yaml$/, ''))
    .filter(example => only.test(example) && parse(attackExample(example)).kind === 'ChaosExperiment')
    .sort()
    .flatMap(example =>
      (long ? stacks : [undefined]).flatMap(stack =>
        Object.entries({ 'no defences': noDefences, defended: {} }).map(([label, defences]) => ({
          title: `${example}${stack ? ` on ${stack}` : ''}, ${label}`,
          example,
          testnet: { defences, ...(stack && { stack }) },
        })),
      ),
    )
}

function cellsOf(verdict: Verdict): Pick<Row, 'column' | 'value' | 'text'>[] {
  /**
   * Describes one column of the table. `failure` matches the words with which the finding reports that this part has
   * failed.
   */
  const cell = (column: string, figure: string, show: (value: number) => string, failure?: RegExp) => {
    const value = figureOf(verdict, 'attack', figure)
    if (value === undefined) return { column, value: Number.NaN, text: '–' }
    const hasFailed = verdict.findings.some(
      each => each.id === 'attack' && each.passed === false && failure?.test(each.value),
    )
    return { column, value, text: hasFailed ? `**${show(value)}**` : show(value) }
  }
  const seconds = (ms: number) => `${(ms / 1_000).toFixed(1)} s`
  const outOf = (whole: string) => (part: number) => `${part} of ${figureOf(verdict, 'attack', whole)}`
  return [
    { column: 'verdict', value: Number(verdict.result === 'passed'), text: verdict.result },
    cell('victim off the chain', 'offChainMs', seconds, /off the honest chain/),
    cell('deliveries in time', 'timely', outOf('deliveries'), /in time/),
    cell('newcomer waited', 'waitedMs', seconds, /caught up/),
    cell('attackers dropped', 'dropped', outOf('attacking'), /kept the attacker/),
    cell('served to attackers', 'servedBytes', bytes => `${Math.round(bytes / 1e6)} MB`),
  ]
}
