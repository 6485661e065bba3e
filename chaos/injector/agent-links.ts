// Applies link rows by kernel rules, through the net agents. For an agent each row is a separate experiment, so that rows
// of different faults are independent, and a row that was ended is refused from then on.
import { createHash } from 'node:crypto'
import { dropsEverything, type LinkRow } from '../../api/link.ts'
import type { FaultStatus, LinkCounters } from '../../api/observation.ts'
import type { Report } from '../../runtime/network/protocol.ts'
import type { FaultStore } from '../target/target.ts'
import type { AgentClient } from './agent-client.ts'

export interface AgentLinksOptions {
  /** The client of the node's agent. @throws when the node has none */
  readonly clientOf: (node: string) => Pick<AgentClient, 'put' | 'report' | 'end'>
  /** Identifies the run: the uid of its experiment. */
  readonly run: string
  /** Ids of all rows that the run may put. */
  readonly ids: readonly string[]
  /** When a row starts to drop packets, milliseconds since the epoch; at once when absent. */
  readonly startOf?: (row: LinkRow) => number | undefined
}

export function agentLinks({ clientOf, run, ids, startOf }: AgentLinksOptions): FaultStore<LinkRow> {
  const nameOf = (id: string): string => agentExperiment(run, id)
  /** The same classes stay the same object, by which the client recognises a renewal. */
  const addressed = new WeakMap<LinkRow['classes'], LinkRow['classes']>()
  return {
    put: async (node, row, options) => {
      // A peer without an address has no traffic yet; the row is put again when it has one.
      const classes = addressed.getOrInsertComputed(row.classes, all =>
        all
          .map(({ peers, ...same }) => ({ ...same, peers: peers.filter(({ host, port }) => host !== '' || port) }))
          .filter(({ peers }) => peers.length > 0),
      )
      await clientOf(node).put(nameOf(row.id), [{ ...row, classes }], options, startOf?.(row))
    },
    end: async (node, id, options) => faultStatus(id, await clientOf(node).end(nameOf(id), options)),
    inForce: async (node, options) => {
      const client = clientOf(node)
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
