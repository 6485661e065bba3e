// Finds programs, and runs command lines for `sh`. A line is printed in the same form in which it is run.
import { spawn } from 'node:child_process'
import { accessSync, constants, statSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { UsageError } from './errors.ts'

/** The error of a failed command quotes this many lines. */
const QUOTED_LINES = 5
/** Stack frames are skipped, because they would push the error's message out of the quoted lines. */
const stackFrame = /^\s+at \S/

/** Returns the path of the named program in PATH, or undefined. */
export const findInPath = (program: string, env: NodeJS.ProcessEnv): string | undefined =>
  (env.PATH ?? '')
    .split(delimiter)
    .map(folder => join(folder, program))
    .find(isExecutable)

export const isInPath = (program: string, env: NodeJS.ProcessEnv): boolean => findInPath(program, env) !== undefined

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return statSync(path).isFile()
  } catch {
    return false
  }
}

export interface ShellOptions {
  readonly env: NodeJS.ProcessEnv
  readonly cwd?: string
  readonly signal: AbortSignal
  /** This is called with each line of stderr. */
  readonly onLine: (line: string) => void
}

/** Runs the line and returns its stdout. @throws UsageError with the last lines of stderr if the command fails */
export async function runShellLine(line: string, { env, cwd, signal, onLine }: ShellOptions): Promise<string> {
  signal.throwIfAborted()
  const child = spawn('sh', ['-c', line], { env, cwd, stdio: ['inherit', 'pipe', 'pipe'] })
  const stop = () => child.kill()
  signal.addEventListener('abort', stop)
  const errors: string[] = []
  createInterface(child.stderr).on('line', text => {
    if (text.trim() === '' || stackFrame.test(text)) return
    errors.push(text)
    if (errors.length > QUOTED_LINES) errors.shift()
    onLine(text)
  })
  let output = ''
  child.stdout.setEncoding('utf8').on('data', text => {
    output += text
  })
  try {
    const code = await new Promise<number | null>((resolve, reject) => child.on('error', reject).on('close', resolve))
    signal.throwIfAborted()
    if (code === 0) return output
    throw new UsageError(`\`${line}\` failed: ${errors.join('\n') || `exit code ${code}`}`, 'fix that and run it again')
  } finally {
    signal.removeEventListener('abort', stop)
  }
}
