// The configuration of every node of a testnet as it runs in pods.
import { containerConfigs } from '../../testnet/configs/pod-configs.ts'
import type { BuildInput } from './input.ts'
import { nodeHost } from './names.ts'
import { relaysOfGroup } from './other-testnets.ts'

export { DATA_DIR } from '../../api/cluster/pod-layout.ts'

/** Returns the configuration of each node and service, with the host names of pods. */
export const podConfigs = (input: BuildInput) =>
  containerConfigs(input, node => nodeHost(input.expanded.name, node, input.namespace)).map(config => {
    const testnetRelays = relaysOfGroup(input, config.group)
    return testnetRelays ? { ...config, testnetRelays } : config
  })
