// The values of the placeholders of a client (api/client/placeholders.ts). Keys are derived only when a text asks for
// them. Pure.

import { secp256k1 } from '@noble/curves/secp256k1.js'
import { bytesToHex } from '@noble/hashes/utils.js'
import {
  fill,
  identityPlaceholders,
  isRepeating,
  type nodePlaceholders,
  type PlaceholderValues,
} from '../../api/client/placeholders.ts'
import type { ClientNode } from '../../clients/presets/client.ts'
import { CHAIN_FILE } from '../../clients/presets/exec.ts'
import { enodeId, nodeKey } from '../../clients/presets/secp256k1.ts'
import { required } from '../../foundation/required.ts'
import { peerIdOf } from '../identity.ts'
import type { NodeSpec } from '../spec.ts'
import type { ClientMember } from './members.ts'

type Identity = (typeof identityPlaceholders)[number]
/** The keys of other nodes are empty where the setup does not need them. */
type KnownNode = ClientMember & Pick<NodeSpec, 'keys' | 'weight'>

/**
 * Derives a private secp256k1 key of 64 hex digits from an ed25519 public key. Returns an empty string if there is
 * no key.
 */
const secp256k1Key = (publicKey?: string): string => (publicKey ? bytesToHex(nodeKey(publicKey)) : '')
/** Returns the compressed public key of the secp256k1 key that is derived from this ed25519 key, as 66 hex digits. */
export const secp256k1Of = (publicKey: string): string => bytesToHex(secp256k1.getPublicKey(nodeKey(publicKey)))

/** Returns the private keys that the commands and files of a node's client may contain, in hex. */
export const clientKeysOf = ({ keys, validator, client }: NodeSpec): string[] =>
  client ? [keys.network, keys.validator ?? '', secp256k1Key(client.publicKey), secp256k1Key(validator)] : []

const identities: Readonly<Record<Identity, (node: KnownNode, publicKey: string) => string>> = {
  id: ({ peerId }) => peerId,
  'id.libp2p': (_, publicKey) => peerIdOf(publicKey),
  'id.secp256k1': (_, publicKey) => secp256k1Of(publicKey),
  'id.enode': (_, publicKey) => enodeId(publicKey),
  'id.libp2p.secp256k1': (_, publicKey) => peerIdOf(secp256k1Of(publicKey)),
}

/** Where other nodes reach a node. */
type NodePlace = Pick<ClientNode['peers'][number], 'name' | 'host' | 'port' | 'ports'>

/** Gives the values of placeholders such as `{id}` and `{peers}` for each node of one testnet. */
export class Placeholders {
  readonly #nodes: ReadonlyMap<string, KnownNode>
  readonly #validators: readonly string[]
  readonly #places: ReadonlyMap<string, NodePlace>
  /** Caches identities by node and form, because every peer of a node asks for them. */
  readonly #identities = new Map<string, string>()

  /** @param places the address of each node that all others can use; empty where each has relays of its own */
  constructor(nodes: readonly KnownNode[], { validators }: ClientNode['chain'], places: readonly NodePlace[]) {
    this.#places = new Map(places.map(place => [place.name, place]))
    this.#nodes = new Map(nodes.map(node => [node.name, node]))
    // The nodes that can join the set later get the indexes after those of the genesis validators.
    const later = nodes.flatMap(({ name, validator, weight, twinOf }) => (validator && !weight && !twinOf ? name : []))
    this.#validators = [...validators.map(({ name }) => name), ...later]
  }

  /**
   * Returns the values for the commands and files of a node. `peer` and `member` are the templates for one entry of
   * `{peers}` and `{members}`.
   */
  of({ name, home, password, chain, listen, peers }: ClientNode, peer: string, member: string): PlaceholderValues {
    const { host, ...ports } = listen
    const place: Record<string, string> = {
      home,
      host,
      password,
      chain: chain.id,
      genesis: `${home}/${CHAIN_FILE}`,
      ...portValues(ports),
    }
    return key => {
      const [, list, group] = /^(peer|member)s?(?:\.(.+))?$/.exec(key) ?? []
      if (list === undefined) return Object.hasOwn(place, key) ? place[key] : this.#value(name, key)
      const [nodes, form] = list === 'peer' ? [peers, peer] : [this.#members(), member]
      const texts = nodes
        .filter(({ name }) => group === undefined || this.#node(name).group === group)
        .map(node => {
          const address = addressValues(node)
          return fill(form, key => (Object.hasOwn(address, key) ? address[key] : this.#value(node.name, key)))
        })
      return isRepeating(key) ? texts : texts.join(',')
    }
  }

  /**
   * Returns the content of `{nodes}`: each node with its group, its weight and its keys. A node also has its address,
   * if all others reach it at the same one.
   */
  all(): Record<string, unknown>[] {
    return [...this.#nodes.values()].map(node => ({
      ...Object.fromEntries(
        Object.entries(this.#nodeValues(node.twinOf ? withoutKey(node) : node)).map(([key, value]) => [key, value()]),
      ),
      ...Object.fromEntries(identityPlaceholders.map(key => [key, this.identity(node.name, key)])),
      ...addressValues(this.#places.get(node.name) ?? node),
      group: node.group,
      weight: node.weight,
      ...(node.twinOf && { twinOf: node.twinOf }),
    }))
  }

  /** Returns the identity of a node in this form. */
  identity(name: string, form: Identity): string {
    const node = this.#node(name)
    return this.#identities.getOrInsertComputed(`${name} ${form}`, () => identities[form](node, node.publicKey))
  }

  #node(name: string): KnownNode {
    return required(this.#nodes.get(name), 'node', name)
  }

  /** Returns all members. A twin is not one of them, because it only repeats the identity of its validator. */
  #members(): (NodePlace | KnownNode)[] {
    return [...this.#nodes.values()].flatMap(node => (node.twinOf ? [] : (this.#places.get(node.name) ?? node)))
  }

  /**
   * Returns the value of a placeholder that describes the node itself, or undefined if `key` is no such placeholder.
   */
  #value(name: string, key: string): string | undefined {
    if (Object.hasOwn(identities, key)) return this.identity(name, key as Identity)
    const own: Readonly<Record<string, () => string>> = this.#nodeValues(this.#node(name))
    return Object.hasOwn(own, key) ? own[key]?.() : undefined
  }

  /** Returns a function for each placeholder of the node's name, index and keys, which computes its value. */
  #nodeValues({ name, index, keys, validator, publicKey, twinOf }: KnownNode) {
    return {
      name: () => name,
      index: () => String(index),
      key: () => keys.network,
      'key.secp256k1': () => secp256k1Key(publicKey),
      'validator.key': () => keys.validator ?? '',
      'validator.key.secp256k1': () => secp256k1Key(validator),
      'validator.publicKey': () => validator ?? '',
      'validator.index': () => (validator ? String(this.#validators.indexOf(twinOf ?? name)) : ''),
      'validator.name': () => (validator ? (twinOf ?? name) : ''),
    } satisfies Partial<Record<(typeof nodePlaceholders)[number], () => string>>
  }
}

/**
 * Returns a twin without its validator key. A setup that makes a genesis from all nodes with such a key would otherwise
 * get the same validator twice.
 */
const withoutKey = ({ validator: _, ...node }: KnownNode): KnownNode => ({
  ...node,
  keys: { network: node.keys.network },
})

const addressValues = (node: NodePlace | KnownNode): Record<string, string> =>
  'host' in node ? { host: node.host, port: `${node.port}`, ...portValues({ p2p: node.port, ...node.ports }) } : {}

const portValues = (ports: Readonly<Record<string, unknown>>): Record<string, string> =>
  Object.fromEntries(Object.entries(ports).map(([name, port]) => [`port.${name}`, String(port)]))
