// Prepares what the cases need: the images on every machine, and the programs that users have, such as kubectl and
// Helm.
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { $ } from 'zx'
import { findInPath } from '../../sdk/shell-line.ts'
import { type BuiltImage, buildImage, type ImageName } from '../../tools/images.ts'
import { testTool } from '../support/test-tools.ts'
import type { Cluster } from './cluster.ts'
import { loadImages } from './cluster-components.ts'
import type { ClusterPlan } from './cluster-plan.ts'
import type { Given } from './given.ts'
import { relabelImage } from './image-root.ts'
import { installedKubeBinaries, kubeBinaries } from './kube-binary.ts'

type Logger = (line: string) => void

/** Builds the images from the bundles in dist/, or takes them from the cache. */
export async function testImages(log: Logger): Promise<Record<ImageName, BuiltImage>> {
  const [node, operator, agent] = await Promise.all([
    buildImage('node', { log }),
    buildImage('operator', { log }),
    buildImage('agent', { log }),
  ])
  return { node, operator, agent }
}

/** Loads the images into every machine of the cluster, together with a second node image for rollouts. */
async function imagesOn(
  plan: ClusterPlan,
  log: Logger,
): Promise<Pick<Given, 'nodeImage' | 'nextNodeImage' | 'operatorImage' | 'agentImage'>> {
  const { node, operator, agent } = await testImages(log)
  await using folder = await mkdtempDisposable(join(tmpdir(), 'trellis-next-'))
  const nextNodeImage = 'trellis-node:next'
  const next = await relabelImage(node.archive, nextNodeImage, folder.path)
  const archives = [node.archive, next, operator.archive, agent.archive]
  await Promise.all(plan.nodes.map(({ name }) => loadImages(plan, name, archives)))
  log(`images: node ${size(node.bytes)}, operator ${size(operator.bytes)}, agent ${size(agent.bytes)}`)
  return { nodeImage: node.reference, nextNodeImage, operatorImage: operator.reference, agentImage: agent.reference }
}

const size = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`

/** Prepares a cluster that the tests started themselves, and returns the settings for its cases (given.ts). */
export async function prepared({ plan, kubeconfig }: Cluster, log: Logger): Promise<Partial<Given>> {
  const images = await imagesOn(plan, log)
  return { kubeconfig, machines: plan, ...images, ...(await programs(log)) }
}

/** Finds kubectl and Helm, and builds one only if PATH has none that fits. Without them the cases that need one are skipped. */
export async function programs(log: Logger): Promise<Partial<Pick<Given, 'kubectl' | 'helm'>>> {
  const [kubectl, helm] = await Promise.all([findKubectl(log), findHelm()])
  return { ...(kubectl && { kubectl }), ...(helm && { helm }) }
}

async function findKubectl(log: Logger): Promise<string | undefined> {
  const own = findInPath('kubectl', process.env)
  const found = await (own ? installedKubeBinaries(log) : kubeBinaries(log))
  return 'folder' in found ? `${found.folder}/kubectl` : own
}

async function findHelm(): Promise<string | undefined> {
  const own = findInPath('helm', process.env)
  if (own && (await $({ quiet: true, nothrow: true })`${own} version --short`).stdout.startsWith('v4.')) return own
  const found = await testTool('Helm 4')
  return 'program' in found ? found.program : own
}
