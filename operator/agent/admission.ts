// Asks the API server who is calling the net agent, and decides on which pods that caller may act. Labels prove
// nothing, because anybody can set them. The check follows the owner references instead:
//
//   token -> its pod -> Job -> ChaosExperiment -(spec.testnet)-> Testnet <- StatefulSet <- the pod of the request
//
// A Testnet may instead select the pod by its labels, but only in a Namespace that has opted in (ADR 28).

import { ATTACH_ALLOWED, ATTACH_LABEL } from '../../api/cluster/pod-members.ts'
import { endPhases } from '../../api/cluster/status.ts'
import type { TestnetGroup } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { PodReference } from '../../runtime/network/protocol.ts'
import { isOptedIn, isSelected, nodeContainerName, podSelectionOf } from '../attach/members.ts'
import { AGENT_AUDIENCE } from '../chaos/names.ts'
import { experiments, testnetsOfRun } from '../chaos/stored-experiment.ts'
import type { Api } from '../runtime/api.ts'
import { ApiError, ConnectionError, isForbidden } from '../runtime/api-error.ts'
import { type ApiResource, type KubeObject, type ObjectName, type Pod, resources } from '../runtime/resource.ts'
import { reviewToken } from '../runtime/token-review.ts'
import { testnets } from '../testnet/stored-testnet.ts'

const ANSWER_WITHIN_MS = 10_000

/** A runner whose experiment is in progress. */
export interface AgentCaller {
  readonly namespace: string
  readonly experiment: string
  /** The uid of the experiment. */
  readonly run: string
  /** The time at which all its faults must have ended, in milliseconds since the epoch. */
  readonly notAfter: number
  /** The Testnet of the experiment, and the other Testnets of its plan. */
  readonly testnets: readonly CallerTestnet[]
}

interface CallerTestnet {
  readonly name: string
  readonly uid: string
  /** The groups of the Testnet that select existing pods. */
  readonly selecting: readonly TestnetGroup[]
}

const selectingGroup = ({ selecting }: CallerTestnet, pod: Pod): TestnetGroup | undefined =>
  selecting.find(group => isSelected(podSelectionOf(group), pod))

const forbidden = (message: string): HttpError => new HttpError('forbidden', message)

/**
 * Checks callers and their targets. Methods throw HttpError, with the code `unavailable` if the API server does not
 * answer.
 */
export class AgentAdmission {
  readonly #api: Api
  readonly #machine: string

  /** `machine` is the name of the Kubernetes node on which the net agent runs. */
  constructor(api: Api, machine: string) {
    this.#api = api
    this.#machine = machine
  }

  /** Returns the runner that has this token. */
  async callerOf(token: string): Promise<AgentCaller> {
    const { namespace, account, pod: reference } = await this.#review(token)
    const pod = await this.#get(resources.pods, { namespace, ...reference })
    const job = pod && (await this.#ownerOf(pod, resources.jobs))
    const isItsAccount = job?.spec?.template.spec?.serviceAccountName === account
    const experiment = job && isItsAccount ? await this.#ownerOf(job, experiments) : undefined
    if (!experiment) throw forbidden(`pod ${namespace}/${reference.name} is not the runner of an experiment`)
    const { metadata, status } = experiment
    const notAfter = Date.parse(status?.plan?.endsBy ?? '')
    if (!(notAfter > Date.now()) || endPhases.some(phase => phase === status?.phase))
      throw forbidden(`experiment ${namespace}/${metadata.name} is not in progress`)
    const found = await Array.fromAsync(testnetsOfRun(experiment), async name => {
      const testnet = await this.#get(testnets, { namespace, name })
      if (!testnet) throw forbidden(`there is no Testnet ${namespace}/${name}`)
      const selecting = (testnet.spec as { groups: TestnetGroup[] }).groups.filter(({ pods }) => pods)
      return { name, uid: required(testnet.metadata.uid, 'the uid of Testnet', name), selecting }
    })
    const run = required(metadata.uid, 'the uid of experiment', metadata.name)
    return { namespace, experiment: metadata.name, run, notAfter, testnets: found }
  }

  /**
   * Returns the pod, its testnet, and the group that selects it, if any. It searches only the caller's namespace.
   * @throws HttpError `forbidden` if the caller may not act on this pod, or on the container with `containerId`.
   */
  async targetOf(caller: AgentCaller, reference: PodReference, containerId?: string) {
    const { namespace } = caller
    const name = `pod ${namespace}/${reference.name}`
    const pod = await this.#get(resources.pods, { namespace, ...reference })
    if (!pod) throw forbidden(`there is no ${name} with this uid`)
    const testnet = caller.testnets.find(each => selectingGroup(each, pod)) ?? (await this.#owningTestnet(caller, pod))
    if (!testnet)
      throw forbidden(`${name} does not belong to Testnet ${caller.testnets.map(each => each.name).join(' or ')}`)
    const group = selectingGroup(testnet, pod)
    const place = group && (await this.#get(resources.namespaces, { name: namespace }))
    if (group && !(place && isOptedIn(place)))
      throw forbidden(`namespace ${namespace} does not have the label ${ATTACH_LABEL}=${ATTACH_ALLOWED}`)
    const own =
      group && pod.status?.containerStatuses?.find(it => it.name === nodeContainerName(podSelectionOf(group), pod))
    if (containerId !== undefined && ![own?.containerID, own?.lastState?.terminated?.containerID].includes(containerId))
      throw forbidden(`${containerId} is not the container of the node in ${name}`)
    if (pod.spec?.hostPID) throw forbidden(`${name} shares the processes of its machine`)
    if (pod.spec?.hostNetwork) throw forbidden(`${name} uses the network of its machine`)
    if (pod.spec?.nodeName !== this.#machine) throw forbidden(`${name} is not on machine ${this.#machine}`)
    return { pod, testnet, group }
  }

  /**
   * Returns the caller's Testnet that has made the pod. A Testnet that selects pods does not count, because the only
   * pods that it owns are its observers.
   */
  async #owningTestnet(caller: AgentCaller, pod: Pod): Promise<CallerTestnet | undefined> {
    const set = await this.#ownerOf(pod, resources.statefulSets)
    // A runner may change the owners of a pod, but nobody can change its name.
    if (!set || /^(.*)-\d+$/.exec(pod.metadata.name)?.[1] !== set.metadata.name) return undefined
    return caller.testnets.find(
      ({ uid, selecting }) => selecting.length === 0 && uid === controllerOf(set, testnets)?.uid,
    )
  }

  /** Asks the API server to which service account and pod the token belongs. */
  async #review(token: string): Promise<{ namespace: string; account: string; pod: PodReference }> {
    const signal = AbortSignal.timeout(ANSWER_WITHIN_MS)
    const owner = await reviewToken(this.#api, token, AGENT_AUDIENCE, signal).catch(throwUnavailable)
    if (!owner) throw new HttpError('unauthorized', `the API server does not accept the token for ${AGENT_AUDIENCE}`)
    const { account, pod } = owner
    if (!account || !pod) throw forbidden('the token does not belong to a pod')
    return { namespace: account.namespace, account: account.name, pod }
  }

  /** Fetches the object's controller, or returns undefined if it has no controller of this kind. */
  async #ownerOf<T extends KubeObject>(object: KubeObject, kind: ApiResource<T>): Promise<T | undefined> {
    const owner = controllerOf(object, kind)
    return owner && (await this.#get(kind, { namespace: object.metadata.namespace, ...owner }))
  }

  /** Returns undefined when there is no object of this name, or when it has another uid. */
  async #get<T extends KubeObject>(kind: ApiResource<T>, name: ObjectName & { uid?: string }): Promise<T | undefined> {
    try {
      const found = await this.#api.get(kind, name, AbortSignal.timeout(ANSWER_WITHIN_MS))
      return name.uid === undefined || found.metadata.uid === name.uid ? found : undefined
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return undefined
      if (isForbidden(error))
        throw forbidden(`the net agent does not serve namespace ${name.namespace}: ${error.message}`)
      return throwUnavailable(error)
    }
  }
}

const controllerOf = ({ metadata }: KubeObject, { apiVersion, kind }: Pick<ApiResource, 'apiVersion' | 'kind'>) =>
  metadata.ownerReferences?.find(owner => owner.controller && owner.apiVersion === apiVersion && owner.kind === kind)

/** Throws a failed or timed-out API request as the HttpError `unavailable`, and any other error unchanged. */
function throwUnavailable(error: unknown): never {
  const isOutside = [ApiError, ConnectionError, DOMException].some(kind => error instanceof kind)
  if (!isOutside) throw error
  throw new HttpError('unavailable', `the net agent cannot use the API server: ${(error as Error).message}`)
}
