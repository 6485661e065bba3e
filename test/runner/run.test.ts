// The runner's logic, in virtual time.
// @module-tag untimed

import { setTimeout as delay } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import type { Wallet } from '../../api/workload/wallet.ts'
import type { FaultWindow } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { LEASE_MS } from '../../chaos/model/run-length.ts'
import type { Experiment, ExperimentFault } from '../../chaos/model/values.ts'
import type { RunProgress } from '../../chaos/progress/progress.ts'
import { runJson } from '../../chaos/report/formats/json.ts'
import { verdictHtml } from '../../chaos/report/html/page.ts'
import { verdictText } from '../../chaos/report/terminal/text.ts'
import type { ActOnNodes, CommandEnd } from '../../chaos/target/target.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { findingIn, passedById } from '../support/findings.ts'
import { type OneChainOptions, runAndJudge } from './judged-run.ts'
import { startToyNetwork, type ToyChanges, type ToyNetwork } from './toy-network.ts'

vi.mock('node:timers/promises', () => import('../../sim/stubs/timers.ts'))

const halves: ExperimentFault = {
  name: 'cut',
  atMs: 0,
  durationMs: 1_500,
  select: {},
  action: { kind: 'partition', shape: 'halves', direction: 'both' },
}
const experiment = (changes: Partial<Experiment> = {}): Experiment => ({
  name: 'test',
  testnet: 'toy',
  seed: 's',
  injector: 'auto',
  steadyState: { withinMs: 10_000, samples: 2, finalizing: true },
  faults: [halves],
  limits: [{ figure: 'reorgDepth', during: 'recovery', atMost: 1_000 }],
  heal: { withinMs: 3_000, samples: 2, lostTransactions: 0, lostBlocks: 0, observeMs: 1_000 },
  ...changes,
})
type Options = Partial<Omit<OneChainOptions, 'target'>> & ToyChanges
const run = (toy: ToyNetwork, { nodes, act, gone, ...options }: Options = {}, calls: string[] = []) =>
  runAndJudge({
    experiment: experiment(),
    target: toy.target({ ...(nodes && { nodes }), ...(act && { act }), ...(gone && { gone }) }, calls),
    ...options,
  })
const rowsLeft = (toy: ToyNetwork): number => toy.nodes.reduce((sum, { rows }) => sum + rows.size, 0)

/** Cuts one node off with a row that is not of the experiment. */
function cutOffA(toy: ToyNetwork): void {
  const peers = toy.nodes.map(({ name, peerId }) => ({ name, peerId, host: 'x' }))
  const classes = (['in', 'out'] as const).map(direction => ({
    direction,
    link: { drop: true },
    peers: peers.slice(1),
  }))
  toy.node('a').rows.set('foreign', { row: { id: 'foreign', endsAt: Date.now() + 60_000, classes }, held: 0 })
}

test('an experiment without faults passes on a sound chain, and has a record and a report', async () => {
  const limits = [{ figure: 'lag', during: 'faults', atMost: 3 }] as const
  const target = startToyNetwork().target()
  const { record, verdict } = await runAndJudge({ experiment: experiment({ faults: [], limits }), target })
  expect(verdict.result, verdictText(verdict, { color: false, verbose: true })).toBe('passed')
  expect(passedById(verdict)).toMatchObject({ healed: true, limits: true, transactions: true })
  expect(judge(parseRunRecord(runJson(record)))).toEqual(verdict)
  expect(verdictHtml(record, verdict)).not.toMatch(/NaN|Infinity/)
})

test('an experiment without faults fails when a node dies by itself', async () => {
  const toy = startToyNetwork()
  const { verdict } = await run(toy, {
    experiment: experiment({ faults: [] }),
    onProgress: ({ phase }) => void (phase === 'observe' && toy.nodes[0]!.kill()),
  })
  expect(verdict.result, verdictText(verdict, { color: false, verbose: true })).toBe('failed')
  expect(findingIn(verdict, 'responsive')).toMatchObject({ cause: 'promise', value: expect.stringMatching(/^a hung/) })
})

test('a partition into halves heals, and its record gives the same verdict', async () => {
  const toy = startToyNetwork()
  const seen: RunProgress[] = []
  const { record, verdict } = await run(toy, { onProgress: progress => seen.push(progress) })
  expect(verdict.result, verdictText(verdict, { color: false, verbose: true })).toBe('passed')
  expect(passedById(verdict)).toEqual({
    fork: true,
    signing: true,
    durability: true,
    history: true,
    transactions: true,
    results: true,
    lookups: true,
    crash: true,
    halt: true,
    responsive: true,
    healed: true,
    finalizing: true,
    validators: true,
    pace: true,
    limits: true,
    conditions: true,
    effect: true,
  })
  expect(record.windows[0]).toMatchObject({
    fault: 'cut',
    targets: ['a', 'b', 'c', 'd'],
    sides: [
      ['a', 'c'],
      ['b', 'd'],
    ],
    failures: [],
  })
  expect(record.windows[0]!.liftedAt! - record.windows[0]!.injectedAt!).toBeGreaterThanOrEqual(1_499)
  const [{ injectedAt, liftedAt }] = record.windows as [FaultWindow]
  const during = record.operations!.filter(it => it.kind === 'send' && it.start > injectedAt! && it.end < liftedAt!)
  expect(new Set(during.map(({ node }) => node))).toEqual(new Set('abcd'))
  expect(rowsLeft(toy)).toBe(0)
  // The live view showed the two chains, with their members, while the fault was on.
  const split = seen.filter(({ faults }) => faults[0]?.state === 'active').findLast(({ heads }) => heads.length === 2)
  expect(split?.heads.map(({ members }) => [...members].sort().join('')).sort()).toEqual(['ac', 'bd'])
  expect(seen.map(({ phase }) => phase).filter((phase, index, all) => phase !== all[index - 1])).toEqual([
    'preflight',
    'steady-state',
    'inject',
    'heal',
    'observe',
    'done',
  ])
  expect(judge(parseRunRecord(runJson(record)))).toEqual(verdict)
})

test('a wrong expectation fails the run', async () => {
  const limits = [{ figure: 'reorgDepth', during: 'recovery', atMost: 0 }] as const
  const { verdict } = await run(startToyNetwork(), { experiment: experiment({ limits }) })
  expect(verdict).toMatchObject({ result: 'failed', cause: { finding: 'limits', kind: 'promise' } })
  expect(verdict.reason).toContain('deepest reorg')
})

test('a node that refuses its row makes the run inconclusive and leaves no row behind', async () => {
  const toy = startToyNetwork()
  toy.node('d').refusesRows = true
  const { record, verdict } = await run(toy)
  expect(verdict).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining('could not be injected') })
  expect(record.windows[0]).toMatchObject({ injectedAt: null, failures: [{ node: 'd', message: 'no rows here' }] })
  expect(rowsLeft(toy)).toBe(0)
})

test('the duration of a fault starts when its last target has it', async () => {
  const toy = startToyNetwork()
  const slowMs = 1_000
  const target = toy.target()
  const { put } = target.links
  const slow: typeof put = async (node, row, options) => {
    if (node === 'd') await delay(slowMs)
    await put(node, row, options)
  }
  const { record } = await runAndJudge({
    experiment: experiment(),
    target: { ...target, links: { ...target.links, put: slow } },
  })
  const [window] = record.windows
  const asked = record.phases.find(({ phase }) => phase === 'inject')!.at
  expect(window!.injectedAt! - asked).toBeGreaterThanOrEqual(slowMs)
  expect(window!.plannedEnd - window!.injectedAt!).toBe(halves.durationMs)
  expect(window!.liftedAt!).toBeGreaterThanOrEqual(window!.plannedEnd)
})

test('an abort lifts the fault at once and leaves a record', async () => {
  const toy = startToyNetwork()
  const abort = new AbortController()
  let abortedAt = 0
  const { record, verdict } = await run(toy, {
    experiment: experiment({ faults: [{ ...halves, durationMs: 60_000 }] }),
    signal: abort.signal,
    onProgress: ({ faults }) => {
      if (faults[0]?.state !== 'active' || abortedAt > 0) return
      abortedAt = Date.now()
      abort.abort(new Error('interrupted'))
    },
  })
  expect(Date.now() - abortedAt).toBeLessThan(3_000)
  expect(rowsLeft(toy)).toBe(0)
  expect(verdict).toMatchObject({ result: 'inconclusive', reason: 'aborted: interrupted' })
  expect(record.windows[0]!.endedAt! - abortedAt).toBeLessThan(2_000)
})

test('a steadyState.within that is too short for the baseline is refused', async () => {
  const toy = startToyNetwork()
  const steadyState = { withinMs: 4 * toy.facts.blockIntervalMs, samples: 2, finalizing: false }
  await expect(run(toy, { experiment: experiment({ steadyState }) })).rejects.toThrow(
    /spec\.steadyState\.within is .*s, but the baseline takes .*s: raise it/,
  )
})

test('a declared interval that the chain contradicts stops the run before its fault', async () => {
  const toy = startToyNetwork()
  const testnet = { ...toy.facts, blockIntervalMs: 500, blockIntervalFrom: 'file' } as const
  const calls: string[] = []
  const kill = experiment({ faults: [{ ...halves, action: { kind: 'kill' } }] })
  await expect(runAndJudge({ target: toy.target({ testnet }, calls), experiment: kill })).rejects.toMatchObject({
    name: 'PreflightFailed',
    problems: [expect.stringMatching(/^spec.chain.blockInterval is 500 ms, but the chain made a block every/)],
  })
  expect(calls).toEqual([])
})

test('a gap that the first blocks show stops the run before its fault', async () => {
  const toy = startToyNetwork()
  const testnet = { ...toy.facts, validators: 'changing' } as const
  const calls: string[] = []
  const kill = experiment({ faults: [{ ...halves, action: { kind: 'kill' } }] })
  await expect(runAndJudge({ target: toy.target({ testnet }, calls), experiment: kill })).rejects.toMatchObject({
    name: 'PreflightFailed',
    problems: [expect.stringMatching(/report no validator set.*acceptGaps: \[.*validators\]/)],
  })
  expect(calls).toEqual([])
})

test('a refusal names the account from which the workload has already spent', async () => {
  const toy = startToyNetwork()
  const testnet = { ...toy.facts, validators: 'changing' } as const
  const wallet = (name: string): Wallet => ({
    ...toy.node(name).wallet(toy),
    prepare: async () => ({ state: 'ready', payers: ['0xf39f'] }),
  })
  const kill = experiment({ faults: [{ ...halves, action: { kind: 'kill' } }] })
  await expect(runAndJudge({ target: toy.target({ testnet, wallet }), experiment: kill })).rejects.toMatchObject({
    name: 'PreflightFailed',
    problems: [
      expect.stringContaining('report no validator set'),
      'before it refused the run, Trellis spent from 0xf39f, for the workload',
    ],
  })
})

test('a network that is split already never gets the fault', async () => {
  const toy = startToyNetwork()
  cutOffA(toy)
  const { record, verdict } = await run(toy, {
    experiment: experiment({ steadyState: { withinMs: 2_500, samples: 2, finalizing: false } }),
  })
  expect(verdict).toMatchObject({
    result: 'inconclusive',
    reason: expect.stringMatching(/^no steady state to start from: heads at/),
  })
  expect(record.windows).toEqual([])
  expect([...toy.node('a').rows.keys()]).toEqual(['foreign'])
})

test('a paused node is silent, resumes and catches up', async () => {
  const toy = startToyNetwork()
  const calls: string[] = []
  const faults: ExperimentFault[] = [
    { name: 'nap', atMs: 0, durationMs: 2_000, select: { names: ['c'] }, action: { kind: 'pause' } },
  ]
  const { record, verdict } = await run(toy, { experiment: experiment({ faults }) }, calls)
  expect(calls).toEqual(['pause c', 'resume c'])
  expect(verdict.result, verdictText(verdict, { color: false, verbose: true })).toBe('passed')
  expect(findingIn(verdict, 'effect')).toMatchObject({ passed: true, value: 'pause of c' })
  const [hit] = record.windows[0]!.hits!
  expect(hit).toMatchObject({ node: 'c', at: expect.any(Number) })
  expect(hit!.until! - hit!.at).toBeGreaterThanOrEqual(1_999)
})

test('staggered kills go from node to node, each down for its time', async () => {
  const toy = startToyNetwork()
  const calls: string[] = []
  const faults: ExperimentFault[] = [
    {
      name: 'roll',
      atMs: 0,
      durationMs: 1_200,
      select: { names: ['b', 'c', 'd'] },
      action: { kind: 'kill', staggerMs: 4_000 },
    },
  ]
  const { record, verdict } = await run(toy, { experiment: experiment({ faults }) }, calls)
  expect(calls).toEqual(['b', 'c', 'd'].flatMap(node => [`kill ${node}`, `revive ${node}`]))
  expect(findingIn(verdict, 'effect')).toMatchObject({
    passed: true,
    value: expect.stringContaining('kill of b, c, d'),
  })
  const { hits = [], plannedStart } = record.windows[0]!
  expect(hits).toHaveLength(3)
  for (const [turn, { at, until }] of hits.entries()) {
    expect(at - plannedStart).toBeGreaterThanOrEqual(turn * 4_000 - 2)
    expect(until! - at).toBeGreaterThanOrEqual(1_199)
  }
})

test('a staggered fault stops at a failure and resumes the nodes it paused', async () => {
  const toy = startToyNetwork()
  const calls: string[] = []
  const { act } = toy.target({}, calls)
  const faults: ExperimentFault[] = [
    { name: 'roll', atMs: 0, durationMs: 2_000, select: {}, action: { kind: 'pause', staggerMs: 500 } },
  ]
  const vanishes: ActOnNodes = async (node, action, options) => {
    if (node === 'b' && action === 'pause') throw new Error('there is no node b any more')
    return await act(node, action, options)
  }
  const { record, verdict } = await run(toy, { act: vanishes, experiment: experiment({ faults }) })
  expect(calls).toEqual(['pause a', 'resume a'])
  expect(record.windows[0]!.failures).toEqual([{ node: 'b', message: 'there is no node b any more' }])
  expect(verdict).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining('could not be injected') })
})

test('a node that crashes during the fault fails the run, which ends without an observation', async () => {
  const toy = startToyNetwork()
  let crashed = false
  const faults: ExperimentFault[] = [
    { name: 'nap', atMs: 0, durationMs: 2_500, select: { names: ['c'] }, action: { kind: 'pause' } },
  ]
  const { record, verdict } = await run(toy, {
    experiment: experiment({ faults }),
    onProgress: ({ faults }) => {
      if (faults[0]?.state !== 'active' || crashed) return
      crashed = true
      toy.node('b').restart()
    },
  })
  expect(verdict.reason, verdictText(verdict, { color: false })).toMatch(/^b crashed/)
  expect(verdict).toMatchObject({ result: 'failed', cause: { finding: 'crash', kind: 'proof' } })
  expect(record.phases.at(-1)!.at - record.windows[0]!.endedAt!).toBeLessThan(1_000)
})

/** Runs an experiment with a repeated check, of which `send` makes each try. */
function runWithCheck(toy: ToyNetwork, send: () => Promise<CommandEnd>) {
  const commands = { secrets: [], urlsOf: () => [], prepare: async () => {}, run: send, sender: () => send }
  const checks = [{ name: 'own', request: { get: '/' }, everyMs: 500, timeoutMs: 5_000 }]
  return runAndJudge({ experiment: experiment({ checks }), target: { ...toy.target(), commands } })
}

test.each([
  ['failed before any fault', async () => ({ exitCode: 1, output: '' })],
  ['could not be started', () => Promise.reject(new Error('no way'))],
])('a repeated check that %s refuses the run', async (reason, send) => {
  const result = runWithCheck(startToyNetwork(), send).then(({ verdict }) => verdict.result)
  await expect(result).rejects.toThrow(`the check own ${reason}`)
})

test('a crash during the first try of a check fails the run, and no refusal hides it', async () => {
  const toy = startToyNetwork()
  const { verdict } = await runWithCheck(toy, async () => {
    toy.node('b').restart()
    return { exitCode: 1, output: '' }
  })
  expect(verdict).toMatchObject({ result: 'failed', cause: { finding: 'crash' } })
})

test('a crash in a later stage keeps the next one from beginning', async () => {
  const toy = startToyNetwork()
  let crashed = false
  const faults = [1, 2, 3, 4].map(
    (number): ExperimentFault => ({
      ...halves,
      name: `cut-${number}`,
      atMs: 0,
      durationMs: 1_000,
      stage: number > 1 ? { number, atMs: 0 } : undefined,
    }),
  )
  const { record, verdict } = await run(toy, {
    experiment: experiment({ faults }),
    onProgress: ({ faults }) => {
      if (faults[2]?.state !== 'active' || crashed) return
      crashed = true
      toy.node('b').restart()
    },
  })
  expect(verdict).toMatchObject({ result: 'failed', cause: { finding: 'crash', kind: 'proof' } })
  expect(record.windows.map(({ fault }) => fault)).toEqual(['cut-1', 'cut-2', 'cut-3'])
})

test('after a relapse the observation begins again', async () => {
  const toy = startToyNetwork()
  const heal = { ...experiment().heal, withinMs: 30_000, observeMs: 9_000 }
  let relapse: Promise<number> | undefined
  const splitAgain = async (): Promise<number> => {
    await delay(1_000)
    cutOffA(toy)
    await delay(12_000)
    toy.node('a').rows.clear()
    toy.flush()
    return Date.now()
  }
  const { record } = await run(toy, {
    experiment: experiment({ heal }),
    onProgress: ({ phase }) => {
      if (phase === 'observe') relapse ??= splitAgain()
    },
  })
  expect(record.phases.at(-1)!.at - (await relapse!)).toBeGreaterThan(8_000)
})

test('a testnet that is taken down ends the run at once as inconclusive', async () => {
  const toy = startToyNetwork()
  const faults = [{ ...halves, durationMs: 60_000 }]
  const { record, verdict } = await run(toy, {
    experiment: experiment({ faults }),
    gone: async () => (toy.nodes.every(({ paused }) => paused) ? 'testnet toy was taken down' : undefined),
    onProgress: progress => {
      if (progress.faults[0]?.state === 'active') for (const node of toy.nodes) node.kill()
    },
  })
  expect(verdict).toMatchObject({ result: 'inconclusive', reason: 'aborted: testnet toy was taken down' })
  expect(record.windows[0]!.endedAt! - record.windows[0]!.injectedAt!).toBeLessThan(LEASE_MS)
})

test('a cut reaches a node that was paused when the cut began', async () => {
  const toy = startToyNetwork()
  const faults: ExperimentFault[] = [
    { name: 'nap', atMs: 0, durationMs: 1_000, select: { names: ['c'] }, action: { kind: 'pause' } },
    { ...halves, atMs: 500, durationMs: 2_500 },
  ]
  let took = false
  const { record } = await run(toy, {
    experiment: experiment({ faults }),
    onProgress: () => {
      took ||= toy.node('c').rows.has('test.cut')
    },
  })
  expect(record.windows.map(({ fault, failures }) => [fault, failures])).toEqual([
    ['nap', []],
    ['cut', []],
  ])
  expect(took).toBe(true)
  expect(rowsLeft(toy)).toBe(0)
})

test('a node that restarts under a cut gets its rows again, and loses them at the end', async () => {
  const toy = startToyNetwork()
  const node = toy.node('b')
  let renewed = false
  let restarted = false
  const { record } = await run(toy, {
    experiment: experiment({ faults: [{ ...halves, durationMs: 3_000 }] }),
    onProgress: ({ faults }) => {
      if (faults[0]?.state !== 'active') return
      if (restarted) renewed ||= node.rows.has('test.cut')
      else {
        restarted = true
        node.rows.clear()
        node.startedAt += 1
      }
    },
  })
  expect(renewed, JSON.stringify(record.notes)).toBe(true)
  expect(record.notes).toContain('b restarted')
  expect(rowsLeft(toy)).toBe(0)
})

test('preflight waits for a node that does not answer, until its time is up or the run is aborted', async () => {
  const toy = startToyNetwork()
  const [a, b, c, d] = toy.endpoints
  const nodes = [a!, b!, c!, { ...d!, statusUrl: 'http://127.0.0.1:9' }]
  await expect(run(toy, { nodes, now: () => 5 * Date.now() })).rejects.toMatchObject({
    problems: [expect.stringMatching(/^d: .* does not answer/)],
  })
  const end = new AbortController()
  const { verdict } = await run(toy, {
    nodes,
    signal: end.signal,
    onProgress: ({ message }) => message === 'd to answer' && end.abort(new Error('enough')),
  })
  expect(verdict).toMatchObject({ result: 'inconclusive', reason: 'aborted: enough' })
})

test('preflight names every node that is missing or has another name, and injects nothing', async () => {
  const toy = startToyNetwork()
  const [a, b, c, d] = toy.endpoints
  const dead = { ...d!, statusUrl: 'http://127.0.0.1:9' }
  await expect(
    run(toy, { nodes: [a!, { ...c!, name: 'b' }, { ...c!, adminUrl: b!.statusUrl }, dead] }),
  ).rejects.toMatchObject({
    name: 'PreflightFailed',
    problems: [
      expect.stringContaining('b: http'),
      expect.stringContaining('c: administration port'),
      expect.stringContaining('d: http://127.0.0.1:9 does not answer'),
    ],
  })
  await expect(
    run(toy, { experiment: experiment({ faults: [{ ...halves, action: { kind: 'clock', offsetMs: 500 } }] }) }),
  ).rejects.toThrow(/fault \S+: .*a toy has no clock \(says a\)/)
  const damage = { kind: 'corruption', corruption: 0.1 } as const
  await expect(run(toy, { experiment: experiment({ faults: [{ ...halves, action: damage }] }) })).rejects.toThrow(
    'corruption needs the kernel',
  )
  await expect(run(toy, { experiment: experiment({ injector: 'kernel' }) })).rejects.toThrow(
    'kernel injector is not available',
  )
  expect(rowsLeft(toy)).toBe(0)
})
