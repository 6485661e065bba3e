// Builds the ConfigMaps and Secrets: one of each for the testnet, and one of each for every revision of a group. The
// keys of their data are file names. A *revision* is one version of a group's settings (revision.ts). A node's
// configuration is split into *layers*: what the testnet shares, what the group shares, the node's own settings, and
// its keys.

import { z } from 'zod'
import { type Genesis, genesisSchema } from '../../api/configs/node-config.ts'
import { type NodeLayers, splitLayers } from '../../api/testnet/config-layers.ts'
import { usedProcessSchema } from '../../api/testnet/several-testnets.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { required } from '../../foundation/required.ts'
import { scriptsOf } from '../../testnet/containers/container-layout.ts'
import type { ConfigMap, Secret } from '../runtime/resource.ts'
import { DIRECT_ENTRY } from './connections.ts'
import { type BuildInput, groupsOf } from './input.ts'
import { commonLabels, groupLabels, podName, testnetObject } from './names.ts'
import { podConfigs } from './node-configs.ts'
import { revisionObject } from './revision.ts'
import { scriptData } from './scripts.ts'

export const TESTNET_FILE = 'testnet.json'
export const GROUP_FILE = 'group.json'
export const ADMIN_FILE = 'admin.json'
/** This key of the testnet's Secret has the token of the nodes' administration ports, as plain text. */
export const ADMIN_TOKEN = 'adminToken'
/** This key of the testnet's Secret has the endpoints and variables that it uses of other testnets. */
export const USED_FILE = 'used.json'
/**
 * The API server allows 1 MiB of data in a ConfigMap or, decoded, in a Secret. Some of that is left for the metadata.
 */
export const MAX_DATA_BYTES = 1_000_000

export interface Configuration {
  readonly testnet: { readonly config: ConfigMap; readonly admin: Secret }
  readonly groups: ReadonlyMap<string, { readonly config: ConfigMap; readonly keys: Secret }>
}

/** The testnet does not fit into the objects of a cluster. The message names the object and the fix. */
export class TooLargeError extends Error {
  override readonly name = 'TooLargeError'
}

/** Returns the ConfigMaps and Secrets of the testnet and its groups. @throws TooLargeError */
export function configuration(input: BuildInput): Configuration {
  const { expanded, namespace, owner, adminToken } = input
  const layers = splitLayers(podConfigs(input))
  const layersOf = (node: string): NodeLayers => required(layers.get(node), 'the configuration of node', node)
  // The nodes of a testnet or a group share that layer, so the first one can supply it.
  const sharedLayersOf = ([first]: readonly { readonly name: string }[]): NodeLayers =>
    layersOf(required(first, 'the first node').name)
  const metadata = (name: string, labels: Record<string, string>) => ({
    name,
    namespace,
    labels,
    ownerReferences: [owner],
  })
  const own = metadata(testnetObject(expanded.name), commonLabels(expanded.name))
  const config: ConfigMap = {
    metadata: own,
    data: { [TESTNET_FILE]: JSON.stringify(sharedLayersOf(expanded.nodes).testnet), ...(input.direct && DIRECT_ENTRY) },
  }
  assertFits('ConfigMap', own.name, config.data, 'fewer genesis accounts, validators or nodes')
  const admin = adminSecret(own, adminToken, input.others && { [USED_FILE]: JSON.stringify(input.others.used) })
  const groups = groupsOf(input).map(({ name, role, nodes, spec }) => {
    const meta = metadata(revisionObject(expanded.name, input.spec, spec), groupLabels(expanded.name, name, role))
    const file = (node: string) => `${podName(expanded.name, node)}.json`
    const config: ConfigMap = {
      metadata: meta,
      data: {
        ...scriptData(scriptsOf(input.spec, name)),
        [GROUP_FILE]: JSON.stringify(sharedLayersOf(nodes).group),
        ...Object.fromEntries(nodes.map(node => [file(node.name), JSON.stringify(layersOf(node.name).node)])),
      },
    }
    // All nodes share the token, so it is stored once, in the testnet's Secret.
    const keys = Object.fromEntries(
      nodes.map(node => {
        const { adminToken: _token, ...own } = layersOf(node.name).keys
        return [file(node.name), JSON.stringify(own)]
      }),
    )
    assertFits('ConfigMap', meta.name, config.data, `split group ${name} into several`)
    assertFits(
      'Secret',
      meta.name,
      keys,
      `split group ${name} into several${nodes.some(node => 'load' in node) ? ', or lower `load.accounts`' : ''}`,
    )
    return [name, { config, keys: secret(meta, keys) }] as const
  })
  return { testnet: { config, admin }, groups: new Map(groups) }
}

/** Returns the genesis in the text of TESTNET_FILE; undefined when it has no valid one. */
export const genesisIn = (text: string | undefined): Genesis | undefined =>
  genesisSchema.safeParse((tryParseJson(text) as { genesis?: unknown } | undefined)?.genesis).data

const usedSchema = z.array(usedProcessSchema.extend({ version: z.string() }))

/** Returns the nodes and services of other testnets in the text of USED_FILE. */
export const usedProcessesIn = (text: string | undefined) => usedSchema.safeParse(tryParseJson(text)).data ?? []

/** Returns the testnet's Secret, with the administration token and the entries in `more`. */
export const adminSecret = (metadata: Secret['metadata'], adminToken: string, more = {}): Secret =>
  secret(metadata, { [ADMIN_TOKEN]: adminToken, [ADMIN_FILE]: JSON.stringify({ adminToken }), ...more })

/** Returns a Secret with these texts, encoded in base64. */
export const secret = (metadata: Secret['metadata'], texts: Readonly<Record<string, string>>): Secret => ({
  metadata,
  type: 'Opaque',
  data: Object.fromEntries(Object.entries(texts).map(([file, text]) => [file, Buffer.from(text).toString('base64')])),
})

function assertFits(kind: string, name: string, data: Record<string, string> | undefined, help: string): void {
  const bytes = Object.entries(data ?? {}).reduce((sum, [file, text]) => sum + file.length + Buffer.byteLength(text), 0)
  if (bytes > MAX_DATA_BYTES)
    throw new TooLargeError(
      `${kind} ${name} would have ${bytes} bytes, more than the limit of ${MAX_DATA_BYTES}: ${help}`,
    )
}
