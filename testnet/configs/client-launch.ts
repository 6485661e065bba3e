// Derives the files and commands of clients from small inputs. On one machine, the testnet supervisor does that for all
// nodes. In a cluster each pod does it for itself, so that the cluster stores the genesis and the list of nodes once
// (ADR 29). Pure.
// A *planned* configuration is one that still has these inputs in place of the files and commands. A *member* is a node
// as the clients of all other nodes know it (members.ts).

import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { addressStandIn } from '../../api/cluster/pod-address.ts'
import { type ClientConfig, type SidecarConfig, sidecarConfigSchema } from '../../api/configs/sidecar-config.ts'
import type { ConfigLayer } from '../../api/testnet/config-layers.ts'
import type { ClientSettings } from '../../api/testnet/protocols.ts'
import { FUNDED_RUN_ACCOUNTS } from '../../api/testnet/testnet.ts'
import { clients } from '../../clients/families/presets.ts'
import { type FamilySettings, pickFamilySettings } from '../../clients/families/specs.ts'
import { withExec } from '../../clients/families/with-exec.ts'
import type { ClientNode } from '../../clients/presets/client.ts'
import { anyProgram, chainDocument } from '../../clients/presets/exec.ts'
import { CannotRunError } from '../../foundation/cannot-run-error.ts'
import { required } from '../../foundation/required.ts'
import { udpPortsOf } from '../network/direct.ts'
import type { NodeSpec } from '../spec.ts'
import { clientConfig, type TestnetParts } from './client-config.ts'
import { type ClientMember, restoredMembers, type StoredMember } from './members.ts'
import { Placeholders, secp256k1Of } from './placeholders.ts'

/**
 * The input from which one client is derived. It has no secret, and the part that differs between nodes does not grow
 * with the testnet.
 */
interface LaunchInput
  extends FamilySettings,
    Pick<ClientNode, 'home' | 'listen' | 'outerHost' | 'peerHost' | 'firstSnapshotHeight' | 'discovery'> {
  readonly preset: ClientConfig['name']
  readonly settings: ClientSettings
  readonly inPod?: ClientConfig['inPod']
  /** The node that runs the testnet's setup. */
  readonly setupNode?: string
  /** The peers that its client dials; absent when these are all other nodes. */
  readonly peers?: readonly string[]
  /** The port of its relay to each of `peers`, where members have no address. */
  readonly relays?: readonly number[]
}

interface LaunchSecrets {
  readonly password: string
  /** Holds keys by the name of their node. A node gets only its own, unless it runs a setup that uses `{nodes}`. */
  readonly keys: Readonly<Record<string, NodeSpec['keys']>>
}

/** The fields that a configuration has in the place of its client's files and commands. */
export interface PlannedClient extends Pick<SidecarConfig, 'name' | 'genesis' | 'nodes'> {
  /** The fields that are not derived. */
  readonly client: Partial<ClientConfig>
  readonly launch: LaunchInput
  readonly launchSecrets: LaunchSecrets
  readonly members: readonly StoredMember[]
}

export type Planned<Config> = Omit<Config, 'client' | 'genesisHash'> & PlannedClient

/**
 * Replaces the inputs in each planned configuration with the client that is derived from them. All must belong to
 * one testnet.
 */
export function withClients<Config extends PlannedClient>(
  planned: readonly Config[],
  commandOf: TestnetParts['commandOf'] = (_, command) => [...command],
) {
  const [first] = planned
  if (!first) return []
  const members = restoredMembers(first.members, first.nodes)
  const byName = new Map(members.map(member => [member.name, member]))
  const chain = chainOf(first, members)
  const keys = new Map(planned.flatMap(({ launchSecrets }) => Object.entries(launchSecrets.keys)))
  const weights = new Map(chain.validators.map(({ publicKey, weight }) => [publicKey, weight]))
  const placeholders = new Placeholders(
    members.map(member => ({
      ...member,
      keys: keys.get(member.name) ?? { network: '' },
      weight: member.twinOf ? 0 : (weights.get(member.validator ?? '') ?? 0),
    })),
    chain,
    members.flatMap(({ name, ports, address }) => (address ? [{ name, ports, ...address }] : [])),
  )
  let document: ReturnType<typeof chainDocument> | undefined
  const parts = { placeholders, chainDocument: () => (document ??= chainDocument(chain, secp256k1Of)), commandOf }
  return planned.map(({ launch: input, launchSecrets, members: _, client: own, ...config }) => {
    const { name } = config
    const { preset, settings, inPod, setupNode, peers: named, relays, ...where } = input
    const { publicKey, validator } = required(byName.get(name), 'the member', name)
    const { network: seed, validator: validatorSeed } = required(keys.get(name), 'the key of node', name)
    const client = withExec(preset === 'exec' ? anyProgram(settings) : clients[preset], settings.exec)
    const isOverUdp = udpPortsOf({ client, settings }, where.discovery !== undefined).includes('p2p')
    const others = members.filter(member => member.name !== name)
    // A peer that is not a member is skipped, because a pod may read its inputs after its testnet has lost nodes.
    const peers = (named?.map(peer => byName.get(peer)) ?? others).flatMap((peer, at) => {
      if (!peer) return []
      const { name, peerId, ports } = peer
      const address = peer.address ?? { host: where.listen.host, port: required(relays?.[at], 'the relay to', name) }
      const libp2p = isOverUdp && { libp2pId: placeholders.identity(name, 'id.libp2p') }
      // With direct connections in pods, the sidecar later replaces this stand-in with the present address of the
      // peer's pod. The members keep their DNS names, because clients store and compare that list.
      const present = where.peerHost !== undefined && { host: addressStandIn(name) }
      return [{ name, peerId, ports, ...address, ...present, ...libp2p }]
    })
    const place: ClientNode = {
      ...where,
      name,
      version: settings.version,
      startsFromSnapshot: own.stateSync !== undefined,
      password: launchSecrets.password,
      chain,
      keys: {
        network: { seed, publicKey },
        ...(validatorSeed && validator && { validator: { seed: validatorSeed, publicKey: validator } }),
      },
      peers,
    }
    const launch = client.launch(place)
    const node = { name, client: { client, settings, publicKey } }
    const derived = clientConfig({ node, place, launch }, { ...parts, setupNode })
    // A client with relays can dial only its own peers. Otherwise it may learn the address of any member.
    const dials = (relays ? peers : others.map(({ name, address }) => ({ name, ...address }))).map(
      ({ name: peer, host, port }) => ({ peer, host, port }),
    )
    const genesisText = derived.files[launch.genesis]
    return {
      ...config,
      genesisHash: genesisText === undefined ? launch.genesis : bytesToHex(sha256(utf8ToBytes(genesisText))),
      client: sidecarConfigSchema.shape.client.parse({ ...derived, dials, ...(inPod && { inPod }), ...own }),
    }
  })
}

/**
 * Completes the configuration that a pod has merged from its files, by deriving its client. A service has nothing
 * to derive.
 */
export function launchedLayer(layer: ConfigLayer): ConfigLayer {
  const { members: _, ...rest } = layer
  if (!('launch' in layer)) return rest
  const planned = layer as unknown as PlannedClient
  if (!planned.nodes.some(({ name }) => name === planned.name))
    throw new CannotRunError(`the testnet's files do not list ${planned.name}; a new pod gets them within a minute`)
  const { genesisHash, ...config } = required(withClients([planned])[0], 'the client of node', planned.name)
  // A node with an execution client has a genesis of its own.
  return 'clientDir' in config ? config : { ...config, genesisHash }
}

/** Returns what a preset needs to know of the chain, such as its id and its validators. */
function chainOf({ genesis, launch }: PlannedClient, members: readonly ClientMember[]): ClientNode['chain'] {
  const byKey = new Map(members.map(({ name, validator, twinOf }) => [validator, twinOf ?? name]))
  return {
    id: genesis.chainId,
    genesisTime: genesis.time,
    blockIntervalMs: genesis.blockIntervalMs,
    maxBlockBytes: genesis.maxBlockBytes,
    validators: genesis.validators.map(each => ({ ...each, name: byKey.get(each.publicKey) ?? '' })),
    loadKeys: genesis.accounts.slice(0, -FUNDED_RUN_ACCOUNTS).map(({ address }) => address),
    ...pickFamilySettings(launch),
  }
}
