// Watches the pods of a testnet for the runner, and keeps the present address of each node. The same watch feeds the
// history of the pods and the list of their images.

import { unlessAborted } from '../../../foundation/async/unless-aborted.ts'
import { processesIn } from '../../../testnet/services.ts'
import type { ExpandedTestnet } from '../../../testnet/spec.ts'
import { OWN_IMAGE_ANNOTATION, servingPodName, testnetSelector } from '../../build/names.ts'
import { NODE_CONTAINER } from '../../build/stateful-set.ts'
import type { Api } from '../../runtime/api.ts'
import { Informer } from '../../runtime/informers/informer.ts'
import { type Event, keyOf, type Pod, resources } from '../../runtime/resource.ts'
import { isTerminating } from '../../testnet/observing/pods.ts'
import { PodHistory, type PodHistoryOptions } from './pod-history.ts'
import { PodImages } from './pod-images.ts'

export interface PodAddress {
  readonly name: string
  readonly uid: string
  readonly ip: string
  /** The address of the machine on which the pod runs. */
  readonly machineIp: string
  /** The image of the node's container. */
  readonly image: string
  /** The image with which the pod was made, when a fault has replaced it. */
  readonly ownImage?: string | undefined
}

/** Called when a node's pod begins to go away. For a selected pod, `container` names the node's container. */
export type OnPodLeaving = (node: string, pod: Pod, container?: string) => void

/** The pods in which the nodes run, whether the Testnet has made them or only selects them. */
export type NodePods = Pick<PodAddresses, 'of' | 'onChange' | 'history' | 'images'>

export class PodAddresses {
  /** The images that the pods have run. */
  readonly images = new PodImages()
  /** The exits and interruptions of the nodes. */
  readonly history: PodHistory
  readonly #events: Informer<Event>
  readonly #informer: Informer<Pod>
  /** The name of each node, by the name of its pod. */
  readonly #names: ReadonlyMap<string, string>
  /** The `namespace/name` of each node's pod, by the name of the node. */
  readonly #keys: ReadonlyMap<string, string>
  readonly #listeners = new Set<(node: string) => void>()

  /** `onLeaving` is called when a pod begins to go, which is the last chance to read its log. */
  constructor(
    api: Api,
    namespace: string,
    testnet: Pick<ExpandedTestnet, 'name' | 'nodes' | 'services'>,
    onLeaving?: OnPodLeaving,
    memoryLimits?: PodHistoryOptions['memoryLimits'],
  ) {
    this.history = new PodHistory({ memoryLimits })
    const name = testnet.name
    const nodes = processesIn(testnet)
    this.#events = new Informer<Event>(api, resources.events, {
      selection: { namespace, fieldSelector: 'reason=Killing' },
      onChange: ({ kind, object: { regarding, note = '' } }) => {
        const node = this.#names.get(regarding?.name ?? '')
        // Only these two causes need the event, because the pod's status shows all others.
        if (node !== undefined && kind !== 'deleted' && this.#events.hasSynced && /probe|sandbox/.test(note))
          this.history.explain(node, 'Killing', note, Date.now())
      },
    })
    this.#keys = new Map(nodes.map(node => [node.name, keyOf({ namespace, name: servingPodName(name, node) })]))
    this.#names = new Map(nodes.map(node => [servingPodName(name, node), node.name]))
    const [[label, value]] = Object.entries(testnetSelector(name)) as [[string, string]]
    this.#informer = new Informer<Pod>(api, resources.pods, {
      selection: { namespace, labelSelector: `${label}=${value}` },
      onChange: change => {
        const node = this.#names.get(change.object.metadata.name)
        if (node !== undefined) this.images.note(node, change.object)
        if (node !== undefined)
          this.history.see(node, change.kind === 'deleted' ? undefined : change.object, Date.now())
        const before = change.kind === 'updated' ? podAddressOf(change.before) : undefined
        const after = change.kind === 'deleted' ? undefined : podAddressOf(change.object)
        if (node !== undefined && before && !after) onLeaving?.(node, change.object)
        const same = before?.ip === after?.ip && before?.uid === after?.uid
        if (node !== undefined && !same) for (const listener of this.#listeners) listener(node)
      },
    })
  }

  /** Resolves when all pods are known. */
  async start(signal: AbortSignal): Promise<void> {
    void this.#informer.run(signal)
    void this.#events.run(signal)
    await unlessAborted(this.#informer.synced, signal)
  }

  /** Returns the address of the node's pod, or undefined while it has no pod with an address. */
  of(node: string): PodAddress | undefined {
    const pod = this.#informer.store.get(this.#keys.get(node) ?? '')
    return pod && podAddressOf(pod)
  }

  /** Adds a listener, which gets the name of a node whenever the address of its pod has changed or is gone. */
  onChange(listener: (node: string) => void): void {
    this.#listeners.add(listener)
  }
}

/** Returns the address of the pod, or undefined if it has none yet, is terminating or has ended. */
export function podAddressOf(pod: Pod): PodAddress | undefined {
  const { metadata, spec, status } = pod
  if (isTerminating(pod) || !status?.podIP || ['Succeeded', 'Failed'].includes(status.phase ?? '')) return undefined
  return {
    name: metadata.name,
    uid: metadata.uid ?? '',
    ip: status.podIP,
    machineIp: status.hostIP ?? '',
    image: spec?.containers.find(({ name }) => name === NODE_CONTAINER)?.image ?? '',
    ownImage: metadata.annotations?.[OWN_IMAGE_ANNOTATION],
  }
}

/** Returns the IP address as it is written in a URL, which puts IPv6 in brackets. */
export const inUrl = (ip: string): string => (ip.includes(':') ? `[${ip}]` : ip)
