// Detects lost machines of the cluster. A kubelet renews its lease every ten seconds. Kubernetes itself reports a node
// as not ready only after 40 s, which is too late for a testnet's status. Pure, except for its own table.
import type { InformerNote } from '../../runtime/informers/informer.ts'
import type { KubeNode, Lease } from '../../runtime/resource.ts'

/** A machine counts as lost after this time, which allows for two missed renewals and some tolerance. */
export const STALE_LEASE_MS = 25_000

export class Machines {
  /**
   * The last renewal of each machine, and when this process saw it. Clocks of different machines are never compared.
   */
  readonly #renewals = new Map<string, { readonly renewTime: string; readonly seenAt: number }>()
  /** Since when the leases have been watched without a break. It is infinite while the watch is broken. */
  #listeningSince = Number.NEGATIVE_INFINITY

  /** Notes that a lease was added or changed. `now` is in monotonic milliseconds. */
  renewed({ metadata, spec }: Lease, now: number): void {
    const renewTime = String(spec?.renewTime ?? '')
    if (this.#renewals.get(metadata.name)?.renewTime === renewTime) return
    this.#renewals.set(metadata.name, { renewTime, seenAt: now })
  }

  removed({ metadata }: Lease): void {
    this.#renewals.delete(metadata.name)
  }

  /** Notes what happened to the watch of the leases. Renewals that it has missed say nothing about the machines. */
  watchChanged(kind: InformerNote['kind'], now: number): void {
    const wasBroken = this.#listeningSince === Number.POSITIVE_INFINITY
    if (kind === 'broke') this.#listeningSince = Number.POSITIVE_INFINITY
    else if (wasBroken || kind === 'listed') this.#listeningSince = now
  }

  /** Returns the reason for each lost machine, by its name. */
  lost(nodes: readonly KubeNode[], now: number): Map<string, string> {
    const lost = new Map<string, string>()
    for (const { metadata, status } of nodes) {
      const ready = status?.conditions?.find(({ type }) => type === 'Ready')
      const renewal = this.#renewals.get(metadata.name)
      const silentMs = renewal ? now - Math.max(renewal.seenAt, this.#listeningSince) : 0
      if (ready && ready.status !== 'True')
        lost.set(metadata.name, `it is not ready: ${ready.message || ready.reason || 'no reason is given'}`)
      else if (silentMs > STALE_LEASE_MS)
        lost.set(metadata.name, `its kubelet has not renewed its lease for ${Math.round(silentMs / 1_000)} s`)
    }
    return lost
  }
}
