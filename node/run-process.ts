// The life of a node's process, whatever it runs: `--config FILE` may be repeated; a later file overrides the earlier ones field
// by field. Logs one JSON line an event on stdout.
// Exit codes: 0 after SIGTERM or SIGINT, 3 for an error of the configuration or the machine, 1 for a defect.
import { flushCompileCache } from 'node:module'
import { parseArgs } from 'node:util'
import type { z } from 'zod'
import type { NodeConfig, Roster } from '../api/node-config.ts'
import { isTwin } from '../api/roles.ts'
import { workLimitMs } from '../foundation/time-lapse.ts'
import { ConfigError, parseLayers, readLayers } from './config.ts'
import { RosterWatch } from './faults/roster-watch.ts'
import { stayDormant } from './lifecycle/dormant.ts'
import { standBy } from './lifecycle/standby.ts'
import { Log } from './observe/log.ts'
import { startProblem } from './start-errors.ts'

/** The process exits after this even if it is not done: supervisors kill after their own grace period anyway. */
const STOP_WITHIN_MS = workLimitMs(4_000)

interface Runnable<R extends Roster> {
  start(): Promise<void>
  stop(): Promise<void>
  /** Called when the roster in the files has changed. */
  updateRoster(roster: R): void
}

export interface ProcessParts<Config extends Roster, R extends Roster> {
  readonly schema: z.ZodType<Config>
  /** The part of the configuration that is read again while the process runs. */
  readonly roster: z.ZodType<R>
  readonly create: (config: Config, log: Log) => Runnable<R> | Promise<Runnable<R>>
}

type Common = Pick<NodeConfig, 'name' | 'logLevel' | 'dataDir' | 'listen'> & {
  readonly role: string
  readonly adminToken?: string | undefined
}

/** Runs until the process exits. */
export function runProcess<Config extends Common & Roster, R extends Roster>(parts: ProcessParts<Config, R>): void {
  const log = new Log({ write: line => process.stdout.write(line) })
  const fail = (error: unknown): never => {
    const problem = startProblem(error)
    if (problem !== undefined) {
      log.error('cannot run', { error: problem })
      process.exit(3)
    }
    log.error('defect', { error: error instanceof Error ? (error.stack ?? error.message) : String(error) })
    process.exit(1)
  }
  process.on('uncaughtException', fail)
  process.on('unhandledRejection', fail)
  run(parts, log, fail).catch(fail)
}

async function run<Config extends Common & Roster, R extends Roster>(
  { schema, roster, create }: ProcessParts<Config, R>,
  log: Log,
  fail: (error: unknown) => never,
): Promise<void> {
  const files = configFiles()
  const config = parseLayers(schema, await readLayers(files))
  const own = log.child({ node: config.name }, config.logLevel)
  // A node on standby has nothing to close.
  const leave = (): never => process.exit(0)
  process.once('SIGTERM', leave)
  process.once('SIGINT', leave)
  await standBy(config, (message, fields) => own.info(message, fields))
  if (isTwin(config)) {
    own.info('dormant until a fault starts this twin')
    const until = await stayDormant(config)
    own.info('starting as a twin', { until: new Date(until).toISOString() })
    setTimeout(() => process.kill(process.pid, 'SIGTERM'), until - Date.now())
  }
  const running = await create(config, own)
  process.off('SIGTERM', leave)
  process.off('SIGINT', leave)
  const watch = new RosterWatch({
    files,
    schema: roster,
    current: config,
    onChange: changed => running.updateRoster(changed),
    onProblem: error => log.warn('the changed roster cannot be read', { error: (error as Error).message }),
  })

  let stopping = false
  const stop = (signal: string): void => {
    if (stopping) return
    stopping = true
    log.info('stopping', { signal })
    watch.stop()
    setTimeout(() => {
      log.warn('stopped before everything was closed', { afterMs: STOP_WITHIN_MS })
      process.exit(0)
    }, STOP_WITHIN_MS).unref()
    running.stop().then(() => {
      log.info('stopped')
      process.exit(0)
    }, fail)
  }
  process.on('SIGTERM', () => stop('SIGTERM'))
  process.on('SIGINT', () => stop('SIGINT'))

  await running.start()
  watch.start()
  // Otherwise Node keeps its copy of the cache until the process ends.
  flushCompileCache()
}

function configFiles(): string[] {
  const usage = 'usage: node main.ts --config FILE [--config FILE ...]'
  try {
    const { values } = parseArgs({ options: { config: { type: 'string', multiple: true } } })
    if (values.config !== undefined) return values.config
  } catch (error) {
    throw new ConfigError(`${(error as Error).message}; ${usage}`, { cause: error })
  }
  throw new ConfigError(usage)
}
