// `trellis install` and `uninstall` with Helm against an API server. The test plays the cluster's controllers.
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test, vi } from 'vitest'
import { $ } from 'zx'
import type { FoundTool } from '../../foundation/programs/go-tool.ts'
import { type ApiTier, apiTier } from '../cluster/api-tier.ts'
import { pidFolder } from '../cluster/cluster-process.ts'
import { programs } from '../cluster/preparation.ts'
import { until } from '../cluster/until.ts'
import { type CommandLine, commandLine } from '../local/command-line.ts'
import { testTool } from '../support/test-tools.ts'

// The cases in a cluster install, upgrade and uninstall with Helm 4, so only its errors are tested here.
const helm3 = inject('apiTier').missing === undefined ? await testTool('Helm 3') : { missing: 'no API server' }
describe.skipIf('missing' in helm3)('trellis install', () => testInstall(helm3))

describe.skipIf(inject('apiTier').missing !== undefined)('the cluster of the tests', { tags: 'full' }, () => {
  test("loads images with its README's command", async () => {
    const [, command] = /TRELLIS_LOAD_WITH='(.+?)'/.exec(readFileSync('test/cluster/README.md', 'utf8')) ?? []
    const cli = commandLine()
    onTestFinished(() => cli.remove())
    mkdirSync(pidFolder(cli.folder))
    const env = { ...process.env, TRELLIS_CLUSTER_STATE: cli.folder }
    await $({ env, quiet: true })`/bin/sh -c ${`${command} image.tar`}`
  })

  test('uses a Helm 4 in PATH instead of installing one', async () => {
    const helm = await testTool('Helm 4')
    if ('missing' in helm) throw new Error(helm.missing)
    const cli = commandLine()
    onTestFinished(() => cli.remove())
    symlinkSync(helm.program, join(cli.folder, 'helm'))
    vi.stubEnv('PATH', [cli.folder, process.env.PATH].join(delimiter))
    onTestFinished(() => void vi.unstubAllEnvs())
    expect(await programs(() => {})).toMatchObject({ helm: join(cli.folder, 'helm') })
  })
})

const NOT_PULLED =
  /✗ the operator does not start: pod new: container operator: image trellis-operator:0.1.0 cannot be pulled: not found; .*--registry/
/** It is far beyond the limit of a test. */
const LONG_TIMEOUT = ['--timeout', '3600']

async function expectNoRelease(cli: CommandLine): Promise<void> {
  expect(await cli.run('uninstall', '-n', 'default')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^there is no release trellis in namespace default/),
  })
}

function testInstall(helm: FoundTool): void {
  let tier: ApiTier
  let cli: CommandLine
  const kubectl = (input: object, ...args: string[]) =>
    $({ quiet: true, input: JSON.stringify(input) })`${tier.binaries}/kubectl --kubeconfig ${tier.kubeconfig} ${args}`
  const status = (of: string[], value: object) =>
    kubectl({}, '-n', 'trellis-system', 'patch', ...of, '--subresource=status', '-p', JSON.stringify({ status: value }))
  const commandLineWith = (program: string) =>
    commandLine({ KUBECONFIG: tier.kubeconfig, PATH: [dirname(program), process.env.PATH].join(delimiter) })

  beforeAll(async () => {
    if ('missing' in helm) return
    tier = await apiTier.up()
    cli = commandLineWith(helm.program)
  })
  afterAll(async () => {
    await cli?.remove()
    await tier?.down()
  })

  test('waits until the operator is ready', async () => {
    const install = cli.start(['install', '--no-images'])
    const ready = { observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1 }
    const wait = { withinMs: 30_000, everyMs: 500, describe: () => install.output().stderr }
    for (const name of ['trellis-operator', 'trellis-results'])
      await until('the Deployment exists', wait, () =>
        status(['deployment', name], ready).then(
          () => true,
          () => false,
        ),
      )
    expect(await install.ended).toMatchObject({
      code: 0,
      // This cluster has no storage class.
      stderr: expect.stringContaining('records, reports and logs are lost when'),
      stdout: expect.stringMatching(
        /^the operator is ready; start a testnet with `trellis up .*quickstart.yaml --context`/,
      ),
    })
  })

  test('the notes of the chart say what to do next', async () => {
    const { stdout: notes } = await $({
      quiet: true,
    })`${'program' in helm && helm.program} get notes trellis --namespace trellis-system --kubeconfig ${tier.kubeconfig}`
    expect(notes).toContain('kubectl apply -n default -f examples/quickstart.yaml')
    expect(notes).toContain('Results do not last')
    expect(notes).toContain('helm test trellis -n trellis-system')
  })

  test('loads images, upgrades, and says why the operator does not start without waiting for the timeout', async () => {
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'far' } }
    await kubectl(node, 'create', '-f', '-')
    for (const name of ['node', 'operator', 'agent']) cli.file(`trellis-${name}-0.1.0-linux-amd64.tar`, name)
    const labels = { 'app.kubernetes.io/name': 'trellis-operator', 'app.kubernetes.io/instance': 'trellis' }
    const spec = { containers: [{ name: 'operator', image: 'trellis-operator:0.1.0' }] }
    const metadata = { name: 'new', namespace: 'trellis-system', labels }
    await kubectl({ apiVersion: 'v1', kind: 'Pod', metadata, spec }, 'create', '-f', '-')
    const waiting = { reason: 'ErrImagePull', message: 'not found' }
    const container = { name: 'operator', image: '', imageID: '', ready: false, restartCount: 0, state: { waiting } }
    await status(['pod', 'new'], { phase: 'Pending', containerStatuses: [container] })

    const { code, stderr } = await cli.run(
      'install',
      '--images',
      '.',
      '--load-with',
      'cat >> loaded <',
      ...LONG_TIMEOUT,
    )
    expect({ code, stderr }).toEqual({ code: 3, stderr: expect.stringMatching(NOT_PULLED) })
    expect(cli.read('loaded')).toBe('nodeoperatoragent')
    const lines = stderr.trimEnd().split('\n')
    expect(lines).toEqual([...new Set(lines)])
  })

  test('uses the images that a registry already has', async () => {
    const { stdout } = await cli.run('install', '--no-images', '--registry', 'ghcr.io/me', '--dry-run')
    expect(stdout).toMatch(/^helm upgrade .*nodes.image.repository=ghcr.io\/me\/trellis-node,/)
  })

  test('uninstall in another namespace does not claim to have removed the operator', () => expectNoRelease(cli))

  test('uninstall says what stays', async () => {
    expect(await cli.run('uninstall')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^the operator is removed; its custom resource definitions stay: `kubectl /),
    })
  })

  test('with Helm 4, says why the operator does not start, and that a namespace has no release', {
    tags: 'full',
  }, async () => {
    const helm4 = await testTool('Helm 4')
    if ('missing' in helm4) throw new Error(helm4.missing)
    const withHelm4 = commandLineWith(helm4.program)
    onTestFinished(() => withHelm4.remove())
    // The pod that cannot pull its image has outlived the release of Helm 3.
    const { code, stderr } = await withHelm4.run('install', '--no-images', ...LONG_TIMEOUT)
    expect({ code, stderr }).toEqual({ code: 3, stderr: expect.stringMatching(NOT_PULLED) })
    const lines = stderr.trimEnd().split('\n')
    expect(lines).toEqual([...new Set(lines)])
    await expectNoRelease(withHelm4)
  })
}
