// The steps and checks of an experiment as pods.

import { accessVariables, type ChainParameters, nodeVariables } from '../../api/access.ts'
import { apiSettingsOf } from '../../api/client-api.ts'
import type { UserCommand } from '../../api/commands.ts'
import { seedOf, type Testnet } from '../../api/testnet.ts'
import { type CheckTry, requestUrl } from '../../api/user-checks.ts'
import { COMMAND_START_MS } from '../../chaos/model/run-length.ts'
import { NodeClient, type NodeEndpoint } from '../../chaos/target/node-client.ts'
import type { CommandEnd, CommandRequest, Commands, RepeatRequest } from '../../chaos/target/target.ts'
import { requestSender } from '../../clients/checks/user-requests.ts'
import { apiPassword } from '../../clients/presets/endpoints.ts'
import { span } from '../../foundation/format.ts'
import { OutputTail } from '../../foundation/output-tail.ts'
import { pause } from '../../foundation/pause.ts'
import { chainAccess, commandSecrets } from '../../testnet/endpoints.ts'
import { placements } from '../../testnet/expand.ts'
import { MAX_LISTED_NODES, urlsAt } from '../build/expose.ts'
import { nodeHost } from '../build/names.ts'
import { commandLabels } from '../chaos/names.ts'
import type { Api } from '../runtime/api.ts'
import { isConflict } from '../runtime/api-error.ts'
import { collectionPath, type ObjectName, objectPath, type Pod, resources } from '../runtime/resource.ts'
import type { Writer } from '../runtime/writer.ts'
import { checkLoop, readCheckLoop } from './check-loop.ts'
import { COMMAND_CONTAINER, type CommandPodInput, commandPod, commandStateOf } from './command-pod.ts'
import { LogCursor } from './log-cursor.ts'
import { persistently } from './persistently.ts'

const POLL_MS = 500
const CHECK_POLL_MS = 1_000
const REQUEST_WITHIN_MS = 15_000
const LOG_LINES = 200
/** More than the commands that a run can have at a time. */
const MAX_LEFT_PODS = 500

export interface PodCommandsOptions extends Pick<CommandPodInput, 'ofOthers'> {
  readonly api: Api
  readonly writer: Writer
  readonly testnet: Testnet
  /** The pod of this runner. */
  readonly runner: ObjectName
  /** Begins the names of the pods. It is the same for all runners of one run, and for no other run. */
  readonly prefix: string
  /** Returns the present URL of a node's API, in a testnet that selects pods. */
  readonly selectedUrl?: (node: string) => string
  /** In such a testnet, their statuses have the id and the parameters of the chain. */
  readonly observers?: readonly NodeEndpoint[]
  /** Gets each state of a command's pod. */
  readonly onPod?: (id: string, pod: Pod) => void
  /** The absolute end of the run, milliseconds since the epoch. */
  readonly endsBy: number
  /** Ends all requests, also those that clean up after an abort. */
  readonly signal: AbortSignal
}

/** Deletes the pods of all commands of an experiment, which a lost runner may have left. */
export async function deleteCommandPods(
  api: Api,
  writer: Writer,
  { namespace, name }: ObjectName,
  signal: AbortSignal,
) {
  const labelSelector = Object.entries(commandLabels(name))
    .map(pair => pair.join('='))
    .join()
  const { items } = await api.page(resources.pods, { namespace, labelSelector }, MAX_LEFT_PODS, undefined, signal)
  for (const { metadata } of items) await writer.delete(resources.pods, metadata, {}, signal)
}

export async function podCommands(options: PodCommandsOptions): Promise<Commands> {
  const { api, writer, testnet, runner, prefix, selectedUrl, observers = [], signal } = options
  const byGroup = Map.groupBy(placements(testnet), ({ group }) => group)
  const nodes = testnet.spec.groups.flatMap(({ name, expose }) =>
    expose || selectedUrl ? (byGroup.get(name) ?? []).slice(0, MAX_LISTED_NODES) : [],
  )
  const reaches = (node: string): boolean => nodes.some(({ name }) => name === node)
  const retried = <T>(request: () => Promise<T>): Promise<T> => persistently(REQUEST_WITHIN_MS, signal, request)
  const nameOf = (id: string): ObjectName => ({ namespace: runner.namespace, name: `${prefix}-${id}` })
  const abandon = async (id: string): Promise<void> =>
    void (await retried(() => writer.delete(resources.pods, nameOf(id), {}, signal)))
  // They are read before the faults, which may silence every node.
  const statuses = await Promise.allSettled(observers.map(each => new NodeClient(each).status({ signal })))
  const [reported = {}] = statuses.flatMap((each): ChainParameters[] =>
    each.status === 'fulfilled' && each.value.parameters ? [each.value.parameters] : [],
  )
  const podOf = async (id: string, command: UserCommand, node: string) =>
    commandPod({
      name: nameOf(id).name,
      command,
      testnet,
      node: nodes.find(({ name }) => name === node)!,
      ofOthers: options.ofOthers,
      variables: selectedUrl && {
        ...accessVariables(await chainAccess(testnet, reported), { rpc: selectedUrl(node) }),
        ...nodeVariables(nodes.map(({ name }) => ({ name, endpoints: { rpc: selectedUrl(name) } }))),
      },
      runner: await retried(() => api.get(resources.pods, runner, signal)),
    })

  function placeOf(node: string) {
    const spec = testnet.spec.groups.find(({ name }) => name === nodes.find(each => each.name === node)?.group)
    const rpc = spec && selectedUrl?.(node)
    if (rpc) return { spec, host: new URL(rpc).hostname, endpoints: { rpc } }
    const host = nodeHost(testnet.metadata.name, node, runner.namespace!)
    return { spec, host, endpoints: spec && urlsAt(host, testnet, { spec }, apiPassword(seedOf(testnet))) }
  }

  async function outputOf(id: string): Promise<string> {
    const path = objectPath(resources.pods, nameOf(id), 'log')
    const query = { container: COMMAND_CONTAINER, tailLines: String(LOG_LINES) }
    const output = new OutputTail()
    output.add(await api.text({ method: 'GET', path, query, signal }).catch(error => `(no output: ${error.message})`))
    return output.text
  }

  async function follow(id: string, uid: string, request: CommandRequest): Promise<Omit<CommandEnd, 'output'>> {
    const deadline = Date.now() + COMMAND_START_MS
    const cursor = new LogCursor()
    for (let hasStarted = false; ; await pause(POLL_MS, request.signal)) {
      const pod = await retried(() => api.get(resources.pods, nameOf(id), signal))
      if (pod.metadata.uid !== uid) throw new Error('its pod was replaced')
      options.onPod?.(id, pod)
      const state = commandStateOf(pod)
      if (state.is === 'stuck') throw new Error(state.reason)
      if (state.is === 'waiting' && !hasStarted && Date.now() > deadline)
        throw new Error(`after ${span(COMMAND_START_MS)}: ${state.reason}`)
      if (state.is !== 'waiting' && !hasStarted) request.onStart()
      hasStarted ||= state.is !== 'waiting'
      if (hasStarted && request.onOutput) {
        const path = objectPath(resources.pods, nameOf(id), 'log')
        const query = { container: COMMAND_CONTAINER, ...cursor.query }
        request.onOutput(cursor.take(await retried(() => api.text({ method: 'GET', path, query, signal }))))
      }
      if (state.is === 'over') return state
      if (request.signal.aborted) return {}
    }
  }

  /** Runs the loop of a check in one pod, and reads the tries from its log. */
  async function* repeat(command: UserCommand, request: RepeatRequest): AsyncGenerator<CheckTry> {
    const { id, node, everyMs, ending } = request
    const loop = { ...command, command: checkLoop(command, everyMs), timeoutMs: options.endsBy - Date.now() }
    const done = new AbortController()
    const started = Promise.withResolvers<void>()
    let lost: Error | undefined
    const ended = commands
      .run(loop, { id, node, onStart: started.resolve, signal: AbortSignal.any([request.signal, done.signal]) })
      .then(({ problem, output }) => new Error(`its shell ${problem ?? `ended: ${output.trim().split('\n').at(-1)}`}`))
      .catch((error: Error) => error)
      .then(error => (lost = error))
    const path = objectPath(resources.pods, nameOf(id), 'log')
    let last = { number: 0, to: 0 }
    try {
      await Promise.race([started.promise, ended])
      while (!request.signal.aborted) {
        if (lost) throw lost
        const isEnding = ending.aborted
        // The time has whole seconds, so a try may be read again.
        const sinceTime = new Date(Math.floor(last.to / 1_000) * 1_000).toISOString()
        const query = { container: COMMAND_CONTAINER, timestamps: 'true', sinceTime }
        const log = await retried(() => api.text({ method: 'GET', path, query, signal })).catch(error => {
          throw lost ?? error
        })
        const { tries, isBusy } = readCheckLoop(log)
        const fresh = tries.filter(({ number }) => number > last.number)
        for (const each of fresh) {
          if (each.number > last.number + 1) throw new Error('a try is missing in the log of its pod')
          last = each
          yield each
        }
        if (ending.aborted && (fresh.length > 0 || (isEnding && !isBusy))) return
        await pause(CHECK_POLL_MS, request.signal)
      }
    } finally {
      done.abort()
      await ended
    }
  }

  const commands: Commands = {
    // The keys do not depend on the prefix of addresses, which only a node knows.
    secrets: commandSecrets(testnet, await chainAccess(testnet, { prefix: 'any' })),
    reaches,
    urlsOf: node => Object.values(placeOf(node).endpoints ?? {}),
    outputDelayMs: POLL_MS,
    whyNoStep: targets =>
      targets.some(reaches) ? undefined : 'a step reaches only exposed nodes: give their group `expose: {}`',
    timeoutHint: 'its network policy allows only the pods of the testnet and DNS',
    prepare: async commands => {
      const path = collectionPath(resources.pods, runner.namespace)
      // Quotas and policies of the namespace refuse a pod now, and not in the middle of the faults.
      for (const command of new Map(commands.map(each => [each.image, each])).values()) {
        const body = await podOf('trial', command, nodes[0]!.name)
        await retried(() => api.send({ method: 'POST', path, query: { dryRun: 'All' }, body, signal }))
      }
    },
    run: async (command, request) => {
      const { id, node } = request
      const wanted = await podOf(
        id,
        request.onOutput ? { ...command, timeoutMs: options.endsBy - Date.now() } : command,
        node,
      )
      try {
        const { metadata } = await retried(() => writer.create(resources.pods, wanted, signal)).catch(async error => {
          // The answer to an earlier attempt may have been lost.
          const found = isConflict(error) ? await api.get(resources.pods, nameOf(id), signal) : undefined
          if (found?.metadata.ownerReferences?.[0]?.uid === wanted.metadata.ownerReferences![0]!.uid) return found!
          throw error
        })
        const { exitCode, problem } = await follow(id, metadata.uid!, request)
        return { exitCode, problem, output: await outputOf(id) }
      } finally {
        // Its log may have keys. The pod also ends by its deadline, and is deleted with that of the runner.
        await abandon(id).catch(() => {})
      }
    },
    repeat,
    sender: (request, node) => {
      const { spec } = placeOf(node)
      const { tls, cookieFile } = apiSettingsOf(spec?.client?.exec?.api)
      if (request.url === undefined && (tls?.cert ?? cookieFile))
        throw new Error(`only the pod of ${node} has the credentials of its API: write a \`command\` with its own`)
      const senderAt = ({ host, endpoints } = placeOf(node)) =>
        requestSender(request, requestUrl(request, node, endpoints), request.url ? {} : { host })
      const first = senderAt()
      // A selected pod may be replaced by one with another address.
      return selectedUrl ? timeoutMs => senderAt()(timeoutMs) : first
    },
  }
  return commands
}
