// The library on real nodes of this machine.
// @module-tag judging

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { parse } from 'yaml'
import { isAlive } from '../../local/state/process-identity.ts'
import { readRecord } from '../../local/state/record.ts'
import { attach, judge, type RunningTestnet, start, type TestnetInput, TrellisError } from '../../sdk/library/index.ts'
import { publicKey } from '../../testnet/identity.ts'
import { expectResult } from '../support/overload.ts'
import '../../sdk/library/vitest.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { findingIn } from '../support/findings.ts'

const cli = commandLine(realNodes)
beforeAll(() => void vi.stubEnv('TRELLIS_HOME', cli.home))
afterAll(() => cli.remove())

const miners = (count: number): TestnetInput => ({
  metadata: { name: 'lib' },
  spec: {
    chain: { blockInterval: '250ms', finality: { checkpointInterval: 4 } },
    network: { stack: 'websocket', topology: { shape: 'full' } },
    groups: [{ name: 'miner', role: 'miner', count }],
  },
})
const halves = { partition: { shape: 'halves' } } as const
const failure = (call: Promise<unknown>): Promise<TrellisError> =>
  call.then(
    () => expect.unreachable('the call succeeded'),
    error => {
      expect(error).toBeInstanceOf(TrellisError)
      return error
    },
  )
const listed = async (): Promise<string[]> =>
  JSON.parse((await cli.run('status', '-o', 'json')).stdout).map(({ name }: { name: string }) => name)

describe('on one testnet', () => {
  let net: RunningTestnet
  beforeAll(async () => {
    net = await start(miners(4))
  })
  afterAll(() => net?.stop())
  const stateOf = async (node: string) => (await net.status()).find(({ name }) => name === node)!.state

  test('a script is recorded as the faults that happened, and can be judged again and repeated', async () => {
    let heldMs = 0
    const done = join(cli.folder, 'done')
    const verdict = await net.experiment(
      async chaos => {
        {
          await using cut = await chaos.inject(halves)
          const began = performance.now()
          expect(cut.sides.map(({ length }) => length)).toEqual([2, 2])
          const refused = await failure(chaos.inject({ kill: {}, select: { names: ['minr-0'] } }))
          expect(refused).toMatchObject({ code: 'invalid-input', message: expect.stringContaining('`miner-0`') })
          // Faults after the first one are checked for this machine too.
          const image = await failure(chaos.inject({ replace: { image: 'node:2' } }))
          expect(image.message).toContain('another image, because the nodes are processes')
          // The samples go on while the test blocks its own process.
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4_000)
          heldMs = performance.now() - began
        }
        const picked = await chaos.inject({ kill: {}, select: { names: ['miner-3'], pick: 'most-weight' } })
        expect(picked.targets).toEqual(['miner-3'])
        await expect.poll(() => stateOf('miner-3')).toBe('killed')
        await (await chaos.inject({ run: { command: ['touch', done] } })).lift()
        expect(existsSync(done)).toBe(true)
        await delay(2_000)
      },
      {
        heal: { within: '60s' },
        limits: [{ figure: 'longestPause', during: 'kill', atMost: '1m' }],
        checks: { done: { command: ['test', '-e', done] }, 'Three faults': ({ windows }) => windows.length === 3 },
      },
    )
    expectResult(verdict, 'passed')
    expect(verdict).toPass()
    expect(verdict.findings.slice(-3, -1).map(({ id }) => id)).toEqual(['step-run', 'check-done'])
    expect(verdict.findings.at(-1)).toMatchObject({ id: 'own-1', title: 'Three faults', passed: true })
    expect(findingIn(verdict, 'limits').value).toMatch(/^kill: longest pause/)
    expect(Object.keys(verdict)).not.toContain('record')
    const [cut, kill] = verdict.record.experiment.faults
    const window = verdict.record.windows[0]!
    expect(cut!.durationMs).toBe(Math.round(window.liftedAt! - window.injectedAt!))
    expect(cut!.durationMs).toBeGreaterThanOrEqual(Math.floor(heldMs) - 1)
    expect(kill!.atMs).toBeGreaterThanOrEqual(cut!.durationMs!)

    const [record, experiment, report, junit] = ['run.json', 'again.yaml', 'report.html', 'junit.xml'].map(name =>
      join(cli.folder, 'out', name),
    )
    await verdict.save({ record, experiment, report, junit })
    expect(parse(cli.read('out/again.yaml')).spec).toMatchObject({
      testnet: 'lib',
      heal: { within: '60s' },
      faults: [
        { name: 'partition', duration: `${cut!.durationMs}ms`, ...halves },
        { name: 'kill', at: `${kill!.atMs - cut!.atMs}ms`, duration: `${kill!.durationMs}ms` },
        { run: { command: ['touch', done] } },
      ],
    })
    for (const file of ['report.html', 'junit.xml']) expect(cli.read(`out/${file}`)).toContain('Three faults')
    const inFolder = (file: string): string => readFileSync(join(verdict.folder!, file), 'utf8')
    expect(JSON.parse(inFolder('verdict.json')).findings).toEqual(verdict.findings)
    expect(parse(inFolder('experiment.yaml')).spec.faults).toMatchObject(parse(cli.read('out/again.yaml')).spec.faults)
    expect(() => expect(verdict).not.toPass()).toThrow(verdict.folder)
    const again = await cli.run('chaos', 'judge', record!, '-o', 'json')
    expect(JSON.parse(again.stdout).findings).toEqual(verdict.findings.slice(0, -1))
    expect(await cli.run('plan', experiment!, '--on', net.name)).toMatchObject({ code: 0 })

    const thrown = await judge(record!, { checks: { Broken: () => expect.unreachable('no data') } })
    expect(thrown).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining('no data') })
    expect(() => expect(thrown).toPass()).toThrow(/^○ Inconclusive: Broken: .*to pass/s)
    expect(() => expect(thrown).not.toPass()).toThrow('to fail')
    const refuted = await judge(record!, { checks: { Never: () => false } })
    expect(refuted).not.toPass()
  })

  test.for([
    ['throws', (error: Error) => Promise.reject(error)],
    ['is aborted', (error: Error, abort: AbortController) => new Promise(() => abort.abort(error))],
  ] as const)('a script that %s ends with that error, and without its faults', { tags: 'full' }, async ([, end]) => {
    const error = new Error('mine')
    const abort = new AbortController()
    const running = net.experiment(
      async chaos => {
        await chaos.inject({ pause: {}, select: { names: ['miner-0'] } })
        await expect.poll(() => stateOf('miner-0')).toBe('paused')
        await end(error, abort)
      },
      { signal: abort.signal },
    )
    await expect(running).rejects.toBe(error)
    await expect.poll(() => stateOf('miner-0')).toBe('ready')
  })

  test('a script that outlasts its limit loses its faults, and is inconclusive', { tags: 'full' }, async () => {
    const verdict = await net.experiment(
      async chaos => {
        await chaos.inject({ pause: {}, select: { names: ['miner-0'] } })
        await expect.poll(() => stateOf('miner-0')).toBe('ready')
        expect(await failure(chaos.inject(halves))).toMatchObject({ code: 'interrupted' })
      },
      { within: '1s' },
    )
    expect(verdict).toMatchObject({
      result: 'inconclusive',
      reason: expect.stringContaining('did not end within 1.0 s'),
    })
  })

  test('wrong calls get a code, the place and the fix', async () => {
    const faults = [{ name: 'cut', duration: '1s', ...halves }]
    const cases: [() => Promise<unknown>, string, RegExp][] = [
      [() => start({ metadata: { name: 'a' }, spec: { groups: [] } }), 'invalid-input', /^Testnet: spec\.groups: /],
      [() => start(miners(1), { kep: 'always' } as object), 'invalid-input', /^options: kep: .*keep/],
      [() => start(miners(1), { name: net.name }), 'refused', /already exists/],
      [() => attach('nobody'), 'not-found', /no testnet nobody/],
      [() => net.logs('miner-9'), 'not-found', /it has miner-0, miner-1/],
      [() => net.until({ finalised: 1 } as object), 'invalid-input', /finalised: .*finalized/],
      [
        () => net.until({ height: 1e6 }, { within: '1s' }),
        'timeout',
        /^4 of 4 nodes .* miner-0 \(height \d+, finalized \d+\)/,
      ],
      [() => net.experiment(chaos => chaos.inject({ restart: {} })), 'invalid-input', /add a `duration`/],
      [() => net.experiment(() => {}), 'invalid-input', /injected no fault/],
      [() => net.experiment(chaos => chaos.inject(halves), { hael: {} } as object), 'invalid-input', /hael: .*heal/],
      [() => net.experiment({ spec: { faults } }, { heal: {} } as object), 'invalid-input', /option of scripts/],
      [() => net.experiment({ spec: { faults, repeat: 2 } }), 'invalid-input', /spec\.repeat: makes several runs/],
    ]
    for (const [call, code, message] of cases)
      expect(await failure(call())).toMatchObject({ code, message: expect.stringMatching(message) })
    expect(await listed()).toEqual([net.name])
  })
})

test('testnets of one file run side by side with the same keys, and one is kept after a failure', {
  tags: 'full',
}, async () => {
  const nets = await Promise.all([0, 1, 2].map(() => start(miners(1), { keep: 'on-failure' })))
  const { accounts, chainId, nodes } = nets[0]!
  const funded = await fetch(`${nodes[0]!.endpoints.rpc}/v1/accounts/${accounts[0]!.address}`)
  expect(await funded.text()).toMatch(/"balance":1000000000/)
  expect([chainId, publicKey(accounts[0]!.privateKey)]).toEqual([nets[0]!.name, accounts[0]!.address])
  const urls = nets.map(net => net.node('miner-0').endpoints.rpc)
  const statuses = await Promise.all(
    urls.map(async url => (await fetch(`${url}/status`)).json() as Promise<Record<string, string>>),
  )
  expect(statuses.map(({ testnet }) => testnet)).toEqual(nets.map(({ name }) => name))
  expect(new Set(statuses.map(({ peerId }) => peerId)).size).toBe(1)
  await failure(nets[1]!.until({ height: 1e6 }, { within: '100ms' }))
  await Promise.all(nets.map(net => net.stop()))
  expect(await failure(nets[0]!.status())).toMatchObject({ code: 'interrupted' })
  expect(await listed()).toEqual([nets[1]!.name])
  expect((await fetch(`${urls[1]}/readyz`)).ok).toBe(true)
  await cli.run('down', nets[1]!.name)
})

test('a testnet that has taken the name is not stopped', { tags: 'full' }, async () => {
  const first = await start(miners(1), { name: 'shared' })
  await cli.run('down', 'shared')
  await using second = await start(miners(1), { name: 'shared' })
  await first.stop()
  await second.until({ height: 1 })
})

test('an aborted start leaves nothing behind', { tags: 'full' }, async () => {
  const abort = new AbortController()
  const starting = start(miners(2), { name: 'aborted', signal: abort.signal }).catch(error => error)
  await expect.poll(() => readdirSync(cli.home), { interval: 10 }).toContain('aborted')
  abort.abort('enough')
  expect(await starting).toBe('enough')
  expect(readdirSync(cli.home)).not.toContain('aborted')
})

test('a testnet ends when the process group of its test is killed during a fault', { tags: 'full' }, async () => {
  const program = `
    import { start } from ${JSON.stringify(join(import.meta.dirname, '../../dist/trellis-library.js'))}
    const net = await start(${JSON.stringify(miners(2))}, { name: 'orphan' })
    await net.experiment(async chaos => {
      await chaos.inject({ pause: {}, select: { names: ['miner-0'] } })
      console.log('paused')
      await new Promise(resolve => setTimeout(resolve, 600_000))
    })`
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    detached: true,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  expect(String(await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]))).toBe('paused\n')
  const { supervisor, nodes } = readRecord(join(cli.home, 'orphan'))!
  const processes = [supervisor, ...nodes.map(node => node.process)]
  expect(processes.map(isAlive)).toEqual([true, true, true])
  process.kill(-child.pid!, 'SIGKILL')
  await expect.poll(() => readdirSync(cli.home)).not.toContain('orphan')
  expect(processes.map(isAlive)).toEqual([false, false, false])
})
