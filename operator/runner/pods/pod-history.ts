// Records what happens to the pods of a testnet during a run: the exits of processes, and the *interruptions*, which
// are the times in which Kubernetes keeps a node from running. Pure: pods and times are arguments.

import { processContainer } from '../../../api/cluster/pod-layout.ts'
import { type AddressWait, MAX_POD_EXITS, SUPERVISOR_STOPPING } from '../../../api/cluster/pod-supervisor.ts'
import { memoryExit, readMemoryKill } from '../../../api/control/out-of-memory.ts'
import { readJsonLogLine } from '../../../api/observing/json-log.ts'
import { clientReportSchema, type ProcessExit, readExits } from '../../../api/observing/node-exit.ts'
import {
  type Interruption,
  MAX_INTERRUPTION_REASONS,
  MAX_NODE_ERRORS,
  type NodeExit,
} from '../../../chaos/journal/record.ts'
import { required } from '../../../foundation/required.ts'
import { truncated } from '../../../foundation/text/truncated.ts'
import { OWN_IMAGE_ANNOTATION } from '../../build/names.ts'
import { DATA_VOLUME, NODE_CONTAINER } from '../../build/stateful-set.ts'
import type { Pod } from '../../runtime/resource.ts'
import {
  type ContainerStatus,
  conditionOf,
  containersOf,
  isTerminating,
  nodeContainer,
} from '../../testnet/observing/pods.ts'

/** The kubelet's reasons for an end that the container's program did not cause. */
const OUTSIDE_ENDS = ['Unknown', 'ContainerStatusUnknown']
/** An event and the change of the pod that it explains arrive within this time of each other. */
const EXPLAINS_WITHIN_MS = 60_000
const MAX_MESSAGE_CHARS = 200
const DNS = 'DNS'

type Reason = Interruption['reasons'][number]
export type ContainerEnd = ReturnType<typeof endsIn>[number]

/** Returns whether SIGKILL or SIGTERM has ended the container. Its exit code is then 128 plus the signal's number. */
export const isSignalled = ({ exitCode }: ContainerEnd): boolean => exitCode === 137 || exitCode === 143

export interface PodHistoryOptions {
  /**
   * Set this for selected pods, which have no node supervisor. It says whether a node's data outlasts its pod. The
   * caller then also explains why containers have ended.
   */
  readonly dataOfSelected?: (node: string, pod: Pod) => 'kept' | 'lost'
  /** The limits that the Testnet itself sets, by node. */
  readonly memoryLimits?: ReadonlyMap<string, string | undefined> | undefined
}

export class PodHistory {
  readonly #exits = new Map<string, readonly NodeExit[]>()
  readonly #interruptions: Interruption[] = []
  /** The interruption of each node that has not ended yet. */
  readonly #open = new Map<string, Interruption>()
  /**
   * The last wait for DNS of each node. Its container runs during that wait, so it is not among the open interruptions.
   */
  readonly #waits = new Map<string, Interruption>()
  readonly #pods = new Map<string, Pod>()
  /** The id of each node's pod or container that is known to be ending. */
  readonly #leaving = new Map<string, string | undefined>()
  readonly #unreachable = new Set<string>()
  /** The last event about the end of each node's container. */
  readonly #explanations = new Map<string, Reason>()
  readonly #memoryLimits: ReadonlyMap<string, string | undefined>
  readonly #dataOfSelected: ((node: string, pod: Pod) => 'kept' | 'lost') | undefined

  constructor({ dataOfSelected, memoryLimits = new Map() }: PodHistoryOptions = {}) {
    this.#memoryLimits = memoryLimits
    this.#dataOfSelected = dataOfSelected
  }

  get exits(): NodeExit[] {
    return [...this.#exits.values()].flat()
  }

  get interruptions(): readonly Interruption[] {
    return this.#interruptions
  }

  interruptionsOf(node: string): Interruption[] {
    return this.#interruptions.filter(each => each.node === node)
  }

  /** Returns the node's latest interruption, apart from waits for DNS. */
  lastOf(node: string): Interruption | undefined {
    return this.#interruptions.findLast(each => each.node === node && !isWait(each))
  }

  exitsOf(node: string): readonly NodeExit[] {
    return this.#exits.get(node) ?? []
  }

  addExits(node: string, exits: readonly ProcessExit[]): void {
    this.#exits.set(node, [...this.exitsOf(node), ...exits.map(exit => ({ node, ...exit }))].slice(-MAX_POD_EXITS))
  }

  /** Records the last wait for DNS that the node supervisor reports. */
  waitedForAddresses(node: string, { from, to, nodes }: AddressWait): void {
    const known = this.#waits.get(node)
    if (known?.from === from) {
      known.to = to ?? known.to
      return
    }
    this.#endWait(node, from)
    const reasons = [reasonAt(from, DNS, `it waited for the address of ${nodes}`)]
    this.#waits.set(node, this.#keep({ node, from, to, isRequested: true, reasons }))
  }

  /** Notes that the runner is about to delete the node's pod. Returns the function that takes this back. */
  expectDeletion(node: string, now: number): () => void {
    this.#leaving.set(node, this.#pods.get(node)?.metadata.uid)
    const begun = this.#begin(
      node,
      { ...this.#lossOf(node, this.#pods.get(node)), isRequested: true },
      reasonAt(now, 'Deleted'),
    )
    return this.#undoOf(node, begun)
  }

  /** Notes that the runner is about to end the node's container. */
  expectEnd(node: string, now: number) {
    const pod = required(this.#pods.get(node), 'the pod of node', node)
    this.#leaving.set(node, nodeContainer(pod)?.containerID)
    const interruption = this.#begin(node, { takes: 'process', isRequested: true }, reasonAt(now, 'Signalled'))
    return { interruption, takeBack: this.#undoOf(node, interruption) }
  }

  /** Returns the fields of an interruption that takes the whole pod, which say whether the node's data survives. */
  #lossOf(node: string, pod: Pod | undefined): Pick<Interruption, 'takes' | 'data'> {
    return pod && this.#dataOfSelected ? { takes: 'pod', data: this.#dataOfSelected(node, pod) } : lossOf(pod)
  }

  /** Returns a function that removes the expected interruption again, for when the runner's request has failed. */
  #undoOf(node: string, begun: Interruption): () => void {
    return () => {
      this.#leaving.delete(node)
      this.#open.delete(node)
      if (this.#interruptions.includes(begun)) this.#interruptions.splice(this.#interruptions.indexOf(begun), 1)
    }
  }

  /** Records the present state of the node's pod. `pod` is undefined if the node has none. */
  see(node: string, pod: Pod | undefined, now: number): void {
    const before = this.#pods.get(node)
    const isSame = before !== undefined && pod !== undefined && pod.metadata.uid === before.metadata.uid
    if (before && (!isSame || isGone(pod))) {
      this.#pods.delete(node)
      this.#unreachable.delete(node)
      const isExpected = this.#leaving.get(node) === before.metadata.uid
      if (!isExpected) this.#begin(node, this.#lossOf(node, before), whyGone(isSame ? pod : before, now))
    }
    if (!pod || isGone(pod)) return
    this.#pods.set(node, pod)
    if (isSame) this.#compare(node, before, pod, now)
    const wait = waitOf(pod, now)
    const isNew = wait && JSON.stringify(wait) !== JSON.stringify(isSame && waitOf(before, now))
    const open = this.#open.get(node)
    if (isNew && open) this.#addReason(open, wait)
    // The first start of a node that joins later interrupts nothing.
    else if (isNew && (endsOf(pod).length > 0 || nodeContainer(pod)?.state?.running)) this.#begin(node, {}, wait)
    this.#closeIfRunning(node, now)
  }

  /**
   * Records the result of a request to the node supervisor in this pod, which was sent at `at`. No fault keeps a node
   * supervisor from answering, so a `problem` is an interruption.
   */
  reached(node: string, uid: string, { at, problem }: { readonly at: number; readonly problem?: string }): void {
    if (this.#pods.get(node)?.metadata.uid !== uid) return
    if (problem === undefined) {
      if (this.#unreachable.delete(node)) this.#closeIfRunning(node, at)
    } else if ((this.lastOf(node)?.to ?? 0) < at && !this.#open.has(node)) {
      this.#unreachable.add(node)
      this.#begin(node, {}, reasonAt(at, 'Unreachable', problem))
    }
  }

  /** Records an event that says why the kubelet ends the node's container. It may come before or after that end. */
  explain(node: string, reason: string, message: string, now: number): void {
    const last = this.lastOf(node)
    const explanation = reasonAt(now, reason, message)
    if (last && !last.isRequested && now - (last.to ?? now) < EXPLAINS_WITHIN_MS) this.#addReason(last, explanation)
    else this.#explanations.set(node, explanation)
  }

  /** Records what has changed between two states of the same pod: containers that have ended, and a new image. */
  #compare(node: string, before: Pod, pod: Pod, now: number): void {
    for (const end of newEndsOf(before, pod)) this.#recordEnd(node, end, now)
    // A process with an image of its own has a container that no fault ends.
    const otherEnds = (of: Pod) => containersOf(of).filter(isOfProcess).flatMap(endsIn)
    const knownOthers = otherEnds(before).map(idOf)
    for (const end of otherEnds(pod)) if (!knownOthers.includes(idOf(end))) this.#recordStop(node, end, now)
    if (imageOf(before) === imageOf(pod)) return
    const isRequested = [before, pod].some(({ metadata }) => metadata.annotations?.[OWN_IMAGE_ANNOTATION])
    this.#leaving.set(node, nodeContainer(pod)?.containerID)
    const terms = { takes: 'process', ...(isRequested && { isRequested }) } as const
    this.#begin(node, terms, reasonAt(now, 'ImageChanged', imageOf(pod)))
  }

  /**
   * Records an unexpected end of the node's container, as an interruption if it came from outside, or else as an exit.
   */
  #recordEnd(node: string, end: ContainerEnd, now: number): void {
    if (end.containerID !== undefined && end.containerID === this.#leaving.get(node)) return
    if (this.#dataOfSelected) {
      this.#close(node, now)
      return
    }
    const lines = end.message?.trim().split('\n') ?? []
    const last = readJsonLogLine(lines.at(-1) ?? '')
    const stoppedAt = last?.message === SUPERVISOR_STOPPING ? last.at : undefined
    // No node supervisor sends a signal to itself. SIGTERM ends one only while it starts, and has no handler yet.
    if (stoppedAt !== undefined || isSignalled(end) || readMemoryKill(end) || OUTSIDE_ENDS.includes(end.reason ?? '')) {
      this.#recordStop(node, end, now, stoppedAt)
      return
    }
    // The program of an image without a node supervisor has ended, or the node supervisor has given up on its node.
    this.#close(node, now)
    const client = clientReportSchema.safeParse(last?.fields).data
    if (client && this.exitsOf(node).length > 0) return
    const exits = readExits({ at: now, code: end.exitCode, signal: null, client }, lines)
    // The exits get the runner's time, because the pod's machine has another clock.
    this.addExits(
      node,
      exits.map(exit => ({ ...exit, at: now })),
    )
  }

  /**
   * Records a container that was stopped from outside or ran out of memory. `stoppedAt` is when its node supervisor got
   * SIGTERM.
   */
  #recordStop(node: string, end: ContainerEnd, now: number, stoppedAt?: number): void {
    const at = Math.min(now, stoppedAt ?? (Date.parse(end.finishedAt ?? '') || now))
    const message = stoppedAt ? 'a container got SIGTERM' : `a container ended with exit code ${end.exitCode}`
    this.#unreachable.delete(node)
    const kill = stoppedAt === undefined && readMemoryKill(end)
    const exit = kill && memoryExit(now, { ...kill, ownLimit: this.#memoryLimits.get(node) })
    if (exit && !exit.isOfMachine) {
      this.#close(node, now)
      this.addExits(node, [exit])
      return
    }
    const reason = exit
      ? reasonAt(at, 'OOMKilled', `it ${exit.reason}`)
      : reasonAt(at, end.reason ?? 'Unknown', message)
    this.#begin(node, { takes: 'process' }, reason)
  }

  /** Opens an interruption at `reason.at`, and ends the node's previous one there. */
  #begin(node: string, terms: Pick<Interruption, 'takes' | 'data' | 'isRequested'>, reason: Reason): Interruption {
    this.#close(node, reason.at)
    this.#endWait(node, reason.at)
    const begun: Interruption = { node, from: reason.at, to: null, ...terms, reasons: [reason] }
    const explanation = this.#explanations.get(node)
    this.#explanations.delete(node)
    if (explanation && reason.at - explanation.at < EXPLAINS_WITHIN_MS) begun.reasons.unshift(explanation)
    this.#open.set(node, begun)
    return this.#keep(begun)
  }

  /** Adds the interruption to the list if there is room, and returns it in either case. */
  #keep(begun: Interruption): Interruption {
    // Requested interruptions may fill only half of the list. That leaves room for the others, which prevent a pass.
    if (this.#interruptions.length < MAX_NODE_ERRORS / (begun.isRequested ? 2 : 1)) this.#interruptions.push(begun)
    return begun
  }

  #endWait(node: string, now: number): void {
    const wait = this.#waits.get(node)
    if (wait) wait.to ??= Math.max(wait.from, now)
  }

  /** Appends a reason. If the list is full, the new reason replaces the last one. */
  #addReason({ reasons }: Interruption, reason: Reason): void {
    if (reasons.length === MAX_INTERRUPTION_REASONS) reasons.pop()
    reasons.push(reason)
  }

  /** Ends the node's interruption if its container runs again. */
  #closeIfRunning(node: string, now: number): void {
    const pod = this.#pods.get(node)
    const { state, containerID } = (pod && nodeContainer(pod)) ?? {}
    if (!pod || !state?.running || waitOf(pod, now) || this.#unreachable.has(node)) return
    const leaving = this.#leaving.get(node)
    if (leaving === undefined || (leaving !== containerID && leaving !== pod.metadata.uid)) this.#close(node, now)
  }

  /** Ends the node's open interruption at `now`, if it has one. */
  #close(node: string, now: number): void {
    const open = this.#open.get(node)
    if (open) open.to = Math.max(open.from, now)
    this.#open.delete(node)
  }
}

/** Returns one reason of an interruption, with its texts cut to a bounded length. */
export const reasonAt = (at: number, reason: string, message?: string): Reason => ({
  at,
  reason: truncated(reason, MAX_MESSAGE_CHARS),
  ...(message && { message: truncated(message, MAX_MESSAGE_CHARS) }),
})

const isWait = ({ reasons }: Interruption): boolean => reasons[0]?.reason === DNS

/** Returns what a node loses with this pod. */
function lossOf(pod: Pod | undefined): Pick<Interruption, 'takes' | 'data'> {
  const hasVolume = pod?.spec?.volumes?.some(({ name, emptyDir }) => name === DATA_VOLUME && !emptyDir)
  return { takes: 'pod', data: hasVolume ? 'kept' : 'lost' }
}

const isGone = (pod: Pod): boolean => isTerminating(pod) || ['Succeeded', 'Failed'].includes(pod.status?.phase ?? '')

const imageOf = ({ spec }: Pod): string | undefined =>
  spec?.containers.find(({ name }) => name === NODE_CONTAINER)?.image

/**
 * Returns why the pod is gone. An eviction, a preemption and the loss of a machine leave their reason in a condition.
 */
function whyGone(pod: Pod, now: number): Reason {
  const disruption = conditionOf(pod, 'DisruptionTarget')
  const { reason, message } = disruption?.status === 'True' ? disruption : (pod.status ?? {})
  return reason ? reasonAt(now, reason, message) : reasonAt(now, 'Deleted', 'somebody else deleted the pod')
}

/** Returns what Kubernetes says that the pod waits for. */
function waitOf(pod: Pod, now: number): Reason | undefined {
  const [scheduled, ready, containers] = ['PodScheduled', 'Ready', 'ContainersReady'].map(it => conditionOf(pod, it))
  if (scheduled?.status === 'False') return reasonAt(now, scheduled.reason ?? 'Unschedulable', scheduled.message)
  // When a machine stops reporting, the node controller changes only this condition.
  if (ready?.status === 'False' && !ready.reason && containers?.status === 'True')
    return reasonAt(now, 'NodeNotReady', `its machine ${pod.spec?.nodeName} is not ready`)
  const awaited = nodeContainer(pod)?.state?.running ? containersOf(pod).filter(isOfProcess) : containersOf(pod)
  const waiting = awaited.find(({ state }) => state?.waiting?.reason)?.state?.waiting
  return waiting?.reason ? reasonAt(now, waiting.reason, waiting.message) : undefined
}

/**
 * Returns whether the container runs a process of the node. A webhook may have added others, on which the node does not
 * depend.
 */
const isOfProcess = ({ name }: ContainerStatus): boolean => name.startsWith(processContainer(''))

/** Returns the known ends of a container, the newest first. */
const endsIn = (container: ContainerStatus | undefined) =>
  [container?.state?.terminated, container?.lastState?.terminated].filter(end => end !== undefined)

const endsOf = (pod: Pod): ContainerEnd[] => endsIn(nodeContainer(pod))

/** Returns the ends of the node's container that only the later state of its pod has, the oldest first. */
export function newEndsOf(before: Pod, pod: Pod): ContainerEnd[] {
  const known = endsOf(before).map(idOf)
  return endsOf(pod)
    .toReversed()
    .filter(end => !known.includes(idOf(end)))
}

const idOf = ({ containerID, finishedAt }: ContainerEnd): string => `${containerID ?? finishedAt}`
