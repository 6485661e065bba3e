// Applies link rows by kernel rules, through the net agents. For an agent each row is a separate experiment, so that rows
// of different faults are independent, and a row that was ended is refused from then on.

import { createHash } from 'node:crypto'
import { dropsEverything, type LinkRow } from '../../api/control/link.ts'
import type { FaultStatus, LinkCounters } from '../../api/observing/observation.ts'
import type { Report } from '../../runtime/network/protocol.ts'
import type { NodeStore } from '../target/node.ts'
import type { AgentClient } from './agent-client.ts'
import { LeaseHistory } from './lease-history.ts'

export interface AgentLinksOptions {
  readonly client: Pick<AgentClient, 'put' | 'report' | 'end'>
  /** Identifies the network that has the node's rules now. A lease says nothing about another one. */
  readonly place: () => string | undefined
  /** Identifies the run: the uid of its experiment. */
  readonly run: string
  /** Ids of all rows that the run may put at this node. */
  readonly ids: readonly string[]
  /** When a row starts to drop packets, milliseconds since the epoch; at once when absent. */
  readonly startOf?: (row: LinkRow) => number | undefined
}

/** The same classes stay the same object, by which the client recognises a renewal. */
const addressed = new WeakMap<LinkRow['classes'], LinkRow['classes']>()

/** Returns the store of one node's rows. Its `end` reports a lapsed lease as a failure, also when the agent no longer answers. */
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
      // A peer without an address has no traffic yet; the row is put again when it has one.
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

/** The agent's name for a row. It is a digest, because row ids may be too long or contain characters that agents refuse. */
export const agentExperiment = (run: string, id: string): string =>
  `${run}.${createHash('sha256').update(id).digest('hex').slice(0, 16)}`

/** Counters in the format of nodes, one for each peer and direction. A row has none before it ends. */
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
