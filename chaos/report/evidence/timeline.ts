// Lists all that happened in a run, in order and on one clock. The HTML report shows this list. This file is pure.

import { TRANSACTION_PANIC_ALARM } from '../../../api/client/alarm.ts'
import { isCrash } from '../../../api/observing/node-exit.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { Severity } from '../../../foundation/text/log-message.ts'
import { serviceHistoryOf } from '../../faults/history-of.ts'
import { testnetLinkOf } from '../../faults/network/link.ts'
import { crossingsOf } from '../../history/chain/boundaries.ts'
import { commandEndText, commandRunOf } from '../../history/command-runs.ts'
import type { RunHistory } from '../../history/history.ts'
import { interruptionText, isAddressChange, platformReasonText } from '../../history/nodes/interruptions.ts'
import { processEntries } from '../../history/nodes/process-lines.ts'
import { sentenceOf, timePhrasesOf } from '../../history/wording.ts'
import type { FaultWindow, Interruption, PhaseName, RouteRecord } from '../../journal/record.ts'
import { boundaryText } from '../../model/calendar/calendar.ts'
import { healSteps } from '../../verdict/liveness/heal-steps.ts'
import { operationText } from '../operation-text.ts'
import { figureOf } from '../outcome.ts'
import { eventTexts } from './event-text.ts'
import { entriesOfNewKinds, type LogEntry } from './log-kinds.ts'

export interface RunEntry {
  /** The time is in milliseconds on the clock of the record. */
  readonly at: number
  /** An entry about the whole testnet has no node. */
  readonly node?: string
  readonly kind: string
  /** It has several lines for a stack trace. */
  readonly text: string
  /** The level is absent or `info` if the entry is no problem. */
  readonly level?: Severity
  /** No client had written a line of this kind before the first fault. */
  readonly isNew?: true
}

const phases: Readonly<Record<PhaseName, string>> = {
  preflight: 'checking that every node answers and is the expected one',
  'steady-state': 'waiting for one growing chain on all nodes',
  inject: 'the steady state is reached, and the faults begin',
  heal: 'all faults are over; waiting for one head',
  observe: 'observing until the evidence suffices',
  done: 'the record ends',
}

/** Returns the entries in the order of time. `others` are the histories of the further testnets of the run. */
export function runTimelineOf(
  history: RunHistory,
  verdict: Verdict,
  log: readonly LogEntry[],
  others: readonly RunHistory[] = [],
): RunEntry[] {
  const { record, injecting } = history
  const ofNewKinds = new Set(entriesOfNewKinds(log, injecting).flat())
  const entries: RunEntry[] = [
    ...record.phases.map(({ phase, at }) => ({ at, kind: 'phase', text: phases[phase] })),
    ...record.windows.flatMap(window => faultEntries(history, window)),
    // A verdict on several chains does not say how long this chain alone took to heal. Its findings are left out here,
    // so that `healEntries` does not show the time of the whole run as this chain's.
    ...healEntries(history, record.others ? { ...verdict, findings: [] } : verdict),
    ...nodeEntries(history),
    ...others.flatMap(entriesOfOther),
    ...(record.routes ?? []).flatMap(transferEntries),
    ...log.map(entry => ({
      at: entry.at,
      node: entry.node,
      kind: entry.source === 'client' ? 'log' : 'trellis',
      text: entry.text,
      level: entry.level,
      ...(ofNewKinds.has(entry) && { isNew: true as const }),
    })),
    ...verdict.findings.flatMap(({ operations = [] }) =>
      operations.map(each => ({ at: each.start, node: each.node, kind: 'operation', text: operationText(each) })),
    ),
    ...findingEntries(verdict),
  ]
  return entries.sort((a, b) => a.at - b.at)
}

/** Returns all that happened to the nodes and services of one testnet, and the boundaries that its chain crossed. */
function nodeEntries(history: RunHistory): RunEntry[] {
  const { record } = history
  const textOf = eventTexts(record.testnet)
  return [
    ...crossingsOf(history).map(({ at, boundary }) => ({
      at,
      kind: 'boundary',
      text: `the chain crosses ${boundaryText(boundary)}`,
    })),
    ...history.interruptions.flatMap(interruptionEntries),
    ...processLifeEntries(history),
    ...(record.services ? processLifeEntries(serviceHistoryOf(history)) : []),
    ...statusEntries(history),
    ...record.events.flatMap(({ node, event }) => {
      const level = event.kind === 'alarm' && event.name !== TRANSACTION_PANIC_ALARM && { level: 'error' as const }
      // Starts are left out, because `processLifeEntries` lists them.
      return event.kind === 'start' ? [] : { at: event.at, node, kind: event.kind, text: textOf(event), ...level }
    }),
  ]
}

/** Returns the entries of a further testnet of the run, each marked with the name of that testnet. */
function entriesOfOther(history: RunHistory): RunEntry[] {
  const { windows, testnet } = history.record
  return [...windows.flatMap(window => faultEntries(history, window)), ...nodeEntries(history)].map(entry =>
    entry.node
      ? { ...entry, node: `${testnet.name}/${entry.node}` }
      : { ...entry, text: `on ${testnet.name}, ${entry.text}` },
  )
}

/** Returns each change of a transfer, at the time of the reading that showed it. */
const transferEntries = ({ from, to, readings }: RouteRecord): RunEntry[] =>
  readings.flatMap(({ at, transfers }) =>
    transfers.map(({ id, sent, arrived, refunded, isPending }) => {
      const facts = [
        sent !== undefined ? `sent ${sent}` : !isPending && `not on ${from}`,
        ...arrived.map(amount => `credited ${amount}`),
        ...refunded.map(amount => `refunded ${amount}`),
        isPending && 'pending',
      ]
      return { at, kind: 'transfer', text: `${id} from ${from} to ${to}: ${facts.filter(Boolean).join(', ')}` }
    }),
  )

function faultEntries({ record, windows, ended, compiled }: RunHistory, window: FaultWindow): RunEntry[] {
  const { fault, injectedAt, endedAt, targets, sides, failures } = window
  if (compiled.get(fault)?.fault.elsewhere) return []
  const linkTo = testnetLinkOf(compiled.get(fault))?.to
  const entry = (at: number | null | undefined, text: string): RunEntry[] =>
    typeof at === 'number' ? [{ at, kind: 'fault', text }] : []
  const step = commandRunOf(record, fault)
  if (step)
    return [
      ...entry(injectedAt, `${fault}: the command started`),
      ...entry(step.endedAt ?? ended, `${fault}: the command ${commandEndText(step)}`),
    ]
  const nodes = (sides.length > 1 ? sides : [targets]).map(names => listed(names)).join(' | ')
  const from = windows.find(other => other.record === window)?.from ?? injectedAt
  return [
    ...entry(
      from,
      `${fault} begins ${linkTo ? `on the link to ${linkTo}` : `at ${plural(targets.length, 'node')}: ${nodes}`}`,
    ),
    ...entry(endedAt, `${fault} is over`),
    ...failures.flatMap(({ node, message }) => entry(endedAt ?? injectedAt ?? ended, `${fault}: ${node}: ${message}`)),
  ]
}

/** Returns an entry for each step of the heal that the network has reached after the last fault. */
function healEntries(history: RunHistory, verdict: Verdict): RunEntry[] {
  const { faults } = history
  const healed = { ms: figureOf(verdict, 'healed', 'tookMs'), what: 'one stable head on all nodes' }
  return [...healSteps(history), healed].flatMap(({ ms, what }) =>
    faults && ms !== undefined
      ? { at: faults.to + ms, kind: 'phase', text: `${what}, ${span(ms)} ${timePhrasesOf(history).afterLast}` }
      : [],
  )
}

/** Returns the entries for something that Kubernetes or the container engine did, or for a change of the testnet. */
function interruptionEntries(interruption: Interruption): RunEntry[] {
  const { node, from, to, isRequested, reasons, change } = interruption
  if (change) return [{ at: from, kind: 'change', text: interruptionText(interruption) }]
  if (isAddressChange(interruption)) return [{ at: from, node, kind: 'engine', text: interruptionText(interruption) }]
  const entry = (at: number, text: string): RunEntry => ({
    at,
    node,
    kind: interruption.by ? 'engine' : 'kubernetes',
    text,
  })
  const level = isRequested ? 'info' : 'warn'
  return [
    ...reasons.map(each => ({ ...entry(each.at, platformReasonText(each)), level }) as const),
    ...(to === null ? [] : [entry(to, `it can run again after ${span(to - from)}`)]),
  ]
}

/** Returns what Trellis did to each process, and how each started and ended. */
function processLifeEntries(history: RunHistory): RunEntry[] {
  const { stops, ended } = history
  const verbs = { kill: 'killed', pause: 'paused', restart: 'restarted' }
  return [
    ...stops
      .filter(({ fault }) => fault !== undefined)
      .flatMap(({ node, fault, how, from, to }) => [
        { at: from, node, kind: 'process', text: `is ${verbs[how]} by the fault ${fault}` },
        ...(how === 'pause' && to < ended ? [{ at: to, node, kind: 'process', text: 'runs again' }] : []),
      ]),
    ...processEntries(history).map(({ at, node, text, exit }) => ({
      at,
      node,
      kind: 'process',
      text,
      ...(exit && isCrash(exit) && { level: 'fatal' as const }),
    })),
  ]
}

/** Returns when nodes stopped and began to answer, and what they answered instead of a status. */
function statusEntries({ record }: RunHistory): RunEntry[] {
  const entry = (at: number, node: string, text: string): RunEntry => ({ at, node, kind: 'status', text })
  const changes = [...Map.groupBy(record.samples, ({ node }) => node).values()].flatMap(samples =>
    samples.filter(({ status }, index) => {
      const previous = samples[index - 1]
      return previous !== undefined && Boolean(status) !== Boolean(previous.status)
    }),
  )
  return [
    ...changes.map(({ at, node, status }) =>
      entry(at, node, status ? `answers again, at height ${status.head.height}` : 'does not answer'),
    ),
    ...(record.statusErrors ?? []).map(({ at, node, message }) => entry(at, node, message)),
    ...record.gaps.map(({ node, from, to }) => entry(from, node, `its events may be missing for ${span(to - from)}`)),
  ]
}

const findingEntries = ({ findings }: Verdict): RunEntry[] =>
  findings.flatMap(finding =>
    finding.at === undefined
      ? []
      : {
          at: finding.at,
          kind: 'finding',
          text: sentenceOf(finding),
          level: finding.passed === false ? 'error' : 'warn',
        },
  )
