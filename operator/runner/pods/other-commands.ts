// A fault can start a client with another release or other arguments. This file derives the command for that, as if the
// Testnet itself had named that build.

import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import type { OtherBuild } from '../../../api/control/node-action.ts'
import { withBuild } from '../../../testnet/configs/client-arguments.ts'
import { launchedLayer } from '../../../testnet/configs/client-launch.ts'
import { containerConfigs } from '../../../testnet/configs/pod-configs.ts'
import { expand } from '../../../testnet/expand.ts'
import { nodeHost } from '../../build/names.ts'
import { specInPods } from '../../build/other-testnets.ts'
import type { RunInput, Secrets } from '../stored.ts'

/** Returns the function that derives the whole command of a node from the release or the arguments of a fault. */
export function otherCommands(
  { testnet, expanded: { name, genesis }, direct }: Pick<RunInput, 'testnet' | 'expanded' | 'direct'>,
  { adminToken, used = [] }: Secrets,
  namespace: string,
) {
  function configsWith(build: OtherBuild) {
    const spec = specInPods(withBuild(testnet, build), { used })
    const expanded = expand({ ...testnet, spec }, genesis)
    return containerConfigs({ expanded, adminToken, direct }, node => nodeHost(name, node, namespace))
  }
  // The configurations are cached by the build, which is the same for all targets of a fault.
  const known = new Map<string, ReturnType<typeof configsWith>>()
  return (node: string, build: OtherBuild): readonly string[] => {
    const config = known
      .getOrInsertComputed(JSON.stringify(build), () => configsWith(build))
      .find(each => each.name === node)
    const { client }: Partial<SidecarConfig> = launchedLayer({ ...config })
    if (!client) throw new Error('a built-in node takes no arguments: remove `args`')
    return client.command
  }
}
