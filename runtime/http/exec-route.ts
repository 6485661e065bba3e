// The HTTP route through which a runner executes commands in a node, in the pod of a bridge, or in the pod of an
// experiment's steps and checks. api/control/exec-route.ts defines the protocol.
import { randomUUID } from 'node:crypto'
import { json, type Response, Router } from 'express'
import { z } from 'zod'
import {
  EXEC_HEARTBEAT_MS,
  EXEC_ROUTE,
  type ExecReport,
  execOrderSchema,
  MAX_EXEC_CHARS,
} from '../../api/control/exec-route.ts'
import { RunningCommand } from '../../foundation/process/running-command.ts'
import type { NodeChild } from '../node-child.ts'
import { killMarked } from '../supervisor/daemons.ts'
import { HttpError } from './errors.ts'

/** The limit on concurrent commands. An experiment cannot have more steps at one time. */
const MAX_COMMANDS = 64

interface ExecPlace {
  /** Starts a command with these further variables. */
  spawn(words: readonly string[], env: NodeJS.ProcessEnv): NodeChild
  /** Returns how many processes the kernel has killed here for lack of memory. */
  readonly oomKills?: () => number
}

/** Returns the route. It runs any program, so serve it only behind a token. */
export function execRoute(place: ExecPlace): Router {
  let running = 0
  return Router().post(EXEC_ROUTE, json({ limit: MAX_EXEC_CHARS }), async ({ body }, response) => {
    const order = execOrderSchema.safeParse(body)
    if (!order.success) throw new HttpError('bad-request', z.prettifyError(order.error), 'body')
    if (running >= MAX_COMMANDS) throw new HttpError('unavailable', `${MAX_COMMANDS} commands are running here`)
    running++
    const heartbeat = setInterval(() => send(response, {}), EXEC_HEARTBEAT_MS)
    const last = await run(place, order.data, response).catch((error: Error) => ({ failure: error.message }))
    clearInterval(heartbeat)
    running--
    send(response, last)
    response.end()
  })
}

/** Writes one report, and returns false if the caller has fallen behind in reading. */
const send = (response: Response, report: ExecReport): boolean =>
  response.destroyed || response.write(`${JSON.stringify(report)}\n`)

/** Runs one command, streams its output into the response, and returns the final report. */
async function run(
  { spawn, oomKills }: ExecPlace,
  { words, env, ...terms }: z.infer<typeof execOrderSchema>,
  response: Response,
): Promise<ExecReport> {
  const id = randomUUID()
  const oomKillsBefore = oomKills?.()
  const child = spawn(words, { ...env, TRELLIS_COMMAND_ID: id })
  const outputs = [child.stdout, child.stderr]
  const readOn = (): void => {
    for (const output of outputs) output.resume()
  }
  const hungUp = new AbortController()
  response.on('drain', readOn).once('close', () => hungUp.abort())
  child.once('exit', () => {
    killMarked(`TRELLIS_COMMAND_ID=${id}`)
    readOn()
  })
  const command: RunningCommand = new RunningCommand(child, {
    ...terms,
    signal: hungUp.signal,
    onStart: () => send(response, { started: true }),
    onOutput: stdout => {
      const isBehind = !send(response, { stdout })
      if (isBehind && command.pid !== undefined) for (const output of outputs) output.pause()
    },
  })
  const { exit, stderr } = await command.finish()
  // A script exits with any code when one of its programs is killed, which must not be blamed on the chain.
  if (oomKills?.() !== oomKillsBefore) return { failure: 'its container ran out of memory' }
  return { end: { exit, stderr } }
}
