// Runs a built-in node as a process: it reads the configuration, starts the node, and stops it on a signal. `--config
// FILE` may be repeated, and a later file overrides the earlier ones field by field. Logs are JSON lines on stdout.
// Exit codes: 0 after SIGTERM or SIGINT, 3 for an error of the configuration or the machine, 1 for a defect.

import { flushCompileCache } from 'node:module'
import type { z } from 'zod'
import type { NodeConfig, Roster } from '../api/configs/node-config.ts'
import type { ConfigLayer } from '../api/testnet/config-layers.ts'
import { isTwin } from '../api/testnet/roles.ts'
import { configFiles, readConfig } from './config.ts'
import { stayDormant } from './dormant.ts'
import { openNodeData } from './host/data-version.ts'
import { Log } from './observe/log.ts'
import { keepLogBounded, LOG_FILE_VARIABLE } from './observe/log-rotation.ts'
import { RosterWatch } from './roster-watch.ts'
import { logFailure } from './start-errors.ts'

/**
 * The process exits this long after SIGTERM even if it is not done, because the node supervisor would soon kill it
 * anyway.
 */
const STOP_WITHIN_MS = 4_000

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
  /**
   * Completes the configuration of a pod with a client, which has the field
   * `members` (testnet/configs/client-launch.ts).
   */
  readonly complete?: (merged: ConfigLayer) => Promise<ConfigLayer>
  /** The part of the configuration that is read again while the process runs. */
  readonly roster: z.ZodType<R>
  readonly create: (config: Config, log: Log) => Runnable<R> | Promise<Runnable<R>>
}

type Common = Pick<NodeConfig, 'name' | 'logLevel' | 'dataDir' | 'listen'> & {
  readonly role: string
  readonly adminToken?: string | undefined
}

const log = new Log({ write: line => void process.stdout.write(line) })
const fail = (error: unknown): never => process.exit(logFailure(error, log))

/** Runs until the node exits. */
export function runProcess<Config extends Common & Roster, R extends Roster>(parts: ProcessParts<Config, R>): void {
  process.on('uncaughtException', fail).on('unhandledRejection', fail)
  const logFile = process.env[LOG_FILE_VARIABLE]
  if (logFile) keepLogBounded(logFile)
  // No program that this process starts may rotate the file too.
  delete process.env[LOG_FILE_VARIABLE]
  run(parts).catch(fail)
}

async function run<Config extends Common & Roster, R extends Roster>({
  schema,
  complete,
  roster,
  create,
}: ProcessParts<Config, R>): Promise<void> {
  // Until the node is created, it has nothing to close.
  let stop = (_signal: string): void => process.exit(0)
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => stop(signal))
  const files = configFiles(process.argv.slice(2))
  const config = await readConfig(files, schema, complete)
  openNodeData(config.dataDir)
  const own = log.child({ node: config.name }, config.logLevel)
  if (isTwin(config)) {
    const until = await stayDormant(config, own)
    setTimeout(() => stop('SIGTERM'), until - Date.now())
  }
  const running = await create(config, own)
  const watch = new RosterWatch({
    files,
    schema: roster,
    current: config,
    onChange: changed => running.updateRoster(changed),
    log,
  })
  stop = signal => {
    stop = () => {}
    log.info('stopping', { signal })
    watch.stop()
    const afterMs = STOP_WITHIN_MS + (running.stopTimeoutMs ?? 0)
    setTimeout(() => {
      log.warn('stopped before everything was closed', { afterMs })
      process.exit(0)
    }, afterMs).unref()
    running.stop().then(() => {
      log.info('stopped')
      process.exit(0)
    }, fail)
  }
  await running.start()
  watch.start()
  // Without this, Node.js keeps its copy of the compile cache in memory until the process ends.
  flushCompileCache()
}
