// The expanded form of a Testnet: all properties of its nodes that do not depend on where they run. Plain JSON.

import type { FreezeLimit } from '../api/cluster/pod-members.ts'
import type { Genesis, NodeConfig } from '../api/configs/node-config.ts'
import type { Defences } from '../api/control/attack.ts'
import type { Link } from '../api/control/link.ts'
import type { ChangeSenders } from '../api/experiment/validator-changes.ts'
import type { NodeCommands } from '../api/testnet/attached.ts'
import type { CalendarEntry } from '../api/testnet/calendar.ts'
import type { ChainPromises } from '../api/testnet/promises.ts'
import type { ClientSettings, Protocol } from '../api/testnet/protocols.ts'
import type { ReleaseName, Releases } from '../api/testnet/releases.ts'
import type { Role, SERVICE_ROLE } from '../api/testnet/roles.ts'
import type { OtherService } from '../api/testnet/selection.ts'
import type { ServiceSettings } from '../api/testnet/service.ts'
import type { Settings } from '../api/testnet/settings.ts'
import type { ForeignUse } from '../api/testnet/several-testnets.ts'
import type { TestnetGroup } from '../api/testnet/testnet.ts'
import type { LoadFacts } from '../chaos/model/load.ts'
import type { TestnetFacts } from '../chaos/model/testnet-facts.ts'
import type { FamilySettings } from '../clients/families/specs.ts'
import type { Client } from '../clients/presets/client.ts'
import type { StackParameters } from './configs/stack-parameters.ts'

export interface NodeSpec {
  /** The release that it starts with, where its group names one or an earlier run has left it one. */
  readonly release?: ReleaseName
  /** `<group>-<index>` */
  readonly name: string
  readonly group: string
  readonly index: number
  readonly role: Role
  /** Absent for full sync. */
  readonly sync?: 'snapshot'
  /** `default` without regions. */
  readonly region: string
  /** 0 except for validators in genesis. */
  readonly weight: number
  readonly logLevel: Settings['logLevel']
  /** Whether it also listens for WebSocket connections. */
  readonly websocket: boolean
  readonly keys: NodeConfig['keys']
  readonly peerId: string
  /** Public key of the validator; only for those in genesis, their twins, and the nodes that can join the set. */
  readonly validator?: string
  /** The changes of the validator set that it can make. */
  readonly changes?: ChangeSenders
  /** For a twin, the name of the validator whose key it has. */
  readonly twinOf?: string
  readonly network: StackParameters & {
    readonly discovery: NodeConfig['network']['discovery']
    readonly limits: NodeConfig['network']['limits']
    /** Names of the nodes it dials first, without its own. */
    readonly bootstrap: readonly string[]
    /** Names of the nodes it stays connected to. */
    readonly static: readonly string[]
  }
  readonly load?: NonNullable<NodeConfig['load']>
  /** The program of the node, or its execution client; absent for nodes of our own chain without one. */
  readonly client?: {
    readonly client: Client
    readonly settings: ClientSettings
    /** The public key of `keys.network`. */
    readonly publicKey: string
  }
  /** What `spec.chaos.differences` has changed in the settings of its client, for people. */
  readonly differences?: Readonly<Record<string, string>>
  /** Present for a node that the file lists or selects. It does not have the `keys`. */
  readonly attached?: {
    readonly url: string
    readonly commands: NodeCommands
    /** The name of its container, service or pod. Without one, only the commands can act on it. */
    readonly source?: string
    /** The freezes that the liveness probe of its pod allows. */
    readonly freezeLimit?: FreezeLimit
    /** Present when Trellis starts it after all, with a supervisor around its entrypoint. */
    readonly isSupervised?: true
  }
  /** Present for nodes behind NAT. */
  readonly reachable?: false
  /** The groups that it dials, where its own group lists them. */
  readonly peerGroups?: readonly string[]
  /** Absent for nodes that do not join later. */
  readonly joins?: NonNullable<TestnetGroup['joins']>
}

/** A program beside the chain. It has the fields of a node that say how its process runs. */
export interface ServiceSpec extends Pick<NodeSpec, 'name' | 'group' | 'region' | 'peerId' | 'logLevel'> {
  readonly role: typeof SERVICE_ROLE
  readonly client: Omit<NonNullable<NodeSpec['client']>, 'publicKey'>
  readonly settings: ServiceSettings & Partial<Omit<OtherService, 'uses'>>
  readonly joins?: undefined
  readonly attached?: undefined
}

/** What a supervisor or a StatefulSet runs. */
export type ProcessSpec = NodeSpec | ServiceSpec

/** An account whose key is derived from the testnet's seed; both fields have 64 hex digits. */
export interface FundedAccount {
  readonly seed: string
  readonly address: string
}

/** The permanent properties of the links from one region to another. */
export interface RegionLink {
  readonly from: string
  readonly to: string
  readonly link: Link
}

export interface ExpandedTestnet extends FamilySettings {
  readonly releases?: Releases
  readonly name: string
  readonly seed: string
  readonly protocol: Protocol
  readonly promises: ChainPromises
  /** Absent without any entry. */
  readonly calendar?: CalendarEntry[]
  readonly blockIntervalFrom?: TestnetFacts['blockIntervalFrom']
  /** Present where clients start from snapshots. */
  readonly firstSnapshotHeight?: number
  readonly genesis: Genesis
  readonly load: LoadFacts
  readonly defences?: Defences
  readonly watchWrites?: true
  /** Present when the clients have coverage. */
  readonly coverage?: { readonly packages: string[] }
  readonly regions: readonly string[]
  /** The links between regions, without the unrestricted ones. */
  readonly links: readonly RegionLink[]
  readonly nodes: readonly NodeSpec[]
  /** Absent without any. */
  readonly services?: readonly ServiceSpec[]
  /** What it uses of other testnets; absent without any. */
  readonly uses?: readonly ForeignUse[]
  /**
   * Nodes that were added after the given genesis and are not in it: miners without weight, which follow the chain like
   * full nodes, and load nodes without funds, which send nothing. Empty without a given genesis.
   */
  readonly joinedAfterGenesis: readonly string[]
  /** Accounts funded in genesis for the workload of runs. */
  readonly runAccounts: readonly FundedAccount[]
}
