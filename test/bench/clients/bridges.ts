// The verdicts on bridges: the examples must pass, and each planted bug must fail for its own reason.

import { join } from 'node:path'
import { stringify } from 'yaml'
import { $ } from 'zx'
import { testnetsIn } from '../../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../../api/testnet/testnet.ts'
import { packageFolder } from '../../../foundation/package-folder.ts'
import { readTestnet } from '../../../sdk/documents.ts'
import { exampled } from '../../clients/cosmos.ts'
import { runExperiment } from '../../clients/experiment.ts'
import { twoChainsFile } from '../../clients/several-testnets.ts'
import { hasClient } from '../../clients/testnet.ts'
import { startEngine } from '../../containers/engines.ts'
import { testImage } from '../../containers/images.ts'
import { commandLine } from '../../local/command-line.ts'
import type { Bench, Row } from '../row.ts'
import { timesToChannel } from './open-channel.ts'

const example = (...path: string[]): string => join(packageFolder(), 'examples', ...path)

/** Changes the specs of the two testnets of an example. */
type Change = (first: Testnet['spec'], second: Testnet['spec']) => void

const inHub =
  (bug: string): Change =>
  hub =>
    Object.assign(hub.groups[0]!, { client: { env: { EXAMPLED_IBC_BUG: bug } } })
const inRelayer =
  (env: object): Change =>
  (_, zone) =>
    Object.assign(zone.services![0]!, { env })
const skipping = inRelayer({ NODE_OPTIONS: `--require ${join(import.meta.dirname, 'skipping-relayer.cjs')}` })
const hasty: Change = (_, rollup) => rollup.groups[0]!.client!.exec!.command!.splice(-1, 1, 'latest')

/**
 * Each case has the folder of an example, its experiment, a pattern for the correct verdict, and optionally a change
 * that plants a bug.
 */
const cases: Readonly<Record<string, readonly [string, string, RegExp, Change?]>> = {
  'sound-kill': ['ibc', 'kill-relayer', /^passed/],
  'sound-halt': ['ibc', 'halt', /^passed: .* refunded/],
  'sound-upgrade': ['ibc', 'upgrade', /^passed/],
  'sound-cut': ['ibc', 'cut-off', /^passed/],
  'sound-expiry': ['ibc', 'halt', /^passed: .* expired because hub stood still/, inRelayer({ TRUSTING_SECONDS: '19' })],
  'sound-rollup': ['rollup', 'reorg', /^passed/],
  'skipped-packet': ['ibc', 'kill-relayer', /^failed: transfer channel-0\/7 .* had neither arrived/, skipping],
  'double-credit': ['ibc', 'kill-relayer', /^failed: .* was credited 2 times/, inHub('double-credit')],
  'no-credit': ['ibc', 'kill-relayer', /^failed: .* neither credited nor refunded/, inHub('no-credit')],
  'refund-delivered': ['ibc', 'kill-relayer', /^failed: .* both credited and refunded/, inHub('refund-delivered')],
  'dead-block': ['rollup', 'reorg', /^failed: .* was credited, but no longer exists/, hasty],
}

/** Two small chains in Docker, whose link is cut. */
async function inContainers(): Promise<string> {
  const docker = await startEngine()
  const cli = commandLine(docker.env)
  try {
    const file = twoChainsFile(cli, await testImage(docker.engine, 'busybox'))
    const faults = [{ name: 'cut', duration: '4s', link: { to: 'base' } }]
    const { result, reason } = await runExperiment(cli, { faults }, ['--on', file])
    return `${result}: ${reason}`
  } finally {
    await cli.remove().finally(docker.stop)
  }
}

export const bridgesBench: Bench = async ({ only, trials = 1, say }) => {
  const program = await exampled()
  if (!program || !(await hasClient('geth'))) return []
  for (const folder of ['ibc/relayer', 'rollup'])
    await $`npm install --silent --no-package-lock --prefix ${example(folder)}`
  const rows: Row[] = only.test('open-channel') ? await timesToChannel(program, example('ibc/testnets.yaml')) : []
  for (const [name, [folder, experiment, expected, change]] of Object.entries(cases)) {
    if (!only.test(name)) continue
    const testnets = testnetsIn(readTestnet(example(folder, 'testnets.yaml'), undefined))
    change?.(testnets[0]!.spec, testnets[1]!.spec)
    const text = testnets
      .map(each => stringify(each))
      .join('---\n')
      .replaceAll(' ./', ` ${example(folder)}/`)
    const outcomes = await Array.fromAsync({ length: trials }, async () => {
      const cli = commandLine({ TRELLIS_NODE_PROGRAM: undefined })
      const run = runExperiment(cli, example(folder, `${experiment}.yaml`), ['--on', cli.file('testnets.yaml', text)])
      const outcome = await run.then(({ result, reason }) => `${result}: ${reason}`, String).finally(cli.remove)
      say(`${name}: ${outcome}`)
      return outcome
    })
    rows.push({ name, value: outcomes.filter(it => expected.test(it)).length, unit: 'right', aim: `all ${trials}` })
  }
  if (!only.test('containers')) return rows
  const note = await inContainers()
  return [...rows, { name: 'containers', value: Number(note.startsWith('passed')), unit: 'right', aim: '1', note }]
}
