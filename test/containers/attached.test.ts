// CometBFT nodes that plain Compose has started, with a restart policy, and the verdicts on them.
// @module-tag full
// @module-tag judging
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { parse } from 'yaml'
import { $ } from 'zx'
import { crashesOf } from '../../api/observing/node-exit.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { readRecord } from '../../local/state/record.ts'
import { exampleOf } from '../guide-examples.ts'
import { commandLine } from '../local/command-line.ts'
import { expectResult } from '../support/overload.ts'
import { enginePrograms, startEngine, type TestEngine } from './engines.ts'
import { testImage } from './images.ts'
import { FILL_MEMORY, startIn } from './nodes.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)
const soon = { timeout: 90_000, interval: 250 }
const image = 'localhost/cometbft-alpine:1'
const common = { image, volumes: ['data:/cometbft'] }
const secrets = { variable: 'tr0ub4dor-in-env', command: 'tr0ub4dor-in-command' }
const node = (index: number) => ({
  ...common,
  restart: 'always',
  mem_limit: '300m',
  memswap_limit: '300m',
  labels: { role: index < 2 ? 'validator' : 'full' },
  // The client logs both as its moniker.
  environment: { CMTHOME: `/cometbft/node${index}`, RPC_PASSWORD: secrets.variable },
  entrypoint: ['env', `ADMIN_PASSWORD=${secrets.command}`, 'cometbft'],
  command: 'node --proxy_app=kvstore',
  depends_on: { setup: { condition: 'service_completed_successfully' } },
})
const services = {
  setup: { ...common, command: 'testnet --v 2 --n 1 --o /cometbft' },
  node0: node(0),
  node1: node(1),
  node2: node(2),
}
const submit = {
  rpc: 'broadcast_tx_sync',
  params: { tx: "$base64encode($transaction & '=1')" },
  id: 'hash',
  refused: 'code != 0',
}
const header = { apiVersion: 'trellis.dev/v1alpha1', metadata: { name: 'net' } }

describe.skipIf('missing' in programs)('containers that already run', () => {
  const cli = commandLine()
  let started: TestEngine
  const container = (index: number) => started.engine.docker.getContainer(`my_net-node${index}-1`)
  const states = async () => (await started.engine.docker.listContainers({ all: true })).map(it => it.State).sort()
  const recorded = (index: number) => readRecord(join(cli.home, 'net'))?.nodes[index]
  // Without `--since` the command prints only the last lines, which the client replaces within seconds.
  const firstNodeLog = async () => (await cli.run('logs', 'my-net-node0-1', '--since', '1h')).stdout
  const untouched = ['exited', 'running', 'running', 'running']
  const on = (index: number) => ({ duration: '3s', select: { names: [`my-net-node${index}-1`] } })

  function testnet(full: object = { names: ['my_net-node2-1'] }): string {
    const [validators] = exampleOf('docs/guides/attach.md').yaml().spec.groups
    const client = { exec: { ...validators.client.exec, submit } }
    const groups = [
      { ...validators, name: 'validator', client },
      { name: 'full', role: 'full', containers: { ...full, port: 26_657 }, client },
    ]
    const spec = { groups, load: { rate: 2 }, chain: { promises: { acceptGaps: ['durability'] } } }
    return cli.file('net.yaml', JSON.stringify({ ...header, kind: 'Testnet', spec }))
  }
  const experiment = (faults: object[], more = {}): string =>
    cli.file(
      'run.yaml',
      JSON.stringify({ ...header, kind: 'ChaosExperiment', spec: { testnet: 'net', faults, ...more } }),
    )

  async function verdictOn(file: string): Promise<Verdict> {
    const { stdout, stderr } = await cli.run('chaos', 'run', file, '-o', 'json')
    expect(stdout, stderr).not.toBe('')
    return JSON.parse(stdout)
  }

  beforeAll(async () => {
    started = await startEngine()
    Object.assign(cli.env, started.env)
    await testImage(started.engine, 'cometbft-alpine')
    cli.file('compose.yaml', JSON.stringify({ name: 'my_net', services, volumes: { data: {} } }))
    const inProject = $({ cwd: cli.folder, env: { ...process.env, ...started.env }, quiet: true })
    await inProject`docker compose up -d`
    await vi.waitUntil(
      async () => (await inProject`docker compose logs`).stdout.match(/RPC HTTP server/g)?.length === 3,
      soon,
    )
  })
  afterAll(() => cli.remove().finally(started?.stop))

  test('are listed by `plan`, unless a selection is wrong', async () => {
    const { stdout } = await cli.run('plan', testnet())
    expect(stdout.match(/my_net\S+/g)).toEqual([0, 1, 2].map(index => `my_net-node${index}-1`))
    expect((await cli.run('plan', testnet({ labels: { role: 'x' } }))).stderr).toContain('has the labels role=x')
    expect((await cli.run('plan', testnet({ names: ['my_net-setup-1'] }))).stderr).toContain('(it is exited)')
  })

  test('get a file from `init --containers` that `plan` accepts', async () => {
    const { stdout, stderr } = await cli.run('init', 'running', '--containers', 'com.docker.compose.project=my_net')
    expect(stdout, stderr).toMatch(/role: validator # found.*\n.*my_net-node0-1, my_net-node1-1 \], port: 26657/)
    expect(stdout).toMatch(/role: full # found.*\n.*my_net-node2-1/)
    expect(stdout).toContain('wipe: Trellis deletes no data of nodes that already run')
    const planned = await cli.run('plan', 'halves', '--on', 'running/testnet.yaml')
    expect(planned.code, planned.stderr).toBe(0)
    await expect.poll(states, soon).toEqual(untouched)
  })

  test('refuse a fault that needs the supervisor', async () => {
    await cli.up(cli.read(testnet()))
    const refused = await cli.run('chaos', 'run', experiment([{ name: 'power', ...on(0), powerLoss: {} }]))
    expect(refused.stderr).toContain('because it did not start these nodes')
  })

  test('pass their faults, with a workload, a check, logs and digests', async () => {
    const faults = [
      { name: 'cut', ...on(2), partition: { shape: 'isolate' } },
      { name: 'freeze', at: '4s', ...on(1), pause: {} },
      { name: 'kill', at: '9s', ...on(0), duration: '6s', kill: {} },
      // The chain has halted by then. A stop during a commit would lose that block's index (findings/).
      { name: 'restart', at: '12s', ...on(2), restart: {} },
    ]
    const verdict = await verdictOn(
      experiment(faults, { checks: [{ name: 'status', node: 'my-net-node1-1', request: { get: '/status' } }] }),
    )
    expectResult(verdict, 'passed')
    expect(verdict.findings.map(({ id }) => id)).toEqual(expect.arrayContaining(['crash', 'transactions']))
    expect(JSON.stringify(verdict)).toContain(`"image":"${image}","digest":"sha256:`)
    expect(await firstNodeLog()).toMatch(/committed state/i)
  })

  test('keep the secrets of their environment and command out of the logs that Trellis stores', async () => {
    const print = `echo 'login with ${secrets.variable} and ${secrets.command}' > /proc/1/fd/1`
    await $({ env: { ...process.env, ...started.env }, quiet: true })`docker exec my_net-node0-1 sh -c ${print}`
    await expect.poll(firstNodeLog, soon).toContain('login with')
    await cli.run('dump', 'net', '-o', 'dumped')
    expect((await $({ cwd: cli.folder, quiet: true })`grep -rh 'login with' dumped`).stdout).toContain(
      'login with (redacted) and (redacted)',
    )
  })

  test('are refused to a second testnet', async () => {
    const second = cli.file('second.yaml', cli.read(testnet()).replace('"net"', '"second"'))
    const { stderr } = await cli.run(
      'chaos',
      'run',
      experiment([{ name: 'mark', ...on(2), pause: {} }], { testnet: 'second' }),
      '--on',
      second,
    )
    expect(stderr).toContain('the testnet net is already attached to the container my_net-node0-1')
  })

  // What the judge makes of such entries is the same at every site, and compose.test.ts shows it.
  test("have a crash and a kill for memory on their record as crashes, and the user's own restart as none", async () => {
    const crashes = (index: number) => crashesOf(recorded(index) ?? {})
    await container(0).restart()
    await startIn(container(1), 'kill -QUIT 1')
    await startIn(container(2), FILL_MEMORY)
    await expect.poll(() => crashes(1), soon).toMatchObject([{ code: 2 }])
    await expect.poll(() => crashes(2), soon).toMatchObject([{ reason: 'ran out of memory under its limit of 300Mi' }])
    await expect.poll(() => recorded(0)?.exits?.at(-1)?.askedBy, soon).toBe('user')
    expect(crashes(0)).toEqual([])
    expect([0, 1, 2].map(index => recorded(index)?.interruptions ?? [])).toMatchObject([
      [{ change: 'stopped' }],
      [],
      [],
    ])
  })

  test('run on after `down`', async () => {
    await expect.poll(() => recorded(1)?.state, soon).toBe('ready')
    expect((await cli.run('down')).stdout).toContain('is detached')
    expect(await states()).toEqual(untouched)
  })

  test('come back when Trellis gets SIGKILL', async () => {
    const file = experiment(
      ['kill', 'pause'].map((name, index) => ({ name, ...on(index), duration: '10m', [name]: {} })),
    )
    const { child } = cli.startAlone(['chaos', 'run', file, '--on', testnet()])
    await expect.poll(states, soon).toEqual(['exited', 'exited', 'paused', 'running', 'running'])
    process.kill(-child.pid!, 'SIGKILL')
    await expect.poll(states, soon).toEqual(untouched)
  })

  test('stay as they are while `init --from` finds the roles in their file, and a copy of them passes a partition', async () => {
    onTestFinished(() => rm(join(cli.folder, 'new'), { recursive: true, force: true }))
    cli.file('compose.override.yml', 'services: { node2: { labels: { a: b } } }')
    const [init, run] = exampleOf('docs/guides/compose.md').commands({
      init: 'init new',
      'testnet.yaml': 'new/testnet.yaml',
    })
    const { stdout, stderr } = await cli.shell(init!).ended
    expect(stdout, stderr).toContain(run)
    const shorter = experiment([{ name: 'cut', duration: '3s', partition: { shape: 'halves' } }])
    const ran = await cli.shell(`${run?.replace('halves', shorter)} -o json`).ended
    expect(ran.stdout, ran.stderr).toContain('"result"')
    expectResult(JSON.parse(ran.stdout), 'passed')
    expect(parse(cli.read('new/testnet.yaml')).spec).toMatchObject({
      compose: { files: ['../compose.yaml', '../compose.override.yml'] },
      groups: [
        { role: 'validator', containers: { services: ['node0', 'node1'], port: 26_657 } },
        { role: 'full', containers: { services: ['node2'] } },
      ],
    })
    expect(await states()).toEqual(untouched)
    expect((await cli.run('init', 'new', '--from', 'compose.yaml')).stderr).toContain('would overwrite')
  })
})
