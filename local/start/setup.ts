// Runs the *setup* of a testnet's clients, which makes files once for all nodes, such as the genesis. It runs before
// any node starts, so that `trellis up` reports its errors immediately.

import type { NodeConfig } from '../../api/configs/node-config.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { readSetupArchive, writeSetupArchive } from '../../clients/setup/archive.ts'
import { SetupError, SetupTimeout } from '../../clients/setup/error.ts'
import { identitiesIn } from '../../clients/setup/identities.ts'
import { runSetup } from '../../clients/setup/run.ts'
import { required } from '../../foundation/required.ts'
import { daemonMark } from '../../runtime/supervisor/daemons.ts'
import { inheritedVariables } from '../../testnet/inherited-variables.ts'
import { LocalError } from '../errors.ts'
import { nodeDataFolder } from '../state/state-folder.ts'

/** Gives every node the files of the setup, which runs only when no earlier `up` has left them. @throws LocalError */
export async function setUp(configs: readonly (NodeConfig | SidecarConfig)[], signal?: AbortSignal): Promise<void> {
  const maker = configs.find((config): config is SidecarConfig => 'client' in config && !!config.client.setup?.steps)
  if (!maker) return
  const { client, dataDir, nodes } = maker
  try {
    // All nodes are searched, because the node that runs the setup may be new in a testnet whose data were kept.
    const kept = configs.values().map(config => readSetupArchive(config.dataDir))
    const archive =
      kept.find(Boolean) ??
      (await runSetup(required(client.setup?.steps, 'the steps of the setup'), {
        ...client,
        nodes,
        // With the mark of a node, the commands are found again if this process is killed.
        env: { ...onlyInherited(), ...client.env, ...daemonMark(dataDir) },
        below: dataDir,
        signal,
      }))
    for (const config of configs) writeSetupArchive(config.dataDir, archive)
  } catch (error) {
    if (signal?.aborted) throw new LocalError('interrupted', 'interrupted during the setup', 'run it again')
    if (!(error instanceof SetupError)) throw error
    throw new LocalError(error instanceof SetupTimeout ? 'not-ready' : 'node-failed', error.message, error.fix)
  }
}

/** Returns the changes of the environment that leave only what clients inherit. */
const onlyInherited = (): NodeJS.ProcessEnv => ({
  ...Object.fromEntries(Object.keys(process.env).map(name => [name, undefined])),
  ...inheritedVariables(process.env),
})

/** Returns the accounts that the setup has handed over, if any, from the folder of a node. */
export const readSetupAccounts = (folder: string, node: string) =>
  identitiesIn(readSetupArchive(nodeDataFolder(folder, node)))?.accounts
