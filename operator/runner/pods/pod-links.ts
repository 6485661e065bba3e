// Keeps link rules up to date with the pods. A rule contains the addresses of nodes. When a pod is replaced and gets
// another address, every rule that names its node is sent again, and the new pod gets its own rules. The rest of the
// runner does not notice.

import pLimit from 'p-limit'
import type { LinkRow } from '../../../api/control/link.ts'
import type { CommonStart } from '../../../chaos/injector/common-start.ts'
import type { NodeStore } from '../../../chaos/target/node.ts'
import type { NodeCallOptions } from '../../../chaos/target/node-client.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { type ServiceRoute, withMissedServices, withServices } from '../selected/service-links.ts'

/** A rule is sent again at this interval, because a pod may not listen yet when it gets its address. */
const AGAIN_MS = 200
const PUT_TIMEOUT_MS = 1_000

export interface NodeHosts {
  /** Returns the node's present IP address; empty when it has none. */
  hostOf(node: string): string
  onChange(listener: (node: string) => void): void
  /** The Services through which pods may dial each other. */
  readonly routes?: readonly ServiceRoute[] | undefined
  /** The common start time of a fault's rules. It is present only if kernels apply them. */
  readonly start?: CommonStart | undefined
}

/**
 * Returns a function that wraps the store of a node's link rules, which is a net agent or the node itself. The wrapped
 * store follows the addresses of the pods until the signal aborts.
 */
export function podLinks(network: NodeHosts, signal: AbortSignal) {
  /**
   * Caches the classes with their addresses until an address changes. A store recognises a renewal by getting the same
   * object.
   */
  let known = new WeakMap<LinkRow['classes'], LinkRow['classes']>()
  network.onChange(() => {
    known = new WeakMap()
  })

  function withAddresses(classes: LinkRow['classes']): LinkRow['classes'] {
    const ofPods = classes.map(({ peers, ...same }) => ({
      ...same,
      peers: peers.map(peer => ({ ...peer, host: network.hostOf(peer.name) })),
    }))
    return withServices(ofPods, network.routes ?? [])
  }

  return (node: string, store: NodeStore<LinkRow>): NodeStore<LinkRow> => {
    /** The link rules in force, by id. */
    const rows = new Map<string, LinkRow>()
    /** Requests are sent one after the other, so that no rule arrives after its removal. */
    const inTurn = pLimit(1)
    /** Counts the changes of addresses in the rules, so that an outdated attempt stops. */
    let changes = 0

    const send = (row: LinkRow, options: NodeCallOptions) =>
      store.put({ ...row, classes: known.getOrInsertComputed(row.classes, withAddresses) }, options)

    /** Sends the rule again, unless it or its lease has ended in the meantime. */
    async function resend(id: string): Promise<void> {
      const row = rows.get(id)
      if (row && row.endsAt > Date.now()) await send(row, { signal, timeoutMs: PUT_TIMEOUT_MS })
    }

    /** Sends all rules again, and retries until each has arrived or an address changes once more. */
    async function resendAll(): Promise<void> {
      const change = ++changes
      const due = new Set(rows.keys())
      while (due.size > 0 && !signal.aborted && changes === change) {
        for (const id of due)
          await inTurn(resend, id).then(
            () => due.delete(id),
            () => {},
          )
        if (due.size > 0) await pause(AGAIN_MS, signal)
      }
    }

    network.onChange(moved => {
      if (moved === node || rows.values().some(row => mentionsNode(row, moved))) void resendAll()
    })
    return {
      async put(row, options) {
        rows.set(row.id, row)
        await inTurn(send, row, options)
        await network.start?.reached(row, options.signal)
      },
      async end(id, options) {
        rows.delete(id)
        return withMissedServices(await inTurn(() => store.end(id, options)))
      },
      inForce: options => store.inForce(options),
    }
  }
}

const mentionsNode = ({ classes }: LinkRow, node: string): boolean =>
  classes.some(({ peers }) => peers.some(({ name }) => name === node))
