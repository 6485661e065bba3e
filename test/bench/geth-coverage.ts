// How many statements of geth's EVM and mempool the workload reaches, against the build that sent only transfers.
// WORKLOAD_FOR, such as `1m`, shortens the runs. The counts hardly depend on other work of the machine.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Verdict } from '../../api/results/verdict.ts'
import { geth } from '../../clients/ethereum/preset/geth.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { goProgram, runGo } from '../../foundation/programs/go-tool.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import type { BenchOptions, Row } from './row.ts'
import { runArguments } from './run-cost.ts'
import { checkoutOf } from './versus/builds.ts'

const OLDER_COMMIT = 'c404069c'
const MODULE = 'github.com/ethereum/go-ethereum'
const PARTS = ['core/vm', 'core/txpool']
/** A program writes its counters only if its main package is covered too. */
const COVERED_PACKAGES = [...PARTS.map(part => `${MODULE}/${part}/...`), geth.module.path]

/** A stretch of code without a branch, named by its file and its position. */
interface CodeBlock {
  readonly place: string
  readonly statements: number
  readonly isReached: boolean
}

interface CoveredRun {
  readonly name: string
  readonly checkout: string
  readonly load?: object
  readonly action: object
}

async function coveredGeth(say: BenchOptions['say']): Promise<string> {
  const flags = ['-cover', `-coverpkg=${COVERED_PACKAGES.join(',')}`]
  const found = await goProgram('geth-covered', { ...geth.module, flags }, say)
  if ('missing' in found) throw new Error(found.missing)
  return found.program
}

/** Returns the blocks of both parts in a profile, whose lines are `PLACE STATEMENTS COUNT`. */
function parseProfile(text: string): CodeBlock[] {
  const lines = text.split('\n').filter(line => PARTS.some(part => line.startsWith(`${MODULE}/${part}/`)))
  return lines.map(line => {
    const [place = '', statements, count] = line.split(' ')
    return { place, statements: Number(statements), isReached: Number(count) > 0 }
  })
}

/** Runs two validators, so that transactions also come from a peer. Returns what either geth has executed. */
async function measureRun(run: CoveredRun, program: string, say: BenchOptions['say']): Promise<CodeBlock[]> {
  const cli = commandLine(realNodes, join(run.checkout, 'bin/trellis'))
  try {
    const counters = join(cli.folder, 'counters')
    mkdirSync(counters)
    const client = { command: program, env: { GOCOVERDIR: counters } }
    const testnet = {
      chain: { execution: 'geth', blockInterval: '1s' },
      load: run.load,
      groups: [{ name: 'validator', role: 'validator', count: 2, client }],
    }
    const faults = [{ name: 'measured', duration: process.env.WORKLOAD_FOR ?? '5m', ...run.action }]
    const { stdout, stderr } = await cli.start(runArguments(cli, testnet, { faults })).ended
    if (stdout === '') throw new Error(`${run.name}: the run has no verdict:\n${stderr}`)
    const { result, reason } = JSON.parse(stdout) as Verdict
    say(`${run.name}: ${result}: ${reason}`)
    await runGo(cli.folder, 'tool', 'covdata', 'textfmt', `-i=${counters}`, '-o=profile')
    return parseProfile(cli.read('profile'))
  } finally {
    await cli.remove()
  }
}

export async function gethCoverageRows({ say }: BenchOptions): Promise<Row[]> {
  const program = await coveredGeth(say)
  // This fault only makes the run last as long as the one that generates transactions.
  const slightDelay = { latency: { delay: '20ms' } }
  const runs: CoveredRun[] = [
    { name: 'idle', checkout: packageFolder(), load: { rate: 0 }, action: slightDelay },
    { name: OLDER_COMMIT, checkout: await checkoutOf(OLDER_COMMIT), action: slightDelay },
    { name: 'now', checkout: packageFolder(), action: { transactions: {} } },
  ]
  const running = runs.map(run => measureRun(run, program, say))
  // An error must not end the process before the other runs have taken their testnets down.
  await Promise.allSettled(running)
  const [idle = [], older = [], now = []] = await Promise.all(running)
  const missedWhenIdle = new Set(idle.filter(({ isReached }) => !isReached).map(({ place }) => place))
  const statementsIn = (blocks: readonly CodeBlock[]) => blocks.reduce((sum, { statements }) => sum + statements, 0)

  function rowOf(parts: readonly string[]): Row {
    const isInParts = ({ place }: CodeBlock) => parts.some(part => place.startsWith(`${MODULE}/${part}/`))
    const isNew = (block: CodeBlock) => isInParts(block) && block.isReached && missedWhenIdle.has(block.place)
    const value = statementsIn(now.filter(isNew))
    const peer = { name: OLDER_COMMIT, value: statementsIn(older.filter(isNew)) }
    const all = idle.filter(isInParts)
    return {
      name: `statements of geth's ${parts.join(' and ')} that are reached beyond those of an idle node`,
      value,
      unit: '',
      peer,
      ratio: value / peer.value,
      note: `an idle node reaches ${statementsIn(all.filter(({ isReached }) => isReached))} of ${statementsIn(all)}`,
    }
  }
  return [{ ...rowOf(PARTS), aim: '>= 3 x' }, ...PARTS.map(part => rowOf([part]))]
}
