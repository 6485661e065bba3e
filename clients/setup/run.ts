// Runs the *setup* of a testnet in a temporary folder: a preset's recipe and the commands of `exec.setup`, which make
// the files that all nodes share, such as a genesis.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { USUAL_COMMAND_TIMEOUT_MS } from '../../api/client/exec.ts'
import { fill } from '../../api/client/placeholders.ts'
import type { ClientConfig, SetupSteps, SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { endText } from '../../foundation/process/process-end.ts'
import { type CommandChild, RunningCommand } from '../../foundation/process/running-command.ts'
import { required } from '../../foundation/required.ts'
import { Redactor, redactError } from '../../foundation/secrets/redaction.ts'
import { secretsOfFile } from '../../foundation/secrets/secret-values.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { recipes } from '../families/recipes.ts'
import { pack, type SetupArchive } from './archive.ts'
import { SetupError, SetupTimeout } from './error.ts'
import { withCheckedIdentities } from './identities.ts'
import type { RecipeParts } from './recipe.ts'

/** A recipe may read a whole genesis from either output. */
const MAX_CHARS = { stdout: 2 * 1_024 * 1_024, stderr: 2 * 1_024 * 1_024 }
const MAX_SHOWN_CHARS = 120

export interface SetupOptions extends Pick<ClientConfig, 'commandTimeoutMs'> {
  /** Changes of the environment. */
  readonly env: NodeJS.ProcessEnv
  readonly nodes: SidecarConfig['nodes']
  /** The temporary folder is made in this folder. */
  readonly below: string
  readonly signal?: AbortSignal | undefined
  /** Starts a command where its program is, as in a pod. `env` changes the environment there. */
  readonly spawn?: (
    command: readonly string[],
    options: { cwd: string; env: NodeJS.ProcessEnv; hasInput: true; detached: true },
  ) => CommandChild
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
      runStep(command, stdin, folder, options.commandTimeoutMs ?? withinMs, options)
    if (recipe) {
      const load = required(recipes[recipe.name], 'the recipe', recipe.name)
      const setUp = await load()
      await setUp({ ...recipe, folder, run })
    }
    for (const command of commands) await run(fill(command, values))
    return withCheckedIdentities(pack(folder), options.nodes)
  } catch (error) {
    // The error quotes a command, which may have printed a key that it has made.
    const redactor = new Redactor(secretsBelow(join(scratch, 'home')))
    throw redactError(error, text => redactor.text(text))
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}

function secretsBelow(folder: string): string[] {
  try {
    return pack(folder).flatMap(({ path, content = '' }) => secretsOfFile(path, Buffer.from(content, 'base64')))
  } catch {
    // The folder is gone, or has too much in it.
    return []
  }
}

/** Runs one command, and returns its output. @throws SetupError if it cannot start, fails or takes too long */
async function runStep(
  [program = '', ...args]: readonly string[],
  stdin: string | undefined,
  cwd: string,
  withinMs: number,
  { env, signal, spawn = thisProcess.spawn }: SetupOptions,
): ReturnType<RecipeParts['run']> {
  const line = [basename(program), ...args].join(' ')
  const name = `the setup command \`${line.length > MAX_SHOWN_CHARS ? `${line.slice(0, MAX_SHOWN_CHARS)}...` : line}\``
  signal?.throwIfAborted()
  // The command gets its own process group, so that what it starts ends with it.
  const child: CommandChild = spawn([program, ...args], { cwd, env, hasInput: true, detached: true })
  const command = new RunningCommand(child, { timeoutMs: withinMs, signal, maxChars: MAX_CHARS })
  const { exit, stdout, stderr } = await command.finish(stdin).catch((error: Error) => {
    throw new SetupError(`${name} cannot be started: ${error.message}`)
  })
  signal?.throwIfAborted()
  const fix = 'raise `client.exec.startTimeout` if it needs more'
  if (!exit) throw new SetupTimeout(`${name} did not end within ${withinMs / 1_000} s`, fix)
  if (exit.code !== 0) throw new SetupError(`${name} ${endText(exit.code, exit.signal, stderr.trim() || stdout)}`)
  return { stdout, stderr }
}
