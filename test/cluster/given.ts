// The settings that main.ts passes to the test cases through their environment: a cluster, and the images to install on
// it.
import type { ClusterPlan } from './cluster-plan.ts'

export interface Given {
  /** File of a kubeconfig for an administrator. */
  readonly kubeconfig: string
  /** These are the paths of the two programs. */
  readonly kubectl: string
  readonly helm: string
  readonly nodeImage: string
  /** This is a second node image, to which the cases of rollouts change. */
  readonly nextNodeImage: string
  readonly operatorImage: string
  readonly agentImage: string
  /** This is set if the tests started the cluster themselves. A case may then kill, enter and boot its machines. */
  readonly machines: ClusterPlan | undefined
}

export const variables = {
  kubeconfig: 'KUBECONFIG',
  kubectl: 'TRELLIS_KUBECTL',
  helm: 'TRELLIS_HELM',
  nodeImage: 'TRELLIS_NODE_IMAGE',
  nextNodeImage: 'TRELLIS_NEXT_NODE_IMAGE',
  operatorImage: 'TRELLIS_OPERATOR_IMAGE',
  agentImage: 'TRELLIS_AGENT_IMAGE',
} as const
export const machineVariables = ['TRELLIS_CLUSTER_STATE', 'TRELLIS_CLUSTER_BINARIES', 'TRELLIS_CLUSTER_NODES'] as const

/** Returns the settings as environment variables for the cases. */
export function asEnvironment({ machines, ...values }: Partial<Given>): Record<string, string> {
  const named = Object.entries(values).flatMap(([field, value]) =>
    value === undefined ? [] : [[variables[field as keyof typeof variables], value]],
  )
  if (!machines) return Object.fromEntries(named)
  const [state, binaries, nodes] = machineVariables
  return {
    ...Object.fromEntries(named),
    [state]: machines.state,
    [binaries]: machines.binaries,
    [nodes]: String(machines.nodes.length),
  }
}

/** Returns why nothing can be installed on the cluster, or undefined if it can. */
export function notInstallableWith(env: NodeJS.ProcessEnv): string | undefined {
  const missing = Object.values(variables).filter(name => !env[name])
  return missing.length === 0 ? undefined : `not set: ${missing.join(', ')}`
}

/** Returns why the cases may not touch the cluster's machines, or undefined if they may. */
export const notOurMachinesWith = (env: NodeJS.ProcessEnv): string | undefined =>
  notInstallableWith(env) ??
  (machineVariables.every(name => env[name]) ? undefined : 'the cluster is not one that the harness made')
