// Starts and deletes the pods in which the steps and checks of a run are executed (ADR 14). Steps and checks are the
// user's own commands in an experiment.
import { randomBytes } from 'node:crypto'
import { COMMAND_START_MS } from '../../../chaos/model/run-length.ts'
import { remoteExec } from '../../../chaos/target/remote-exec.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { requestText } from '../../../foundation/net/http-request.ts'
import type { Exec } from '../../../foundation/process/exec.ts'
import { span } from '../../../foundation/text/format.ts'
import { tokenDigest } from '../../../runtime/http/authorization.ts'
import { COMMAND_PORT, commandLabels } from '../../chaos/names.ts'
import type { Api } from '../../runtime/api.ts'
import { isConflict, isNotFound } from '../../runtime/api-error.ts'
import { type ObjectName, type Pod, resources } from '../../runtime/resource.ts'
import type { Writer } from '../../runtime/writer.ts'
import { inUrl } from '../pods/pod-addresses.ts'
import { withRetry } from '../with-retry.ts'
import { type CommandPodInput, commandPod, commandPodState } from './command-pod.ts'

const POLL_MS = 250
const REQUEST_WITHIN_MS = 15_000
const PROBE = { withinMs: 2_000, maxBytes: 1_024, agent: false }
/** One page of this size lists all pods that a run can leave behind. */
const MAX_LEFT_PODS = 500

interface CommandPodsOptions extends Pick<CommandPodInput, 'testnet'> {
  readonly api: Api
  readonly writer: Writer
  /** The pod of this runner. */
  readonly runner: ObjectName
  readonly experiment: string
  /** The absolute end of the run, milliseconds since the epoch. */
  readonly endsBy: number
  /** Ends all requests, also those that clean up after an abort. */
  readonly signal: AbortSignal
  /** Ends the wait for a pod. */
  readonly stop: AbortSignal
}

interface StartedPod {
  readonly pod: Pod
  readonly exec: Exec
}

export class CommandPods {
  readonly #options: CommandPodsOptions
  readonly #byImage = new Map<string, Promise<StartedPod>>()
  readonly #byCommand = new Map<string, Promise<StartedPod>>()
  /** The request that creates each pod, which may still be under way. */
  readonly #creations = new Map<ObjectName, Promise<unknown>>()
  #isClosed = false

  constructor(options: CommandPodsOptions) {
    this.#options = options
  }

  /**
   * Returns the pod that all one-off commands with this image share, and replaces it if it was lost.
   * @throws An error that says why no pod starts.
   */
  shared(image: string): Promise<StartedPod> {
    const start = () => this.#start(image)
    const keepIfRunning = async (started: StartedPod) =>
      (await this.#whyLost(started.pod)) === undefined ? started : await start()
    const next = this.#byImage.get(image)?.then(keepIfRunning, start) ?? start()
    this.#byImage.set(image, next)
    return next
  }

  /**
   * Returns a pod for this command alone, so that no other command uses up its CPU time or memory.
   * @throws An error that says why the pod does not start.
   */
  own(id: string, image: string): Promise<StartedPod> {
    return this.#byCommand.getOrInsertComputed(id, () => this.#start(image))
  }

  /**
   * Deletes the pods. It never rejects, because they also end at their deadline, and are deleted with the runner's pod.
   */
  async close(): Promise<void> {
    const { writer, signal } = this.#options
    this.#isClosed = true
    await Promise.allSettled(
      this.#creations.entries().map(async ([name, creation]) => {
        // A request that has failed may still have created the pod.
        await creation.catch(() => {})
        await this.#retried(() => writer.delete(resources.pods, name, {}, signal))
      }),
    )
  }

  /** Creates a pod with this image, waits until it answers, and returns the function that runs commands in it. */
  async #start(image: string): Promise<StartedPod> {
    const { api, writer, runner, experiment, testnet, endsBy, signal } = this.#options
    const adminToken = randomBytes(32).toString('hex')
    const wanted = commandPod({
      name: `${experiment}--command-${randomBytes(4).toString('hex')}`,
      image,
      tokenDigest: tokenDigest(adminToken),
      lastsMs: endsBy - Date.now(),
      testnet,
      runner: await this.#retried(() => api.get(resources.pods, runner, signal)),
    })
    if (this.#isClosed) throw new Error('the run has ended')
    const creation = this.#retried(() => writer.create(resources.pods, wanted, signal))
    this.#creations.set(wanted.metadata, creation)
    await creation.catch(error => {
      // The answer to an earlier attempt may have been lost.
      if (!isConflict(error)) throw error
    })
    const pod = await this.#untilServing(wanted.metadata)
    const remote = remoteExec({ adminUrl: urlOf(pod), adminToken })
    let lost: string | undefined
    const exec: Exec = async (words, request) => {
      try {
        // A lost pod is never called again, because another pod may have its address by now.
        if (lost) throw new Error(lost)
        return await remote(words, request)
      } catch (error) {
        lost ??= await this.#whyLost(pod)
        throw lost ? new Error(lost) : error
      }
    }
    return { pod, exec }
  }

  /** Waits until the pod's command server answers. @throws Error if the pod is lost or does not start in time. */
  async #untilServing(name: ObjectName): Promise<Pod> {
    const { api, signal, stop } = this.#options
    for (const deadline = Date.now() + COMMAND_START_MS; ; await pause(POLL_MS, stop)) {
      stop.throwIfAborted()
      const pod = await this.#retried(() => api.get(resources.pods, name, signal))
      const state = commandPodState(pod)
      if (state.is === 'lost') throw new Error(state.reason)
      const reason = state.is === 'running' ? await whySilent(pod) : state.reason
      if (reason === undefined) return pod
      if (Date.now() > deadline) throw new Error(`after ${span(COMMAND_START_MS)}: ${reason}`)
    }
  }

  /** Returns why the pod is lost, or undefined if it is not or the API server cannot tell. */
  async #whyLost({ metadata }: Pod): Promise<string | undefined> {
    try {
      const pod = await this.#options.api.get(resources.pods, metadata, AbortSignal.timeout(PROBE.withinMs))
      const state = commandPodState(pod)
      return state.is === 'lost' ? state.reason : undefined
    } catch (error) {
      return isNotFound(error) ? 'its pod was deleted' : undefined
    }
  }

  #retried<T>(request: () => Promise<T>): Promise<T> {
    return withRetry(REQUEST_WITHIN_MS, this.#options.signal, request)
  }
}

const urlOf = ({ status }: Pod): string => `http://${inUrl(status?.podIP ?? '')}:${COMMAND_PORT}`

const whySilent = (pod: Pod): Promise<string | undefined> =>
  requestText(urlOf(pod), PROBE).then(
    () => undefined,
    (error: Error) => `the runner cannot reach its pod: ${error.message}`,
  )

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
