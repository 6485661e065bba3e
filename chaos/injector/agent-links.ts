// Applies link rules in the kernel, through the net agents. Each rule is a separate experiment for the agent. That
// keeps the rules of different faults independent, and makes the agent refuse a rule that has already been ended.

import { createHash } from 'node:crypto'
import { dropsEverything, type LinkRow } from '../../api/control/link.ts'
import type { FaultStatus, LinkCounters } from '../../api/observing/observation.ts'
import type { Report } from '../../runtime/network/protocol.ts'
import type { NodeStore } from '../target/node.ts'
import type { AgentClient } from './agent-client.ts'
import { LeaseHistory } from './lease-history.ts'

export interface AgentLinksOptions {
  readonly client: Pick<AgentClient, 'put' | 'report' | 'end'>
  /**
   * Returns an id of the place that now has the node's rules, such as the uid of its pod. A new pod starts without
   * rules, so the leases of the old one no longer count.
   */
  readonly place: () => string | undefined
  /** This is the uid of the run's experiment. */
  readonly run: string
  /** These are the ids of all rules that the run may put at this node. */
  readonly ids: readonly string[]
  /** Returns when a rule starts to drop packets, in milliseconds since the epoch. By default it starts immediately. */
  readonly startOf?: (row: LinkRow) => number | undefined
}

/**
 * Caches the classes of a rule without the peers that have no address. A class is a group of peers whose traffic gets
 * the same treatment. A renewal must give `AgentClient` the same object again, or it would compress and send the list
 * again.
 */
const addressed = new WeakMap<LinkRow['classes'], LinkRow['classes']>()

/**
 * Returns the store of one node's link rules. Its `end` reports a lapsed lease as a failure, even if the agent no
 * longer answers.
 */
export function agentLinks(
  { client, place, run, ids, startOf }: AgentLinksOptions,
  now = Date.now,
): NodeStore<LinkRow> {
  const nameOf = (id: string): string => agentExperiment(run, id)
  const rows = new Map<string, { readonly at: string | undefined; readonly leases: LeaseHistory }>()
  function leasesOf(id: string, at: string | undefined): LeaseHistory | undefined {
    const known = rows.get(id)
    return known?.at === at ? known?.leases : undefined
  }
  return {
    put: async (row, options) => {
      // A peer without an address has no traffic yet. The rule is put again once the peer has an address.
      const classes = addressed.getOrInsertComputed(row.classes, all =>
        all
          .map(({ peers, ...same }) => ({ ...same, peers: peers.filter(({ host, port }) => host !== '' || port) }))
          .filter(({ peers }) => peers.length > 0),
      )
      const at = place()
      await client.put(nameOf(row.id), [{ ...row, classes }], options, startOf?.(row))
      const leases = leasesOf(row.id, at) ?? new LeaseHistory(row.endsAt)
      leases.renewed(row.endsAt, now())
      rows.set(row.id, { at, leases })
    },
    end: async (id, options) => {
      const failure = leasesOf(id, place())?.whyLapsed(options.liftedAt ?? now())
      const ended = client.end(nameOf(id), options).then(report => faultStatus(id, report))
      if (failure === undefined) return await ended
      return { id, endsAt: 0, links: [], ...(await ended.catch(() => undefined)), failure }
    },
    inForce: async options => {
      const reports = await Promise.all(ids.map(async id => ({ id, report: await client.report(nameOf(id), options) })))
      return reports.flatMap(({ id, report }) => (report.rows.some(({ ended }) => !ended) ? [id] : []))
    },
  }
}

/**
 * Returns the agent's name for a link rule. It is a digest, because ids may be too long or contain characters that
 * agents refuse.
 */
export const agentExperiment = (run: string, id: string): string =>
  `${run}.${createHash('sha256').update(id).digest('hex').slice(0, 16)}`

/**
 * Converts the agent's report on a rule to the format in which nodes report, with counters for each peer and direction.
 * A rule has no counters before it ends.
 */
export function faultStatus(id: string, { rows }: Pick<Report, 'rows'>): FaultStatus | undefined {
  const row = rows.find(entry => entry.id === id)
  if (!row) return undefined
  const links = row.parts.flatMap(({ direction, link, links = [] }) =>
    links.map(
      ({ peer, met, lost }): LinkCounters => ({
        peer,
        direction,
        heldBytes: dropsEverything(link) ? met.bytes : 0,
        delayedBytes: dropsEverything(link) ? 0 : met.bytes,
        leakedBytes: 0,
        ...(link.drop || !link.loss ? {} : { lostPackets: lost.packets }),
      }),
    ),
  )
  return { id, endsAt: row.endsAt, links, ...(row.failure && { failure: row.failure }) }
}
