// Cosmos testnets that begin with the exported state of another one.
// @module-tag full
import { bech32 } from '@scure/base'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { commandLine } from '../local/command-line.ts'
import { envOf, expectLoad, getJson, patiently, sidecarUrl } from './application.ts'
import { exampled, testnetYaml } from './cosmos.ts'

const program = await exampled()
const cli = commandLine()
afterAll(() => cli.remove())

const blockInterval = '300ms'
const validators = (count: number, more: object = {}) => [{ name: 'validator', role: 'validator', count, ...more }]
const statusOf = (node: string) => getJson(`${sidecarUrl(cli, node)}/status`)
const reaches = (height: number) =>
  vi.waitFor(async () => expect((await statusOf('validator-0')).head.height).toBeGreaterThan(height), patiently)

describe.skipIf(!program)('an export', () => {
  let text: string
  let height: number
  beforeAll(async () => {
    const earlier = { seed: 'earlier', chain: { blockInterval, cosmos: { genesis: { chain_id: 'earlier' } } } }
    await cli.up(testnetYaml('net', { ...earlier, groups: validators(1, { weight: 7 }) }))
    await reaches(5)
    const { nodeHome } = (await envOf(cli)).parameters
    await cli.run('down', 'net', '--keep-data')
    const command = `${program} export --home ${nodeHome} --output-document exported.json`
    expect(await cli.shell(command).ended).toMatchObject({ code: 0 })
    await cli.run('down', 'net')
    text = cli.read('exported.json')
    height = Number(JSON.parse(text).initial_height)
  })

  const from = (genesisFile: string, groups: object[]) =>
    testnetYaml('net', { chain: { blockInterval, cosmos: { genesisFile } }, groups, load: { rate: 10, accounts: 2 } })

  async function expectContinued(file: string, count: number, weights: number[]): Promise<void> {
    onTestFinished(async () => void (await cli.run('down', 'net')))
    await cli.up(from(file, validators(count)))
    await reaches(height + 3)
    const url = sidecarUrl(cli, 'validator-0')
    expect(await getJson(`${url}/v1/blocks?from=${height - 5}&limit=6`)).toMatchObject({ blocks: [{ height }] })
    expect((await statusOf('validator-0')).validators!.members.map(({ weight }) => weight)).toEqual(weights)
    await expectLoad(url, 5)
  }

  test('continues with other keys, and its data are kept for other settings but not for another export', async () => {
    await expectContinued('./exported.json', 1, [7])
    await cli.run('down', 'net', '--keep-data')
    const changed = from('./copy.json', validators(1, { client: { args: ['--trace'] } }))
    // Only a new chain needs the file, which is not there yet.
    const continued = await cli.run('up', cli.file('changed.yaml', changed), '--detach')
    expect(continued.stderr).toContain('continues from the data')
    await reaches((await statusOf('validator-0')).head.height + 1)
    await cli.run('down', 'net', '--keep-data')
    cli.file('copy.json', `${text}\n`)
    expect((await cli.run('up', 'changed.yaml', '--detach')).stderr).toContain(
      'differs in the content of `genesisFile`',
    )
  })

  test('gets a further validator', () => expectContinued('./exported.json', 2, [100, 7]))

  test('of strangers gives all power to our validator', async () => {
    const { bytes } = bech32.decodeToBytes(JSON.parse(text).app_state.staking.validators[0].operator_address)
    const renamed = ['cosmos', 'cosmosvaloper'].reduce(
      (all, prefix) =>
        all.replaceAll(bech32.encodeFromBytes(prefix, bytes), bech32.encodeFromBytes(prefix, bytes.toReversed())),
      text,
    )
    // The key of the account would no longer fit its address.
    cli.file(
      'strangers.json',
      JSON.stringify(JSON.parse(renamed, (name, value) => (name === 'pub_key' ? null : value))),
    )
    await expectContinued('./strangers.json', 1, [100])
  })
})
