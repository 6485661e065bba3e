// Real clients of other projects under faults, with the verdicts of the same judge as for our own nodes.
// @module-tag alone
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { ClientName } from '../../api/protocols.ts'
import type { FindingId, Verdict } from '../../api/verdict.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import { clientYaml, hasClient, processesOf, settingsOf } from './testnet.ts'

/** The limit only ends the wait. Beside the other lanes, a geth without data has needed more than a minute. */
const experiment = (name: string, testnet: string, fault: string): string => `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: ${name} }
spec:
  testnet: ${testnet}
  faults:
    - ${fault}
  heal: { within: ${name === 'without-data' ? '3m' : '60s'} }
`

const faults = {
  halves: '{ name: cut, duration: 10s, partition: { shape: halves } }',
  isolated: '{ name: cut, duration: 10s, select: { names: [validator-0] }, partition: { shape: isolate } }',
  'without-data': '{ name: end, duration: 5s, select: { names: [validator-1] }, kill: { wipe: true } }',
  slow: '{ name: slow, duration: 10s, latency: { delay: 100ms } }',
}

interface ClientCase {
  readonly client: ClientName | 'exec'
  readonly heal: readonly (keyof typeof faults)[]
  readonly unmeasured: readonly FindingId[]
}

/** Runs mostly wait, so the lanes run side by side. Each has four runs, and one testnet at a time. */
const lanes: readonly (readonly ClientCase[])[] = [
  [{ client: 'cometbft', heal: ['halves', 'isolated', 'without-data', 'slow'], unmeasured: [] }],
  [
    { client: 'geth', heal: ['halves', 'without-data'], unmeasured: [] },
    // Blocks of Bitcoin are never final.
    { client: 'bitcoind', heal: ['halves', 'without-data'], unmeasured: ['finality'] },
  ],
  [
    { client: 'btcd', heal: ['halves', 'without-data'], unmeasured: ['finality'] },
    // examples/clients/exec/chain.mjs, which reports no final blocks either.
    { client: 'exec', heal: ['halves', 'without-data'], unmeasured: ['finality'] },
  ],
]

for (const [index, lane] of lanes.entries())
  describe.concurrent(`lane ${index + 1}`, async () => {
    for (const each of lane) describeClient(each, await hasClient(each.client))
  })

function describeClient({ client, heal, unmeasured }: ClientCase, isInstalled: boolean): void {
  describe(`four validators and a full node of ${client}`, { concurrent: false, skip: !isInstalled }, () => {
    let cli: CommandLine
    beforeAll(async () => {
      cli = commandLine()
      const groups = `    - { name: validator, role: miner, count: 4, client: ${settingsOf(client)} }
    - { name: full, role: full, client: ${settingsOf(client)} }`
      await cli.up(clientYaml(client, client, groups))
    })
    afterAll(() => cli.remove())

    for (const name of heal)
      test(`heal after ${name}`, { tags: name === 'halves' && /cometbft|bitcoind/.test(client) ? [] : 'full' }, () =>
        expectHeal(name),
      )

    async function expectHeal(name: keyof typeof faults): Promise<void> {
      const file = cli.file(`${name}.yaml`, experiment(name, client, faults[name]))
      const run = await cli.run('chaos', 'run', file, '-v', '-o', 'json')
      expect(run.stdout, run.stderr).not.toBe('')
      const verdict = JSON.parse(run.stdout) as Verdict
      expect(verdict.result, `${verdict.reason}\n${run.stdout}`).toBe('passed')
      const find = (id: FindingId) => verdict.findings.find(finding => finding.id === id)!
      expect(find('canaries')).toMatchObject({ passed: true })
      expect(find('history')).toMatchObject({ passed: true })
      for (const id of unmeasured) expect(find(id)).toMatchObject({ passed: null })
    }

    test('no process is left after `down`', async () => {
      // The supervisor, five sidecars and five clients.
      expect(processesOf(cli.home).length).toBeGreaterThanOrEqual(10)
      expect(await cli.run('down', client)).toMatchObject({ code: 0 })
      expect(processesOf(cli.home)).toEqual([])
    })
  })
}
