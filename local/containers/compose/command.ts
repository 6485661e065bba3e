// Runs the user's installation of Docker Compose. Trellis never interprets Compose files itself.

import { execFile } from 'node:child_process'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { required } from '../../../foundation/required.ts'
import { LocalError } from '../../errors.ts'
import { dropUnneeded } from './dropped.ts'
import { withHooksAsServices } from './hooks.ts'
import { type ComposeModel, parseComposeModel, printComposeModel } from './model.ts'

const PROGRAMS = [['docker', 'compose'], ['docker-compose']]
const MAX_OUTPUT_BYTES = 64 << 20
/** An error message quotes at most this many lines of a program's output. */
export const SHOWN_LINES = 12

export const OUTSIDE_ADVICE = 'a service that needs the internet needs `spec.compose.connectOutside: true`'

/** `spec.compose` with absolute paths. */
export interface ComposeFiles {
  readonly files: readonly string[]
  readonly profiles?: readonly string[] | undefined
  readonly envFiles?: readonly string[] | undefined
  readonly connectOutside?: boolean | undefined
}

export interface ComposeProject {
  readonly model: ComposeModel
  /** Describes, for the user, each setting that the copy will lack (dropped.ts). */
  readonly dropped: readonly string[]
  /** Runs a command on this project, or on a derived one, against the engine that `env` names. @throws LocalError */
  run(args: readonly string[], options: RunTerms & { readonly derived?: ComposeModel }): Promise<unknown>
}

interface RunTerms {
  readonly env?: NodeJS.ProcessEnv
  readonly signal?: AbortSignal | undefined
}

/**
 * Reads a project with `compose config`, which needs no engine.
 * @throws LocalError if Compose is missing or refuses the files.
 */
export async function readComposeProject(
  { files, profiles = [], envFiles = [] }: ComposeFiles,
  env: NodeJS.ProcessEnv,
): Promise<ComposeProject> {
  const projectFolder = dirname(required(files[0], 'the first Compose file'))
  const each = (flag: string, values: readonly string[]) => values.flatMap(value => [flag, value])
  const common = ['--ansi', 'never', '--project-directory', projectFolder, ...each('--env-file', envFiles)]
  const original = [...each('--file', files), ...each('--profile', profiles)]
  let found = 'Compose is not installed'
  for (const program of PROGRAMS) {
    const run = (args: readonly string[], { derived, ...terms }: Parameters<ComposeProject['run']>[1] = {}) => {
      const source = derived ? ['--file', '-', '--project-name', derived.name] : original
      // Compose files often use `${PWD}` for their own folder, because people run Compose there.
      const all = { ...terms, env: { ...env, ...terms.env, PWD: projectFolder } }
      return outputOf([...program, ...common, ...source, ...args], all, derived).catch(error => {
        terms.signal?.throwIfAborted()
        const lines = `${error.stderr || error.message}`.trim().split('\n').slice(-SHOWN_LINES)
        const message = `\`${program.join(' ')} ${args[0]}\` failed for ${files[0]}: ${required(lines.pop(), 'the last line of the error').trim()}`
        throw new LocalError('refused', message, 'correct the project, so that Compose alone can start it', lines)
      })
    }
    try {
      const written = parseComposeModel(await run(['config', '--format', 'json']))
      return { ...dropUnneeded(withHooksAsServices(written)), run }
    } catch (error) {
      const version = (await outputOf([...program, 'version', '--short'], { env }).catch(() => '')).trim()
      if (/^v?1\./.test(version)) found = `${program.join(' ')} has the version ${version}`
      else if (version) throw error
    }
  }
  const fix = 'install it, so that `docker compose` or `docker-compose` runs; it also works with Podman'
  throw new LocalError('refused', `${files[0]} needs Docker Compose 2 or later, but ${found}`, fix)
}

/**
 * Runs a command and returns its output. If this process is killed, Compose ends by SIGPIPE when it reports its next
 * step.
 */
async function outputOf([program, ...args]: readonly string[], terms: RunTerms, input?: ComposeModel): Promise<string> {
  const ran = promisify(execFile)(required(program, 'the program of Compose'), args, {
    ...terms,
    maxBuffer: MAX_OUTPUT_BYTES,
    killSignal: 'SIGKILL',
  })
  ran.child.stdin?.on('error', () => {}).end(input && printComposeModel(input))
  return (await ran).stdout
}
