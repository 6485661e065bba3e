// The types in which a preset describes a client of another project: its files, its command line and how its chain
// behaves. Presets are pure, and clients/sidecar/ runs the client.

import type { ApplicationAccount, ChainParameters, Endpoints } from '../../api/access.ts'
import type { MethodLists } from '../../api/client/methods.ts'
import type { ChangeSenders } from '../../api/experiment/validator-changes.ts'
import type { Variations } from '../../api/experiment/variations.ts'
import type { ChainPromises } from '../../api/testnet/promises.ts'
import type { ClientName, ClientSettings } from '../../api/testnet/protocols.ts'
import type { apiSpecs, FamilySettings } from '../families/specs.ts'

/**
 * A document that becomes a file. The extension of the file decides whether it is written as JSON, TOML or `name=value`
 * lines (`.conf`).
 */
export type Fields = Readonly<Record<string, unknown>>

/**
 * Everything that the launch of a client depends on. Keys are ed25519 keys in 64 lowercase hex digits, and hosts are IP
 * addresses or names.
 */
export interface ClientNode<Port extends string = never> {
  readonly name: string
  /**
   * This is `client.version`. Use it only where no command line or file suits all releases, because it is absent if the
   * user gives their own `command`.
   */
  readonly version?: string | undefined
  /** The absolute path of the folder in which the client keeps everything. */
  readonly home: string
  /** The password of its API, where the client demands one. */
  readonly password: string
  readonly chain: FamilySettings & {
    readonly id: string
    /** The time is in milliseconds since the epoch. */
    readonly genesisTime: number
    readonly blockIntervalMs: number
    readonly maxBlockBytes: number
    readonly validators: readonly { readonly name: string; readonly publicKey: string; readonly weight: number }[]
    /**
     * The private keys of all accounts that send `spec.load`, which the genesis has to fund. Any curve can use them.
     */
    readonly loadKeys: readonly string[]
  }
  /** This is present if some nodes of the testnet start from a snapshot. */
  readonly firstSnapshotHeight?: number
  /** Whether this node starts from a snapshot. */
  readonly startsFromSnapshot?: boolean
  readonly keys: { readonly network: KeyPair; readonly validator?: KeyPair }
  readonly listen: { readonly host: string } & ClientPorts<Port>
  /** The host at which other programs of the machine reach the same ports. It exists only in namespaces. */
  readonly outerHost?: string
  /**
   * The address of the node's pod, if the client connects directly in a cluster. Its peers may then get other addresses
   * while it runs.
   */
  readonly peerHost?: string
  /** The names of the seeds, if the testnet has any, and the `host:port` at which all others reach this node. */
  readonly discovery?: { readonly seeds: readonly string[]; readonly announce: string }
  /**
   * The peers to dial. In each pair of nodes, at least one dials the other. With `discovery`, these are all other
   * nodes.
   */
  readonly peers: readonly {
    readonly name: string
    readonly peerId: string
    readonly host: string
    readonly port: number
    /** The peer's other ports by name, which only a direct connection reaches. */
    readonly ports?: Readonly<Record<string, number>>
    /** This is present only where the port `p2p` is also used for UDP. */
    readonly libp2pId?: string
  }[]
}

/** The ports of a client, by name. Every client has `p2p` and `api`. */
export type ClientPorts<Name extends string = never> = Readonly<Record<'p2p' | 'api' | Name, number>>

export interface KeyPair {
  readonly seed: string
  readonly publicKey: string
}

/** The files to write and the arguments to run a client with. Paths are relative to `home`. */
export interface Launch {
  readonly env?: Readonly<Record<string, string>>
  readonly args: readonly string[]
  /** These files are written at every start. */
  readonly files: Readonly<Record<string, Fields>>
  /**
   * This identifies the chain, and is equal on all nodes. It is a path among `files`, or the hash of the first block in
   * 64 hex digits.
   */
  readonly genesis: string
  /** These files hold state that the client changes, so they are written only when they are missing. */
  readonly initial: Readonly<Record<string, Fields>>
  /** The files and folders that a wipe keeps. */
  readonly keep?: readonly string[]
  /** The password of the client's API, where it needs one. */
  readonly password?: string
  /** The files with which it serves its API over TLS. */
  readonly tls?: { readonly certificate: string; readonly key: string }
  /**
   * The setup makes files once for all nodes. `name` is that of a recipe in clients/families/recipes.ts, and `input` is
   * its input as JSON. `changes` are the paths among `files` whose fields change the file that the recipe made. `file`
   * is a file of the user that the recipe reads, written like a path in a command.
   */
  readonly setup?: {
    readonly name: string
    readonly input: unknown
    readonly changes?: readonly string[]
    readonly file?: string | undefined
  }
  /**
   * The client's program is run once with each of these argument lists before the first start, and again after a wipe.
   */
  readonly prepare?: readonly (readonly string[])[]
}

/** Describes a client. `Port` has the names of its ports besides `p2p` and `api`. */
export interface Client<Port extends string = never> extends MethodLists {
  readonly name: ClientName | 'exec'
  /** The reader of its API, unless the file says how it is read. */
  readonly api?: keyof typeof apiSpecs
  /** Whether the sidecars of validators ask for each block. Otherwise the client makes them by itself. */
  readonly isTriggered?: true
  /** Returns whether these settings may run another application than the preset's, with transactions of its own. */
  readonly hasOtherApplication?: (settings: ClientSettings) => boolean
  /**
   * Returns whether, with these settings, a validator stays in the set however long it is away, although the set can
   * change.
   */
  readonly keepsAbsentValidators?: (settings: ClientSettings) => boolean
  /** Returns the changes of the validator set that its reader can make with these settings. */
  readonly validatorChanges?: (settings: ClientSettings, hasStateSync: boolean) => ChangeSenders
  /** Whether files are made once for all nodes, by `Launch.setup` or `exec.setup`. */
  readonly hasSetup?: true
  /** The client's program is a name in PATH, or a path relative to the testnet's file. */
  readonly program: string
  /** The programs of its other commands, in the same form. */
  readonly otherPrograms?: readonly string[]
  /** The image that the makers of the program publish. Without one, a testnet in a cluster has to name an image. */
  readonly image?: string
  /** The ports at which its users expect it. */
  readonly ports: ClientPorts<Port>
  /** The names of the ports that the file marks as UDP. A preset has `peersOverUdp` instead. */
  readonly udp?: readonly string[]
  /** The names of the ports besides `p2p` at which the client dials its peers. Relays carry neither these nor UDP. */
  readonly peerPorts?: readonly string[]
  /**
   * Whether its launch listens for peers at `peerHost`, so that `listen.host` can stay on loopback, behind the filter
   * of closed methods.
   */
  readonly takesPeerHost?: true
  /** The template in which the client's settings name a peer, such as `{id}@{host}:{port}`. */
  readonly peer?: string
  /**
   * The URLs that applications use, with `{host}`, `{port.NAME}` and `{password}`. Prometheus scrapes `metrics`. Only
   * their ports are open to other pods, and a URL is not published while nothing listens at its port.
   */
  readonly endpoints: Endpoints
  /** The ports that only some programs have, each with the parameter that the nodes of such a program report. */
  readonly portConditions?: Readonly<Record<string, string>>
  /** The id of its chain, unless a node reports the parameter `chainId`. Default: the name of the testnet. */
  readonly chainId?: string
  /** Returns the accounts that its genesis funds for applications. `parameters` is empty while no node answers. */
  accounts?(parameters: ChainParameters): Promise<readonly ApplicationAccount[]>
  /** Returns whether, with these settings, the client uses UDP on its port `p2p`, for a transport or for discovery. */
  readonly peersOverUdp?: (settings: ClientSettings, hasSeeds: boolean) => boolean
  /** Returns the identity of a node with this network key, as the client and its peers write it. */
  peerId(publicKey: string): string
  launch(node: ClientNode<Port>): Launch
  /**
   * Returns how many milliseconds healthy nodes may need after a partition of `cutMs` until all have a new block,
   * judging by their own timers.
   */
  healMs(cutMs: number, network?: { readonly hasSeeds: boolean; readonly votesInRounds: boolean }): number
  /**
   * After these times of silence, in milliseconds, the client treats a peer differently. A search draws faults that end
   * around them.
   */
  readonly timersMs?: readonly number[]
}

/** A client that Trellis describes in code, and that `trellis fetch` builds from its Go module. */
export interface GoPreset<Port extends string = never> extends Client<Port> {
  readonly name: ClientName
  /** Returns the promises that these settings change, compared with those of the protocol. */
  readonly promises?: (settings: ClientSettings, chain: FamilySettings) => Partial<ChainPromises>
  /** The variations of the settings that a search may draw. No combination may make a sound client fail. */
  readonly variations: Variations
  /** `trellis init` writes these in place of `1s` and of the preset's name. */
  readonly starter?: { readonly blockInterval?: string; readonly command?: string }
  /** This is present if older releases cannot run. `trellis check` then asks the program for its `--version`. */
  readonly oldest?: { readonly version: string; readonly why: string }
  readonly module: { readonly path: string; readonly version: string; readonly takes: string }
}
