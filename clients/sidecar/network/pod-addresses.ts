// Gives a client that connects directly in a cluster the present addresses of its own pod and of its peers, at
// each start.
//
// No client is restarted when a peer gets another address. Both nodes of a pair dial each other instead, so the one
// that started last has the right address of the other.

import { lookup } from 'node:dns/promises'
import { networkInterfaces } from 'node:os'
import { standInsIn, withAddresses } from '../../../api/cluster/pod-address.ts'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { ConfigError } from '../../../runtime/config.ts'
import type { Log } from '../../../runtime/observe/log.ts'
import { addressWaitFile } from '../../../runtime/supervisor/container.ts'

/** Pods that start together get their DNS records within this time. */
const PEERS_WITHIN_MS = 10_000
const LOOK_UP_EVERY_MS = 250
/** This address stands for a peer that has no pod. That peer dials this node once it has one. */
const NOWHERE = '127.0.0.254'

type PodConfig = Pick<SidecarConfig, 'name' | 'client' | 'nodes' | 'dataDir'>

interface PodAddressSource {
  /** Returns undefined when the name has no IPv4 address. */
  readonly lookUp: (host: string) => Promise<string | undefined>
  readonly own: () => string[]
  readonly peersWithinMs: number
}

const ofPod: PodAddressSource = {
  lookUp: host =>
    lookup(host, 4).then(
      ({ address }) => address,
      () => undefined,
    ),
  own: () =>
    Object.values(networkInterfaces()).flatMap((all = []) =>
      all.flatMap(({ address, family, internal }) => (family === 'IPv4' && !internal ? address : [])),
    ),
  peersWithinMs: PEERS_WITHIN_MS,
}

/**
 * Returns the configuration with real addresses in the place of their stand-ins. Outside of such pods it returns the
 * configuration as it is. It waits without a limit for the seeds and for the DNS record of its own pod, and the
 * supervisor reports that wait to the runner.
 * @throws ConfigError if the pod has no IPv4 address
 */
export async function withPodAddresses<Config extends PodConfig>(
  config: Config,
  log: Pick<Log, 'info'>,
  { lookUp, own, peersWithinMs } = ofPod,
  signal?: AbortSignal,
): Promise<Config> {
  const { name, client, nodes } = config
  if (!client.inPod) return config
  if (own().length === 0)
    throw new ConfigError('direct connections need pods with IPv4 addresses; set `spec.chaos.kernel: false`')
  const text = JSON.stringify(client)
  const hosts = new Map(nodes.map(node => [node.name, node.host]))
  const found = new Map<string, string>()
  const from = Date.now()
  const waited = addressWaitFile(config.dataDir)
  let awaited: string | undefined
  /** Looks up the nodes until all are known, or until `isEnough` is true of the missing ones. */
  const find = async (wanted: readonly string[], isEnough: (missing: string[]) => boolean): Promise<void> => {
    for (let missing = [...wanted], round = 0; missing.length > 0; round++) {
      signal?.throwIfAborted()
      if (round === 1) {
        log.info('waiting for the addresses of pods', { nodes: missing })
        awaited = listed(missing, 3)
        waited.write({ from, to: null, nodes: awaited })
      }
      if (round > 0) await pause(LOOK_UP_EVERY_MS)
      const addresses = await Promise.all(
        missing.map(node => lookUp(required(hosts.get(node), 'the host of node', node))),
      )
      for (const [index, node] of missing.entries()) {
        const address = addresses[index]
        // A record may be stale. This node's record must name this pod, and that of a peer must not.
        if (address !== undefined && own().includes(address) === (node === name)) found.set(node, address)
      }
      missing = missing.filter(node => !found.has(node))
      if (isEnough(missing)) return
    }
  }
  // The node waits for its own record first. So a peer that it misses afterwards will be able to find it.
  if (hosts.has(name)) await find([name], () => false)
  const { seeds, late } = client.inPod
  const deadline = performance.now() + peersWithinMs
  const peers = [...standInsIn(text)].filter(node => node !== name && hosts.has(node))
  await find(peers, missing =>
    missing.every(node => late.includes(node) || (performance.now() > deadline && !seeds.includes(node))),
  )
  if (awaited) waited.write({ from, to: Date.now(), nodes: awaited })
  const missing = peers.filter(node => !found.has(node))
  if (missing.length > 0) log.info('starting without the addresses of some peers', { nodes: missing })
  // A node that scaling has just added may not be in its own roster yet.
  const addressOf = (node: string): string =>
    found.get(node) ?? (node === name ? required(own()[0], "the pod's own address") : NOWHERE)
  const filled = JSON.parse(withAddresses(text, addressOf)) as Config['client']
  return { ...config, client: { ...filled, inPod: { ...client.inPod, addresses: Object.fromEntries(found) } } }
}
