// Starts the programs that run on every node of the cluster: containerd, the kubelet and kube-proxy.
import { join } from 'node:path'
import { $ } from 'zx'
import { kubeletArguments, kubeProxyArguments } from './cluster-arguments.ts'
import { nodePid, onNode } from './cluster-nodes.ts'
import type { ClusterNode, ClusterPlan } from './cluster-plan.ts'
import { lastLogLines, startDetached } from './cluster-process.ts'
import { until } from './until.ts'

/** Starts a program as a process of the node; its log and pid are known as `<node>-<name>`. */
export async function startOnNode(
  plan: ClusterPlan,
  node: ClusterNode,
  name: string,
  command: readonly string[],
): Promise<void> {
  await startDetached(plan.state, `${node.name}-${name}`, [...onNode(await nodePid(plan, node.name)), ...command])
}

/** Starts containerd, and resolves when it answers. */
export async function startContainerd(plan: ClusterPlan, node: ClusterNode): Promise<void> {
  const config = join(node.folder, 'etc/containerd.toml')
  await startOnNode(plan, node, 'containerd', ['/usr/bin/containerd', '--config', config, '--log-level', 'warn'])
  const prefix = onNode(await nodePid(plan, node.name))
  await until(
    `containerd of ${node.name}`,
    { withinMs: 30_000, describe: () => lastLogLines(plan.state, `${node.name}-containerd`) },
    async () => (await $({ quiet: true, nothrow: true })`${prefix} ctr version`).exitCode === 0,
  )
}

export async function startKubelet(plan: ClusterPlan, node: ClusterNode): Promise<void> {
  const program = (name: string) => join(plan.binaries, name)
  await startOnNode(plan, node, 'kubelet', [program('kubelet'), ...kubeletArguments(plan, node)])
  await startOnNode(plan, node, 'kube-proxy', [program('kube-proxy'), ...kubeProxyArguments(node)])
}

/** Loads OCI archives into a node's containerd. A pod made before its image is there would sit out a back-off of 10 s or more. */
export async function loadImages(
  plan: Pick<ClusterPlan, 'state'>,
  node: string,
  archives: readonly string[],
): Promise<void> {
  const prefix = onNode(await nodePid(plan, node))
  // The imports run one after the other, because parallel ones lock each other out. They read stdin, because the node
  // has its own /tmp.
  for (const archive of archives) await $({ quiet: true })`${prefix} ctr -n k8s.io images import - < ${archive}`
}
