// Runs a command of the user, and later the command that undoes it, even if this process is killed in between. Each
// command has a shell, and the shell of the second one waits until its standard input is closed.
import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process'
import { closeSync, fstatSync, openSync } from 'node:fs'
import { endText } from '../../foundation/process/process-end.ts'
import { RunningCommand } from '../../foundation/process/running-command.ts'
import { span } from '../../foundation/text/format.ts'
import { boundLog, tailLog } from '../state/log-file.ts'

/** The time limit of a command. It is long, because `docker stop` and systemd wait for up to 90 s. */
const COMMAND_WITHIN_MS = 120_000
const SHOWN_LINES = 5

/** The shells get the command in a variable. If it were an argument, a `pkill -f` in it would hit the shells too. */
const PROLOGUE = `trap : HUP INT TERM PIPE; set -- "$TRELLIS_COMMAND"; unset TRELLIS_COMMAND`
/** The second command begins when its input is closed. The kernel also closes it when this process dies. */
const UNDO = `${PROLOGUE}; read -r _; eval "exec $1" </dev/null`
/** The shell of the first command keeps that input open as descriptor 3, so the two commands never overlap. */
const DO = `${PROLOGUE}; (eval "exec $1") 3>&-; exit $?`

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

/**
 * Starts the first command in the folder `cwd`. Both commands append their output to the file `log`, because a node
 * that they start may keep writing.
 */
export function runUndoable(first: NamedCommand, second: NamedCommand, cwd: string, log: string): Undoable {
  boundLog(log)
  // The testnet's folder may be deleted before the second command, so the file is opened now.
  const output = openSync(log, 'a', 0o600)
  const logStart = fstatSync(output).size
  // Each shell gets its own session, so that signals for this process do not reach it.
  const start = (script: string, command: NamedCommand, stdio: StdioOptions): ChildProcess =>
    spawn('/bin/sh', ['-c', script], {
      env: { ...process.env, TRELLIS_COMMAND: quoted(command) },
      cwd,
      detached: true,
      stdio,
    })
  const guard = start(UNDO, second, ['pipe', output, output])
  const child = guard.pid === undefined ? undefined : start(DO, first, ['ignore', output, output, guard.stdin])
  closeSync(output)
  const timeoutMs = COMMAND_WITHIN_MS
  // The second command is never killed. It may have started the node, or may stay in the foreground as the node.
  const undoing = new RunningCommand(guard, { timeoutMs, kill: () => guard.unref() })
  // Without the second shell nothing could undo the first command. So it does not run, and the fault fails.
  if (!child) return { done: succeed(undoing, second), undo: async () => {} }
  const doing = new RunningCommand(child, { timeoutMs, keepsDaemons: true })

  /** Waits for the command. Throws an Error that quotes its output unless it exits with 0 in time. */
  async function succeed(running: RunningCommand, { name }: NamedCommand): Promise<void> {
    const command = `the command \`${name}\``
    const { exit } = await running.finish().catch((error: Error) => {
      throw new Error(`${command} could not be started in ${cwd}: ${error.message}`)
    })
    if (!exit) throw new Error(`${command} did not end within ${span(timeoutMs)}`)
    if (exit.code === 0) return
    throw new Error(`${command} ${endText(exit.code, exit.signal, tailLog(log, SHOWN_LINES, logStart).join('\n'))}`)
  }

  const done = succeed(doing, first)
  return {
    done,
    async undo() {
      await done.catch(() => {})
      await succeed(undoing, second)
    },
  }
}
