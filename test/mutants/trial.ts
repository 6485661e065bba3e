// Runs one trial: four live validators of the test chain go through a shortened ready-made experiment with the default
// limits.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import type { Verdict } from '../../api/results/verdict.ts'
import type { ChainPromises } from '../../api/testnet/promises.ts'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'
import { bugs } from './bugs.ts'
import { EFFECT_MARK, type Style } from './planting.ts'
import { rareBugs } from './rare-bugs.ts'

/** The times of a library's experiment are divided so that its faults end after this many seconds. */
const FAULT_SECONDS = 8
const NODES = 4
/** Transactions per second, where a bug needs a load. Each costs a process of curl. */
const LOAD_RATE = 5
/** Writes per second for a rare bug: few for a small record, and enough for 10,000 operations in a short run. */
const WRITE_RATES = { usual: 30, busy: 300 }
/** A node that prunes keeps this many blocks, which is fewer than the chain makes during a fault. */
const KEPT_BLOCKS = 16
/** The chain begins this long after the runner waits for a steady state, so that the first samples show no block. */
const FIRST_BLOCK_MS = 1_000

const promises: Readonly<Record<Style, Partial<ChainPromises>>> = {
  lottery: { blocks: 'lottery', finality: 'none' },
  slots: { blocks: 'slots', finality: 'checkpoints', finalityDistance: 6 },
  turns: { blocks: 'turns', finality: 'instant', validators: 'changing', reportsDoubleSigning: true },
  rounds: { blocks: 'turns', finality: 'instant', reportsDoubleSigning: true },
}

export interface Trial {
  readonly style: Style
  readonly experiment: string
  /** This names the planted bug. Without one, the chain is sound. */
  readonly bug?: string
  /** Whether the nodes serve only their last blocks. */
  readonly prunes?: boolean
  /** Whether they connect without relays where the machine allows it, as the nodes of a user do. */
  readonly isDirect?: boolean
  /**
   * If this is set, that many transactions a second write keys, which are then read and looked up. Rare bugs have a
   * default.
   */
  readonly writeRate?: number
}

export interface TrialOutcome {
  readonly verdict: Verdict
  /** The recorded run, as JSON. */
  readonly record: string
  readonly tookEffect: boolean
}

/** @throws Error with the output of the command when there is no verdict */
export async function runTrial(trial: Trial): Promise<TrialOutcome> {
  const cli = commandLine(realNodes)
  try {
    await cli.up(JSON.stringify(testnetOf(trial, join(cli.folder, 'start'))))
    const file = cli.file('experiment.yaml', JSON.stringify(experimentOf(trial)))
    const run = cli.start(['chaos', 'run', file, '--record', 'run.json', '--report-json', 'verdict.json'])
    let timer: NodeJS.Timeout | undefined
    run.child.stderr!.on('data', text => {
      if (String(text).includes('steady state')) timer ??= setTimeout(() => cli.file('start', ''), FIRST_BLOCK_MS)
    })
    const { stderr } = await run.ended
    clearTimeout(timer)
    if (globSync('verdict.json', { cwd: cli.folder }).length === 0) throw new Error(`no verdict:\n${stderr}`)
    const logs = globSync(join(cli.home, '**/*.log*'))
    return {
      verdict: JSON.parse(cli.read('verdict.json')),
      record: withoutLocalPaths(cli.read('run.json'), cli),
      tookEffect: logs.some(log => readFileSync(log, 'utf8').includes(EFFECT_MARK)),
    }
  } finally {
    await cli.remove()
  }
}

/** Runs one of `rareBugs` among 10,000 operations or more, if the machine is quiet. */
export function runRareTrial(bug: string): Promise<TrialOutcome> {
  const { style, caught } = rareBugs[bug]!
  return runTrial({ style, experiment: caught[0], bug, writeRate: WRITE_RATES.busy })
}

const keyRequests = {
  submit: { get: '/write/{key}={value}', id: "$key & '=' & $value" },
  lookup: { get: '/lookup/{id}', height: '$' },
  read: { get: '/read/{key}' },
}

/** Replaces the paths of this machine in a recorded run, where the words of a client can contain them. */
export const withoutLocalPaths = (record: string, { home }: CommandLine): string =>
  record
    .replaceAll(home, '/state')
    .replaceAll(process.execPath, 'node')
    .replaceAll(cacheFolder(), '/cache')
    .replaceAll(join(import.meta.dirname, '../..'), '/trellis')

/** Returns the Testnet `mutant`, which produces no block before `startFile` exists. */
export function testnetOf(
  { style, experiment, bug = '', prunes, isDirect, writeRate }: Omit<Trial, 'experiment'> & Partial<Trial>,
  startFile = '.',
): unknown {
  const rate = writeRate ?? (rareBugs[bug] && WRITE_RATES.usual)
  const curl = ['curl', '-sSf', '--noproxy', '*', 'http://{host}:{port.api}/', '-G', '--data-urlencode']
  const program = [process.execPath, join(import.meta.dirname, 'chain/main.ts')]
  const exec = {
    command: [...program, '{validator.name}', '{genesis}', '{host}', '{port.p2p}', '{port.api}', '{peers}'],
    dials: 'once',
    status: [...curl, 'from={from}'],
    submit: [...curl, 'transaction={transaction}'],
    ...(rate && keyRequests),
    keep: ['started.json', 'votes.json', 'accused.json'],
  }
  const client = { env: { STYLE: style, BUG: bug, START: startFile, ...(prunes && { KEEP: `${KEPT_BLOCKS}` }) }, exec }
  return {
    apiVersion: 'trellis.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'mutant' },
    spec: {
      chain: {
        protocol: 'exec',
        blockInterval: rate === WRITE_RATES.busy ? '1s' : style === 'rounds' ? '400ms' : '300ms',
        promises: { ...promises[style], prunes: prunes === true || bug === 'prunes-too-much' },
      },
      chaos: { ...(!isDirect && { kernel: false }), ...(experiment === 'power-loss' && { watchWrites: true }) },
      ...(bugs[bug]?.limits && { load: { rate: LOAD_RATE } }),
      ...(rate && { load: { rate } }),
      groups: [
        { name: 'miner', role: 'miner', count: NODES, client },
        ...(experiment === 'twins' ? [{ name: 'twin', role: 'twin', twinOf: 'miner', client }] : []),
      ],
    },
  }
}

const checks = [{ name: 'balances', command: [process.execPath, join(import.meta.dirname, 'check-balances.ts')] }]

interface LibraryFault {
  readonly at?: string
  readonly duration?: string
  readonly kill?: { readonly stagger?: string }
}

/** Keeps only the faults, with the limits of the bug. After a reorg a user of this chain would also check its balances. */
export function experimentOf({ experiment: name, bug = '' }: Trial): unknown {
  const { faultSeconds, limits } = bugs[bug] ?? {}
  const { spec, ...header } = parse(readFileSync(new URL(`../../examples/chaos/${name}.yaml`, import.meta.url), 'utf8'))
  // A restart after a failing disk would hide what the node has made of the failure.
  if (name.startsWith('disk-')) spec.faults.length = 1
  const seconds = (text = '0s'): number => Number.parseFloat(text)
  const ends = (spec.faults as LibraryFault[]).map(
    ({ at, duration, kill }) => seconds(at) + seconds(duration) + (NODES - 1) * seconds(kill?.stagger),
  )
  // A node needs seconds to start, so kills in turn keep more of their time.
  const isStaggered = (spec.faults as LibraryFault[]).some(({ kill }) => kill?.stagger)
  const end = Math.max(...ends)
  const scale = (faultSeconds ?? Math.min(end, (isStaggered ? 2 : 1) * FAULT_SECONDS)) / end
  const faults = JSON.parse(JSON.stringify(spec.faults), (key, value) => {
    if (key === 'during') return undefined
    // This chain needs far less CPU time than our node.
    if (key === 'limit') return '20m'
    return ['at', 'duration', 'stagger'].includes(key) ? `${Math.round(seconds(value) * scale * 1_000)}ms` : value
  })
  return {
    ...header,
    spec: { testnet: 'mutant', faults, limits, ...(name === 'isolate-miner' && { checks }) },
  }
}
