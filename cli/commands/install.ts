// Defines `trellis install` and `trellis uninstall`, which add the operator to a cluster and remove it. Testnets keep
// running without the operator.

import { join } from 'node:path'
import { type Command, Option } from 'commander'
import { packageFolder } from '../../foundation/package-folder.ts'
import { required } from '../../foundation/required.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import { UsageError } from '../../sdk/errors.ts'
import { helmLine, INSTALL_NAMESPACE, RELEASE } from '../../sdk/install/helm.ts'
import type { InstallOptions, InstallOutput } from '../../sdk/install/install-operator.ts'
import { isInPath, runShellLine } from '../../sdk/shell-line.ts'
import { shownPath } from '../../sdk/shown-path.ts'
import { interruptible } from '../interruptible.ts'
import { withProgramName } from '../program-name.ts'
import type { ProgressDisplay } from '../progress.ts'
import type { Terminal } from '../terminal.ts'
import { parseSeconds } from './numbers.ts'
import { addPlaceOptions, clusterOf, type PlaceOptions } from './place.ts'
import { version } from './version.ts'

export function addInstall(program: Command, terminal: Terminal): void {
  addPlaceOptions(
    program
      .command('install')
      .summary('install or upgrade the operator in a cluster')
      .description(
        `Installs or upgrades the operator in a cluster: that of the current context, in namespace ${INSTALL_NAMESPACE}, unless you choose another. It first loads the images into kind, minikube, k3d, or k3s or containerd on this machine. For other clusters use --registry or --load-with. With a package from npm, the cluster pulls the published images instead. Needs Helm 3.14 or newer.`,
      ),
  )
    .option('--registry <host/path>', 'push the images there, and let the cluster pull them')
    .addOption(
      new Option('--load-with <command>', 'load each image with this command, followed by the path of its archive').env(
        'TRELLIS_LOAD_WITH',
      ),
    )
    .option('--images <folder>', 'use the image archives of a release in this folder')
    .option('--no-images', 'load and push nothing, because the cluster has the images or can pull them')
    .option(
      '--agents',
      'also run a privileged net agent on each machine, for UDP and real packets; later installs keep that',
    )
    .option('--no-agents', 'remove the net agents, after aborting the experiments that use them')
    .option('--values <file>', 'values for the chart, in addition to those of the last install')
    .option('--timeout <duration>', 'how long to wait for the operator', parseSeconds)
    .option('--dry-run', 'print the commands instead of running them')
    .action((options: InstallOptions) => install(options, terminal))
}

export function addUninstall(program: Command, terminal: Terminal): void {
  addPlaceOptions(
    program
      .command('uninstall')
      .summary('remove the operator from a cluster')
      .description(
        'Removes the operator from a cluster. It first aborts the running experiments, and leaves no rule in any pod. Testnets stay, and their nodes keep running.',
      ),
  ).action((options: PlaceOptions) => uninstall(options, terminal))
}

const outputOf = (terminal: Terminal, progress: ProgressDisplay): InstallOutput => ({
  print(line) {
    progress.clear()
    terminal.out(line)
  },
  // Without a terminal this line cannot be erased, so it would appear twice: now, and when the step is done.
  begin: text => terminal.live && progress.update(text),
  update: text => progress.update(text),
  done: text => progress.line(text),
})

async function install(options: InstallOptions, terminal: Terminal): Promise<void> {
  const { installOperator } = await import('../../sdk/install/install-operator.ts')
  await withHelm(options, terminal, async (cluster, progress, signal) => {
    const output = outputOf(terminal, progress)
    await installOperator(cluster, options, { env: terminal.env, version: version() }, output, signal)
    progress.clear()
    if (options.dryRun) return
    const example = shownPath(join(packageFolder(), 'examples/quickstart.yaml'))
    const next = withProgramName(cluster.suggest`up ${example}`, terminal.env)
    terminal.out(`the operator is ready; start a testnet with ${next}`)
  })
}

async function uninstall(options: PlaceOptions, terminal: Terminal): Promise<void> {
  const { remainingTestnets } = await import('../../sdk/install/remaining.ts')
  const { removeAfterFaults } = await import('../../sdk/install/end-faults.ts')
  const { namespace = INSTALL_NAMESPACE } = options
  await withHelm(options, terminal, async (cluster, progress, signal) => {
    progress.update('removing the operator')
    const line = helmLine(options, ['uninstall', RELEASE, '--wait'])
    const output = outputOf(terminal, progress)
    const remove = () => runShellLine(line, { env: terminal.env, signal, onLine: output.update })
    try {
      await removeAfterFaults(cluster, { namespace, isOnlyAgents: false, remove }, output, signal)
    } catch (error) {
      if (!(error instanceof UsageError && error.message.includes('release: not found'))) throw error
      progress.clear()
      return terminal.out(`there is no release ${RELEASE} in namespace ${namespace}; -n chooses another namespace`)
    }
    const remaining = await remainingTestnets(cluster, signal)
    progress.clear()
    terminal.out(`the operator is removed; ${remaining}`)
    terminal.out("the runners' roles, the volume of results, the Lease and the ConfigMaps trellis--results stay")
  })
}

/** Checks that Helm is installed, connects to the cluster, calls `use`, and closes the connection. */
async function withHelm(
  { context = true, kubeconfig, dryRun = false }: PlaceOptions & { readonly dryRun?: boolean },
  terminal: Terminal,
  use: (cluster: Cluster, progress: ProgressDisplay, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  if (!dryRun && !isInPath('helm', terminal.env))
    throw new UsageError('helm is not in PATH', 'install Helm 3.14 or newer: https://helm.sh/docs/intro/install')
  // The option --namespace is not passed on, because here it names the operator's namespace and not that of testnets.
  const cluster = required(
    await clusterOf({ context, ...(kubeconfig !== undefined && { kubeconfig }) }, terminal),
    'the cluster',
  )
  await interruptible(terminal, (progress, stop) => use(cluster, progress, stop)).finally(() => cluster.close())
}
