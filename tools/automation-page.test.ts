// Compares the tables of docs/guides/automation.md with the code. test/process/simulated-failure.test.ts runs its examples.
import { readFileSync } from 'node:fs'
import type { Command } from 'commander'
import { expect, test } from 'vitest'
import type { Find, SearchReport } from '../api/results/search.ts'
import type { Finding, SuiteResult, Verdict } from '../api/results/verdict.ts'
import type { ExperimentPlan } from '../chaos/experiment/plan.ts'
import { exitCode } from '../cli/exit-codes.ts'
import type { CheckRow } from '../sdk/check/row.ts'
import type { TestnetAccess } from '../sdk/model/access.ts'
import type { ExperimentRow } from '../sdk/model/experiment-rows.ts'
import type { TestnetReport } from '../sdk/model/testnet-summary.ts'
import { silentProgram } from './generate/command-page.ts'

const sections = readFileSync('docs/guides/automation.md', 'utf8').split(/^#+ /m)

/** Returns the names in the first column of the table under a heading. */
function namesUnder(heading: string): string[] {
  const section = sections.find(text => text.startsWith(`${heading}\n`)) ?? ''
  const cells = section.match(/(?<=^\| )[`\d][^|]*(?= \|)/gm) ?? []
  return cells.flatMap(cell => cell.replaceAll('`', '').split(', '))
}

type AccessibleNode = TestnetAccess['nodes'][number]

/** The type checker refuses a name that is no field of the type. */
const fieldsOf = <Output>(...names: (keyof Output & string)[]): string[] => names

test.each(
  Object.entries({
    'A verdict': fieldsOf<Verdict>(
      'result',
      'reason',
      'cause',
      'findings',
      'experiment',
      'testnet',
      'targets',
      'phases',
      'gaps',
      'known',
      'blindSpots',
      'fidelity',
    ),
    'A finding': fieldsOf<Finding>(
      'id',
      'group',
      'passed',
      'cause',
      'at',
      'nodes',
      'value',
      'limit',
      'evidence',
      'figures',
      'checked',
    ),
    'Several runs': fieldsOf<SuiteResult>('result', 'runs', 'combinations', 'unfit'),
    'A search': fieldsOf<SearchReport>(
      'result',
      'reason',
      'finds',
      'unconfirmed',
      'runs',
      'tried',
      'gaps',
      'unreached',
      'notDrawn',
      'seed',
    ),
    'A find': fieldsOf<Find>(
      'folder',
      'command',
      'finding',
      'verdict',
      'faults',
      'fails',
      'of',
      'isShrunk',
      'isRare',
      'related',
    ),
    'The list of runs': fieldsOf<ExperimentRow>('name', 'testnet', 'phase', 'message', 'folder'),
    'The status of a testnet': fieldsOf<TestnetReport>(
      'name',
      'namespace',
      'nodes',
      'ready',
      'height',
      'finalized',
      'headCount',
      'conditions',
    ),
    'A node': fieldsOf<AccessibleNode>(
      'name',
      'group',
      'role',
      'region',
      'state',
      'reason',
      'height',
      'head',
      'finalized',
      'inbound',
      'outbound',
      'endpoints',
      'restarts',
    ),
    'Endpoints and accounts': fieldsOf<TestnetAccess & Pick<AccessibleNode, 'endpoints'>>(
      'chainId',
      'endpoints',
      'nodes',
      'accounts',
      'parameters',
    ),
    'A plan': fieldsOf<ExperimentPlan>('faults', 'warnings', 'longestMs'),
    'A check': fieldsOf<CheckRow>('name', 'state', 'found', 'fix'),
  }),
)('the table "%s" has only fields that the output has', (heading, fields) => {
  expect(namesUnder(heading)).toEqual(fields)
})

test('the page lists every exit code', () => {
  expect(namesUnder('Exit codes').map(Number)).toEqual(Object.values(exitCode))
})

test('the page lists every command that prints JSON', () => {
  const printingJson = (command: Command, words: readonly string[]): string[] => [
    ...(command.options.some(({ flags }) => flags.includes('--output <format>')) ? [words.join(' ')] : []),
    ...command.commands.flatMap(child => printingJson(child, [...words, child.name()])),
  ]
  // The help does not show `version` either.
  const commands = printingJson(silentProgram(), []).filter(name => name !== 'version')
  expect(namesUnder('The JSON of each command').sort()).toEqual(commands.sort())
})
