// Finds the largest number of CometBFT validators that converge on two cores, and heal after they are cut in half. It
// compares Trellis with a plain script, which needs root. `--only` selects among the sizes.

import { dirname, join } from 'node:path'
import { $ } from 'zx'
import type { Verdict } from '../../../api/results/verdict.ts'
import { figureOf } from '../../../chaos/report/outcome.ts'
import { isOnlyOverloaded } from '../../../chaos/verdict/overload.ts'
import { cometbft } from '../../../clients/cometbft/preset/cometbft.ts'
import { goProgram } from '../../../foundation/programs/go-tool.ts'
import { commandLine } from '../../local/command-line.ts'
import { largestSize, type SizeTrial } from '../ladder.ts'
import type { Bench, Row } from '../row.ts'
import { BENCH_TESTNET, cometbftNodes } from './running.ts'

const SIZES = [12, 16, 24, 32, 40, 45, 50, 56, 63, 70]
const SECONDS = { converge: 120, cut: 20, heal: 60 }

const halves = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: halves }
spec:
  testnet: ${BENCH_TESTNET}
  steadyState: { within: ${SECONDS.converge}s }
  faults: [{ name: halves, duration: ${SECONDS.cut}s, partition: { shape: halves } }]
  heal: { within: ${SECONDS.heal}s }
`

export const crowdBench: Bench = async ({ only, say }): Promise<Row[]> => {
  const found = await goProgram(cometbft.program, cometbft.module, say)
  if ('missing' in found) throw new Error(found.missing)
  const sizes = SIZES.filter(size => only.test(`${size}`))
  const verdicts = new Map<number, Verdict>()
  const value = await largestSize('validators under Trellis', sizes, size => underTrellis(size, verdicts), say)
  const programs = dirname(found.program)
  const plain = await largestSize('validators under the script', sizes, size => underScript(size, programs), say)
  const note = `tried in turn: ${sizes.filter(size => size <= (sizes.find(each => each > Math.max(value, plain)) ?? size)).join(', ')}`
  const peer = { name: 'a plain script', value: plain }
  const calm = [...verdicts].filter(
    ([, verdict]) => verdict.result === 'passed' && figureOf(verdict, 'conditions', 'lateMs') === 0,
  )
  return [
    { name: 'validators that converge and heal', note, value, unit: '', peer, ratio: value / plain, aim: '>= 0.9' },
    {
      name: 'the most that pass without overloading the machine',
      value: Math.max(0, ...calm.map(([size]) => size)),
      unit: '',
    },
  ]
}

/**
 * Tries one size with Trellis, and adds the verdict to `verdicts`. Like the script, it counts a heal even if the
 * machine is too busy for a conclusive verdict.
 */
async function underTrellis(validators: number, verdicts: Map<number, Verdict>): ReturnType<SizeTrial> {
  const cli = commandLine()
  try {
    const files = [cli.file('halves.yaml', halves), cli.file('net.yaml', cometbftNodes(validators))]
    // The supervisor and its nodes inherit the cores.
    const { stdout, stderr } = await cli.shell(`taskset -c 0,1 trellis chaos run ${files.join(' --on ')} -o json`).ended
    if (stdout === '') return stderr.trim()
    const verdict = JSON.parse(stdout) as Verdict
    verdicts.set(validators, verdict)
    const hasHealed = ['effect', 'healed'].every(wanted =>
      verdict.findings.some(({ id, passed }) => id === wanted && passed),
    )
    const isOnlyBusy = isOnlyOverloaded(verdict) && hasHealed
    if (verdict.result !== 'passed' && !isOnlyBusy) return `${verdict.result}: ${verdict.reason}`
    return figureOf(verdict, 'healed', 'tookMs')! / 1_000
  } finally {
    await cli.remove()
  }
}

async function underScript(validators: number, programs: string): ReturnType<SizeTrial> {
  const script = join(import.meta.dirname, '../peers/cometbft_crowd.py')
  const run = $({ env: { ...process.env, PATH: `${programs}:${process.env.PATH}` }, quiet: true })
  return JSON.parse((await run`taskset -c 0,1 python3 -B ${script} ${validators} ${Object.values(SECONDS)}`).stdout)
}
