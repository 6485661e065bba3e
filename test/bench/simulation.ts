// Speed and size of simulated runs.
import { readFile } from 'node:fs/promises'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'
import { memory } from './process-usage.ts'
import type { Bench, Row } from './row.ts'

const MEMORY_EVERY_MS = 250

/** Four miners among full nodes that discover each other, all 50 ms apart. */
const wideTestnet = (nodes: number): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: wide }
spec:
  chain: { blockInterval: 2s, finality: { checkpointInterval: 4 } }
  network:
    stack: gossipsub
    topology: { shape: discovered }
    links: [{ delay: 50ms }]
  groups:
    - { name: boot, role: bootstrap, count: ${Math.ceil(nodes / 100)} }
    - { name: miner, role: miner, count: 4 }
    - { name: full, role: full, count: ${nodes - 4 - Math.ceil(nodes / 100)} }
`

const halves = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: halves }
spec:
  testnet: wide
  # A thousand nodes need about a minute to join through ten bootstrap nodes.
  steadyState: { within: 120s }
  faults: [{ name: cut, duration: 20s, partition: { shape: halves } }]
`

interface Usage {
  readonly seconds: number
  readonly cpuSeconds: number
  /** This is the peak of all processes of the command together. */
  readonly peakMiB: number
}

export const simulation: Bench = async ({ long, say }) => {
  const cli = commandLine(realNodes)
  const filesOf = (nodes: number): string =>
    `${cli.file('halves.yaml', halves)} --on ${cli.file('wide.yaml', wideTestnet(nodes))}`
  const partition = async (nodes: number): Promise<Usage & { virtualSeconds: number }> => {
    const usage = await usageOf(cli, `chaos run ${filesOf(nodes)} --simulated --record run.json`)
    const { samples } = parseRunRecord(cli.read('run.json'))
    const figures = { ...usage, virtualSeconds: (samples.at(-1)!.at - samples[0]!.at) / 1_000 }
    say(JSON.stringify({ nodes, ...figures }))
    return figures
  }
  try {
    const small = await partition(8)
    const large = await partition(100)
    const real = await usageOf(cli, `chaos run ${filesOf(8)}`)
    const rows: Row[] = [
      {
        name: '8 nodes, a partition and its verdict',
        note: `${Math.round(small.virtualSeconds)} s simulated`,
        value: small.cpuSeconds,
        unit: 's of CPU',
        aim: '<= 5 s',
      },
      { name: 'the same as processes', value: real.seconds / small.seconds, unit: 'times as long' },
      {
        name: '100 nodes',
        value: large.virtualSeconds / large.cpuSeconds,
        unit: 's simulated in 1 s of CPU',
      },
      {
        name: 'peak memory for each further node',
        value: (large.peakMiB - small.peakMiB) / (100 - 8),
        unit: 'MiB',
        aim: '<= 5 MiB',
      },
    ]
    if (long)
      rows.push({
        name: 'peak memory of 1,000 nodes that heal',
        value: (await partition(1_000)).peakMiB / 1_024,
        unit: 'GiB',
        aim: '<= 8 GiB',
      })
    return rows
  } finally {
    await cli.remove()
  }
}

/** Runs a command of Trellis, and returns what it used. @throws Error if it does not succeed */
async function usageOf(cli: CommandLine, command: string): Promise<Usage> {
  const { child, ended } = cli.shell(`LC_ALL=C TIMEFORMAT='%R %U %S'; time trellis ${command}`)
  let peakMiB = 0
  const timer = setInterval(async () => {
    peakMiB = Math.max(await residentMiB(child.pid!), peakMiB)
  }, MEMORY_EVERY_MS)
  const { code, stdout, stderr } = await ended.finally(() => clearInterval(timer))
  if (code !== 0) throw new Error(`trellis ${command} ended with code ${code}:\n${stdout}${stderr}`)
  const [seconds, user, system] = stderr.trim().split(/\s/).slice(-3).map(Number) as [number, number, number]
  return { seconds, cpuSeconds: user + system, peakMiB }
}

/** Returns the resident memory of the process and its descendants, or 0 if it has ended. */
async function residentMiB(pid: number): Promise<number> {
  const children = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8').catch(() => '')
  const below = await Promise.all((children.match(/\d+/g) ?? []).map(child => residentMiB(Number(child))))
  return below.reduce((sum, each) => sum + each, (await memory(pid)).resident || 0)
}
