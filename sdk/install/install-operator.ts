// Carries out `trellis install`: it delivers the images, runs Helm and waits for the operator.
import { join } from 'node:path'
import { packageFolder } from '../../foundation/package-folder.ts'
import type { Cluster } from '../cluster/connect.ts'
import { UsageError } from '../errors.ts'
import { findInPath, runShellLine } from '../shell-line.ts'
import { shownPath } from '../shown-path.ts'
import { waitForAgents } from './agent-start.ts'
import { removeAfterFaults } from './end-faults.ts'
import { type HelmPlace, helmLine, INSTALL_NAMESPACE, imageValues, RELEASE } from './helm.ts'
import { candidatePrograms, chooseDelivery } from './image-delivery.ts'
import { builtImages, imageOrigin, publishedRegistry } from './image-origin.ts'
import { clusterMachines } from './machines.ts'
import { waitForOperator } from './operator-start.ts'
import { waitForResultStore } from './result-store-start.ts'

const READY_MS = 120_000

export interface InstallOptions extends HelmPlace {
  /** The images are pushed to this `HOST/PATH`. */
  readonly registry?: string
  /** This command loads an archive, whose path is appended to it. */
  readonly loadWith?: string
  /** This is a folder with archives, or false if the cluster already has the images. */
  readonly images?: string | false
  /** Whether each machine gets a net agent. If it is absent, the choice of the last install stays. */
  readonly agents?: boolean
  /** This is the path of a file with values for the chart. */
  readonly values?: string
  /** Each wait for a part of Trellis to become ready may take this many milliseconds. */
  readonly timeout?: number
  readonly dryRun?: boolean
}

export interface InstallOutput {
  /** Receives the commands of a dry run, and what happened to running experiments. */
  print(line: string): void
  /** Shows a step that begins. `done` follows with the same text. */
  begin(text: string): void
  /** Shows progress, which the next update replaces. */
  update(text: string): void
  /** Shows a step that is done. */
  done(text: string): void
}

/** Installs or upgrades the operator, and waits until it is ready. @throws UsageError, ApiError, ConnectionError */
export async function installOperator(
  cluster: Cluster,
  options: InstallOptions,
  { env, version }: { readonly env: NodeJS.ProcessEnv; readonly version: string },
  output: InstallOutput,
  signal: AbortSignal,
): Promise<void> {
  const { registry, dryRun = false, timeout: timeoutMs = READY_MS, namespace = INSTALL_NAMESPACE } = options
  const shell = (text: string) => ({ env, signal, onLine: (line: string) => output.update(`${text}: ${line}`) })
  const run = async (line: string, text: string): Promise<void> => {
    if (dryRun) return output.print(line)
    output.begin(text)
    await runShellLine(line, shell(text))
    output.done(text)
  }

  const deliver = async (folder: string | undefined): Promise<{ architecture: string }> => {
    const { machines, architectures } = await clusterMachines(cluster, signal)
    const programs = new Map<string, string>()
    for (const program of candidatePrograms) {
      const path = findInPath(program, env)
      if (path !== undefined) programs.set(program, path)
    }
    const asRoot = process.getuid?.() === 0
    const delivery = chooseDelivery({ machines, programs, asRoot, registry, loadWith: options.loadWith })
    if ('problem' in delivery) throw new UsageError(delivery.problem, delivery.fix)
    const origin = imageOrigin({ version, architectures, folder })
    if (dryRun && origin.build !== undefined) output.print(`${origin.build}  # prints the archives that follow`)
    const images = dryRun ? origin.images : await builtImages(origin, shell('building the images'))
    for (const image of Object.values(images))
      await run(delivery.commandFor(image), `${image.reference} to ${delivery.to}`)
    return origin
  }

  const hasChosen = (options.images ?? options.loadWith ?? registry) !== undefined
  const published = hasChosen ? undefined : publishedRegistry()
  const images = options.images === false || published ? undefined : await deliver(options.images)
  const values = [
    ...(options.values === undefined ? [] : ['--values', options.values]),
    ...(options.agents === undefined ? [] : ['--set', `agent.enabled=${options.agents}`]),
    ...(images || published || registry !== undefined ? imageValues(version, registry ?? published) : []),
    // These images have one architecture, and the cluster may have or get machines of another.
    ...(images ? ['--set', `architecture=${images.architecture}`] : []),
    // This annotation replaces the operator's pod. Its image may have changed under the same name, or the pod may wait
    // minutes before it looks again for a missing image.
    ...(images && !dryRun
      ? ['--set-string', `podAnnotations.trellis\\.dev/images-loaded-at=${new Date().toISOString()}`]
      : []),
  ]
  const chart = shownPath(join(packageFolder(), 'charts/trellis'))
  const upgrade = ['upgrade', '--install', RELEASE, chart, '--create-namespace', '--reset-then-reuse-values']
  const runHelm = () => run(helmLine(options, [...upgrade, ...values]), `operator installed in namespace ${namespace}`)
  if (options.agents === false && !dryRun)
    await removeAfterFaults(cluster, { namespace, isOnlyAgents: true, remove: runHelm }, output, signal)
  else await runHelm()
  if (!dryRun) await waitForOperator(cluster, { namespace, release: RELEASE, timeoutMs }, output.update, signal)
  if (!dryRun && options.agents) await waitForAgents(cluster, timeoutMs, output.update, signal)
  if (!dryRun)
    output.done(await waitForResultStore(cluster, { namespace, release: RELEASE, timeoutMs }, output.update, signal))
}
