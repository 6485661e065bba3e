// Runs the user's commands and requests (the steps and checks of an experiment) in a cluster.
import { apiSettingsOf } from '../../../api/client/client-api.ts'
import type { UserCommand } from '../../../api/experiment/commands.ts'
import { requestUrl } from '../../../api/experiment/user-checks.ts'
import { commandEndOf } from '../../../chaos/target/command-end.ts'
import type { Commands } from '../../../chaos/target/target.ts'
import { requestSender } from '../../../clients/checks/user-requests.ts'
import type { CommandPods } from './command-pods.ts'
import type { ChainInPods, CommandView } from './run-variables.ts'

/** The time within which the fastest lines of a command arrive from its pod. */
const OUTPUT_DELAY_MS = 500

function imageOf({ image }: UserCommand): string {
  if (image === undefined) throw new Error('in a cluster it needs an `image` that contains its program')
  return image
}

/** Returns the `Commands` of one chain. Commands run in pods, while the runner sends requests itself. */
export const clusterCommands = (
  { input: { testnet, expanded }, pods }: ChainInPods,
  { secrets, endpointsOf, variablesAt }: CommandView,
  commandPods: CommandPods,
): Commands => ({
  secrets,
  urlsOf: node => Object.values(endpointsOf(node)),
  outputDelayMs: OUTPUT_DELAY_MS,
  timeoutHint: 'its network policy allows only the pods of the testnet and DNS',
  // The pods start early, so that a quota or a missing image shows before the first fault and each step begins on time.
  prepare: async commands => {
    await Promise.all([...new Set(commands.map(imageOf))].map(image => commandPods.shared(image)))
  },
  run: async (command, { id, node, isLasting, ...request }) => {
    const image = imageOf(command)
    const { pod, exec } = await (isLasting ? commandPods.own(id, image) : commandPods.shared(image))
    pods.images.note(id, pod)
    return commandEndOf(await exec(command.command, { ...request, env: variablesAt(node), mergesOutput: true }))
  },
  sender: (request, node) => {
    if (request.url !== undefined) return requestSender(request, request.url, {})
    const group = expanded.nodes.find(({ name }) => name === node)?.group
    const { tls, cookieFile } = apiSettingsOf(testnet.spec.groups.find(({ name }) => name === group)?.client?.exec?.api)
    if (tls?.cert ?? cookieFile)
      throw new Error(`only the pod of ${node} has the credentials of its API: write a \`command\` with its own`)
    const presentUrl = (): string => requestUrl(request, node, endpointsOf(node))
    const senderAt = (url: string) => ({ url, send: requestSender(request, url, { host: new URL(url).hostname }) })
    let sender = senderAt(presentUrl())
    return timeoutMs => {
      // A selected pod may be replaced by one with another address.
      if (sender.url !== presentUrl()) sender = senderAt(presentUrl())
      return sender.send(timeoutMs)
    }
  },
})
