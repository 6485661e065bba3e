// The chart testnet as Helm renders it. test/gitops installs it.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { helmLines, testTool } from '../support/test-tools.ts'
import { objectsOf, readText, templateOptions, testnetChart } from './chart.ts'

const quickstart = join(import.meta.dirname, '../../examples/quickstart.yaml')
const helms = await Promise.all(helmLines.map(async line => ({ line, helm: await testTool(line) })))

test("the chart has the version of the operator's", () => {
  const { version, appVersion } = parse(readText('Chart.yaml'))
  expect(parse(readFileSync(join(testnetChart, 'Chart.yaml'), 'utf8'))).toMatchObject({ version, appVersion })
})

test('the manifests in docs/guides/kubernetes/gitops.md are valid', () => {
  const page = readFileSync(join(import.meta.dirname, '../../docs/guides/kubernetes/gitops.md'), 'utf8')
  const [, manifests = ''] = /```yaml\n(.*?)```/s.exec(page) ?? []
  expect(parseResources(manifests, 'gitops.md')).toHaveLength(2)
})

for (const { line, helm } of helms)
  describe.skipIf('missing' in helm)(line, () => {
    const program = 'program' in helm ? helm.program : ''
    const template = (...options: string[]) =>
      $({ quiet: true, nothrow: true })`${program} template demo ${testnetChart} ${templateOptions} ${options}`
    const rendered = async (kind: string, ...options: string[]) =>
      objectsOf((await template('--set', 'gate=true', ...options)).stdout).find(object => object.kind === kind)

    test('finds nothing to lint', async () => {
      const options = ['--strict', '--set', 'gate=true', ...templateOptions]
      expect((await $({ quiet: true })`${program} lint ${testnetChart} ${options}`).stdout).toContain(
        '0 chart(s) failed',
      )
    })

    test.each(['Testnet', 'ChaosExperiment'])('renders a valid %s from the defaults', async kind => {
      const text = JSON.stringify(await rendered(kind))
      expect(parseResources(text, 'rendered.yaml')).toMatchObject([{ value: { kind } }])
    })

    test("takes a Testnet's file as values, and passes on fields that it does not know", async () => {
      const { metadata, spec } = parse(readFileSync(quickstart, 'utf8'))
      const testnet = await rendered('Testnet', '--values', quickstart, '--set-json', 'spec.future=12000000')
      expect(testnet?.metadata.name).toBe(metadata.name)
      expect(testnet?.spec).toEqual({ ...spec, future: 12_000_000 })
    })

    test('gives the gate another testnetVersion with another spec', async () => {
      const [a, b] = await Promise.all(
        ['a', 'b'].map(image => rendered('ChaosExperiment', '--set', `spec.image=${image}`)),
      )
      expect(a?.spec.testnetVersion).not.toBe(b?.spec.testnetVersion)
    })

    test.each([
      ['gaet=true', /gaet/],
      ['experiment.schedule.cron=x', /apply the schedule as a ChaosExperiment of its own/],
      ['metadata.name=my.net', /set metadata.name to at most 30/],
    ])('refuses %s', async (value, words) => {
      expect(await template('--set', value)).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(words) })
    })
  })
