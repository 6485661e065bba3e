// An upgrade of the Cosmos example through its governance.
// @module-tag full
// @module-tag judging
import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import type { Verdict } from '../../api/results/verdict.ts'
import { commandLine } from '../local/command-line.ts'
import { exampled, testnetYaml } from './cosmos.ts'
import { expectVerdict, experimentFile, withoutWaiting } from './experiment.ts'

const program = await exampled()
const args = ['--upgrade-handler', 'v2']

test.skipIf(!program)(
  'a plan that is rejected or fails does not pass, and one that is approved is applied, also by a late validator',
  async () => {
    const cli = commandLine()
    onTestFinished(() => cli.remove())
    // Only a refusal names this fee.
    const client = { env: { EXAMPLED_PREFIX: 'mine', EXAMPLED_DENOM: 'umine', EXAMPLED_GAS_PRICE: '1umine' } }
    const genesis = { app_state: { gov: { params: { voting_period: '8s' } } } }
    const groups = [
      { name: 'big', role: 'validator', weight: 100, client },
      { name: 'small', role: 'validator', weight: 10, client },
    ]
    await cli.up(testnetYaml('net', { chain: { blockInterval: '500ms', cosmos: { genesis } }, groups }))

    const reasonOf = async (fields: object): Promise<string> => {
      const faults = [{ name: 'v2', upgrade: { plan: 'v2', args, ...fields } }]
      const file = experimentFile(cli, { ...withoutWaiting, faults })
      const { result, reason } = JSON.parse(
        (await cli.start(['chaos', 'run', file, '-o', 'json']).ended).stdout,
      ) as Verdict
      return `${result}: ${reason}`
    }
    expect(await reasonOf({ vote: 'reject' })).toMatch(/^inconclusive: .*was rejected.*\(0 for it, \d+ against\)$/)
    expect(await reasonOf({ height: 2 })).toMatch(/^inconclusive: .*but failed: .*cannot be scheduled in the past/)

    const [, experiment] = parseAllDocuments(readFileSync('examples/cosmos/upgrade.yaml', 'utf8'))
    const [first, late] = experiment?.toJS().spec.faults ?? []
    const faults = [
      { ...first, select: { groups: ['big'] } },
      { ...late, when: { ...late.when, delay: '6s' }, select: { groups: ['small'] } },
    ]
    const { finding } = await expectVerdict(cli, 'passed', { faults })
    expect(finding('effect').value).toMatch(
      /^big-0 halted at height (\d+), .* applied; small-0 halted at height \1, .* applied$/,
    )
  },
  240_000,
)

test.skipIf(!program)(
  'a validator that has joined with most of the stake votes too',
  async () => {
    const cli = commandLine()
    onTestFinished(() => cli.remove())
    const genesis = { app_state: { gov: { params: { voting_period: '8s' } } } }
    const groups = [
      { name: 'old', role: 'validator', weight: 100 },
      { name: 'new', role: 'full' },
    ]
    await cli.up(testnetYaml('net', { chain: { blockInterval: '500ms', cosmos: { genesis } }, groups }))
    const faults = [
      { name: 'joins', select: { groups: ['new'] }, validator: { change: 'join', weight: 1_000 } },
      { name: 'v2', when: { after: 'joins' }, upgrade: { plan: 'v2', args } },
    ]
    await expectVerdict(cli, 'passed', { faults })
  },
  240_000,
)
