// The life of a node's process, whatever it runs: `--config FILE` may be repeated; a later file overrides the earlier ones field
// by field. Logs one JSON line an event on stdout.
// Exit codes: 0 after SIGTERM or SIGINT, 3 for an error of the configuration or the machine, 1 for a defect.
import { flushCompileCache } from 'node:module'
import { parseArgs } from 'node:util'
import type { z } from 'zod'
import { type ConfigLayer, mergeLayers } from '../api/config-layers.ts'
import type { NodeConfig, Roster } from '../api/node-config.ts'
import { isTwin } from '../api/roles.ts'
import { workLimitMs } from '../foundation/time-lapse.ts'
import { ConfigError, parseLayers, readLayers } from './config.ts'
import type { NodeProcess } from './node-process.ts'
import { Log } from './observe/log.ts'
import { RosterWatch } from './roster-watch.ts'
import { startProblem } from './start-errors.ts'
import { stayDormant } from './supervisor/dormant.ts'

/** The process exits after this even if it is not done: supervisors kill after their own grace period anyway. */
const STOP_WITHIN_MS = workLimitMs(4_000)

interface Runnable<R extends Roster> {
  start(): Promise<void>
  stop(): Promise<void>
  /** The time that `stop` may wait for a client. */
  readonly stopTimeoutMs?: number
  /** Called when the roster in the files has changed. */
  updateRoster(roster: R): void
}

export interface ProcessParts<Config extends Roster, R extends Roster> {
  readonly schema: z.ZodType<Config>
  /** Completes the configuration of a pod with a client, which has the field `members` (testnet/client-launch.ts). */
  readonly complete?: (merged: ConfigLayer) => Promise<ConfigLayer>
  /** The part of the configuration that is read again while the process runs. */
  readonly roster: z.ZodType<R>
  readonly create: (config: Config, log: Log) => Runnable<R> | Promise<Runnable<R>>
}

type Common = Pick<NodeConfig, 'name' | 'logLevel' | 'dataDir' | 'listen'> & {
  readonly role: string
  readonly adminToken?: string | undefined
}

/** Runs until the node exits. */
export function runProcess<Config extends Common & Roster, R extends Roster>(
  parts: ProcessParts<Config, R>,
  node: NodeProcess,
): void {
  const log = new Log({ write: node.write })
  const fail = (error: unknown): void => {
    const problem = startProblem(error)
    if (problem !== undefined) log.error('cannot run', { error: problem })
    else log.error('defect', { error: error instanceof Error ? (error.stack ?? error.message) : String(error) })
    node.exit(problem === undefined ? 1 : 3)
  }
  node.onDefect(fail)
  run(parts, node, log, fail).catch(fail)
}

async function run<Config extends Common & Roster, R extends Roster>(
  { schema, complete, roster, create }: ProcessParts<Config, R>,
  node: NodeProcess,
  log: Log,
  fail: (error: unknown) => void,
): Promise<void> {
  // Until the node is created, it has nothing to close.
  let stop = (_signal: string): void => node.exit(0)
  node.onSignal(signal => stop(signal))
  const files = configFiles(node.args)
  const layers = await readLayers(files)
  const merged = mergeLayers(...layers.map(({ layer }) => layer))
  const derived = complete && 'members' in merged && { file: files.join(', '), layer: await complete(merged) }
  const config = parseLayers(schema, derived ? [derived] : layers)
  const own = log.child({ node: config.name }, config.logLevel)
  if (isTwin(config)) {
    own.info('dormant until a fault starts this twin')
    const until = await stayDormant(config, node.remote)
    own.info('starting as a twin', { until: new Date(until).toISOString() })
    setTimeout(() => stop('SIGTERM'), until - Date.now())
  }
  const running = await create(config, own)
  const watch = new RosterWatch({
    files,
    schema: roster,
    current: config,
    onChange: changed => running.updateRoster(changed),
    onProblem: error => log.warn('the changed roster cannot be read', { error: (error as Error).message }),
  })
  stop = signal => {
    stop = () => {}
    log.info('stopping', { signal })
    watch.stop()
    const afterMs = STOP_WITHIN_MS + workLimitMs(running.stopTimeoutMs ?? 0)
    setTimeout(() => {
      log.warn('stopped before everything was closed', { afterMs })
      node.exit(0)
    }, afterMs).unref()
    running.stop().then(() => {
      log.info('stopped')
      node.exit(0)
    }, fail)
  }
  // In another process, the timers and connections of this code would outlive the node.
  const gone = node.remote?.signal
  if (gone?.aborted) return stop('SIGKILL')
  gone?.addEventListener('abort', () => stop('SIGKILL'))
  await running.start()
  if (!gone?.aborted) watch.start()
  // Otherwise Node keeps its copy of the cache until the process ends.
  flushCompileCache()
}

function configFiles(args: readonly string[]): string[] {
  const usage = 'usage: node main.ts --config FILE [--config FILE ...]'
  try {
    const { values } = parseArgs({ args: [...args], options: { config: { type: 'string', multiple: true } } })
    if (values.config !== undefined) return values.config
  } catch (error) {
    throw new ConfigError(`${(error as Error).message}; ${usage}`, { cause: error })
  }
  throw new ConfigError(usage)
}
