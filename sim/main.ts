// Runs experiments on testnets in virtual time, one for each call of its parent (sdk/simulated/simulator.ts).
// tools/build.mjs puts the modules of stubs/ in the place of others. A defect of a node ends the process with code 1
// and the reason on standard error.
import './globals.ts'
// The runner checks thousands of statuses. Only schemas that are made after this import are compiled.
import 'zod/compile'
import { appendFileSync, writeFileSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { PreflightFailed } from '../chaos/runner/phases/preflight.ts'
import {
  JOURNAL_FD,
  OWN_FAILURE_CODE,
  type SimulationJob,
  type SimulationListener,
  type SimulatorCalls,
} from '../chaos/runner/simulation-job.ts'
import { required } from '../foundation/required.ts'
import { ipcChannel } from '../foundation/rpc/channels.ts'
import { connectRpc } from '../foundation/rpc/connection.ts'
import { Log } from '../runtime/observe/log.ts'
import { setSeed } from './chance.ts'
import { play, resetClock, runnerProcess, schedule, virtualNow } from './clock.ts'
import { NodeNotReady, runInWorld } from './experiment.ts'
import { guardAgainstRealWorld } from './guard.ts'
import { clearRunMaps } from './run-map.ts'
import { setHostMap } from './sockets.ts'
import { attachWire } from './wire.ts'
import { World } from './world.ts'
import { writeFully } from './write-fully.ts'

const MAX_LOGGED = 20
const ALIVE_EVERY_MS = 1_000

const realMs = (): number => Number(process.hrtime.bigint() / 1_000_000n)
/** The last lines of the nodes, for a run that fails. */
const logged: string[] = []

const parent = connectRpc<SimulationListener>(ipcChannel(process), { simulate } satisfies SimulatorCalls)

const alive = { virtualMs: 0, realMs: 0 }
/** Tells the parent that virtual time moves. */
function showLife(): void {
  const virtualMs = Math.floor(virtualNow())
  if (virtualMs === alive.virtualMs) return
  alive.virtualMs = virtualMs
  if (realMs() - alive.realMs < ALIVE_EVERY_MS) return
  alive.realMs = realMs()
  parent.notify('alive')
}

function createWorld({ testnet, seed, logFile }: SimulationJob): World {
  const write = (line: string): void => {
    if (logged.push(line) > MAX_LOGGED) logged.shift()
    try {
      if (logFile !== undefined) appendFileSync(logFile, line)
    } catch (error) {
      fail(`${logFile} cannot be written: ${(error as Error).message}`, OWN_FAILURE_CODE)
    }
  }
  // The seed decides identities too, and with them who makes which block.
  return new World({ ...testnet, spec: { ...testnet.spec, seed } }, new Log({ write }))
}

/** Creates the world of a job, and clears everything that an earlier run has left. */
function prepare(job: SimulationJob): World {
  logged.length = 0
  resetClock()
  clearRunMaps()
  const world = createWorld(job)
  setSeed(job.seed)
  setHostMap(world.hostMap())
  attachWire(envelope => world.receive(envelope))
  return world
}

/** Runs one job, and resolves with the number of characters in its journal. @throws PreflightFailed */
async function simulate(job: SimulationJob): Promise<number> {
  const result = await playJob(job).catch(fail)
  if (result instanceof PreflightFailed) throw result
  return result
}

async function playJob(job: SimulationJob): Promise<number | PreflightFailed> {
  const world = prepare(job)
  let chars = 0
  const write = (text: string): void => {
    writeFully(JOURNAL_FD, text)
    chars += text.length
  }
  let result: number | PreflightFailed | undefined
  if (job.logFile !== undefined) writeFileSync(job.logFile, '')
  schedule(runnerProcess, 0, async () => {
    try {
      await runInWorld(world, job, write)
      result = chars
    } catch (error) {
      if (!(error instanceof PreflightFailed)) fail(error, error instanceof NodeNotReady ? 1 : OWN_FAILURE_CODE)
      result = error
    }
  })
  parent.notify('alive')
  await play(() => {
    showLife()
    return result !== undefined
  })
  // Node would write its compile cache at the exit, but the parent kills this process.
  flushCompileCache()
  return required(result, 'the result of the run')
}

function fail(error: unknown, code = 1): never {
  writeFully(2, `${logged.join('')}${error instanceof Error ? error.message : error}\n`)
  process.exit(code)
}

process.on('uncaughtException', error => fail(error))
process.on('unhandledRejection', error => fail(error))
process.on('disconnect', () => process.exit(0))
guardAgainstRealWorld(error => fail(error, OWN_FAILURE_CODE))
