// Connects to a cluster. It chooses the kubeconfig, the context and the namespace by the same rules as kubectl.
import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join } from 'node:path'
import { KubeConfig } from '@kubernetes/client-node/dist/config.js'
import { nearestOf } from '../../api/parsing/explain.ts'
import { type CommandTag, commandTag, inBackticks } from '../../foundation/text/command-line.ts'
import { Api } from '../../operator/runtime/api.ts'
import { Transport } from '../../operator/runtime/transport.ts'
import { UsageError } from '../errors.ts'
import { PROGRAM } from '../program-names.ts'

const USER_AGENT = 'trellis-cli'
const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount'

export interface ClusterChoice {
  /** This is a context of the kubeconfig. The default is the current context. */
  readonly context?: string | undefined
  /** The default is the namespace of the context, or `default`. */
  readonly namespace?: string | undefined
  /** This is the path of the kubeconfig. The default is KUBECONFIG, or else ~/.kube/config. */
  readonly kubeconfig?: string | undefined
}

export interface Cluster {
  readonly context: string
  readonly namespace: string
  readonly config: KubeConfig
  /** This client reads and writes Kubernetes objects. */
  readonly api: Api
  /** This client sends all other requests, such as those for logs and for the operator's read API. */
  readonly transport: Transport
  /** This is a phrase for messages, such as `in namespace default of context kind`. */
  readonly place: string
  /** These options make another command of Trellis select the same cluster and namespace. */
  readonly flags: readonly string[]
  /** Returns a command for a sentence, with those options: `trellis status small --context kind`. */
  readonly suggest: CommandTag
  /** Returns a command of kubectl with the options that select this cluster, but no namespace. */
  readonly kubectl: CommandTag
  /**
   * Returns this cluster with the namespace that the document names, if any. @throws UsageError if `-n` names another
   */
  withNamespaceOf(document: { readonly metadata: { readonly namespace?: string | undefined } }): Cluster
  close(): void
}

/** Creates the clients for the chosen cluster. `program` is the name by which Trellis was called. @throws UsageError */
export function connect(choice: ClusterChoice, program: string, env: NodeJS.ProcessEnv): Cluster {
  const { config, inPod } = load(choice, env)
  if (choice.context !== undefined) selectContext(config, choice.context)
  const context = config.getCurrentContext()
  const found = config.getContextObject(context)
  if (!found)
    throw new UsageError(
      context ? `the kubeconfig's current context ${context} does not exist` : 'the kubeconfig has no current context',
      `name one with --context: ${contextNames(config)}`,
    )
  const namespace = choice.namespace ?? found.namespace ?? (inPod ? ownNamespace() : undefined) ?? 'default'
  if (!/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(namespace))
    throw new UsageError(
      `-n ${JSON.stringify(namespace)} is not a valid namespace name`,
      'use at most 63 lowercase letters, digits and dashes',
    )
  let api: Api
  let transport: Transport
  try {
    api = new Api(config, { userAgent: USER_AGENT })
    transport = new Transport(config, USER_AGENT)
  } catch (error) {
    throw new UsageError((error as Error).message, 'fix the kubeconfig')
  }
  const inNamespace = (namespace: string, flags: readonly string[]): Cluster => ({
    context,
    namespace,
    config,
    api,
    transport,
    place: `in namespace ${namespace} of context ${context}`,
    flags,
    suggest: inBackticks(commandTag(program, flags)),
    kubectl: commandTag('kubectl', flagsOf({ ...choice, namespace: undefined }, 'kubectl')),
    withNamespaceOf: ({ metadata: { namespace: written = namespace } }) => {
      if (written === namespace) return inNamespace(namespace, flags)
      if (choice.namespace !== undefined)
        throw new UsageError(
          `the file has \`metadata.namespace: ${written}\`, and -n names ${namespace}`,
          'remove one of them',
        )
      return inNamespace(written, flagsOf({ ...choice, namespace: written }, program))
    },
    close: () => {
      api.close()
      transport.close()
    },
  })
  return inNamespace(namespace, flagsOf(choice, program))
}

/** Returns the options that a suggested command needs to select the same cluster. */
function flagsOf({ context, namespace, kubeconfig }: ClusterChoice, program: string): string[] {
  const flags = [
    ...(context === undefined ? [] : ['--context', context]),
    ...(namespace === undefined ? [] : ['-n', namespace]),
    ...(kubeconfig === undefined ? [] : ['--kubeconfig', kubeconfig]),
  ]
  return flags.length === 0 && program === PROGRAM ? ['--context'] : flags
}

/** Loads the kubeconfig, or the service account of this pod if there is none. @throws UsageError */
function load({ kubeconfig }: ClusterChoice, env: NodeJS.ProcessEnv): { config: KubeConfig; inPod: boolean } {
  const config = new KubeConfig()
  const named = kubeconfig !== undefined ? [kubeconfig] : (env.KUBECONFIG?.split(delimiter).filter(Boolean) ?? [])
  const usual = join(env.HOME ?? homedir(), '.kube', 'config')
  // As with kubectl, a file in KUBECONFIG may be missing, but the file of --kubeconfig must exist.
  const files = (named.length > 0 ? named : [usual]).filter(file => kubeconfig !== undefined || existsSync(file))
  if (files.length === 0 && existsSync(join(SERVICE_ACCOUNT, 'token'))) {
    config.loadFromCluster()
    return { config, inPod: true }
  }
  if (files.length === 0)
    throw new UsageError(
      `there is no kubeconfig: ${named.length > 0 ? `KUBECONFIG names ${named.join(', ')}` : `${usual} does not exist`}`,
      'name one with --kubeconfig FILE',
    )
  for (const [index, file] of files.entries()) {
    try {
      const next = index === 0 ? config : new KubeConfig()
      next.loadFromFile(file)
      if (index > 0) mergeInto(config, next)
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      if (code === 'ENOENT') throw new UsageError(`${file} does not exist`, 'check the path after --kubeconfig')
      throw new UsageError(`${file} is not a kubeconfig: ${message}`, 'name another one with --kubeconfig FILE')
    }
  }
  return { config, inPod: false }
}

/** Adds a later file to the kubeconfig. As with kubectl, the first file that sets a name or the current context wins. */
function mergeInto(config: KubeConfig, later: KubeConfig): void {
  for (const cluster of later.clusters) if (!config.getCluster(cluster.name)) config.addCluster(cluster)
  for (const user of later.users) if (!config.getUser(user.name)) config.addUser(user)
  for (const context of later.contexts) if (!config.getContextObject(context.name)) config.addContext(context)
  config.currentContext ||= later.currentContext
}

function selectContext(config: KubeConfig, name: string): void {
  const names = config.getContexts().map(context => context.name)
  if (names.includes(name)) {
    config.setCurrentContext(name)
    return
  }
  const nearest = nearestOf(name, names)
  const fix = nearest ? `did you mean ${nearest}?` : `choose one of ${contextNames(config)}`
  throw new UsageError(
    `the kubeconfig has no context ${name}`,
    `${fix} Write the name of a testnet before --context, or after --`,
  )
}

const contextNames = (config: KubeConfig): string =>
  config
    .getContexts()
    .slice(0, 12)
    .map(({ name }) => name)
    .join(', ') || 'none'

function ownNamespace(): string | undefined {
  try {
    return readFileSync(join(SERVICE_ACCOUNT, 'namespace'), 'utf8').trim()
  } catch {
    return undefined
  }
}
