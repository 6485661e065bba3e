// What Trellis knows of a client of another project: its files, its command line and how its chain behaves. Pure; clients/sidecar/
// runs the client.

import type { ApplicationAccount, ChainParameters, Endpoints } from '../../api/access.ts'
import type { ChangeSenders } from '../../api/experiment/validator-changes.ts'
import type { Variations } from '../../api/experiment/variations.ts'
import type { ChainPromises } from '../../api/testnet/promises.ts'
import type { ClientName, ClientSettings } from '../../api/testnet/protocols.ts'
import type { apiSpecs, FamilySettings } from '../families/specs.ts'

/** A document that becomes a file: JSON, TOML or `name=value` lines (`.conf`), by the end of its name. */
export type Fields = Readonly<Record<string, unknown>>

/** All that a client's launch depends on. Keys are ed25519, 64 lowercase hex digits; hosts are IP addresses or names. */
export interface ClientNode<Port extends string = never> {
  readonly name: string
  /** Its `client.version`. Use it only where no command line or file suits all releases: another `command` has none. */
  readonly version?: string | undefined
  /** Absolute path of the folder in which the client keeps everything. */
  readonly home: string
  /** The password of its API, where the client demands one. */
  readonly password: string
  readonly chain: FamilySettings & {
    readonly id: string
    /** Milliseconds since the epoch. */
    readonly genesisTime: number
    readonly blockIntervalMs: number
    readonly maxBlockBytes: number
    readonly validators: readonly { readonly name: string; readonly publicKey: string; readonly weight: number }[]
    /** The private keys of all accounts that send `spec.load`, which the genesis has to fund. Any curve can use them. */
    readonly loadKeys: readonly string[]
  }
  /** Present where some nodes of the testnet start from a snapshot. */
  readonly firstSnapshotHeight?: number
  /** Whether this node is one of them. */
  readonly startsFromSnapshot?: boolean
  readonly keys: { readonly network: KeyPair; readonly validator?: KeyPair }
  readonly listen: { readonly host: string } & ClientPorts<Port>
  /** The host at which other programs of the machine reach the same ports. It exists only in namespaces. */
  readonly outerHost?: string
  /** The address of its pod, where it connects directly in a cluster. Its peers may then get other addresses while it runs. */
  readonly peerHost?: string
  /** The names of the seeds, if the testnet has any, and the `host:port` at which all others reach this node. */
  readonly discovery?: { readonly seeds: readonly string[]; readonly announce: string }
  /** Peers to dial. Each pair has at least one that dials; with `discovery` these are all other nodes. */
  readonly peers: readonly {
    readonly name: string
    readonly peerId: string
    readonly host: string
    readonly port: number
    /** Its other ports by name, which only a direct connection reaches. */
    readonly ports?: Readonly<Record<string, number>>
    /** Present only where the port `p2p` is also UDP. */
    readonly libp2pId?: string
  }[]
}

/** The ports of a client, by name. Every client has `p2p` and `api`. */
export type ClientPorts<Name extends string = never> = Readonly<Record<'p2p' | 'api' | Name, number>>

export interface KeyPair {
  readonly seed: string
  readonly publicKey: string
}

/** What to write and to run. Paths are relative to `home`. */
export interface Launch {
  readonly env?: Readonly<Record<string, string>>
  readonly args: readonly string[]
  /** Written at every start. */
  readonly files: Readonly<Record<string, Fields>>
  /** What identifies the chain, equal on all nodes: a path among `files`, or the hash of the first block, 64 hex digits. */
  readonly genesis: string
  /** State that the client changes: written only when it is missing. */
  readonly initial: Readonly<Record<string, Fields>>
  /** The files and folders that a wipe keeps. */
  readonly keep?: readonly string[]
  /** The password of the client's API, where it needs one. */
  readonly password?: string
  /** The files with which it serves its API over TLS. */
  readonly tls?: { readonly certificate: string; readonly key: string }
  /**
   * Makes files once for all nodes: the name of a recipe in clients/families/recipes.ts, and its input as JSON. `changes`: the paths
   * among `files` whose fields change the file that the recipe made. `file`: one of the user's that the recipe reads, written
   * like a path in a command.
   */
  readonly setup?: {
    readonly name: string
    readonly input: unknown
    readonly changes?: readonly string[]
    readonly file?: string | undefined
  }
  /** The arguments of each run of the client's program before the first start and again after a wipe. */
  readonly prepare?: readonly (readonly string[])[]
}

/** `Port`: the names of its ports besides `p2p` and `api`. */
export interface Client<Port extends string = never> {
  readonly name: ClientName | 'exec'
  /** The reader of its API, unless the file says how it is read. */
  readonly api?: keyof typeof apiSpecs
  /** Whether the sidecars of validators ask for each block. Otherwise the client makes them by itself. */
  readonly isTriggered?: true
  /** Whether these settings may run another application than the preset's, with transactions of its own. */
  readonly hasOtherApplication?: (settings: ClientSettings) => boolean
  /** Whether with these settings a validator stays in the set however long it is away, although the set can change. */
  readonly keepsAbsentValidators?: (settings: ClientSettings) => boolean
  /** Returns the changes of the validator set that its reader can make with these settings. */
  readonly validatorChanges?: (settings: ClientSettings, hasStateSync: boolean) => ChangeSenders
  /** Whether files are made once for all nodes, by `Launch.setup` or `exec.setup`. */
  readonly hasSetup?: true
  /** Its program: a name in PATH, or a path relative to the testnet's file. */
  readonly program: string
  /** Programs of its other commands, in the same form. */
  readonly otherPrograms?: readonly string[]
  /** The image with the program that its makers publish; absent where a testnet in a cluster has to name one. */
  readonly image?: string
  /** The ports at which its users expect it. */
  readonly ports: ClientPorts<Port>
  /** The names of those that the file marks as UDP. A preset has `peersOverUdp` instead. */
  readonly udp?: readonly string[]
  /** The names of those besides `p2p` at which it dials its peers. Relays carry neither these nor UDP. */
  readonly peerPorts?: readonly string[]
  /** Whether its launch listens for peers at `peerHost`, so that `listen.host` can stay on loopback, behind the filter of closed methods. */
  readonly takesPeerHost?: true
  /** How it writes a peer, with placeholders. */
  readonly peer?: string
  /**
   * The URLs that applications use, with `{host}`, `{port.NAME}` and `{password}`. Prometheus scrapes `metrics`. Only their ports
   * are open to other pods, and a URL is not published while nothing listens at its port.
   */
  readonly endpoints: Endpoints
  /** The ports that only some programs have, each with the parameter that the nodes of such a program report. */
  readonly portConditions?: Readonly<Record<string, string>>
  /** The JSON-RPC methods that other pods may not call at `rpc` and `websocket`: names, or prefixes that end with `*`. */
  readonly closedMethods?: readonly string[]
  /** The id of its chain, unless a node reports the parameter `chainId`. Default: the name of the testnet. */
  readonly chainId?: string
  /** Returns the accounts that its genesis funds for applications. `parameters` is empty while no node answers. */
  accounts?(parameters: ChainParameters): Promise<readonly ApplicationAccount[]>
  /** Whether it uses UDP on its port `p2p` with these settings, for a transport or for discovery. */
  readonly peersOverUdp?: (settings: ClientSettings, hasSeeds: boolean) => boolean
  /** The identity of a node with this network key, as the client and its peers write it. */
  peerId(publicKey: string): string
  launch(node: ClientNode<Port>): Launch
  /** How long healthy nodes may need after a partition until all have a new block, by their own timers. Milliseconds. */
  healMs(cutMs: number, network?: { readonly hasSeeds: boolean; readonly votesInRounds: boolean }): number
  /** Times of silence after which it treats a peer differently, in milliseconds. A search draws faults that end around them. */
  readonly timersMs?: readonly number[]
}

/** A client that Trellis describes in code, and that `trellis fetch` builds from its Go module. */
export interface GoPreset<Port extends string = never> extends Client<Port> {
  readonly name: ClientName
  /** Returns the promises that these settings change, compared with those of the protocol. */
  readonly promises?: (settings: ClientSettings, chain: FamilySettings) => Partial<ChainPromises>
  /** What a search may draw. No combination may make a sound client fail. */
  readonly variations: Variations
  /** What `trellis init` writes in place of `1s` and of the preset's name. */
  readonly starter?: { readonly blockInterval?: string; readonly command?: string }
  /** Present if older releases cannot run. `trellis check` then asks the program for its `--version`. */
  readonly oldest?: { readonly version: string; readonly why: string }
  readonly module: { readonly path: string; readonly version: string; readonly takes: string }
}
