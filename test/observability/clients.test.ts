// The dashboard for the clients of other projects, drawn from a real Prometheus while a real testnet is cut in half.
// @module-tag full
// @module-tag judging
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { otherClients } from '../../dashboards/source/clients.ts'
import { targetsFile, testnetFolder } from '../../local/state-folder.ts'
import { startGrafanaPreview } from '../../tools/grafana-preview/preview.ts'
import { clientYaml, hasClient } from '../clients/testnet.ts'
import { until } from '../cluster/until.ts'
import { cutsFile, RealTestnet } from '../watch/real-testnet.ts'
import { prometheusPrograms } from './debian-prometheus.ts'
import { canDraw, draw, flawsOf, greenOf } from './drawn.ts'
import { Prometheus } from './prometheus.ts'

const found = await prometheusPrograms()
const isPossible = 'prometheus' in found && (await canDraw())
const patiently = { withinMs: 90_000, everyMs: 500 }
/** The answer for a more recent moment can still change. */
const SETTLED_MS = 2_000

const cases = [
  // Two validators of which none has a quorum: the chain halts, and stays one chain.
  {
    client: 'cometbft',
    opened: ['A client with a metrics endpoint', 'CometBFT'],
    inCut: 'min(trellis_node_head_age_seconds) > 8',
    agreement: 'one chain, fault active',
  },
  { client: 'geth', opened: ['geth'], inCut: 'trellis_testnet_head_groups == 2', agreement: 'split in 2' },
] as const

for (const { client, opened, inCut, agreement } of cases)
  test.skipIf(!isPossible || !(await hasClient(client)))(
    `in a partition of ${client}, no panel is empty and nothing is green`,
    { timeout: 600_000 },
    async () => {
      const home = mkdtempSync(join(tmpdir(), 'trellis-clients-dashboard-'))
      onTestFinished(() => rmSync(home, { recursive: true, force: true }))
      const yaml = `${clientYaml(client, client, '    - { name: validator, role: validator, count: 2 }')}  load: { rate: 2 }\n`
      const testnet = await RealTestnet.up(home, client, yaml)
      onTestFinished(() => testnet.down())
      const program = 'prometheus' in found ? found.prometheus : ''
      const prometheus = await Prometheus.start({ program, targets: [targetsFile(testnetFolder(home, client))] })
      onTestFinished(() => prometheus.stop())
      let failure = ''
      const momentOf = (expression: string): Promise<number> =>
        until(expression, { ...patiently, describe: () => failure }, async () => {
          const at = Date.now() - SETTLED_MS
          return (await prometheus.query(expression, at)).length > 0 && at
        })

      const from = Date.now()
      await momentOf('min(increase(trellis_node_finalized_height[8s])) > 0 and min(count_over_time(up[20s])) > 10')
      const file = testnet.file('cut.yaml', cutsFile(client, [{ name: 'halves', atSeconds: 0, forSeconds: 30 }]))
      // Here it matters that it is seen, whatever its verdict.
      const run = testnet.trellis('chaos', 'run', file).catch(error => {
        failure = `${error.stdout}${error.stderr}`
      })
      const to = await momentOf(`(${inCut}) and on () trellis_experiment_faults_active > 0 and on () min(up) == 1`)
      await run

      const preview = await startGrafanaPreview(console.error)
      onTestFinished(() => preview.close())
      const panels = await draw(preview, otherClients, {
        prometheus,
        namespace: 'local',
        testnet: client,
        span: [from, to],
        opened,
      })
      expect(panels.map(({ row }) => row)).toEqual(expect.arrayContaining([...opened]))
      expect(flawsOf(panels)).toEqual([])
      expect(greenOf(panels)).toEqual([])
      expect(panels[0]).toMatchObject({ title: 'Agreement', texts: [agreement] })
    },
  )
