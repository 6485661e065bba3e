// Runs the setup of a testnet in a temporary folder.
import { spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { USUAL_COMMAND_TIMEOUT_MS } from '../../api/exec.ts'
import { fill } from '../../api/placeholders.ts'
import type { ClientConfig, SetupSteps } from '../../api/sidecar-config.ts'
import { endText } from '../../foundation/process-end.ts'
import { sendSignal } from '../../foundation/signals.ts'
import { pack, type SetupArchive } from './archive.ts'
import { SetupError } from './error.ts'
import type { RecipeParts } from './recipe.ts'
import { recipes } from './recipes.ts'

/** The end of each output that is kept. */
const MAX_OUTPUT_CHARS = 1_048_576
const MAX_SHOWN_CHARS = 120

export interface SetupOptions extends Pick<ClientConfig, 'env' | 'commandTimeoutMs'> {
  /** Where the temporary folder is made. */
  readonly below: string
  readonly signal?: AbortSignal | undefined
}

/** Resolves with the files that the steps made. Leaves no folder and no process. @throws SetupError */
export async function runSetup({ recipe, commands, inputs }: SetupSteps, options: SetupOptions): Promise<SetupArchive> {
  const scratch = mkdtempSync(join(options.below, 'setup-'))
  try {
    const folder = join(scratch, 'home')
    mkdirSync(folder)
    const values: Record<string, string> = { home: folder }
    for (const [name, text] of Object.entries(inputs)) {
      values[name] = join(scratch, `${name}.json`)
      writeFileSync(values[name], text)
    }
    const run: RecipeParts['run'] = (command, stdin, withinMs = USUAL_COMMAND_TIMEOUT_MS) =>
      runCommand(command, stdin, folder, options.commandTimeoutMs ?? withinMs, options)
    if (recipe) await (await recipes[recipe.name]!())({ folder, program: recipe.program, input: recipe.input, run })
    for (const command of commands) await run(fill(command, values))
    return pack(folder)
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}

function runCommand(
  [program = '', ...args]: readonly string[],
  stdin: string | undefined,
  cwd: string,
  withinMs: number,
  { env, signal }: SetupOptions,
): ReturnType<RecipeParts['run']> {
  const line = [basename(program), ...args].join(' ')
  const name = `the setup command \`${line.length > MAX_SHOWN_CHARS ? `${line.slice(0, MAX_SHOWN_CHARS)}...` : line}\``
  signal?.throwIfAborted()
  // In a process group of its own, so that what it starts ends with it.
  const child = spawn(program, args, { cwd, env: { ...process.env, ...env }, detached: true })
  const endGroup = (): void => void (child.pid !== undefined && sendSignal(-child.pid, 'SIGKILL'))
  const printed = { stdout: '', stderr: '' }
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].setEncoding('utf8').on('data', text => {
      printed[stream] = (printed[stream] + text).slice(-MAX_OUTPUT_CHARS)
    })
  child.stdin.on('error', () => {}).end(stdin)
  const { promise, resolve, reject } = Promise.withResolvers<typeof printed>()
  const timer = setTimeout(() => {
    const fix = 'raise `client.exec.startTimeout` if it needs more'
    reject(new SetupError(`${name} did not end within ${withinMs / 1_000} s`, fix))
  }, withinMs)
  const onAbort = (): void => reject(signal!.reason)
  signal?.addEventListener('abort', onAbort)
  child.once('error', error => reject(new SetupError(`${name} cannot be started: ${error.message}`)))
  child.once('exit', endGroup)
  child.once('close', (code, by) => {
    if (code === 0) resolve(printed)
    else reject(new SetupError(`${name} ${endText(code, by, printed.stderr.trim() || printed.stdout)}`))
  })
  return promise.finally(() => {
    clearTimeout(timer)
    signal?.removeEventListener('abort', onAbort)
    endGroup()
    for (const stream of child.stdio) stream?.destroy()
  })
}
