// Builds the configuration of a sidecar that runs a container's own entrypoint, as its image or its Compose file
// defines it. Pure. See ADR 27.

import { timeoutsOf } from '../../../api/client/exec.ts'
import { type SidecarConfig, sidecarConfigSchema } from '../../../api/configs/sidecar-config.ts'
import { describeApi } from '../../../clients/families/specs.ts'
import type { ObservedNode } from '../../../clients/observer/observed-node.ts'
import { required } from '../../../foundation/required.ts'
import { alarmSettingsOf } from '../../../testnet/configs/client-config.ts'
import type { ExpandedTestnet } from '../../../testnet/spec.ts'

interface WrittenEntrypoint
  extends Pick<SidecarConfig, 'dataDir' | 'listen' | 'adminToken' | 'dataPaths' | 'sharedPaths'> {
  readonly name: string
  /** The entrypoint with its arguments. It inherits the working folder, the user and the variables of the container. */
  readonly command: readonly string[]
  /** How to read the node from inside its container. It is absent for a service that is only a target of faults. */
  readonly observed?: ObservedNode['client'] | undefined
  readonly stopSignal?: SidecarConfig['client']['stopSignal']
  readonly stopTimeoutMs: number
  /** Whether the service has a restart policy. */
  readonly restarts: boolean
  readonly tmpfs: readonly string[]
  /** The IP address of each node, as far as they are known. */
  readonly hosts?: Readonly<Record<string, string>> | undefined
}

/**
 * Returns the sidecar's configuration. It may be built again later, and a running sidecar then takes over the new
 * identities, weights and addresses.
 */
export function entrypointConfig(testnet: ExpandedTestnet, written: WrittenEntrypoint): SidecarConfig {
  const { command, observed, stopSignal, stopTimeoutMs, restarts, tmpfs, hosts, ...place } = written
  const { name, listen } = place
  const { genesis, nodes, services = [], watchWrites, coverage } = testnet
  const {
    group = name,
    role = 'service',
    region = '',
    peerId = name,
  } = [...nodes, ...services].find(it => it.name === name) ?? {}
  const node = nodes.find(it => it.name === name)
  const { exec } = node?.client?.settings ?? {}
  const alarms = alarmSettingsOf(exec)
  const { stored, cleanExitCodes, keep = [] } = exec ?? {}
  const { mayFinish = !observed, allowsExits } = services.find(it => it.name === name)?.settings ?? {}
  const filled = (text: string): string => text.replaceAll('{name}', name).replaceAll('{index}', `${node?.index}`)
  const url = observed && new URL(required(observed.speaks?.url, 'the URL of node', name))
  const api = url && Number(url.port || (url.protocol === 'https:' ? 443 : 80))
  return sidecarConfigSchema.parse({
    ...place,
    group,
    role,
    region,
    peerId,
    genesis,
    watchWrites,
    coverage: node && coverage,
    testnet: testnet.name,
    genesisHash: '0'.repeat(64),
    dataPaths: place.dataPaths?.map(filled),
    client: {
      name: 'exec',
      ...timeoutsOf(exec),
      ...observed,
      command,
      stopSignal,
      stopTimeoutMs,
      alarms,
      cleanExitCodes,
      stored: stored?.map(filled),
      entrypoint: { restarts, allowsExits, mayFinish, tmpfs },
      env: node?.client?.settings.env ?? {},
      files: {},
      initial: {},
      processes: [],
      dials: [],
      direct: true,
      host: '127.0.0.1',
      p2p: listen.p2p,
      api: api ?? listen.p2p,
      ...(api ? { ports: { api }, endpointPorts: ['api'] } : { ports: {} }),
      keep: [...keep, ...(describeApi(observed?.speaks?.standard).keep ?? [])],
    },
    ...(!observed && { service: { uses: [], relays: [], chain: { chainId: genesis.chainId } } }),
    nodes: nodes.map(({ name, peerId, validator }) => ({
      name,
      peerId,
      validator,
      host: hosts?.[name] ?? name,
      p2p: listen.p2p,
    })),
  })
}
