// The examples of docs/cosmos.md, as they are.
// @module-tag full
// @module-tag judging
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import { until } from '../support/network.ts'
import { type ChainEnvironment, exampled, getJson, jsonOf, operate, runExperiment, sidecarUrl } from './cosmos.ts'

const WITHIN_MS = 120_000
const example = (name: string): string => join(import.meta.dirname, '../../examples', `${name}.yaml`)

describe.skipIf(!(await exampled()))('the example', () => {
  let cli: CommandLine
  beforeEach(() => {
    cli = commandLine()
  })
  afterEach(() => cli.remove())

  async function up(name: string): Promise<void> {
    const { code, stderr } = await cli.run('up', example(name), '--detach')
    expect(code, stderr).toBe(0)
  }
  const statusOf = (testnet: string, node: string) => getJson(`${sidecarUrl(cli, testnet, node)}/status`)
  const weightsOn = async (testnet: string, node: string): Promise<number[]> =>
    (await statusOf(testnet, node)).validators!.members.map(({ weight }) => weight).sort((a, b) => a - b)

  test.each(['clients/cosmos-halves', 'cosmos/wipe'])('%s passes', async name => {
    await up('clients/cosmos')
    const run = await runExperiment(cli, example(name))
    expect(run.result, run.reason).toBe('passed')
    for (const id of ['canaries', 'state'] as const) expect(run.finding(id)).toMatchObject({ passed: true })
  })

  test('of a delegation passes, and the validator that was cut off learns the new weight', async () => {
    await up('clients/cosmos')
    const env = await jsonOf<ChainEnvironment>(cli, 'env', 'cosmos')
    const validator = await operate(env, 'keys', 'show', 'validator-1', '--bech', 'val', '--address')
    const running = runExperiment(cli, example('cosmos/delegation'))
    await until('validator-3 is cut off', WITHIN_MS, async () => {
      const [connected, cut] = await Promise.all([statusOf('cosmos', 'validator-0'), statusOf('cosmos', 'validator-3')])
      return cut.head.height > 5 && connected.head.height >= cut.head.height + 3
    })
    await operate(env, 'tx', 'staking', 'delegate', validator, '50000000stake', '--from', 'validator-0')
    const run = await running
    expect(run.result, run.reason).toBe('passed')
    expect(run.finding('validators').figures.validatorSets).toBe(2)
    expect(await weightsOn('cosmos', 'validator-3')).toEqual([100, 100, 100, 150])
  })

  test('of a jailed validator passes, and its operator can unjail it', async () => {
    await up('cosmos/jail')
    const run = await runExperiment(cli, example('cosmos/jail'))
    expect(run.result, run.reason).toBe('passed')
    expect(run.finding('validators').value).toMatch(/validator-3 left the validator set at height \d+/)
    const env = await jsonOf<ChainEnvironment>(cli, 'env', 'jail')
    // The transaction fails until the minute in jail is over.
    const unjail = async (): Promise<boolean> => {
      await operate(env, 'tx', 'slashing', 'unjail', '--from', 'validator-3')
      return (await weightsOn('jail', 'validator-0')).length === 4
    }
    await until('it is in the set again', WITHIN_MS, unjail, 3_000)
    // It has lost one percent.
    expect(await weightsOn('jail', 'validator-0')).toEqual([99, 100, 100, 100])
  })

  test('of an upgrade passes, and the nodes keep the new release through a restart', async () => {
    await up('cosmos/upgrade')
    const run = await runExperiment(cli, example('cosmos/upgrade'))
    expect(run.result, run.reason).toBe('passed')
    expect(run.finding('effect').value).toMatch(/the chain stopped at height (29|30) and went on/)
    expect(await cli.run('restart', 'upgrade', 'validator-0')).toMatchObject({ code: 0 })
    const { height } = (await statusOf('upgrade', 'validator-1')).head
    await until(
      'it goes on',
      WITHIN_MS,
      async () => (await statusOf('upgrade', 'validator-0')).head.height > height + 1,
    )
  })

  test('of another state fails, and names the node and the height', async () => {
    await up('cosmos/drift')
    const run = await runExperiment(cli, example('cosmos/drift'))
    expect(run.result).toBe('failed')
    expect(run.reason).toMatch(/2 state roots at height 30.* on drifting-0/)
    expect(run.finding('end').value).toMatch(/drifting-0: "consensus failure.*wrong Block.Header.AppHash/)
    // The others print the same words about the blocks that it proposes.
    expect((await statusOf('drift', 'validator-0')).problem).toBeUndefined()

    await cli.run('restart', 'drift', 'drifting-0', '--wipe')
    await until('it cannot sync beyond that height, and says why', WITHIN_MS, async () => {
      const status = await statusOf('drift', 'drifting-0').catch(() => undefined)
      return status?.head.height === 30 && status.problem?.includes('failure: wrong Block.Header.AppHash') === true
    })
  })
})
