// The part of `trellis init` that describes existing nodes: those of a Compose file, and those that are already
// running.
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { ATTACH_ALLOWED, ATTACH_LABEL } from '../../api/cluster/pod-members.ts'
import { commandTag } from '../../foundation/text/command-line.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import { InterruptedError, UsageError } from '../../sdk/errors.ts'
import { kindOfFile, wrongKindError } from '../../sdk/file-kind.ts'
import type { DescribedSource } from '../../sdk/init/init.ts'
import type { Asker, InitAnswers } from '../../sdk/init/questions.ts'
import type { NodeSelection, NodeSource } from '../../sdk/init/source.ts'
import { clusterOf, type PlaceOptions } from '../commands/place.ts'
import { interruptible } from '../interruptible.ts'
import type { ProgressDisplay } from '../progress.ts'
import type { Terminal } from '../terminal.ts'
import { checkText } from '../views/checks.ts'
import { askerAt } from './ask.ts'

export interface ExistingOptions extends InitAnswers, PlaceOptions {
  readonly from?: string[]
  readonly containers?: string
  readonly pods?: string
  readonly profile?: string[]
  readonly envFile?: string[]
  readonly connectOutside?: boolean
  /** `init` waits this many milliseconds for slow nodes, and then for their blocks. */
  readonly wait?: number
  readonly yes?: boolean
}

const isUrl = (word: string): boolean => /^https?:\/\//.test(word)

/** Refuses a file that is known to be something else. Compose itself reads UTF-16. @throws UsageError */
function assertComposeFile(source: string): void {
  // This message does not quote the URL, which may have credentials.
  if (/:\/\/|:[^/]*@/.test(source) && !existsSync(source))
    throw new UsageError('--from has a URL that is not http or https', 'write it like http://127.0.0.1:8545')
  const kind = kindOfFile(source)
  if (kind && kind.id !== 'compose' && kind.id !== 'utf-16') throw wrongKindError(source, kind, 'a Compose file')
}

/**
 * Examines the nodes. Returns the text for `file`, which is in `folder`, the files with its secrets, and the advice to
 * print once they are written.
 * @throws UsageError, LocalError
 */
export async function describeExisting(folder: string, file: string, options: ExistingOptions, terminal: Terminal) {
  const { from = [], pods, profile, envFile, connectOutside } = options
  for (const source of from) if (!isUrl(source)) assertComposeFile(source)
  if (from.some(isUrl) && !from.every(isUrl))
    throw new UsageError('--from has both files and URLs', 'name either Compose files or the URLs of nodes')
  if ((profile ?? envFile ?? connectOutside) && from.every(isUrl))
    throw new UsageError('--profile, --env-file and --connect-outside need a Compose file', 'name one with --from')
  if (!pods && (options.context ?? options.namespace ?? options.kubeconfig))
    throw new UsageError('a cluster has no use without --pods', 'select your pods, as in --pods app=chain')
  const { describeSource } = await import('../../sdk/init/init.ts')
  const { SECRETS_FILE, SecretPlaces } = await import('../../sdk/init/secret-places.ts')
  const absolute = (paths: string[] = []): string[] => paths.filter(path => !isUrl(path)).map(path => resolve(path))
  const places = new SecretPlaces(folder, terminal.env, { files: absolute(from), envFiles: absolute(envFile) })
  // A variable or a file that is missing is refused before anything starts.
  if (options.accountKey !== undefined) places.readAnswer(options.accountKey)
  const cluster = pods ? await clusterOf({ context: true, ...options }, terminal) : undefined
  return await interruptible(terminal, async (progress, signal) => {
    const askPerson = askerAt(process.stdin, process.stderr, signal)
    const ask: Asker = async question => {
      if (options.yes || !terminal.live || !process.stdin.isTTY) return undefined
      progress.clear()
      return await askPerson(question)
    }
    let source: NodeSource | undefined
    try {
      source = await openSource(folder, options, { cluster, env: terminal.env, progress, signal })
      const described = await describeSource(source, {
        waitMs: options.wait,
        progress,
        signal,
        answers: options,
        ask,
        places,
      })
      const steps = nextSteps(described, source.selection, file, terminal, cluster)
      const { secretsText } = places
      const warning = `${join(folder, SECRETS_FILE)} has the secrets to which ${file} refers. Do not commit it.\n`
      return {
        text: described.text,
        secretFiles: secretsText ? { [SECRETS_FILE]: secretsText } : undefined,
        advice: [...checkTables(described, terminal), ...(secretsText ? [warning] : []), ...steps].join('\n'),
      }
    } catch (error) {
      throw signal.aborted ? new InterruptedError('interrupted', 'nothing was written') : error
    } finally {
      await source?.close()
      cluster?.close()
    }
  })
}

interface OpenTerms {
  readonly cluster: Cluster | undefined
  readonly env: NodeJS.ProcessEnv
  readonly progress: ProgressDisplay
  readonly signal: AbortSignal
}

/** Opens the nodes that the options select: pods, containers, URLs, or a new copy of a Compose project. */
async function openSource(folder: string, options: ExistingOptions, terms: OpenTerms): Promise<NodeSource> {
  const { from = [], containers, pods = '', profile: profiles, envFile: envFiles, connectOutside } = options
  const { cluster, env, signal } = terms
  const progress = (line: string): void => terms.progress.line(line)
  if (cluster) return await (await import('../../sdk/init/pod-source.ts')).podSource(cluster, pods, signal)
  if (containers)
    return await (await import('../../sdk/init/container-source.ts')).containerSource(containers, env, progress)
  if (from.every(isUrl)) return (await import('../../sdk/init/source.ts')).urlSource(from)
  const { composeSource } = await import('../../sdk/init/compose-source.ts')
  const files = withOverride(from)
  progress(`starting a copy of ${files.join(', ')}, to see what its services answer`)
  return await composeSource({ files, profiles, envFiles, connectOutside }, folder, { env, signal, progress })
}

/** Adds the override file that a plain `docker compose up` would read beside a file with the default name. */
function withOverride(files: string[]): string[] {
  const [, stem] = /^(.*\bcompose)\.ya?ml$/.exec(files.length === 1 ? files.join() : '') ?? []
  const overrides = stem ? ['yaml', 'yml'].map(ending => `${stem}.override.${ending}`).filter(existsSync) : []
  return [...files, ...overrides.slice(0, 1)]
}

const checkTables = ({ chains }: DescribedSource, terminal: Terminal): string[] =>
  chains.flatMap(({ name, checks }) => [`What a run on ${name} will check:`, checkText(checks, terminal), ''])

/** Returns the lines with the commands to run next. The experiment is one that fits the largest chain. */
function nextSteps(
  { isComplete, chains: [largest] }: DescribedSource,
  { kind }: NodeSelection,
  file: string,
  { program }: Terminal,
  cluster: Cluster | undefined,
): string[] {
  const command = commandTag(program, cluster?.flags)
  const experiment = largest?.nodeCount === 1 ? 'kill-all' : 'halves'
  const commands = [
    ...(cluster ? [cluster.kubectl`label namespace ${cluster.namespace} ${ATTACH_LABEL}=${ATTACH_ALLOWED}`] : []),
    // Nodes that are known only by URL cannot take a fault until their group has commands.
    ...(kind === 'urls' || (!isComplete && !cluster) ? [command`check ${file}`] : []),
    ...(kind === 'urls' ? [] : [command`chaos run ${experiment} --on ${file}`]),
  ]
  const lead = isComplete ? 'Read the lines that are marked as guessed' : 'Complete the lines that are marked FILL IN'
  return [`${lead}, and then run:`, ...commands.map(line => `  ${line}`)]
}
