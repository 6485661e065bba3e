// What Helm makes of the chart.
// @module-tag untimed
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx'
import { operatorConfigSchema } from '../../operator/config.ts'
import { resultStoreConfigSchema } from '../../operator/results/config.ts'
import { helmLines, testTool } from '../support/test-tools.ts'
import { chart, objectsOf, readText, render, templateOptions, valueSets, valuesFile } from './chart.ts'

const helms = await Promise.all(helmLines.map(async line => ({ line, found: await testTool(line) })))

for (const { line, found } of helms)
  describe.skipIf('missing' in found)(`the chart with ${line}`, () =>
    testChart('program' in found ? found.program : '', line),
  )

function testChart(helm: string, line: (typeof helmLines)[number]): void {
  const rendered = (set: string, ...options: string[]) => render(helm, ['--values', valuesFile(set), ...options])

  test.each(valueSets)('passes `helm lint --strict` with the values %s', async set => {
    const { stdout, exitCode } = await $({
      quiet: true,
      nothrow: true,
    })`${helm} lint --strict ${chart} --values ${valuesFile(set)}`
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('0 chart(s) failed')])
  })

  test.each(valueSets)('renders as before with the values %s', async set => {
    const yaml = await rendered(set)
    // Generated from the schemas, which have tests of their own.
    const documents = yaml.split(/^---\n/m).filter(document => !document.includes('/templates/crds/'))
    // Versions of Helm differ in the empty lines that they leave after a document.
    await expect(documents.map(document => document.replace(/\s+$/, '\n')).join('---\n')).toMatchFileSnapshot(
      `golden/${set}.yaml`,
    )
  })

  test.each(valueSets)('gives the operator a configuration that it takes, with the values %s', async set => {
    const config = objectsOf(await rendered(set)).find(({ kind, data }) => kind === 'ConfigMap' && data['config.json'])
    const parsed = operatorConfigSchema.parse(JSON.parse(config?.data['config.json']))
    expect(parsed.lease).toBe(config?.metadata.name)
    // What nodes let in is what the operator's pods are.
    const deployment = objectsOf(await rendered(set)).find(({ kind }) => kind === 'Deployment')!
    expect(deployment.spec.template.metadata.labels).toMatchObject(parsed.operator.pod)
  })

  test('restarts the operator when its configuration changes, and only then', async () => {
    const checksum = async (...options: string[]) =>
      objectsOf(await rendered('defaults', ...options)).find(({ kind }) => kind === 'Deployment')!.spec.template
        .metadata.annotations['checksum/configuration']
    const before = await checksum()
    expect(await checksum('--set', 'concurrency=5')).not.toBe(before)
    expect(await checksum('--set', 'serviceAccount.annotations.a=b')).toBe(before)
  })

  test('keeps results in a volume, in a bucket or in the pod, and configures the store for that', async () => {
    const store = async (...values: string[]) => {
      const objects = objectsOf(await rendered('defaults', ...values.flatMap(value => ['--set', value])))
      const named = objects.filter(({ metadata }) => metadata.name === 'trellis-results')
      const { containers, volumes = [] } = named.find(({ kind }) => kind === 'Deployment')!.spec.template.spec
      const { keptIn } = resultStoreConfigSchema.parse(JSON.parse(containers[0].args[0]))
      return [keptIn, Object.keys(volumes[0] ?? {})[1], named.some(({ kind }) => kind === 'PersistentVolumeClaim')]
    }
    expect(await store()).toEqual(['volume', 'persistentVolumeClaim', true])
    expect(await store('results.volume.enabled=false')).toEqual(['pod', 'emptyDir', false])
    const bucket = 'results.bucket.url=https://s3.example.org/results'
    expect(await store(`${bucket},results.bucket.secretName=s3`)).toEqual(['bucket', undefined, false])
    await expect(store(bucket)).rejects.toThrow('needs results.bucket.secretName')
  })

  test('installs the definitions as its values say', async () => {
    const definitions = async (...options: string[]) =>
      objectsOf(await rendered('defaults', ...options))
        .filter(({ kind }) => kind === 'CustomResourceDefinition')
        .map(({ metadata }) => metadata.annotations?.['helm.sh/resource-policy'])
    expect(await definitions()).toEqual(['keep', 'keep'])
    expect(await definitions('--set', 'crds.keep=false')).toEqual([undefined, undefined])
    expect(await definitions('--set', 'crds.enabled=false')).toEqual([])
  })

  test.each(['defaults', 'namespaced'])(
    'keeps the role of runners when it is uninstalled, with the values %s',
    async set => {
      const objects = objectsOf(await rendered(set))
      const config = objects.find(({ kind, data }) => kind === 'ConfigMap' && data['config.json'])
      const { runner } = operatorConfigSchema.parse(JSON.parse(config?.data['config.json']))
      const roles = objects.filter(
        ({ kind, metadata }) => kind === runner?.role.kind && metadata.name === runner.role.name,
      )
      expect(roles.length).toBeGreaterThan(0)
      for (const { metadata } of roles) expect(metadata.annotations?.['helm.sh/resource-policy']).toBe('keep')
    },
  )

  test('ships the alerts as they are, with runbooks where its values say', async () => {
    const rulesOf = async (...options: string[]) =>
      objectsOf(await rendered('monitored', ...options)).find(({ kind }) => kind === 'PrometheusRule')?.spec
    const own = parse(readText('files', 'alerts', 'trellis.rules.yaml'))
    expect(await rulesOf('--set', 'prometheusRule.runbooks=')).toEqual(own)
    expect(JSON.stringify(await rulesOf()).replaceAll('https://runbooks.example.org/trellis/', 'docs/alerts/')).toBe(
      JSON.stringify(own),
    )
    expect(await rulesOf('--set', 'prometheusRule.enabled=false')).toBeUndefined()
  })

  test('selects the operator alone: not its test, not the nodes', async () => {
    const objects = objectsOf(await rendered('defaults'))
    const { selector } = objects.find(({ kind }) => kind === 'Service')!.spec
    const pods = objects.flatMap(({ kind, metadata, spec }) =>
      kind === 'Pod' ? [metadata.labels] : kind === 'Deployment' ? [spec.template.metadata.labels] : [],
    )
    const selected = pods.filter(labels => Object.entries(selector).every(([name, text]) => labels?.[name] === text))
    expect([pods.length, selected.length]).toEqual([3, 1])
  })

  test('has net agents only with consent, and then lets them read only the served namespaces', async () => {
    const ofAgents = async (...options: string[]) =>
      objectsOf(await rendered('namespaced', '--set', 'podMonitor.enabled=true', ...options)).filter(({ metadata }) =>
        metadata.name.startsWith('trellis-agent'),
      )
    expect(await ofAgents()).toEqual([])
    const objects = Object.groupBy(await ofAgents('--set', 'agent.enabled=true'), ({ kind }) => kind)
    expect(objects.ClusterRole![0]!.rules).toMatchObject([{ resources: ['tokenreviews'] }])
    expect(objects.Role!.map(({ metadata }) => metadata.namespace)).toEqual(['team-a', 'team-b'])
    const { metadata, spec } = objects.DaemonSet![0]!
    const monitor = objects.PodMonitor![0]!
    expect(monitor.spec).toMatchObject({
      namespaceSelector: { matchNames: [metadata.namespace] },
      selector: spec.selector,
    })
  })

  test('keeps names within their limits, however long the name of the release is', async () => {
    const long = 'a'.repeat(53)
    const yaml = (await $({ quiet: true })`${helm} template ${long} ${chart} ${templateOptions}`).stdout
    const names = objectsOf(yaml).map(({ metadata }) => metadata.name)
    expect(names.filter(name => name.length > 63)).toEqual([])
    expect(new Set(names.filter(name => name.startsWith('a')).map(name => name.slice(0, 40))).size).toBe(1)
  })

  const refused: readonly [what: string, option: string, helm4: string, helm3: string][] = [
    [
      'a misspelt value',
      'replica=2',
      "additional properties 'replica' not allowed",
      '(root): Additional property replica is not allowed',
    ],
    [
      'a misspelt value below',
      'image.tagg=1',
      "at '/image': additional properties 'tagg' not allowed",
      'image: Additional property tagg is not allowed',
    ],
    [
      'a text for a number',
      'replicas=two',
      "at '/replicas': got string, want integer",
      'replicas: Invalid type. Expected: integer, given: string',
    ],
    [
      'a number for a text',
      'image.tag=1',
      "at '/image/tag': got number, want string",
      'image.tag: Invalid type. Expected: string, given: integer',
    ],
    ['fewer operators than none', 'replicas=-1', "at '/replicas'", 'replicas: Must be greater'],
    ['a digest that is none', 'image.digest=sha256:1', "at '/image/digest'", 'image.digest: Does not match'],
    [
      'an unknown log level',
      'logLevel=loud',
      "at '/logLevel': value must be one of 'error', 'warn', 'info', 'debug'",
      'logLevel must be one of the following',
    ],
    [
      'an unknown pull policy',
      'nodes.image.pullPolicy=Sometimes',
      "at '/nodes/image/pullPolicy'",
      'nodes.image.pullPolicy must be one of',
    ],
    [
      'more work than the operator takes',
      'concurrency=65',
      "at '/concurrency': maximum: got 65, want 64",
      'concurrency: Must be less than or equal to 64',
    ],
    [
      'an amount that is none',
      'nodes.resources.requests.cpu=much',
      "at '/nodes/resources/requests/cpu'",
      'nodes.resources.requests.cpu: Does not match',
    ],
    [
      'thousandths of a byte',
      'nodes.resources.requests.memory=192m',
      "at '/nodes/resources/requests/memory'",
      'nodes.resources.requests.memory: Does not match',
    ],
    [
      'a label that the chart selects by',
      'podLabels.app\\.kubernetes\\.io/name=other',
      "at '/podLabels/app.kubernetes.io~1name'",
      'podLabels.app.kubernetes.io/name: Must not',
    ],
    [
      'a limit that nodes do not have',
      'nodes.resources.limits.disk=1',
      "additional properties 'disk' not allowed",
      'nodes.resources.limits: Additional property disk',
    ],
    [
      'a namespace that cannot be',
      'watch.namespaces={Team}',
      "at '/watch/namespaces/0'",
      'watch.namespaces.0: Does not match',
    ],
    [
      'a value that the chart does not have',
      'search.enabled=true',
      "additional properties 'search' not allowed",
      'Additional property search',
    ],
    [
      'a namespace twice',
      'watch.namespaces={a,a}',
      "at '/watch/namespaces': items at 0 and 1 are equal",
      'watch.namespaces: array items[0,1] must be unique',
    ],
    [
      'a scraper without its pods',
      'nodes.scraper.namespace.a=b',
      "missing property 'pod'",
      'nodes.scraper: pod is required',
    ],
    [
      'a subject without its kind',
      'readApi.subjects[0].name=a',
      "missing property 'kind'",
      'readApi.subjects.0: kind is required',
    ],
    [
      'runbooks that are no address',
      'prometheusRule.runbooks=docs',
      "at '/prometheusRule/runbooks'",
      'prometheusRule.runbooks: Does not match',
    ],
    ['a value taken away', 'image=null', "missing property 'image'", '(root): image is required'],
    [
      'a name that is too long',
      `fullnameOverride=${'a'.repeat(41)}`,
      "at '/fullnameOverride'",
      'fullnameOverride: String length',
    ],
  ]
  test.each(refused)('refuses %s', async (_, option, helm4, helm3) => {
    const { exitCode, stderr } = await $({
      quiet: true,
      nothrow: true,
    })`${helm} template trellis ${chart} ${templateOptions} --set ${option}`
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining(line === 'Helm 3' ? helm3 : helm4)])
  })
}
