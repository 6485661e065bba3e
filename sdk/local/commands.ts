// Runs the user's own commands in an experiment, which are its steps and checks, as processes on this machine. They get
// the endpoints and accounts of a node as environment variables.

import { environmentAt } from '../../api/access.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { requestUrl } from '../../api/experiment/user-checks.ts'
import type { ChainVariables } from '../../api/testnet/bridge.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { commandEndOf } from '../../chaos/target/command-end.ts'
import type { Commands } from '../../chaos/target/target.ts'
import { requestSender } from '../../clients/checks/user-requests.ts'
import { withNode } from '../../foundation/programs/node-command.ts'
import { secretsOfVariables } from '../../foundation/secrets/secret-values.ts'
import { execHere } from '../../local/exec.ts'
import { readNodeConfig } from '../../local/state/node-config.ts'
import { hasAttachedNodes, type TestnetRecord } from '../../local/state/record.ts'
import { commandSecrets } from '../../testnet/network/endpoints.ts'
import type { TestnetAccess } from '../model/access.ts'
import { askAccess, nodeAccessOf } from './access.ts'

/** Matches the variables that an earlier `trellis env` may have set for another testnet. */
const STALE = /^TRELLIS_(ACCOUNT_|CHAIN_|.*_URL$)/

/** Returns the environment without those variables. */
export const withoutStale = (env: NodeJS.ProcessEnv) =>
  Object.fromEntries(Object.entries(env).filter(([name]) => !STALE.test(name)))

interface KnownAccess {
  /** These are the variables of the other testnets of the run. */
  readonly ofOthers?: ChainVariables | undefined
  /** This is the result of `askAccess`, if the caller has just called it. */
  readonly asked?: TestnetAccess | undefined
}

/** Returns the runner's interface to these commands. The runner must call `prepare` first. */
export function localCommands(folder: string, record: TestnetRecord, { ofOthers, asked }: KnownAccess): Commands {
  const { env } = process
  const inherited = withoutStale(env)
  const secrets = secretsOfVariables(env)
  const clientOf = (node: string) => (readNodeConfig(folder, node) as SidecarConfig).client
  let access: TestnetAccess
  return {
    secrets,
    urlsOf: node => Object.values(access.nodes.find(({ name }) => name === node)?.endpoints ?? {}),
    // The nodes are asked only once, because a node that a fault has stopped would delay the start of a step.
    prepare: async () => {
      access = asked?.nodes.every(({ state }) => state === 'ready') ? asked : await askAccess(folder, record)
      secrets.push(...commandSecrets(record.testnet as Testnet, access))
    },
    sender: (request, node) =>
      requestSender(
        request,
        requestUrl(request, node, access.nodes.find(({ name }) => name === node)?.endpoints),
        request.url ? {} : clientOf(node),
      ),
    run: ({ command }, request) => {
      const node = nodeAccessOf(access, request.node)
      const keepsDaemons = hasAttachedNodes(record) && !request.onOutput
      const words = withNode(command, inherited)
      const variables = { ...ofOthers, ...environmentAt(access, node) }
      return execHere(inherited, keepsDaemons)(words, { ...request, env: variables, mergesOutput: true }).then(
        commandEndOf,
      )
    },
  }
}
