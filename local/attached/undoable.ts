// Runs a command of the user, and later the one that undoes it, even if this process is killed in between.
import { spawn } from 'node:child_process'
import { closeSync, fstatSync, openSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { span } from '../../foundation/format.ts'
import { pause } from '../../foundation/pause.ts'
import { endText } from '../../foundation/process-end.ts'
import { boundLog, tailLog } from '../log-file.ts'

/** `docker stop` and systemd wait for up to 90 s. */
const COMMAND_WITHIN_MS = 120_000
const SHOWN_LINES = 5

/**
 * The shell runs the second command when its input ends, which the kernel also brings about when this process dies. It
 * prints the exit code of each. Their output goes to a file, because a node that they start may keep writing to it.
 */
const GUARD = `trap : HUP INT TERM PIPE
set -- "$TRELLIS_DO" "$TRELLIS_UNDO"; unset TRELLIS_DO TRELLIS_UNDO
eval "exec $1" </dev/null >&2 &
echo $!; wait $!; echo $?
read -r _
(eval "exec $2") </dev/null >&2
echo $?`

interface NamedCommand {
  readonly name: string
  readonly words: readonly string[]
}

export interface Undoable {
  /** Resolves when the first command has ended. Rejects with the reason when it has failed. */
  readonly done: Promise<void>
  /** Runs the second command, also when the first one has failed. Call it once. */
  undo(): Promise<void>
}

const quoted = ({ words }: NamedCommand): string => words.map(word => `'${word.replaceAll("'", `'\\''`)}'`).join(' ')

/** Starts the first command in the folder `cwd`. The output of both is appended to the file `log`. */
export function runUndoable(first: NamedCommand, second: NamedCommand, cwd: string, log: string): Undoable {
  boundLog(log)
  // The testnet's folder may be deleted before the second command, so the file is opened now.
  const output = openSync(log, 'a', 0o600)
  const logStart = fstatSync(output).size
  // In a session of its own, so that no signal for this process reaches it.
  const guard = spawn('/bin/sh', ['-c', GUARD], {
    // As arguments, the commands would make a `pkill -f` among them hit the shell too.
    env: { ...process.env, TRELLIS_DO: quoted(first), TRELLIS_UNDO: quoted(second) },
    cwd,
    detached: true,
    stdio: ['pipe', 'pipe', output],
  })
  closeSync(output)
  // Either error ends its output, which is reported below.
  guard.on('error', () => {}).stdin!.on('error', () => {})
  const lines = createInterface(guard.stdout!)[Symbol.asyncIterator]()

  async function ended({ name }: NamedCommand, onTimeout: () => void): Promise<void> {
    const line = lines.next()
    const over = new AbortController()
    const next = await Promise.race([line, pause(COMMAND_WITHIN_MS, over.signal)]).finally(() => over.abort())
    const command = `the command \`${name}\``
    if (!next) {
      onTimeout()
      throw new Error(`${command} did not end within ${span(COMMAND_WITHIN_MS)}`)
    }
    if (next.done) throw new Error(`the shell of ${command} has ended, or could not be started in ${cwd}`)
    if (next.value === '0') return
    throw new Error(`${command} ${endText(Number(next.value), null, tailLog(log, SHOWN_LINES, logStart).join('\n'))}`)
  }

  const done = lines.next().then(({ value: pid }) => ended(first, () => process.kill(Number(pid), 'SIGKILL')))
  return {
    done,
    async undo() {
      await done.catch(() => {})
      guard.stdin!.end()
      // A command that stays in the foreground may be the node itself, so it is left running.
      await ended(second, () => {
        guard.stdout!.destroy()
        guard.unref()
      })
    },
  }
}
