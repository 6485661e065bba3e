// Runs a command of the user, and later the one that undoes it, even if this process is killed in between.
import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process'
import { closeSync, fstatSync, openSync } from 'node:fs'
import { endText } from '../../foundation/process/process-end.ts'
import { RunningCommand } from '../../foundation/process/running-command.ts'
import { span } from '../../foundation/text/format.ts'
import { boundLog, tailLog } from '../state/log-file.ts'

/** `docker stop` and systemd wait for up to 90 s. */
const COMMAND_WITHIN_MS = 120_000
const SHOWN_LINES = 5

/** As an argument, the command would make a `pkill -f` hit these shells too. So they get it in a variable. */
const PROLOGUE = `trap : HUP INT TERM PIPE; set -- "$TRELLIS_COMMAND"; unset TRELLIS_COMMAND`
/** The second command begins when its input ends, which the kernel also brings about when this process dies. */
const UNDO = `${PROLOGUE}; read -r _; eval "exec $1" </dev/null`
/** The shell of the first command keeps that input open as descriptor 3, so the two never overlap. */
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

/** Starts the first command in the folder `cwd`. The output of both is appended to the file `log`, because a node that they start may keep writing. */
export function runUndoable(first: NamedCommand, second: NamedCommand, cwd: string, log: string): Undoable {
  boundLog(log)
  // The testnet's folder may be deleted before the second command, so the file is opened now.
  const output = openSync(log, 'a', 0o600)
  const logStart = fstatSync(output).size
  // In a session of its own, so that no signal for this process reaches it.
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
  // What a command leaves may be the node itself, and so may a second command that stays in the foreground.
  const undoing = new RunningCommand(guard, { timeoutMs, kill: () => guard.unref() })
  // Nothing could undo the first command, so it does not run, and the fault fails with the reason.
  if (!child) return { done: succeed(undoing, second), undo: async () => {} }
  const doing = new RunningCommand(child, { timeoutMs, keepsDaemons: true })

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
