// Records an interruption when a container beside the node's own stops, because the node may depend on it. This is for
// *selected* pods, which Trellis has not created. An *interruption* is a time in which the platform, and not a fault,
// has disturbed a node. Pure.
import type { Interruption } from '../../../chaos/journal/record.ts'
import type { Pod } from '../../runtime/resource.ts'
import { type ContainerStatus, containersOf } from '../../testnet/observing/pods.ts'
import { reasonAt } from '../pods/pod-history.ts'

const lastEndOf = (status: ContainerStatus | undefined) => status?.state?.terminated ?? status?.lastState?.terminated

export class OtherContainers {
  /** Why the kubelet is ending a container, by the uid of the pod and the name of the container. */
  readonly killings = new Map<string, Interruption['reasons'][number]>()
  /** The interruptions that have not ended, by node and container. */
  readonly #open = new Map<string, Interruption>()

  /**
   * Records a change of the node's live pod, and returns the interruptions that begin. Each lasts until its container
   * runs again. `own` names the node's own container, which is ignored.
   */
  see(node: string, own: string | undefined, before: Pod | undefined, pod: Pod, now: number): Interruption[] {
    const earlier = before && before.metadata.uid === pod.metadata.uid ? containersOf(before) : undefined
    const isSetup = (name: string) => pod.spec?.initContainers?.some(it => it.name === name && !it.restartPolicy)
    return containersOf(pod).flatMap(status => {
      const { name, state } = status
      const end = lastEndOf(status)
      const key = `${node} ${status.name}`
      if (name === own || isSetup(name)) return []
      const isNew = earlier && end?.containerID !== lastEndOf(earlier.find(it => it.name === name))?.containerID
      const begun: Interruption[] = []
      if (end && (isNew || state?.waiting) && !this.#open.has(key)) {
        const from = (isNew && Math.min(now, Date.parse(end.finishedAt ?? ''))) || now
        const reason = reasonAt(from, end.reason ?? 'Unknown', `container ${name} ended with exit code ${end.exitCode}`)
        const killing = this.killings.get(`${pod.metadata.uid} ${name}`)
        this.killings.delete(`${pod.metadata.uid} ${name}`)
        const reasons = killing ? [killing, reason] : [reason]
        const { at } = killing ?? reason
        const interruption: Interruption = { node, from: at, to: null, takes: 'process', isRunning: true, reasons }
        begun.push(interruption)
        this.#open.set(key, interruption)
      }
      const open = this.#open.get(key)
      if (open && state?.running) {
        open.to = now
        this.#open.delete(key)
      }
      return begun
    })
  }
}
