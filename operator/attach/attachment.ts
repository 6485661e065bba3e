// Does the I/O for one Testnet that selects existing pods. It watches those pods, and tells each observer which pod to
// read (ADR 28). A *member* is a selected pod, together with the name that it has as a node.

import { AIM_EVERY_MS, type ObserverReport, type PodMember } from '../../api/cluster/pod-members.ts'
import { testnetDocument } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'
import type { Api } from '../runtime/api.ts'
import { isRefusal } from '../runtime/api-error.ts'
import { digest } from '../runtime/drift.ts'
import { Informer } from '../runtime/informers/informer.ts'
import { type Pod, resources } from '../runtime/resource.ts'
import { isUp, nodeServedBy, podIpOf } from '../testnet/observing/pods.ts'
import { specDigest } from '../testnet/planning/locked-specs.ts'
import { quote } from '../testnet/reporting/pod-problem.ts'
import type { AttachProblem, TestnetWorld, ValidTestnet } from '../testnet/world.ts'
import { followPods, isLivePod, isOptedIn } from './members.ts'
import { aimObserver, callObserver } from './observer-calls.ts'
import { nextMembers, notOptedIn, selectionProblem, sharedPodProblem, sharedSelector } from './selection.ts'

/** The label of the Namespace is polled at this interval, because an operator with only Roles cannot watch it. */
const OPT_IN_EVERY_MS = 3_000

export class Attachment {
  members: PodMember[] = []
  readonly #api: Api
  readonly #onChange: () => void
  readonly #closed: AbortSignal
  #watch: { readonly selector: string; readonly informer: Informer<Pod>; readonly end: AbortController } | undefined
  #optIn: { readonly at: number; readonly problem: AttachProblem | undefined } | undefined
  #problem: AttachProblem | undefined
  #pods: readonly Pod[] = []
  /**
   * The last call to each node's observer. `sent` is a digest of its content, and `isOpen` means that it is in flight.
   */
  readonly #calls = new Map<string, { readonly sent: string; readonly at: number; isOpen: boolean }>()
  /** The last report of each node's observer, with the uid of the pod that it is about. */
  readonly #reports = new Map<string, ObserverReport & { readonly uid: string | undefined }>()

  constructor(api: Api, onChange: () => void, closed: AbortSignal) {
    this.#api = api
    this.#onChange = onChange
    this.#closed = closed
  }

  /**
   * Updates `members`, and returns false if the first list of the pods has not arrived yet.
   * A running experiment *locks* the testnet's spec, so that changes to it wait. During a lock no member is added or
   * removed, but a member whose pod was replaced moves to the new pod. Without a lock, the members are selected anew by
   * the spec in `testnet`.
   * @throws ApiError, ConnectionError
   */
  async select(
    { testnet, specLock }: Pick<TestnetWorld, 'testnet' | 'specLock'>,
    takenPods: () => ReadonlyMap<string, string>,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { groups } = testnet.spec
    const namespace = required(testnet.metadata.namespace, 'the namespace of Testnet', testnet.metadata.name)
    const before = testnet.status?.members ?? []
    this.#problem = await this.#checkOptIn(namespace, signal)
    if (this.#problem) this.stop()
    const informer = this.#problem ? undefined : this.#informerOf(namespace, sharedSelector(groups))
    if (informer && !informer.hasSynced) {
      if (informer.problem === undefined) return false
      const what = `the pods cannot be listed: ${quote(informer.problem)}`
      this.#problem = { reason: 'WrongSelection', what, fix: 'correct `pods.labels`' }
    }
    this.#pods = informer?.store.list() ?? []
    if (specLock || informer?.hasSynced === false) this.members = followPods(before, groups, this.#pods)
    else {
      const next = nextMembers(before, groups, this.#pods, Date.now())
      this.#problem ??= sharedPodProblem(next, takenPods()) ?? selectionProblem(next, testnet, this.#pods)
      const isUsable = !this.#problem || this.#problem.reason === 'PodsMissing'
      this.members = (isUsable ? next : []).map(member => {
        const { identity } = this.#reportOf(member) ?? {}
        return { ...member, ...(identity && { identity }) }
      })
    }
    for (const known of [this.#calls, this.#reports])
      for (const node of known.keys()) if (!this.members.some(({ name }) => name === node)) known.delete(node)
    return true
  }

  /** Returns what the planner needs to know about the selected pods. */
  stateOf(testnet: ValidTestnet): NonNullable<TestnetWorld['attachment']> {
    const { members } = this
    const unsettled = members.filter(member => {
      // An operator that has just started has no reports yet, which must not make a testnet unready.
      const report = this.#reports.get(member.name)
      const isStale =
        report && (report.revision !== revisionOf(testnet, member.name) || !this.#reportOf(member)?.identity)
      return !member.identity || !this.#addressOf(member) || isStale
    })
    const problem = testnet.spec.suspend ? undefined : (this.#problem ?? this.#readingProblem(testnet))
    return { members, pods: this.#pods, unsettled: unsettled.map(({ name }) => name), problem }
  }

  /** Renews the lease of each observer and updates its configuration, in the background. */
  guideObservers({ testnet, pods, adminToken }: TestnetWorld): void {
    for (const observer of pods.filter(isUp)) {
      const node = nodeServedBy(testnet, observer)
      const member = this.members.find(({ name }) => name === node)
      if (!member) continue
      const pod = this.#addressOf(member)
      const access = { host: podIpOf(observer), adminToken }
      const revision = revisionOf(testnet, node)
      const call = { sent: digest([pod, revision, access.host]), at: performance.now(), isOpen: true }
      const last = this.#calls.get(node)
      // Each observer gets one call at a time, so that an old address cannot overtake a new one.
      if (last?.isOpen || (last?.sent === call.sent && call.at - last.at < AIM_EVERY_MS / 2)) continue
      this.#calls.set(node, call)
      const guide = async (): Promise<void> => {
        const aim = () => aimObserver(access, { by: 'operator', node, pod }, this.#closed)
        let report = await aim()
        if (report.revision !== revision) {
          await callObserver(access, 'node', { revision, node, testnet: testnetDocument(testnet) }, this.#closed)
          report = await aim()
        }
        const known = digest([this.#reports.get(node), pod])
        this.#reports.set(node, { ...report, uid: pod?.uid })
        if (known !== digest([this.#reports.get(node), this.#addressOf(member)])) this.#onChange()
      }
      void guide()
        .catch(({ message }: Error) => {
          // One lost call does no harm to an observer that has its configuration.
          if (member.identity && (this.#reports.get(node)?.revision ?? revision) === revision) return
          const problem = {
            what: `the observer of ${node} fails: ${quote(message)}`,
            fix: `see \`kubectl logs ${observer.metadata.name}\``,
          }
          this.#reports.set(node, { revision: '', problem, uid: pod?.uid })
        })
        .finally(() => (call.isOpen = false))
    }
  }

  stop(): void {
    this.#watch?.end.abort()
    this.#watch = undefined
  }

  /** Returns the member's IP address. A pod that is not live, or uses the network of its machine, has none. */
  #addressOf({ uid }: PodMember): { uid: string; ip: string } | undefined {
    const ip = this.#pods.find(pod => pod.metadata.uid === uid && isLivePod(pod) && !pod.spec?.hostNetwork)?.status
      ?.podIP
    return ip ? { uid, ip } : undefined
  }

  /** Returns the observer's last report, unless that was about an earlier pod of the member. */
  #reportOf({ name, uid }: PodMember): ObserverReport | undefined {
    const report = this.#reports.get(name)
    return report?.uid === uid ? report : undefined
  }

  /**
   * Returns the first reason why a member cannot be read: its pod does not run, its observer reports a problem, or
   * another pod has the same peer id.
   */
  #readingProblem({ metadata }: ValidTestnet): AttachProblem | undefined {
    const firstWith = new Map<string, string>()
    for (const member of this.members) {
      const { pod, identity: { peerId = pod } = {} } = member
      const isPending = this.#pods.some(it => it.metadata.uid === member.uid && it.status?.phase === 'Pending')
      if (isPending || !this.#addressOf(member))
        return {
          reason: 'PodsMissing',
          what: `pod ${pod} does not run`,
          fix: `see \`kubectl describe pod ${pod} -n ${metadata.namespace}\``,
        }
      const { problem } = this.#reportOf(member) ?? {}
      if (problem) return { reason: 'Unreadable', ...problem }
      const first = firstWith.getOrInsert(peerId, pod)
      if (first !== pod)
        return {
          reason: 'WrongSelection',
          what: `${first} and ${pod} both report the id ${peerId}, which would hide a fork`,
          fix: 'select no proxies, and give each node its own key',
        }
    }
    return undefined
  }

  /**
   * Returns a problem unless the namespace has the label that allows Trellis to act on its pods. The answer is cached.
   */
  async #checkOptIn(name: string, signal: AbortSignal): Promise<AttachProblem | undefined> {
    if (this.#optIn && performance.now() - this.#optIn.at < OPT_IN_EVERY_MS) return this.#optIn.problem
    const problem = await this.#api.get(resources.namespaces, { name }, signal).then(
      namespace => (isOptedIn(namespace) ? undefined : notOptedIn(name)),
      (error): AttachProblem => {
        if (!isRefusal(error)) throw error
        return {
          reason: 'NotOptedIn',
          what: `the operator may not read Namespace ${name}`,
          fix: 'install the roles of its chart',
        }
      },
    )
    this.#optIn = { at: performance.now(), problem }
    return problem
  }

  #informerOf(namespace: string, selector: string): Informer<Pod> {
    if (this.#watch?.selector === selector) return this.#watch.informer
    this.stop()
    const informer = new Informer<Pod>(this.#api, resources.pods, {
      selection: { namespace, labelSelector: selector },
      onChange: this.#onChange,
    })
    this.#watch = { selector, informer, end: new AbortController() }
    void informer.run(AbortSignal.any([this.#closed, this.#watch.end.signal]))
    void informer.settled.then(this.#onChange)
    return informer
  }
}

/**
 * Returns a digest of an observer's configuration. The operator sends the configuration again when the observer
 * reports another.
 */
const revisionOf = ({ spec }: ValidTestnet, node: string): string => digest([specDigest(spec), node])
