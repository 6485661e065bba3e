// Runs a command of the user on this machine, and makes sure that none of its processes outlives the command or
// Trellis.
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { Exec } from '../foundation/process/exec.ts'
import { RunningCommand } from '../foundation/process/running-command.ts'
import { sendSignal } from '../foundation/process/signals.ts'

/**
 * The shell script around each command. It starts a watchdog, and then becomes the command.
 * The watchdog waits until descriptor 3 is closed, which the kernel also does when this process is killed. On Linux it
 * then kills all processes that have inherited the variable TRELLIS_COMMAND_ID. Finally it kills the process group. The
 * watchdog is not a child of the command, because the command might wait for all its children.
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
exec "$@" 3<&-`

/**
 * Returns the `Exec` of this machine. With `keepsDaemons`, a command that ends by itself may leave processes that do
 * not use its output, such as a node that it has started.
 */
export const execHere =
  (inherited: NodeJS.ProcessEnv, keepsDaemons = false): Exec =>
  async (words, request = {}) => {
    // One pipe for both outputs keeps the order of their lines.
    const script = request.mergesOutput ? `${WRAPPER} 2>&1` : WRAPPER
    const child = spawn('/bin/sh', ['-c', script, 'trellis', randomUUID(), ...words], {
      env: { ...inherited, ...request.env },
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    })
    const lifeline = (child.stdio[3] as Duplex).on('error', () => {}).resume()
    const kill = (hasExited: boolean): void => {
      if (lifeline.writable) lifeline.end(keepsDaemons && hasExited ? 'keep\n' : '')
      // Otherwise the watchdog is gone or already has the request, so this process kills the group itself.
      else if (child.pid !== undefined) sendSignal(-child.pid, 'SIGKILL')
    }
    return await new RunningCommand(child, { ...request, kill }).finish().finally(() => lifeline.destroy())
  }
