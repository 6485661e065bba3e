// The steps and checks of an experiment as processes of this machine.

import { readFileSync } from 'node:fs'
import { environmentAt } from '../../api/access.ts'
import { requestUrl } from '../../api/experiment/user-checks.ts'
import type { ChainVariables } from '../../api/testnet/bridge.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { commandEndOf } from '../../chaos/target/command-end.ts'
import type { Commands } from '../../chaos/target/target.ts'
import { requestSender } from '../../clients/checks/user-requests.ts'
import { secretsIn } from '../../foundation/secrets/secret-fields.ts'
import { execHere } from '../../local/exec.ts'
import { hasAttachedNodes, type TestnetRecord } from '../../local/state/record.ts'
import { nodeConfigFile } from '../../local/state/state-folder.ts'
import { commandSecrets } from '../../testnet/network/endpoints.ts'
import type { TestnetAccess } from '../model/access.ts'
import { askAccess } from './access.ts'

/** What an earlier `trellis env` may have left of another testnet. */
const STALE = /^TRELLIS_(ACCOUNT_|CHAIN_|.*_URL$)/

export const withoutStale = (env: NodeJS.ProcessEnv) =>
  Object.fromEntries(Object.entries(env).filter(([name]) => !STALE.test(name)))

interface Known {
  /** The variables of the other testnets of the run. */
  readonly ofOthers?: ChainVariables | undefined
  /** What the caller has just learned from `askAccess`. */
  readonly asked?: TestnetAccess | undefined
}

export function localCommands(folder: string, record: TestnetRecord, { ofOthers, asked }: Known): Commands {
  const { env } = process
  const inherited = withoutStale(env)
  const secrets = secretsIn({ env })
  const clientOf = (node: string) => JSON.parse(readFileSync(nodeConfigFile(folder, node), 'utf8')).client
  let access: TestnetAccess
  return {
    secrets,
    urlsOf: node => Object.values(access.nodes.find(({ name }) => name === node)?.endpoints ?? {}),
    // Once, because a node that a fault has stopped would delay the start of a step.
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
      const node = access.nodes.find(({ name }) => name === request.node)!
      const keepsDaemons = hasAttachedNodes(record) && !request.onOutput
      const variables = { ...ofOthers, ...environmentAt(access, node) }
      return execHere(inherited, keepsDaemons)(command, { ...request, env: variables, mergesOutput: true }).then(
        commandEndOf,
      )
    },
  }
}
