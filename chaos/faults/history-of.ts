// Compiles the faults of a record for history/, which knows only their traits.

import type { RunHistory } from '../history/history.ts'
import { historyUnder } from '../history/history.ts'
import type { Observations } from '../history/observations.ts'
import { oncePerHistory } from '../history/once.ts'
import { withServicesAsNodes } from '../history/services.ts'
import type { RunRecord } from '../journal/record.ts'
import { withoutAction } from '../model/link-rules.ts'
import { compile } from './compile.ts'

/**
 * Returns the history of a run. With `side`, the other nodes count as stopped and their samples are left out. `known` has read a part
 * of the same record, and is extended. That puts the histories out of date that were made with it before.
 */
export function historyOf(recorded: RunRecord, side?: ReadonlySet<string>, known?: Observations): RunHistory {
  const faults = compile(recorded.experiment, recorded.testnet.nodes, recorded.starts)
  return historyUnder(
    faults.map(fault => (fault.isOnServices ? withoutAction(fault) : fault)),
    recorded,
    side,
    known,
  )
}

/** Returns the history of the same run with its services in the place of the nodes, so that all that reads processes works for them. */
export const serviceHistoryOf = oncePerHistory(({ record }): RunHistory => {
  const faults = compile(record.experiment, record.testnet.nodes, record.starts)
  const nothing = { samples: [], events: [], exits: [], statusErrors: [], gaps: [], usage: [], canaries: [] }
  return historyUnder(
    faults.map(fault => (fault.isOnServices ? fault : withoutAction(fault))),
    { ...record, ...nothing, ...record.services, testnet: withServicesAsNodes(record.testnet) },
  )
})
