// Runs one experiment on a testnet in virtual time: `node sim.js JOB`. Prints its progress, one JSON line each. tools/build.mjs
// puts the modules of stand-ins/ in the place of others.
// Exit codes: 0 when the record is written, 3 when the experiment could not begin, 1 for a defect.
import './globals.ts'
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import type { SimulationJob } from '../api/simulation-job.ts'
import { PreflightFailed } from '../chaos/runner/preflight.ts'
import type { RunProgress } from '../chaos/runner/progress.ts'
import { Log } from '../node/observe/log.ts'
import { setSeed } from './chance.ts'
import { runner, schedule } from './clock.ts'
import { runInWorld } from './experiment.ts'
import { guardAgainstRealWorld } from './guard.ts'
import { Shard } from './shards.ts'
import { setHostMap } from './sockets.ts'
import { fetch } from './stand-ins/http-listener.ts'
import { attachWire, sendPacket } from './wire.ts'
import { World } from './world.ts'
import { writeFully } from './write-fully.ts'

const MAX_LOGGED = 20
/** Between two lines of progress, in real time. */
const TELL_EVERY_MS = 200

const realMs = (): number => Number(process.hrtime.bigint() / 1_000_000n)
/** The last lines of this shard's nodes, for a run that fails. */
const logged: string[] = []

let toldAt = 0
function tell(progress: RunProgress): void {
  if (realMs() - toldAt < TELL_EVERY_MS) return
  toldAt = realMs()
  const left = (until: number | null): number | null => until && until - Date.now()
  const faults = progress.faults.map(fault => ({ ...fault, until: left(fault.until) }))
  writeFully(1, `${JSON.stringify({ ...progress, until: left(progress.until), faults })}\n`)
}

function createWorld({ testnet, seed, logFile }: SimulationJob): World {
  const write = (line: string): void => {
    if (logged.push(line) > MAX_LOGGED) logged.shift()
    // Over the wire, so that the file is the same with any number of shards.
    if (logFile !== undefined) sendPacket(runner.host, { kind: 'log', line })
  }
  // The seed decides identities too, and with them who makes which block.
  return new World({ ...testnet, spec: { ...testnet.spec, seed } }, new Log({ write }), line =>
    appendFileSync(logFile!, line),
  )
}

async function lead(shard: Shard, world: World, job: SimulationJob): Promise<void> {
  let isDone = false
  if (job.logFile !== undefined) writeFileSync(job.logFile, '')
  schedule(runner, 0, () => {
    runInWorld(world, job, tell).then(record => {
      writeFileSync(job.recordFile, JSON.stringify(record))
      isDone = true
    }, fail)
  })
  await shard.lead(() => isDone)
}

function fail(error: unknown, lines: readonly string[] = logged): never {
  const isRefusal = error instanceof PreflightFailed
  writeFully(2, `${isRefusal ? '' : lines.join('')}${error instanceof Error ? error.message : error}\n`)
  process.exit(isRefusal ? 3 : 1)
}

process.on('uncaughtException', error => fail(error))
process.on('unhandledRejection', error => fail(error))
const [, , jobFile = '', index = '0'] = process.argv
const job = JSON.parse(readFileSync(jobFile, 'utf8')) as SimulationJob
const isLeader = index === '0'
const shard = new Shard(Number(index), job.processes)
// A follower that fails has printed its own log lines.
if (isLeader) shard.startFollowers(error => fail(error, []))
const world = createWorld(job)
setSeed(job.seed)
setHostMap(world.hostMap())
attachWire({ route: envelope => shard.route(envelope), receive: envelope => world.receive(envelope) })
Object.assign(globalThis, { fetch })
guardAgainstRealWorld(fail)
await (isLeader ? lead(shard, world, job) : shard.follow())
process.exit(0)
