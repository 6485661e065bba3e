// Watches the *selected* pods during a run: pods that somebody else has created, and that a Testnet uses as its nodes.
// When a container ends, this decides whether the client has crashed, a fault has ended it, or Kubernetes has. The last
// case is an *interruption* (chaos/journal/record.ts).

import { AIM_EVERY_MS, ATTACH_ALLOWED, ATTACH_LABEL, type PodMember } from '../../../api/cluster/pod-members.ts'
import { describeExit, lastOutputOf, linesToRead, type ProcessExit } from '../../../api/observing/node-exit.ts'
import { changeAt } from '../../../chaos/history/nodes/interruptions.ts'
import { type Interruption, MAX_NODE_ERRORS } from '../../../chaos/journal/record.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { unlessAborted } from '../../../foundation/async/unless-aborted.ts'
import { required } from '../../../foundation/required.ts'
import { nodeEndpoints } from '../../../testnet/network/endpoints.ts'
import {
  followPods,
  isLivePod,
  isOptedIn,
  livePodsOf,
  nodeContainerName,
  podSelectionOf,
} from '../../attach/members.ts'
import { aimObserver, confirmSilenceAt } from '../../attach/observer-calls.ts'
import type { Api } from '../../runtime/api.ts'
import { Informer } from '../../runtime/informers/informer.ts'
import { type Event, type Pod, resources, type Service } from '../../runtime/resource.ts'
import { conditionOf, isReady, isTerminating, nodeContainer } from '../../testnet/observing/pods.ts'
import { readContainerLog } from '../pods/container-log.ts'
import { inUrl, type NodePods, type OnPodLeaving, PodAddresses, podAddressOf } from '../pods/pod-addresses.ts'
import { type ContainerEnd, newEndsOf, PodHistory, reasonAt } from '../pods/pod-history.ts'
import { PodImages } from '../pods/pod-images.ts'
import { InvalidInputError, type RunInput } from '../stored.ts'
import { OtherContainers } from './other-containers.ts'
import { asNodePod, dataAfter, hidingService, isBehind, isOutsideEnd, memoryCrashOf } from './pod-facts.ts'
import type { ServiceRoute } from './service-links.ts'

/** The event in which a kubelet says that it ends a container may arrive this long after that end. */
const EVENT_WITHIN_MS = 2_000
const MAX_SERVICES = 2_000

export interface SelectedPodsOptions {
  readonly api: Api
  readonly namespace: string
  readonly input: Pick<RunInput, 'testnet' | 'expanded' | 'members'>
  readonly adminToken: string
  readonly onLeaving?: OnPodLeaving | undefined
}

/**
 * An exit of a container that a fault has requested. `id` is that of the container, and `at` is in epoch milliseconds.
 */
export interface AskedEnd {
  readonly id: string
  readonly at: number
  sent: NonNullable<ProcessExit['sent']>
  /** This text is appended to the reason in the record. */
  remark?: string
  readonly interruption: Interruption
}

export class SelectedPods implements NodePods {
  readonly images = new PodImages()
  readonly history = new PodHistory({ dataOfSelected: (node, pod) => dataAfter('pod', pod, this.writesTo.get(node)) })
  readonly observers: PodAddresses
  // lifecycle.ts writes the next three maps, whose keys are node names.
  /** The mount points in which the node had files open for writing. They decide whether a restart loses data. */
  readonly writesTo = new Map<string, readonly string[]>()
  /** The last exit that a fault has requested. */
  readonly asked = new Map<string, AskedEnd>()
  /** The frozen container, and the timer that renews its lease. `isKill` means that the freeze stands for a kill. */
  readonly frozen = new Map<string, { readonly id: string; readonly renewals: NodeJS.Timeout; isKill: boolean }>()
  readonly #options: SelectedPodsOptions
  readonly #informer: Informer<Pod>
  readonly #pods = new Map<string, Pod>()
  readonly #listeners = new Set<(node: string) => void>()
  readonly #interruptions: Interruption[] = []
  /** Why the kubelet is ending the container of each node. */
  readonly #killings = new Map<string, Interruption['reasons'][number]>()
  readonly #unready = new Map<string, Interruption>()
  readonly #others = new OtherContainers()
  #members: readonly PodMember[]
  #services: readonly Service[] = []
  #exitsRecorded: Promise<unknown> = Promise.resolve()

  constructor(options: SelectedPodsOptions) {
    const { api, namespace, input } = options
    this.#options = options
    this.#members = input.members
    this.observers = new PodAddresses(api, namespace, input.expanded)
    this.#informer = new Informer<Pod>(api, resources.pods, {
      selection: { namespace },
      onChange: ({ object }) => void (this.#informer.hasSynced && this.#matchPods(object)),
    })
  }

  async start(signal: AbortSignal): Promise<void> {
    const { api, namespace } = this.#options
    await this.checkConsent(signal)
    const events: Informer<Event> = new Informer<Event>(api, resources.events, {
      selection: { namespace, fieldSelector: 'reason=Killing' },
      onChange: ({ kind, object: { regarding, note } }) => {
        const node = this.#members.find(({ uid }) => uid === regarding?.uid)?.name
        if (!node || kind === 'deleted' || !events.hasSynced) return
        const container = /{(.*)}/.exec(regarding?.fieldPath ?? '')?.[1]
        const reason = reasonAt(Date.now(), 'Killing', note)
        if (container === this.containerOf(node)) this.#killings.set(node, reason)
        else this.#others.killings.set(`${regarding?.uid} ${container}`, reason)
      },
    })
    void events.run(signal)
    void this.#informer.run(signal)
    this.#services = (await api.page(resources.services, { namespace }, MAX_SERVICES, undefined, signal)).items
    await Promise.all([this.observers.start(signal), unlessAborted(this.#informer.synced, signal)])
    this.#matchPods()
    this.onChange(node => this.#aimObserver(node))
    const timer = setInterval(() => {
      for (const { name } of this.#members) this.#aimObserver(name)
      this.#noteUnready(Date.now())
    }, AIM_EVERY_MS)
    signal.addEventListener('abort', () => clearInterval(timer))
  }

  /** Checks that the namespace still allows Trellis to act on its pods. @throws InvalidInputError if it does not. */
  async checkConsent(signal: AbortSignal): Promise<void> {
    const { api, namespace: name } = this.#options
    if (!isOptedIn(await api.get(resources.namespaces, { name }, signal)))
      throw new InvalidInputError(
        `namespace ${name} has not opted in: give it the label ${ATTACH_LABEL}=${ATTACH_ALLOWED}`,
      )
  }

  /** Returns the node's live pod, in the form that `asNodePod` gives. */
  podOf(node: string): Pod | undefined {
    const pod = this.#pods.get(node)
    return pod && asNodePod(pod, this.containerOf(node))
  }

  /** Returns the address of the node's pod, or undefined while it has no pod with an address. */
  of(node: string) {
    const pod = this.#pods.get(node)
    return pod && podAddressOf(pod)
  }

  urlOf(node: string): string {
    const host = inUrl(this.of(node)?.ip ?? `${node}.invalid`)
    const group = this.groupOf(node)
    const ports = { host, http: 0, podUrl: `http://${host}:${podSelectionOf(group).port}` }
    const { rpc } = nodeEndpoints(this.#options.input.testnet, { name: node, group: group.name }, ports)
    return required(rpc, 'the URL of node', node)
  }

  groupOf(node: string) {
    const { group } = required(
      this.#members.find(({ name }) => name === node),
      'node',
      node,
    )
    const { groups } = this.#options.input.testnet.spec
    return required(
      groups.find(({ name }) => name === group),
      'group',
      group,
    )
  }

  onChange(listener: (node: string) => void): void {
    this.#listeners.add(listener)
  }

  /** The Services with a cluster IP that lead to at least one node. */
  get routes(): ServiceRoute[] {
    return this.#services.flatMap(service => {
      const { name } = service.metadata
      const host = service.spec?.clusterIP
      const behind = this.#informer.store.list().filter(pod => isLivePod(pod) && isBehind(service, pod))
      const nodes = [...this.#pods].flatMap(([node, pod]) => (isBehind(service, pod) ? node : []))
      return host && host !== 'None' && nodes.length > 0 ? { name, host, nodes, isShared: behind.length > 1 } : []
    })
  }

  /**
   * The interruptions that `history` does not have. They include each loss of an observer, because a node looks like a
   * new process to a new observer.
   */
  get interruptions(): Interruption[] {
    const { interruptions, exits } = this.observers.history
    const gaps = [...interruptions, ...exits.map(({ node, at }) => ({ node, from: at, to: at }))]
    const unobserved = gaps.map(({ node, from, to }): Interruption => {
      const reasons = [reasonAt(from, 'ObserverLost', 'the pod that observes it did not run')]
      return { node, from, to, isRunning: true, reasons }
    })
    return [...unobserved, ...this.#interruptions]
  }

  /** Resolves when all ends of containers so far are in the history. */
  async settle(): Promise<void> {
    await this.#exitsRecorded
  }

  /**
   * Makes the observer wait until the node is silent after a fault. If the fault had no effect, the samples show that,
   * so this never rejects.
   */
  async expectSilence(node: string, hasEnded: boolean): Promise<void> {
    const host = this.observers.of(node)?.ip
    const { adminToken } = this.#options
    if (host) await confirmSilenceAt({ host, adminToken }, hasEnded).catch(() => {})
  }

  /** Tells the node's observer the current address of its pod. A failure is ignored, because a timer repeats this. */
  #aimObserver(node: string): void {
    const host = this.observers.of(node)?.ip
    const { adminToken } = this.#options
    if (host) aimObserver({ host, adminToken }, { by: 'runner', node, pod: this.of(node) }).catch(() => {})
  }

  /** Returns the name of the node's container. */
  containerOf(node: string, pod = this.#pods.get(node)): string | undefined {
    return pod && nodeContainerName(podSelectionOf(this.groupOf(node)), pod)
  }

  /** Adds the interruption to the list if there is room, and returns it in either case. */
  #addInterruption(interruption: Interruption): Interruption {
    if (this.#interruptions.length < MAX_NODE_ERRORS / (interruption.isRequested ? 4 : 2))
      this.#interruptions.push(interruption)
    return interruption
  }

  /**
   * Matches the nodes to the pods in the informer's cache, and records the exits and replacements since the last call.
   * `changed` is the pod of the latest event, which may already be gone from the cache.
   */
  #matchPods(changed?: Pod): void {
    const { groups } = this.#options.input.testnet.spec
    const all = this.#informer.store.list()
    const now = Date.now()
    this.#members = followPods(this.#members, groups, all)
    const live = new Map(groups.flatMap(group => livePodsOf(group, all)).map(pod => [pod.metadata.uid, pod]))
    for (const { name: node, uid } of this.#members) {
      const before = this.#pods.get(node)
      const pod = live.get(uid)
      const address = this.of(node)
      live.delete(uid)
      if (before === pod) continue
      const view = (whole: Pod): Pod => asNodePod(whole, this.containerOf(node, whole))
      const next = before && [pod, changed].find(each => each?.metadata.uid === before.metadata.uid)
      const isBeingRemoved = next && (isTerminating(next) || next.status?.reason || isDisrupted(next))
      if (next && !isBeingRemoved)
        for (const end of newEndsOf(view(before), view(next)))
          this.#exitsRecorded = Promise.all([this.#exitsRecorded, this.#recordExit(node, next, end, now)])
      if (before && next !== pod && next) this.history.see(node, view(next), now)
      this.history.see(node, pod && view(pod), now)
      if (pod) this.images.note(node, view(pod))
      for (const each of pod ? this.#others.see(node, this.containerOf(node, pod), before, pod, now) : [])
        this.#addInterruption(each)
      if (before && before.metadata.uid !== pod?.metadata.uid) {
        this.#options.onLeaving?.(node, before, this.containerOf(node))
        this.#killings.delete(node)
      }
      if (pod) this.#pods.set(node, pod)
      else this.#pods.delete(node)
      if (address?.ip !== this.of(node)?.ip || address?.uid !== this.of(node)?.uid)
        for (const listener of this.#listeners) listener(node)
    }
    // The pods that are left match the selection, but belong to no node of the run.
    for (const { metadata } of live.values()) {
      const name = metadata.name.slice(-63)
      if (!this.#interruptions.some(({ node }) => node === name)) this.#addInterruption(changeAt(now, name, 'joined'))
    }
  }

  /**
   * Records the exit of a node's container. It is an interruption if Kubernetes or a person has ended the container,
   * and otherwise an exit of the client, with the end of its log.
   */
  async #recordExit(node: string, pod: Pod, end: ContainerEnd, now: number): Promise<void> {
    const container = this.containerOf(node, pod)
    const view = asNodePod(pod, container)
    const asked = [this.asked.get(node)].find(each => each?.id === end.containerID)
    // The kubelet reports whole seconds, so the exit lies up to 999 ms after `finishedAt`.
    const from = Math.min(now, Date.parse(end.finishedAt ?? '') || now)
    const at = Math.max(asked?.at ?? 0, Math.min(now - 1, from + 999))
    // A node may take part in the chain while it shuts down.
    if (asked) asked.interruption.from = Math.max(asked.at, from)
    const isPrevious = nodeContainer(view)?.state?.terminated?.containerID !== end.containerID
    const tail = { container, isPrevious, lines: linesToRead(end.exitCode) }
    const log = readContainerLog(this.#options.api, pod.metadata, tail).catch(() => end.message ?? '')
    const [output] = await Promise.all([log, pause(EVENT_WITHIN_MS)])
    const killing = this.#killings.get(node)
    this.#killings.delete(node)
    const { exitCode: code, reason = 'Unknown' } = end
    const taken = {
      node,
      to: now,
      takes: 'process',
      data: dataAfter('process', view, this.writesTo.get(node)),
    } as const
    const reasons = [...(killing ? [killing] : []), reasonAt(at, reason, `its container ended with exit code ${code}`)]
    // Exit code 137 is 128 plus the number of SIGKILL.
    const isKilled = code === 137 && asked?.sent.includes('SIGKILL')
    const isOutside = asked ? !isKilled && (killing || code === 137) : killing || isOutsideEnd(end, view)
    const crash = isKilled || killing ? undefined : memoryCrashOf(end, view, at)
    if (isOutside && !crash)
      return void this.#addInterruption({ ...taken, from: Math.min(from, killing?.at ?? from), reasons })
    const exit = describeExit({
      at,
      ...lastOutputOf(output.trimEnd().split('\n')),
      code: isKilled ? null : code,
      signal: isKilled ? 'SIGKILL' : null,
      ...(asked && { sent: asked.sent.filter(each => isKilled || each !== 'SIGKILL'), tookMs: at - asked.at }),
      ...(this.groupOf(node).client?.exec?.cleanExitCodes?.includes(code) && { hasCleanCode: true }),
    })
    const asRequested = asked && { askedBy: 'experiment' as const, reason: exit.reason + (asked.remark ?? '') }
    this.history.addExits(node, [crash ?? { ...exit, ...asRequested }])
    // The client is to blame for the crash, but not for the loss of its data, which is recorded as an interruption.
    if (!asked && taken.data === 'lost') this.#addInterruption({ ...taken, from: now, isRequested: true, reasons })
  }

  /**
   * Records when Services hide a running node because it is not ready. A single hidden node can still dial the others,
   * so only the delay of its probe counts. Several hidden nodes cannot reach each other, so the whole time counts.
   */
  #noteUnready(now: number): void {
    const hidden = this.#members.flatMap(({ name: node }) => {
      const pod = this.frozen.has(node) ? undefined : this.podOf(node)
      const isUnready = pod && nodeContainer(pod)?.state?.running && !isReady(pod)
      const service =
        isUnready &&
        hidingService(this.#services, pod, podSelectionOf(this.groupOf(node)).port, [...this.#pods.values()])
      if (!service) this.#unready.delete(node)
      return service ? { node, service, probe: pod.spec?.containers[0]?.readinessProbe } : []
    })
    for (const { node, service, probe: { initialDelaySeconds = 0, periodSeconds = 10 } = {} } of hidden) {
      const message = `Service ${service.metadata.name} lacks \`publishNotReadyAddresses\``
      const terms = { isRequested: true, isRunning: true, from: now - AIM_EVERY_MS, to: now } as const
      const begin = () => this.#addInterruption({ node, ...terms, reasons: [reasonAt(now, 'NotReady', message)] })
      const wait = this.#unready.getOrInsertComputed(node, begin)
      if (hidden.length > 1 || now - wait.from <= (initialDelaySeconds + 2 * periodSeconds) * 1_000) wait.to = now
    }
  }
}

const isDisrupted = (pod: Pod): boolean => conditionOf(pod, 'DisruptionTarget')?.status === 'True'
