// The plan of the test cluster, which runs on one machine: its folders, nodes and addresses. The addresses exist only
// in the cluster's namespaces, so several clusters can use the same ones. Each cluster has its own state folder and
// cgroup on the machine.
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'

/**
 * More nodes than this would prove nothing more, because all nodes share one machine's kernel and host-path volumes.
 */
const MAX_CLUSTER_NODES = 4

export const addresses = {
  /** In the network of the nodes, the gateway has the address .1, and node i has .10 + i. */
  nodes: '172.30.99',
  pods: '10.244',
  services: '10.96.0.0/16',
  apiService: '10.96.0.1',
  dnsService: '10.96.0.10',
} as const

export interface ClusterPlan {
  /** The cluster writes only below this folder. */
  readonly state: string
  /** Folder of the programs of Kubernetes, etcd and CoreDNS. */
  readonly binaries: string
  readonly nodes: readonly ClusterNode[]
  /** Parent of the nodes' cgroups, below the root of each hierarchy. */
  readonly cgroup: string
}

export interface ClusterNode {
  readonly index: number
  readonly name: string
  readonly address: string
  readonly podSubnet: string
  readonly folder: string
}

export const defaultState = (): string => process.env.TRELLIS_CLUSTER_STATE ?? join(cacheFolder(), 'cluster')

/**
 * Returns the plan. Throws if the state folder is unsuitable: each node has its own /tmp, which would hide a folder
 * there.
 */
export function planCluster(state: string, binaries: string, count: number): ClusterPlan {
  if (state.startsWith('/tmp/')) throw new Error(`the state of a cluster cannot be below /tmp: ${state}`)
  if (!Number.isInteger(count) || count < 1 || count > MAX_CLUSTER_NODES)
    throw new Error(`a cluster has 1 to ${MAX_CLUSTER_NODES} nodes, not ${count}`)
  return {
    state,
    binaries,
    cgroup: `trellis-${createHash('sha256').update(state).digest('hex').slice(0, 8)}`,
    nodes: Array.from({ length: count }, (_, index) => ({
      index,
      name: `node${index}`,
      address: `${addresses.nodes}.${10 + index}`,
      podSubnet: `${addresses.pods}.${index}.0/24`,
      folder: join(state, `node${index}`),
    })),
  }
}

export const controlNode = ({ nodes }: ClusterPlan): ClusterNode => nodes[0]!
export const apiUrl = (plan: ClusterPlan): string => `https://${controlNode(plan).address}:6443`
export const keyFolder = ({ state }: ClusterPlan): string => join(state, 'keys')
/** Returns the path of the audit log, which has the requests of the pods' service accounts, one JSON event a line. */
export const auditLog = ({ state }: Pick<ClusterPlan, 'state'>): string => join(state, 'log', 'audit.log')
