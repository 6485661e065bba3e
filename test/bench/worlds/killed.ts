// Kills all processes of a run with SIGKILL at a random moment, and compares the engine with its state before the run.
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { $ } from 'zx'
import type { Engine } from '../../../local/containers/engine.ts'
import { toolkitImage } from '../../../local/containers/toolkit.ts'
import { until } from '../../cluster/until.ts'
import type { TestEngine } from '../../containers/engines.ts'
import type { CommandLine } from '../../local/command-line.ts'
import type { BenchOptions, Row } from '../row.ts'
import { BENCH_TESTNET, type BenchChain, layOutNetwork } from './networks.ts'

const FAULT_MS = 6_000
const MAX_START_MS = 300_000
const MAX_CLEANUP_MS = 60_000
const faultsWith = (held: 'pause' | 'kill') => [
  { name: 'fault-0', duration: `${FAULT_MS}ms`, partition: { shape: 'halves' } },
  { name: 'fault-1', duration: `${FAULT_MS}ms`, select: { count: 1 }, [held]: {} },
]

/** Returns a line for each container with its state, each volume and each network. */
async function listObjects({ docker }: Engine): Promise<string[]> {
  return [
    ...(await docker.listContainers({ all: true })).map(({ Names, State }) => `${State} container ${Names[0]}`),
    ...((await docker.listVolumes()).Volumes ?? []).map(({ Name }) => `volume ${Name}`),
    ...(await docker.listNetworks()).map(({ Name }) => `network ${Name}`),
  ]
}

/** Returns the tables of nftables and the queues in the running containers. */
async function listRules(engine: Engine): Promise<string[]> {
  const script = `[['nft', 'list', 'tables'], ['tc', 'qdisc']].map(([name, ...args]) => child_process.execFileSync('/usr/sbin/' + name, args)).join('')`
  const command = [await toolkitImage(engine), '/opt/trellis/node', '-p', script]
  const run = $({ env: engine.env, quiet: true })
  const lists = (await engine.docker.listContainers()).map(async ({ Id, Names }) => {
    const lines = await run`docker run --rm --cap-add NET_ADMIN --network container:${Id} ${command}`.lines()
    return lines.map(line => `${line} in ${Names[0]}`)
  })
  return (await Promise.all(lists)).flat()
}

/** Kills the command and all that it has started, which alone have its state folder in their environment. */
function killAll({ home }: CommandLine): void {
  // All are stopped before they are killed, so that none can react to the end of another.
  for (const signal of ['SIGSTOP', 'SIGKILL'])
    for (const pid of readdirSync('/proc').filter(Number))
      try {
        if (readFileSync(`/proc/${pid}/environ`, 'utf8').includes(`TRELLIS_HOME=${home}\0`)) process.kill(+pid, signal)
      } catch {
        // The process has ended.
      }
}

/** Kills a run at a random moment of its first `withinMs`, or else of its faults. Returns the time until the kill. */
async function runAndKill(cli: CommandLine, faults: object[], withinMs: number | undefined): Promise<number> {
  const header = { apiVersion: 'trellis.dev/v1alpha1', kind: 'ChaosExperiment', metadata: { name: 'killed' } }
  const file = cli.file('run.yaml', JSON.stringify({ ...header, spec: { testnet: BENCH_TESTNET, faults } }))
  const began = Date.now()
  const { output } = cli.start(['chaos', 'run', file, '--on', 'testnet.yaml'])
  const hasBegun = () =>
    output().code !== null || /fault-\d/.test(output().stderr.split('steady state').slice(1).join())
  if (!withinMs) await until('a fault begins', { withinMs: MAX_START_MS, describe: () => output().stderr }, hasBegun)
  await sleep(Math.random() * (withinMs ?? FAULT_MS))
  if (output().code !== null) throw new Error(`the run ended before it was killed:\n${output().stderr}`)
  killAll(cli)
  return Date.now() - began
}

/** Each round kills one run of each way. Every other round aims at the faults, which are a small part of a run. */
export async function killedRuns(own: TestEngine, chain: BenchChain, options: BenchOptions): Promise<Row[]> {
  const { only, trials = 7, say } = options
  const chosen = (['images', 'compose', 'attached'] as const).filter(way => only.test(`killed/${way}`))
  if (chosen.length === 0) return []
  const differences = (a: string[], b: string[]) => [...new Set(a).symmetricDifference(new Set(b))]
  let value = 0
  let moments = [] as number[]
  for (let round = 0; round < trials; round++) {
    await using stack = new AsyncDisposableStack()
    const networks = await Promise.all(chosen.map(async way => stack.use(await layOutNetwork(own, chain, way))))
    const objects = await listObjects(own.engine)
    const rules = await listRules(own.engine)
    const faults = faultsWith(round % 4 < 2 ? 'pause' : 'kill')
    moments = await Promise.all(
      networks.map(({ cli }, at) => runAndKill(cli, faults, round % 2 ? moments[at] : undefined)),
    )
    const killedAt = Date.now()
    let left: string[]
    do {
      await sleep(1000)
      left = differences(objects, await listObjects(own.engine))
    } while (left.length > 0 && Date.now() - killedAt < MAX_CLEANUP_MS)
    left.push(...differences(rules, await listRules(own.engine)))
    say(
      `killed after ${moments.join(', ')} ms; left ${Date.now() - killedAt} ms later: ${left.join(', ') || 'nothing'}`,
    )
    value += left.length
  }
  const name = `rules, paused or stopped nodes, containers, networks and volumes left by ${trials * chosen.length} killed runs`
  return [{ name, value, unit: '', aim: '0' }]
}
