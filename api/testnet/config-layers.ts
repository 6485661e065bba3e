// Splits a node's configuration into layers: the fields of the whole testnet, of its group and of the node, and its
// keys. If every node's configuration were stored in full, the copies of the genesis alone would fill a cluster's
// database. The code is pure.

import { isLargeInteger } from '../../foundation/json/exact-json.ts'

/** Some of the fields of a configuration. */
export type ConfigLayer = Readonly<Record<string, unknown>>

export interface NodeLayers {
  readonly testnet: ConfigLayer
  readonly group: ConfigLayer
  readonly node: ConfigLayer
  /** The secrets: keys, the accounts of load nodes, the password of a client, and the administration token. */
  readonly keys: ConfigLayer
}

/** Merges the layers, of which later ones win. Objects are merged field by field, and everything else is replaced. */
export function mergeLayers(...layers: readonly ConfigLayer[]): ConfigLayer {
  const merged: Record<string, unknown> = {}
  for (const layer of layers)
    for (const [field, value] of Object.entries(layer)) {
      const below = merged[field]
      merged[field] = isObject(value) && isObject(below) ? mergeLayers(below, value) : value
    }
  return merged
}

/**
 * The fields of the testnet's layer. They are fixed, not those that happen to be equal in all nodes: pods receive
 * changes of the testnet's layer and of their group's layer at different times, and a field that moved between them
 * could be in neither.
 */
const testnetFields = ['testnet', 'genesis', 'roster', 'links', 'nodes', 'members', 'peerIds']

/** The fields of a configuration that decide how it is split. */
interface WholeConfig {
  readonly name: string
  readonly group: string
  readonly genesis: unknown
  readonly keys?: unknown
  readonly client?: unknown
  readonly launch?: unknown
  readonly testnetRelays?: object | undefined
  readonly launchSecrets?: unknown
  readonly adminToken?: string | undefined
  readonly load?: { readonly accounts: unknown } | undefined
}

/** Returns the layers of every node by its name. Merging a node's layers gives its configuration again. */
export function splitLayers(all: readonly WholeConfig[]): Map<string, NodeLayers> {
  // A service has other lists than the nodes, and the testnet's layer must not depend on them. The rest of a service's
  // configuration may contain secrets, so all of it goes into the layer of the keys.
  const services = all.filter(config => 'service' in config)
  const configs = all.filter(config => !('service' in config))
  const open = new Map<string, { config: WholeConfig; plain: ConfigLayer; keys: ConfigLayer }>()
  for (const config of configs) open.set(config.name, { config, ...withoutSecrets(config) })
  const testnet = commonFields([...open.values()].map(({ plain }) => pickFields(plain, testnetFields)))
  const groups = new Map<string, ConfigLayer>()
  for (const { group } of configs) {
    if (groups.has(group)) continue
    const members = [...open.values()].filter(({ config }) => config.group === group)
    groups.set(group, commonFields(members.map(({ plain }) => fieldsNotIn(plain, testnet))))
  }
  return new Map([
    ...[...open].map(([name, { config, plain, keys }]): [string, NodeLayers] => {
      const group = groups.get(config.group) ?? {}
      return [name, { testnet, group, node: fieldsNotIn(fieldsNotIn(plain, testnet), group), keys }]
    }),
    ...services.map(({ genesis: _, ...keys }): [string, NodeLayers] => [
      keys.name,
      { testnet, group: {}, node: {}, keys },
    ]),
  ])
}

/** Splits a configuration into its secrets, `keys`, and all other fields, `plain`. */
function withoutSecrets(config: WholeConfig): { plain: ConfigLayer; keys: ConfigLayer } {
  // `client` has the accounts that send load. A node with an execution client has both kinds of keys.
  const { keys, client, launchSecrets, adminToken, load, ...open } = config
  const { accounts, ...openLoad } = load ?? {}
  // With relays to other testnets, `launch` contains their accounts, so it counts as a secret.
  const { launch, ...withoutLaunch } = open
  return {
    plain: { ...(open.testnetRelays ? withoutLaunch : open), ...(load && { load: openLoad }) },
    keys: {
      ...(keys !== undefined && { keys }),
      ...(client !== undefined && { client }),
      ...(open.testnetRelays && { launch }),
      ...(launchSecrets !== undefined && { launchSecrets }),
      ...(adminToken !== undefined && { adminToken }),
      ...(load && { load: { accounts } }),
    },
  }
}

const pickFields = (value: ConfigLayer, fields: readonly string[]): ConfigLayer =>
  Object.fromEntries(fields.flatMap(field => (field in value ? [[field, value[field]]] : [])))

/** Returns the fields that have the same value in all layers. */
function commonFields(values: readonly ConfigLayer[]): ConfigLayer {
  const [first = {}, ...others] = values
  const common: Record<string, unknown> = {}
  for (const [field, value] of Object.entries(first)) {
    const theirs = others.map(other => other[field])
    if (theirs.every(their => their === value)) common[field] = value
    else if (isObject(value) && theirs.every(isObject)) {
      const part = commonFields([value, ...theirs])
      if (Object.keys(part).length > 0 || Object.keys(value).length === 0) common[field] = part
    } else {
      const text = JSON.stringify(value)
      if (theirs.every(their => JSON.stringify(their) === text)) common[field] = value
    }
  }
  return common
}

/** Returns the fields of a value that the layer below does not have. */
function fieldsNotIn(value: ConfigLayer, below: ConfigLayer): ConfigLayer {
  const left: Record<string, unknown> = {}
  for (const [field, own] of Object.entries(value)) {
    if (!(field in below)) left[field] = own
    else if (isObject(own) && isObject(below[field])) {
      const part = fieldsNotIn(own, below[field])
      if (Object.keys(part).length > 0) left[field] = part
    }
  }
  return left
}

const isObject = (value: unknown): value is ConfigLayer =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !isLargeInteger(value)
