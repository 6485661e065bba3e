// The command against a cluster: a real API server with its service proxy, a real operator, simulated kubelets.
import { type ChildProcess, spawn } from 'node:child_process'
import { readFileSync, symlinkSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest'
import { resource, resources } from '../../operator/runtime/resource.ts'
import { testnets } from '../../operator/testnet/stored-testnet.ts'
import { connect } from '../../sdk/cluster/connect.ts'
import { followLines } from '../../sdk/cluster/text.ts'
import { until } from '../cluster/until.ts'
import { callCommand } from '../local/call-command.ts'
import { type CommandLine, commandLine, type Outcome, type Started, testnetYaml } from '../local/command-line.ts'
import { never } from '../support/api-server.ts'
import { clusterEgress, operatorService } from '../support/cluster-egress.ts'
import { type SimulatedCluster, simulatedCluster } from '../support/simulated-cluster.ts'
import { SimulatedKubeletLogs } from '../support/simulated-kubelet-logs.ts'
import { startTestOperator, type TestOperator, testConfig } from '../support/test-operator.ts'

const tier = inject('apiTier')
const SYSTEM = 'trellis-system'

let cluster: SimulatedCluster
let operator: TestOperator
let startStandby: () => Promise<TestOperator>
let connectTo: (operator: TestOperator) => void
let logs: SimulatedKubeletLogs
let cli: CommandLine
let namespace: string
const closers: (() => unknown)[] = []

beforeAll(async () => {
  if (tier.missing !== undefined) return
  const egress = await clusterEgress()
  closers.push(() => egress.close())
  cluster = await simulatedCluster({
    apiServerArgs: egress.apiServerArgs,
    users: [{ name: 'viewer' }, { name: 'nobody' }],
  })
  closers.push(() => cluster.down())
  const { writer, tier: server } = cluster
  namespace = await cluster.namespace()
  const namespaceObject = (name: string) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })
  await writer.create(resources.namespaces, namespaceObject(SYSTEM), never)
  const config = testConfig(SYSTEM, { namespaces: [] })
  operator = await startTestOperator(server.kubeconfigOf('admin'), config)
  closers.push(() => operator.stop())
  const labels = { 'app.kubernetes.io/name': 'trellis-operator' }
  const metadata = { name: 'my-trellis', namespace: SYSTEM, labels }
  const data = { 'config.json': JSON.stringify(config) }
  await writer.create(resources.configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data }, never)
  connectTo = await operatorService(cluster, egress, SYSTEM)
  connectTo(operator)
  startStandby = () => startTestOperator(server.kubeconfigOf('admin'), config)

  logs = await SimulatedKubeletLogs.start()
  closers.push(() => logs.close())
  await logs.serve(cluster, egress)
  cli = commandLine({ KUBECONFIG: server.kubeconfig })
  closers.push(() => cli.remove())
})
afterAll(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

/** The start of the program takes a second of CPU time, so only a few commands of this file are processes. */
const run = (...args: string[]): Promise<Outcome> => callCommand(cli, ...args)
const inCluster = (...args: string[]): Promise<Outcome> => run(...args, '-n', namespace)
/** A file of a bootstrap node and some miners. */
const small = (name: string, { miners = 2, field = '' } = {}) =>
  cli.file(
    `${name}-${miners}.yaml`,
    `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: ${name} }
spec:
  ${field}
  chain: { blockInterval: 200ms }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miners, role: miner, count: ${miners} }
`,
  )
const header = (text: string): string[] => text.split('\n')[0]!.split(/\s{2,}/)
const stored = (name: string) => cluster.get(testnets, namespace, name)

describe.skipIf(tier.missing !== undefined)('the command in a cluster', () => {
  test('starts a testnet, shows it in the same form as a local one, and deletes it', async () => {
    const up = await cli.run('up', small('net'), '-n', namespace)
    expect(up, operator.lines.join('\n')).toMatchObject({ code: 0 })
    expect(up.stderr).toContain(`net created in namespace ${namespace} of context tier`)
    expect(up.stdout).toMatch(/^NAME .*\nboot-0 .*● ready.*\nminers-0 .*\nminers-1 /)
    expect(up.stderr).toContain(`\`trellis down net -n ${namespace}\` deletes it with its data`)

    await cli.run('up', cli.file('local.yaml', testnetYaml('local', { good: 2 })), '--detach')
    for (const command of ['status', 'nodes']) {
      for (const flags of [[], ['-o', 'wide']]) {
        const there = await inCluster(command, 'net', ...flags)
        const here = await run(command, 'local', ...flags)
        expect(there).toMatchObject({ code: 0, stderr: '' })
        expect(header(there.stdout)).toEqual(header(here.stdout))
      }
      const there = JSON.parse((await inCluster(command, 'net', '-o', 'json')).stdout)
      const here = JSON.parse((await run(command, 'local', '-o', 'json')).stdout)
      expect(shapeOf(there)).toEqual(shapeOf(here))
    }
    await run('down', 'local')

    const status = await inCluster('status')
    expect(status.stdout).toMatch(/net +running +3\/3 +1 +\d+/)
    for (const condition of ['Provisioned', 'Connected', 'Converged', 'Finalizing', 'Ready'])
      expect(status.stdout).toMatch(new RegExp(`● ${condition} +\\S`))
    const everywhere = await run('status', '-A', '--context', 'tier')
    expect(header(everywhere.stdout)[0]).toBe('NAMESPACE')

    expect(await inCluster('up', small('net'), '--detach')).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/net unchanged/),
    })

    const podOf = async () => (await cluster.get(resources.pods, namespace, 'net-miners-0'))?.metadata.uid
    const before = await podOf()
    expect(await inCluster('restart', 'miners-0')).toMatchObject({
      code: 0,
      stdout: 'pod net-miners-0 is deleted and will be replaced\n',
    })
    await until('another pod is there', { withinMs: 30_000 }, async () => {
      const now = await podOf()
      return now !== undefined && now !== before
    })
    expect(await inCluster('restart', 'net', 'miners-0', '--wipe')).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('delete the PersistentVolumeClaim of the node'),
    })
    expect(await inCluster('restart', 'net', 'miner-0')).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('did you mean miners-0?'),
    })
    const down = await inCluster('down', 'net')
    expect(down).toMatchObject({ code: 0, stdout: 'net is down\n' })
    expect(await stored('net')).toBeUndefined()
    expect(await cluster.list(resources.pods, namespace)).toEqual([])
  })

  test('works as `kubectl trellis`', async () => {
    const folder = cli.folder
    symlinkSync(resolve(import.meta.dirname, '../../bin/kubectl-trellis'), join(folder, 'kubectl-trellis'))
    const { binaries, kubeconfig } = cluster.tier
    const env = { ...process.env, KUBECONFIG: kubeconfig, PATH: `${folder}${delimiter}${process.env.PATH}` }
    const child = spawn(join(binaries, 'kubectl'), ['trellis', 'status', '-A', '-o', 'json'], { env })
    const { code, stdout, stderr } = await outcome(child)
    expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringContaining('no testnet runs in the cluster') })
    expect(JSON.parse(stdout)).toEqual([])
    const demo = spawn(join(binaries, 'kubectl'), ['trellis', 'demo'], { env })
    expect(await outcome(demo)).toMatchObject({ code: 3, stderr: expect.stringMatching(/use `(bin\/)?trellis demo`/) })
  })

  test('adds a node to a running testnet whose file has changed', async () => {
    await inCluster('up', small('growing'))
    expect(await inCluster('up', small('growing', { miners: 3 }))).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/growing changed/),
      stdout: expect.stringMatching(/\nminers-2 .*ready/),
    })
    await inCluster('down', 'growing')
  })

  test('reports what the API server refuses, with the field', async () => {
    await inCluster('up', small('strict'), '--detach')
    expect(await inCluster('up', small('strict', { field: 'seed: other' }))).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/^✗ spec.seed: .*cannot change/),
    })
    // Another field manager owns the fields it has set.
    await cluster.patch(testnets, { namespace, name: 'strict' }, { spec: { ttl: '5h' } })
    const ttl = small('strict', { field: 'ttl: 3h' })
    expect(await inCluster('up', ttl, '-d')).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/spec.ttl: is owned by "tests".*\n.*--force-conflicts/),
    })
    expect(await inCluster('up', ttl, '-d', '--force-conflicts')).toMatchObject({ code: 0 })
    expect(await inCluster('down', 'strict', '--keep-data')).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/suspend: true/),
    })
    await inCluster('down', 'strict')

    expect(await run('up', small('x'), '-n', 'nowhere')).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/there is no namespace nowhere .*kubectl create namespace nowhere/),
    })
    const elsewhere = cli.file(
      'elsewhere.yaml',
      testnetYaml('x', { good: 1 }).replace('name: x', 'name: x\n  namespace: y'),
    )
    expect(await inCluster('up', elsewhere)).toMatchObject({
      code: 3,
      stderr: expect.stringContaining(`\`metadata.namespace: y\`, and -n names ${namespace}`),
    })
    expect(await run('up', elsewhere, '--context')).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('there is no namespace y'),
    })
    expect(await inCluster('status', 'strickt')).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/no testnet strickt/),
    })
  })

  test('leaves the testnet running after an interrupt or a timeout, and says so', async () => {
    const { hold } = cluster.kubelet
    cluster.kubelet.hold = pod => hold(pod) || pod.metadata.name === 'slow-miners-1'
    const up = cli.start(['up', small('slow'), '-n', namespace])
    await until('progress is printed', { withinMs: 30_000, describe: () => JSON.stringify(up.output()) }, () =>
      up.output().stderr.includes('2/3 nodes ready'),
    )
    up.child.kill('SIGTERM')
    expect(await up.ended).toMatchObject({
      code: 130,
      stderr: expect.stringContaining(
        `keeps running without this command; \`trellis down slow -n ${namespace}\` deletes it with its data`,
      ),
    })
    expect(await inCluster('up', small('slow'), '--timeout', '1')).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/slow is not ready after 1 s: 2\/3 nodes ready; \w+: /),
    })
    expect(await stored('slow')).toBeDefined()
    const nodes = JSON.parse((await inCluster('nodes', 'slow', '-o', 'json')).stdout)
    expect(nodes).toMatchObject([{ state: 'ready' }, { state: 'ready' }, { name: 'miners-1', state: 'pending' }])
    cluster.kubelet.hold = hold
    expect((await inCluster('down', 'slow')).code).toBe(0)
  })

  test('prints node logs and follows them across restarts', async () => {
    await inCluster('up', small('net'))
    for (const pod of ['net-boot-0', 'net-miners-0', 'net-miners-1']) logs.say(pod, `hello of ${pod}`)
    logs.say('net-miners-0', 'second')
    expect((await inCluster('logs', 'net', '--tail', '1')).stdout.split('\n')).toEqual([
      '00:00:00.000 boot-0   hello of net-boot-0',
      '00:00:00.002 miners-1 hello of net-miners-1',
      '00:00:00.003 miners-0 second',
      '',
    ])
    // With one testnet its name may be left out.
    expect((await inCluster('logs', 'miners-0')).stdout).toBe(
      '00:00:00.001 hello of net-miners-0\n00:00:00.003 second\n',
    )
    expect((await inCluster('logs', 'net', '--since', '2026-01-01T00:00:00.003Z')).stdout).toBe(
      '00:00:00.003 miners-0 second\n',
    )
    expect(await inCluster('logs', 'net', 'miners-00')).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/did you mean miners-0/),
    })

    const follow = cli.start(['logs', 'net', '-f', '--tail', '1', '-n', namespace])
    const says = (line: string) =>
      until(line, { withinMs: 20_000, describe: () => JSON.stringify(follow.output()) }, () =>
        follow.output().stdout.includes(`${line}\n`),
      )
    await says('miners-0 second')
    logs.say('net-miners-0', 'third')
    await says('miners-0 third')
    logs.restart('net-miners-0')
    await until('no log is followed', { withinMs: 20_000 }, () => logs.following('net-miners-0') === 0)
    logs.say('net-miners-0', 'after the restart')
    await says('miners-0 after the restart')
    // Each once, also those of the same second as the last one before.
    expect(follow.output().stdout.match(/^\S+ miners-0 /gm)).toHaveLength(3)
    expect(await ended(follow)).toMatchObject({ code: 0 })
  })

  test('shows heights from the first answer of a replica that does not lead', async () => {
    const standby = await startStandby()
    const url = `http://127.0.0.1:${standby.ports.api}/v1/testnets`
    await until('it answers', { withinMs: 20_000, describe: standby.tail }, async () => (await fetch(url)).ok)
    connectTo(standby)
    const nodes = await inCluster('nodes', 'net', '-o', 'json')
    connectTo(operator)
    await standby.stop()
    expect(nodes).toMatchObject({ code: 0, stderr: '' })
    const seen = { state: 'ready', reason: '', height: expect.any(Number) }
    expect(JSON.parse(nodes.stdout)).toMatchObject([seen, seen, seen])
  })

  test('dumps a testnet without its secrets and lists what is missing', async () => {
    const values = (await cluster.list(resources.secrets, namespace)).flatMap(({ data = {} }) => Object.values(data))
    const secrets = values.flatMap(
      value =>
        Buffer.from(value, 'base64')
          .toString()
          .match(/[\w-]{32,}/g) ?? [],
    )
    expect(secrets.length).toBeGreaterThan(4)
    for (const secret of secrets) logs.say('net-miners-0', `it is 0x${secret}, authorization: Bearer ${secret}`)
    const dump = await cli.run('dump', 'net', '-o', 'dumped', '-n', namespace)
    expect(dump).toMatchObject({ code: 0, stdout: expect.stringMatching(/dumped\n$/) })
    const read = (name: string) => readFileSync(join(cli.folder, 'dumped', name), 'utf8')
    expect(read('testnet.yaml')).toContain('kind: Testnet')
    expect(read('objects/secrets.yaml')).toContain('(redacted)')
    expect(read('objects/statefulsets.yaml')).toContain('name: net-miners')
    expect(read('logs/miners-0.log')).toContain('it is 0x(redacted), authorization: Bearer (redacted)')
    expect(JSON.parse(read('nodes.json'))).toHaveLength(3)
    expect(read('events.yaml')).toContain('regarding:')
    // The pods of this cluster are simulated and do not listen.
    expect(read('README.txt')).toMatch(/nodes\/miners-0: the node's answers: \S/)
    for (const value of values) expect(read('objects/secrets.yaml')).not.toContain(value)
  })

  test('lists names, and prints changes with --watch', async () => {
    expect((await inCluster('nodes', 'net', '-o', 'name')).stdout).toBe('boot-0\nminers-0\nminers-1\n')
    expect((await inCluster('status', '-A', '-o', 'name')).stdout).toBe(`${namespace}/net\n`)
    const watch = cli.start(['nodes', 'net', '-w', '-n', namespace])
    const lines = () => watch.output().stdout.split('\n').length
    await until(
      'something changed',
      { withinMs: 20_000, describe: () => JSON.stringify(watch.output()) },
      () => lines() > 6,
    )
    expect(await ended(watch)).toMatchObject({ code: 0, stderr: '' })
    const none = cli.start(['chaos', 'list', '-w', '-n', namespace])
    await until('there is none', { withinMs: 20_000 }, () => none.output().stderr.includes('no experiment exists'))
    expect(await ended(none)).toMatchObject({ code: 0, stdout: '' })
  })

  test('passes every check on a complete cluster, but for the net agents that it lacks', async () => {
    const { code, stdout, stderr } = await cli.run('check', '-o', 'json', '-n', namespace)
    const rows = JSON.parse(stdout) as { name: string; state: string; found: string }[]
    expect(rows.filter(({ state }) => state !== 'ok').map(({ name }) => name)).toEqual(['net agents'])
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
    for (const name of ['server', 'CRD testnets.trellis.dev', 'CRD chaosexperiments.trellis.dev', 'operator'])
      expect(rows.map(row => row.name)).toContain(name)
    expect(stdout).toContain('trellis install --agents')
  })

  test('streams events through the service proxy', async () => {
    const { metadata } = (await stored('net'))!
    const connected = connect({ kubeconfig: cluster.tier.kubeconfig, namespace }, 'trellis', {})
    const stop = new AbortController()
    const events: { readonly event: string; readonly at: number }[] = []
    const comments: string[] = []
    const path = `/api/v1/namespaces/${SYSTEM}/services/my-trellis:api/proxy/v1/namespaces/${namespace}/testnets/net/events`
    const stream = followLines(connected, { path, signal: stop.signal }, line => {
      if (line.startsWith('event: ')) events.push({ event: line.slice(7), at: performance.now() })
      if (line.startsWith(':')) comments.push(line)
    }).catch(() => {})
    const seen = () => JSON.stringify(events)
    await until('the whole picture', { withinMs: 20_000, describe: seen }, () => events.length >= 2)
    expect(events.slice(0, 2).map(({ event }) => event)).toEqual(['testnet', 'nodes'])
    // Every poll round finds new heights.
    await until('heights that change', { withinMs: 20_000, describe: seen }, () => events.length >= 6)
    await cluster.patch(testnets, metadata, { spec: { suspend: true } })
    await until('the change of the testnet', { withinMs: 20_000, describe: seen }, () =>
      events.slice(2).some(({ event }) => event === 'testnet'),
    )
    stop.abort()
    await stream
    connected.close()
    expect(await inCluster('up', small('net'), '--force-conflicts')).toMatchObject({ code: 0 })
    await cluster.patch(testnets, metadata, { spec: { suspend: false } })
    expect(await inCluster('up', small('net'))).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/miners-1 .*ready/),
    })
  })

  test('says what it could not read when it lacks rights or the operator is down', async () => {
    const may = (rules: object[]) => ({
      apiVersion: 'rbac.authorization.k8s.io/v1',
      metadata: { name: 'viewer' },
      rules,
    })
    const roles = resource('rbac.authorization.k8s.io/v1', 'ClusterRole', 'clusterroles', { namespaced: false })
    const bindings = resource('rbac.authorization.k8s.io/v1', 'ClusterRoleBinding', 'clusterrolebindings', {
      namespaced: false,
    })
    const look = { verbs: ['get', 'list'] }
    await cluster.writer.apply(
      roles,
      {
        kind: 'ClusterRole',
        ...may([
          { ...look, apiGroups: ['trellis.dev'], resources: ['testnets'] },
          { ...look, apiGroups: [''], resources: ['pods'] },
        ]),
      },
      never,
    )
    await cluster.writer.apply(
      bindings,
      {
        apiVersion: 'rbac.authorization.k8s.io/v1',
        kind: 'ClusterRoleBinding',
        metadata: { name: 'viewer' },
        roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'viewer' },
        subjects: [{ kind: 'User', name: 'viewer' }],
      } as never,
      never,
    )
    const as = (user: string) => ['--kubeconfig', cli.file(`${user}.yaml`, cluster.tier.kubeconfigOf(user))]
    const nodes = await inCluster('nodes', 'net', ...as('viewer'))
    expect(nodes).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/boot-0 .*● ready/),
      stderr: expect.stringMatching(/operator cannot be reached: .*this list comes from the pods alone/),
    })
    const check = await inCluster('check', ...as('viewer'))
    expect(check.code).toBe(1)
    expect(check.stdout).toMatch(/may get, list testnets\.trellis\.dev +● ok/)
    expect(check.stdout).toMatch(
      /✗ may patch, create, delete testnets\.trellis\.dev: you may not .*; .* ask an administrator/,
    )
    const packed = await inCluster('dump', 'net', '-o', 'viewer-dump', ...as('viewer'))
    expect(packed).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/missing, such as objects\/secrets/),
    })
    const refused = await inCluster('status', ...as('nobody'))
    expect(refused).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/cannot list resource "testnets".*ask an administrator of the cluster/),
    })
    expect(await inCluster('status', ...as('unknown'))).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/does not accept the credentials/),
    })

    await operator.stop()
    for (const [name, text] of [
      ['status', /net +running(.|\n)*● Ready/],
      ['nodes', /miners-1 .*● ready/],
    ] as const) {
      const ended = await inCluster(name, 'net')
      expect(ended).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(text),
        stderr: expect.stringMatching(/^the operator cannot be reached: /),
      })
    }
    expect((await inCluster('down', 'net')).code).toBe(0)
  })

  test('prints the commands that install the operator', async () => {
    const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string }
    for (const name of ['node', 'operator', 'agent'])
      cli.file(`trellis-${name}-${version}-linux-amd64.tar`, 'an archive')
    const options = ['--context', 'tier', '--dry-run', '--images', '.', '--load-with']
    const { code, stdout } = await cli.run('install', ...options, 'ssh sim-0 load <')
    expect(code).toBe(0)
    const lines = stdout.trimEnd().split('\n')
    expect(lines.slice(0, 3)).toEqual(
      ['node', 'operator', 'agent'].map(name =>
        expect.stringMatching(`^ssh sim-0 load < /.*/trellis-${name}-${version}-linux-amd64.tar$`),
      ),
    )
    expect(lines.slice(3)).toEqual([expect.stringMatching(/^helm upgrade --install trellis .* --kube-context tier$/)])
    expect(await run('install', '--context', 'tier', '--dry-run', '--images', '.')).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/cannot be loaded into .* of node sim-0; push the images with --registry HOST/),
    })
  })

  test('says how to install the definitions when the cluster has none', async () => {
    const definitions = resource('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'customresourcedefinitions', {
      namespaced: false,
    })
    const name = 'testnets.trellis.dev'
    await cluster.writer.delete(definitions, { name }, {}, never)
    await until('it is gone', { withinMs: 20_000 }, async () => !(await cluster.get(definitions, '', name)))
    expect(await inCluster('check')).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/✗ CRD testnets\.trellis\.dev: is not installed; .*trellis install --context tier/),
    })
    for (const args of [['status'], ['nodes', 'x'], ['up', small('net')], ['down', 'net']])
      expect(await inCluster(...args)).toMatchObject({
        code: 3,
        stderr: expect.stringMatching(/does not know Testnets.*trellis install --context tier/),
      })
  })
})

/** Names of fields, of the first item where there are several. */
function shapeOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.slice(0, 1).map(shapeOf)
  if (typeof value !== 'object' || value === null) return 'value'
  return Object.fromEntries(
    Object.entries(value)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      // Its fields are topics.
      .map(([field, inner]) => [field, field === 'meshes' ? 'by topic' : shapeOf(inner)]),
  )
}

async function ended(started: Started): Promise<Outcome> {
  started.child.kill('SIGTERM')
  return await started.ended
}

async function outcome(child: ChildProcess): Promise<Outcome> {
  let stdout = ''
  let stderr = ''
  child.stdout?.on('data', chunk => {
    stdout += chunk
  })
  child.stderr?.on('data', chunk => {
    stderr += chunk
  })
  const code = await new Promise<number | null>(done => child.once('close', done))
  return { code, stdout, stderr }
}
