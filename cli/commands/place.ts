// Chooses the place in which a command works: this machine, or a cluster. The options select a cluster, and so does
// calling the program as `kubectl trellis`.
import type { Command } from 'commander'
import { listed } from '../../foundation/text/listed.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import type { Driver } from '../../sdk/driver.ts'
import { UsageError } from '../../sdk/errors.ts'
import { localDriver } from '../../sdk/local/driver.ts'
import { PLUGIN } from '../../sdk/program-names.ts'
import { interruptible } from '../interruptible.ts'
import type { Terminal } from '../terminal.ts'

export interface PlaceOptions {
  /** This is a kubeconfig context. A bare `--context` gives true, which means the current context. */
  readonly context?: string | true
  readonly namespace?: string
  readonly kubeconfig?: string
}

/** Adds the flags that name a cluster. */
export const addPlaceOptions = (command: Command): Command =>
  command
    .option('--context [name]', 'use the cluster of this kubeconfig context, or of the current one')
    .option('-n, --namespace <name>', 'use this namespace of the cluster')
    .option('--kubeconfig <file>', 'use this file instead of KUBECONFIG or ~/.kube/config')

/** Tells whether the flags, or the name of the program, select a cluster. */
export const namesCluster = ({ context, namespace, kubeconfig }: PlaceOptions, { program }: Terminal): boolean =>
  context !== undefined || namespace !== undefined || kubeconfig !== undefined || program === PLUGIN

/** Connects to the cluster that the flags select. Returns undefined for this machine. @throws UsageError */
export async function clusterOf(options: PlaceOptions, terminal: Terminal): Promise<Cluster | undefined> {
  const { context, namespace, kubeconfig } = options
  if (!namesCluster(options, terminal)) return undefined
  // The code for clusters is loaded only when needed, because it doubles the start time.
  const { connect } = await import('../../sdk/cluster/connect.ts')
  return connect(
    { context: context === true ? undefined : context, namespace, kubeconfig },
    terminal.program,
    terminal.env,
  )
}

/** Returns the driver of the cluster, or of this machine. Closing it closes the cluster. */
export const driverOf = async (
  cluster: Cluster | undefined,
  { env }: Terminal,
  allNamespaces?: boolean,
): Promise<Driver> =>
  cluster
    ? (await import('../../sdk/cluster/driver.ts')).clusterDriver(cluster, { allNamespaces, env })
    : localDriver(env)

/**
 * Resolves the arguments [TESTNET] [NODE]. The user may leave out the testnet if only one testnet has that node.
 * @throws UsageError if several testnets have the node
 */
export async function resolveNodeArguments(driver: Driver, first: string | undefined, second: string | undefined) {
  const asTyped = { testnet: first, node: second }
  if (first === undefined || second !== undefined) return asTyped
  if (await driver.choose(first).catch(() => undefined)) return asTyped
  const hasNode = async (testnet: string | undefined): Promise<boolean> =>
    (await driver.nodes(testnet).catch(() => undefined))?.value.some(({ name }) => name === first) === true
  if (await hasNode(undefined)) return { testnet: undefined, node: first }
  const owners: string[] = []
  for (const { name } of (await driver.reports(undefined).catch(() => undefined))?.value ?? [])
    if (await hasNode(name)) owners.push(name)
  if (owners.length > 1)
    throw new UsageError(
      `the testnets ${listed(owners)} each have a node ${first}`,
      `name one before it: \`${owners[0]} ${first}\``,
    )
  return owners.length === 1 ? { testnet: owners[0], node: first } : asTyped
}

/** Calls `use` with the driver that the flags select, and then closes the driver. */
export async function withDriver<T>(
  options: PlaceOptions & { readonly allNamespaces?: boolean },
  terminal: Terminal,
  use: (driver: Driver, cluster: Cluster | undefined) => Promise<T>,
): Promise<T> {
  const { allNamespaces } = options
  const cluster = await clusterOf(options, terminal)
  if (!cluster && allNamespaces)
    throw new UsageError('--all-namespaces works only in a cluster', 'add --context, or leave it out')
  const driver = await driverOf(cluster, terminal, allNamespaces)
  try {
    return await use(driver, cluster)
  } finally {
    driver.close()
  }
}

/** Works like `withDriver`, for a call that takes a while. It shows the progress, and Ctrl-C aborts the signal. */
export const callDriver = <T>(
  options: PlaceOptions,
  terminal: Terminal,
  call: (driver: Driver, onProgress: (text: string) => void, stop: AbortSignal, cluster?: Cluster) => Promise<T>,
): Promise<T> =>
  interruptible(terminal, (progress, stop) =>
    withDriver(options, terminal, (driver, cluster) => call(driver, text => progress.update(text), stop, cluster)),
  )
