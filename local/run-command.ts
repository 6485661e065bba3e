// Runs a command of the user on this machine, so that none of its processes outlives it or this process.
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import type { Duplex } from 'node:stream'
import type { CommandEnd, CommandRequest } from '../chaos/target/target.ts'
import { RunningCommand } from '../foundation/running-command.ts'

/**
 * Starts a watchdog and then becomes the command. The watchdog waits until descriptor 3 is closed, which the kernel also does when
 * this process is killed. Then it kills the process group, and on Linux first the processes that have left the group, which it finds
 * by a variable that they inherit. It is no child of the command, which might wait for all its children.
 */
const WRAPPER = `mark=TRELLIS_COMMAND_ID=$1; shift
( (
  trap '' HUP INT TERM
  read -r order <&3
  [ "$order" != keep ] || exit
  for _ in 1 2 3 4 5; do
    pids=$(grep -lszxF "$mark" /proc/[0-9]*/environ | cut -d/ -f3)
    [ -n "$pids" ] || break
    kill -s KILL $pids
  done
  kill -s KILL 0
) >/dev/null 2>&1 & )
export "$mark"
exec "$@" 2>&1 3<&-`

/** Longest wait for the watchdog and the rest of the output. */
const CLOSE_MS = 5_000

/**
 * Resolves when its processes have ended. An abort kills them. With `keepsDaemons`, a command that ends by itself may
 * leave processes that do not use its output, such as a node that it has started.
 * @throws when no process can be created
 */
export async function runCommand(
  words: readonly string[],
  env: NodeJS.ProcessEnv,
  { signal, onStart, onOutput }: Pick<CommandRequest, 'signal' | 'onStart' | 'onOutput'>,
  keepsDaemons = false,
): Promise<CommandEnd> {
  const child = spawn('/bin/sh', ['-c', WRAPPER, 'trellis', randomUUID(), ...words], {
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore', 'pipe'],
  })
  await once(child, 'spawn')
  const command = new RunningCommand(child, { leadsGroup: true })
  const lifeline = (child.stdio[3] as Duplex).on('error', () => {}).resume()
  if (onOutput) child.stdout!.on('data', onOutput)
  onStart()
  const ended = await once(child, 'exit', { signal }).catch(() => undefined)
  lifeline.end(keepsDaemons && ended ? 'keep\n' : '')
  if (!(await command.within(CLOSE_MS, command.ended))) {
    // The command has stopped or killed its watchdog.
    command.close()
    lifeline.destroy()
  }
  const [exitCode, killedBy] = ended ?? []
  return { output: command.stdout.text, ...(killedBy ? { problem: `was ended by ${killedBy}` } : { exitCode }) }
}
