// Words the operations of the workload that prove a finding. All formats of reports use these texts.

import type { Finding } from '../../api/results/verdict.ts'
import type { Operation } from '../../api/workload/operations.ts'
import { plural, span } from '../../foundation/text/format.ts'
import { clockText } from '../history/wording.ts'

/** Returns the request and its answer. Ids are whole, so that the reader can search the journal and the logs. */
export function operationText(operation: Operation): string {
  const { outcome, reason, start, end } = operation
  const [request, answer] = exchangeOf(operation)
  const result = { ok: answer, failed: 'refused', unknown: 'no definite answer' }[outcome]
  return `${request}: ${result}${reason ? ` (${reason})` : ''}, after ${span(end - start)}`
}

/** Returns a line with time and node for each operation of the finding, or for `most` of them. */
export function proofLines({ operations = [], at = 0 }: Pick<Finding, 'operations' | 'at'>, most = Infinity): string[] {
  // The operation that went wrong is the last one that started by the time `at` of the finding. If it is not among the
  // first `most` operations, the list shows the `most` that end with it.
  const end = Math.max(most, operations.findLastIndex(({ start }) => start <= at) + 1)
  const shown = operations.slice(0, end).slice(-most)
  return shown.map(operation => `${clockText(operation.start)} ${operation.node}: ${operationText(operation)}`)
}

/** Returns the texts of the request, and of the answer for the case that the operation succeeded. */
function exchangeOf(operation: Operation): [request: string, answer: string] {
  const where = 'height' in operation && operation.height !== undefined ? ` at height ${operation.height}` : ''
  switch (operation.kind) {
    case 'send':
      return [`send ${operation.id ?? 'a transaction'}`, where ? `executed${where}` : 'accepted']
    case 'lookup': {
      const block = `${operation.succeeded === false ? 'failed ' : ''}in a block${where}`
      const answers = { nowhere: 'not found', pool: 'in the mempool', block }
      return [`look up ${operation.id}`, operation.found ? answers[operation.found] : 'answered']
    }
    case 'lookups':
      return [`look up ${plural(operation.count, 'transaction')}`, `in the block${where}`]
    case 'read':
      return [`read ${operation.key}${where}`, operation.value ?? 'no value']
    case 'events': {
      const { fromHeight, toHeight, events = [], omitted = 0 } = operation
      return [`read the events of heights ${fromHeight} to ${toHeight}`, plural(events.length + omitted, 'event')]
    }
  }
}
