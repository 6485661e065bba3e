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
import { required } from '../foundation/required.ts'
import type { StackParameters } from './configs/stack-parameters.ts'

export interface NodeSpec {
  /**
   * The node starts with this release. It is set if the node's group names one, or if an earlier run has changed the
   * node's release.
   */
  readonly release?: ReleaseName
  /** The name is `<group>-<index>`, unless the file lists the node under a name of its own. */
  readonly name: string
  readonly group: string
  readonly index: number
  readonly role: Role
  /** If this is absent, the node syncs all blocks from the genesis. */
  readonly sync?: 'snapshot'
  /** In a testnet without regions, this is `default`. */
  readonly region: string
  /** This is the node's voting power in the genesis. It is 0 for every node that is not a validator there. */
  readonly weight: number
  readonly logLevel: Settings['logLevel']
  /** Whether it also listens for WebSocket connections. */
  readonly websocket: boolean
  readonly keys: NodeConfig['keys']
  readonly peerId: string
  /**
   * This is the public validator key. Only the validators of the genesis, their twins, and nodes that can join the set
   * have one.
   */
  readonly validator?: string
  /** The changes of the validator set that it can make. */
  readonly changes?: ChangeSenders
  /** For a twin, the name of the validator whose key it has. */
  readonly twinOf?: string
  readonly network: StackParameters & {
    readonly discovery: NodeConfig['network']['discovery']
    readonly limits: NodeConfig['network']['limits']
    /** The node dials these nodes first, to learn the addresses of others. The list does not have its own name. */
    readonly bootstrap: readonly string[]
    /** The node stays connected to these nodes. */
    readonly static: readonly string[]
  }
  readonly load?: NonNullable<NodeConfig['load']>
  /** This describes the client that the node runs. A built-in node has it only if it drives an execution client. */
  readonly client?: {
    readonly client: Client
    readonly settings: ClientSettings
    /** The public key of `keys.network`. */
    readonly publicKey: string
  }
  /** Lists for reports what `spec.chaos.differences` has changed in the client's settings, as in `{ cores: '1' }`. */
  readonly differences?: Readonly<Record<string, string>>
  /**
   * This is present if the file lists or selects the node. Such a node has its own keys, so `keys` means nothing
   * for it.
   */
  readonly attached?: {
    readonly url: string
    readonly commands: NodeCommands
    /** The name of its container, service or pod. Without one, only the commands can act on it. */
    readonly source?: string
    /** The freezes that the liveness probe of its pod allows. */
    readonly freezeLimit?: FreezeLimit
    /**
     * This is true for a Compose service, which Trellis starts itself, with a node supervisor around its entrypoint.
     */
    readonly isSupervised?: true
  }
  /** This is false for a node behind NAT, which others cannot dial. */
  readonly reachable?: false
  /** The groups that it dials, where its own group lists them. */
  readonly peerGroups?: readonly string[]
  /** Says when the node starts. Without it, the node starts with the testnet. */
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

/** Anything that Trellis starts in a testnet: a node or a service. */
export type ProcessSpec = NodeSpec | ServiceSpec

/**
 * Returns the client of a node in a testnet of clients.
 * @throws Error for a built-in node without an execution client
 */
export const requiredClient = ({ name, client }: Pick<NodeSpec, 'name' | 'client'>): NonNullable<NodeSpec['client']> =>
  required(client, 'the client of node', name)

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
  /** This is absent if the chain has no periods or forks. */
  readonly calendar?: CalendarEntry[]
  readonly blockIntervalFrom?: TestnetFacts['blockIntervalFrom']
  /** This is present only if some clients start from a snapshot. */
  readonly firstSnapshotHeight?: number
  readonly genesis: Genesis
  readonly load: LoadFacts
  readonly defences?: Defences
  readonly watchWrites?: true
  /** This is present if Trellis records which of the clients' code runs. */
  readonly coverage?: { readonly packages: string[] }
  readonly regions: readonly string[]
  /** The links between regions, without the unrestricted ones. */
  readonly links: readonly RegionLink[]
  readonly nodes: readonly NodeSpec[]
  /** This is absent if the testnet has no services. */
  readonly services?: readonly ServiceSpec[]
  /** Lists the nodes and services of other testnets that this one uses. It is absent if there are none. */
  readonly uses?: readonly ForeignUse[]
  /**
   * Nodes that were added after the given genesis and are not in it: miners without weight, which follow the chain like
   * full nodes, and load nodes without funds, which send nothing. Empty without a given genesis.
   */
  readonly joinedAfterGenesis: readonly string[]
  /** Accounts funded in genesis for the workload of runs. */
  readonly runAccounts: readonly FundedAccount[]
}
