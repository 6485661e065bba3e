// The experiments of examples/attacks, simulated, with all defences and with none.
import { readFileSync } from 'node:fs'
import { parseDocument } from 'yaml'
import { defencesSchema } from '../../api/attack.ts'
import { stacks } from '../../api/stacks.ts'
import type { Verdict } from '../../api/verdict.ts'
import { figureOf } from '../../chaos/report/comparison.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import type { Bench, Row } from './row.ts'

const experiments = ['eclipse', 'covert-flash', 'flood', 'censor', 'withhold', 'lie']
const figures = [
  ['victims', 'offChainMs', 'victim off the chain', 'ms'],
  ['honest-delivery', 'timelyPercent', 'deliveries in time', '%'],
  ['recognised', 'dropped', 'dropped', 'peers'],
  ['attack-cost', 'servedBytes', 'served to attackers', 'bytes'],
] as const

const example = (name: string): string =>
  readFileSync(new URL(`../../examples/attacks/${name}.yaml`, import.meta.url), 'utf8')

export const attacks: Bench = async ({ long, only, say }) => {
  const cli = commandLine()
  const rows: Row[] = []
  const cases = (long ? stacks : ['websocket']).flatMap(stack => experiments.map(name => ({ stack, name })))
  try {
    for (const { stack, name } of cases.filter(each => only.test(each.name)))
      for (const isDefended of [true, false]) {
        const verdict = await simulate(cli, name, stack, isDefended)
        const column = isDefended ? 'with defences' : 'without'
        say(`${name}, ${stack}, ${column}: ${verdict.result}: ${verdict.reason}`)
        for (const [id, figure, title, unit] of figures) {
          const value = figureOf(verdict, id, figure)
          if (value !== undefined) rows.push({ name: `${name}: ${stack}, ${title}`, column, value, unit })
        }
      }
    return rows
  } finally {
    await cli.remove()
  }
}

async function simulate(cli: CommandLine, name: string, stack: string, isDefended: boolean): Promise<Verdict> {
  const testnet = parseDocument(example(name === 'withhold' ? 'staked' : 'testnet'))
  testnet.setIn(['spec', 'network', 'stack'], stack)
  for (const defence of Object.keys(defencesSchema.shape))
    testnet.setIn(['spec', 'network', 'defences', defence], isDefended)
  const files = [cli.file('attack.yaml', example(name)), '--on', cli.file('testnet.yaml', String(testnet))]
  const { stdout, stderr } = await cli.run('chaos', 'run', ...files, '--simulated', '-o', 'json')
  if (stdout === '') throw new Error(`${name} on ${stack} did not run: ${stderr}`)
  return JSON.parse(stdout) as Verdict
}
