// What the observer knows about a node: its address and the declared facts, and what only its starter can know.

import type { Genesis } from '../../api/configs/node-config.ts'
import type { ClientConfig, SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { ChainTime } from '../../api/control/time-jumps.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import type { CallListener } from './api-survey.ts'

/** How a client is asked. Its address is `speaks.url`, or else `host` and `api`. */
export interface ObservedClient
  extends Pick<ClientConfig, 'name' | 'speaks' | 'status' | 'watch' | 'finality' | 'blockTimes' | 'startTimeoutMs'>,
    Pick<ClientConfig, 'accounts' | 'submit' | 'lookup' | 'read' | 'produce' | 'load' | 'password' | 'identities'>,
    Pick<ClientConfig, 'entrypoint' | 'isIntervalMeasured' | 'validators'>,
    Partial<Pick<ClientConfig, 'host' | 'api' | 'ports' | 'env' | 'command' | 'direct' | 'inPod' | 'metricsUrl'>> {
  /** This goes before the paths of a mapping, for a node that is served below a path. */
  readonly pathPrefix?: string
  /** This is set for a container or pod that somebody else has started, and whose address Trellis has found. */
  readonly isSelected?: true | undefined
  /** If this is true, no transaction is sent to the client. */
  readonly isReadOnly?: boolean
  /** This gets every JSON-RPC call of a standard reader, so that whole answers can be compared. */
  readonly onCall?: CallListener
  /** Returns how far the time of its chain has jumped. */
  readonly aheadMs?: () => number
}

export interface ObservedNode
  extends Pick<SidecarConfig, 'name' | 'testnet' | 'group' | 'role' | 'region' | 'peerId' | 'genesisHash' | 'makes'> {
  readonly client: ObservedClient
  readonly genesis: Pick<Genesis, 'blockIntervalMs' | 'checkpointInterval' | 'validators'>
  /** Every node of the testnet, this one included. */
  readonly nodes: readonly Pick<SidecarConfig['nodes'][number], 'name' | 'peerId' | 'validator' | 'firstPeers'>[]
  /** The folder in which the commands of the file run, and in which a reader may keep what it has counted. */
  readonly dataDir: string
}

/** What is known about a client besides its answers. Only the program that started it can provide this. */
export interface ObservedProcess {
  /** Returns the fields of the status that describe the process. */
  status(): Pick<NodeStatus, 'pid' | 'lagMs' | 'closedPorts' | 'timestamps' | 'dialFailure'>
  /** Returns the jumps of the chain's time, and how far the client has followed them. */
  time(): ChainTime
  /** Returns whether the ports for applications are open, or nobody waits for them any longer. */
  isServing(): boolean
  /** Returns whether a fault slows the client, so that its silence is no failure. */
  isSlowed(): boolean
  /** Returns whether the client has opened any port. */
  isListening(): boolean
  /** Returns why the client gives no answer, from the error of the last query. */
  explainSilence(error: string): string
}
