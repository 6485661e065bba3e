// The verdict on one screen: the sentence on what happened, the lines that prove it, and where the results are.

import type { LogLine } from '../../../api/observing/log-line.ts'
import type { ThreadDump } from '../../../api/observing/thread-dump.ts'
import type { Doubt, Finding, Verdict } from '../../../api/results/verdict.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { withoutControls } from '../../../foundation/text/printable.ts'
import { cut, wrap } from '../../../foundation/text/width.ts'
import { clockText, sentenceOf } from '../../history/wording.ts'
import type { RunRecord } from '../../journal/record.ts'
import { KNOWN_LIMITS_PAGE } from '../../verdict/blind-spots/table.ts'
import { failedFindings } from '../../verdict/judge.ts'
import { releaseSentence } from '../../verdict/releases.ts'
import { coverageTexts } from '../coverage-text.ts'
import { driftTable, soakFacts } from '../drift-text.ts'
import { logEntriesOf } from '../evidence/log-kinds.ts'
import { RESTORE_NOTE, type ShownScene } from '../evidence/scene.ts'
import { tellingLines } from '../evidence/telling-lines.ts'
import { depthOf } from '../evidence/thread-groups.ts'
import { exercisedSummary } from '../exercised.ts'
import { fidelityDetails } from '../fidelity.ts'
import { proofLines } from '../operation-text.ts'
import {
  crossedTexts,
  decidingFindingOf,
  groupedFindings,
  resultText,
  unjudgedClause,
  untestedParts,
} from '../outcome.ts'
import { targetTexts } from '../phase-table.ts'
import { aligned, type LineOptions, lineStyleOf, resultTones } from './lines.ts'

export interface SummaryOptions extends LineOptions, ShownScene {
  /** With both the record and the logs, a run that did not pass shows the lines of the logs that may tell why. */
  readonly record?: RunRecord | undefined
  readonly logs?: readonly LogLine[] | undefined
  /** These are the paths of the run's folder and of its report. They are never cut. */
  readonly folder?: string | undefined
  readonly report?: string | undefined
  /** This command shows the whole verdict. It is never cut, so that it can be pasted. */
  readonly more?: string | undefined
}

const MAX_LINES = { passed: 22, failed: 30, inconclusive: 30 }
const LABEL_COLUMNS = 14

/** This says what the user can do about each cause of an inconclusive run. */
const advice: Readonly<Record<Doubt, string>> = {
  'late-machine': 'run it again on a quieter machine, or with fewer nodes',
  'no-peers': 'let the client redial sooner, or allow its delay in `heal.within`',
  'no-quorum': 'keep a quorum of the weight on nodes that run, or find out why the validator set changed',
  pruned: 'shorten the fault, or let one group keep all blocks',
  'too-short': 'lengthen `heal.observe` or the fault, and run it again',
  'missing-data':
    'run it again; if the data is missing again, `trellis check FILE` shows what the client does not report',
  untested: 'make that change, or accept the gap in the file of the testnet, and run it again',
  'no-effect':
    'remove the cause, if one is named; otherwise run it again, and then make the fault stronger or longer, or change its targets',
  'not-lifted': 'see with `trellis status` that the nodes run again, remove the cause that is named, and run it again',
  'no-steady-state':
    'see with `trellis status` and `trellis logs` why the nodes do not follow one chain; if they only need more time, raise `steadyState.within`',
  'failed-command': 'fix the step, the check or the workload, and run it again',
  'changed-testnet': 'run it again, and leave the testnet alone meanwhile',
  'service-ended': 'see in its log why it ended; if its work was done, list it in `spec.compose.allowExits`',
  interrupted:
    'remove the cause that is named, such as too little memory, a drained machine or no `storage`, and run it again',
  aborted: 'remove the cause, unless you ended the run, and run it again',
  'internal-error': 'report this bug in Trellis, with the record of the run',
}

/** Attached nodes need other advice, because Trellis has no logs of them and does not control their resources. */
const attachedAdvice: typeof advice = {
  ...advice,
  'no-steady-state':
    "see with `trellis check FILE` and in the nodes' own logs why they do not follow one chain; if they only need more time, raise `steadyState.within`",
  'failed-command': 'fix the command, the step or the check, and run it again',
  interrupted: "see in the node's own log why it went away, and run it again",
}

/** A label, its texts, and how many lines they may take. Each text begins a line. */
type Row = readonly [label: string, texts: readonly string[], most: number]

/**
 * Returns at most 22 lines for a pass, and 30 for any other result. A soak test adds lines of its own to these.
 *
 * The `tail`, with the facts and paths of the run, gets its lines first. The `head`, with the result and its
 * explanation, is cut to fit. Any lines that are left go to the row Details, and then to the `middle`, which has the
 * effect and the remarks of a pass, or else lines from the logs.
 */
export function summaryLines(verdict: Verdict, options: SummaryOptions): string[] {
  const { paint, columns } = lineStyleOf(options)
  const { result, reason, experiment, testnet, simulation, cause, soak } = verdict
  const { folder, report, more, threads = [], restore } = options
  const linesOf = (rows: readonly Row[]): string[] =>
    rows.flatMap(([label, texts, most]) => labelled(label, fitted(texts, columns - LABEL_COLUMNS, most)))
  const word = resultText(verdict)
  const [first = '', ...rest] = fitted([`${word}: ${reason}`], columns, result === 'passed' ? 3 : 6)
  const lead = decidingFindingOf(verdict)
  const isAborted = cause?.kind === 'aborted'
  const head = [
    paint(resultTones[result], word) + first.slice(word.length),
    ...rest,
    '',
    ...linesOf([['Known bug', knownTexts(verdict, columns - LABEL_COLUMNS), 2]]),
    ...linesOf(result === 'passed' ? passRows(verdict) : causeRows(verdict, lead, columns - LABEL_COLUMNS)),
  ]
  const crossed = crossedTexts(verdict)
  const unreached = (verdict.calendar ?? []).flatMap(report => report.unreached ?? [])
  const blindSpots = linesOf([['Blind spots', blindSpotTexts(verdict, columns - LABEL_COLUMNS), 2]])
  const tail = [
    ...linesOf([
      ['Run', [`${experiment} on ${testnet}`], 1],
      [simulation ? 'Simulated' : 'Time', [fidelityDetails(verdict).slice('; '.length)], 1],
      ['Faults', isAborted || soak ? [] : [targetTexts(verdict).join('; ')], 1],
      ['Releases', (verdict.releases ?? []).map(releaseSentence), 2],
      ['Exercised', exercisedSummary(verdict), 1],
      ['Coverage', coverageTexts(verdict.coverage), 2],
      ['Crossed', crossed[0] ? [crossed.join('; ')] : [], 2],
      ['Not reached', verdict.result === 'passed' || soak ? unreached : [], 3],
      ['Spent from', verdict.payers ?? [], 2],
      ['Not tested', isAborted ? [] : untestedText(verdict), verdict.untestedNodes ? 3 : 2],
    ]),
    ...blindSpots,
    ...linesOf([['Threads', threads[0] ? [threadsText(threads)] : [], 1]]),
    ...labelled('Data', restore ? [restore, ...fitted([RESTORE_NOTE], columns - LABEL_COLUMNS, 2)] : []),
    ...labelled('Round', soak?.decidingRound ? [`${folder ?? '.'}/${soak.decidingRound}`] : []),
    ...labelled('Report', report ? [report] : []),
    ...labelled('Folder', folder ? [folder] : []),
  ]
  // If the lines run out, the link of the blind spots is dropped, to leave room for the rows Effect and Details.
  const [, blindSpotLink] = blindSpots
  if (blindSpotLink && head.length + tail.length > MAX_LINES[result] - 2) tail.splice(tail.indexOf(blindSpotLink), 1)
  head.splice(MAX_LINES[result] - tail.length)
  const room = MAX_LINES[result] - head.length - tail.length
  const hint = labelled('Details', more && !isAborted && room > 0 ? [more] : [])
  const left = room - hint.length
  const middle = result === 'passed' ? effectAndRemarks(verdict, linesOf, left) : logLines(verdict, lead, options, left)
  const ofSoak = soak
    ? [
        ...linesOf(soakFacts(soak).map(([label, text]) => [label, [text], 2])),
        '',
        ...aligned(driftTable(soak.drift, false)),
        '',
      ]
    : []
  // The filter drops an empty line that follows another one.
  return [...head, ...middle, ...ofSoak, ...tail, ...hint].filter((line, index, all) => line || all[index - 1])
}

/** Puts the label into the left column of the first line, and indents the other lines. */
const labelled = (label: string, lines: readonly string[]): string[] =>
  lines.map((line, index) => (index === 0 ? label : '').padEnd(LABEL_COLUMNS) + line)

/** Returns the words of a text, with one space between them. */
const wordsOf = (text: string): string => withoutControls(text).replace(/\s+/g, ' ').trim()

/** Wraps the texts into at most `most` lines. An ellipsis shows where something is left out. */
function fitted(texts: readonly string[], columns: number, most: number): string[] {
  // A word that is longer than a line, such as a hash, gets spaces at which it can be wrapped.
  const longWord = new RegExp(`\\S{${columns}}(?=\\S)`, 'gu')
  const lines = texts.flatMap(text => wrap(wordsOf(text).replace(longWord, '$& '), columns)).filter(Boolean)
  const kept = lines.slice(0, Math.max(0, most))
  return kept.map((line, index) => cut(index === most - 1 && lines.length > most ? `${line} …` : line, columns))
}

/** Returns a text such as `no lost blocks (4 restarts)`. */
const passedFindingText = ({ title, checked }: Finding): string =>
  title.replace(/^[A-Z](?=[a-z])/, letter => letter.toLowerCase()) +
  (checked ? ` (${plural(checked.count, checked.unit)}${unjudgedClause(checked)})` : '')

/** Returns a row for each group of findings of a run that has passed, apart from those on the validity of the test. */
function passRows(verdict: Verdict): Row[] {
  return groupedFindings(verdict).flatMap(({ title, findings }): Row[] => {
    const { group } = required(findings[0], 'the first finding of', title)
    if (group === 'validity') return []
    const ticks = `✔ ${findings.map(passedFindingText).join(', ')}`
    if (group === 'limits') return [['Experiment', [ticks], 2]]
    return [[title, [ticks], group === 'liveness' ? 4 : 3]]
  })
}

/**
 * Shares `room` lines. The effect of the faults gets one line first, then the remarks get up to two, and the effect
 * gets up to three more.
 */
function effectAndRemarks(verdict: Verdict, linesOf: (rows: readonly Row[]) => string[], room: number): string[] {
  const effect = verdict.findings.flatMap(({ id, value }) => (id === 'effect' && !verdict.soak ? `✔ ${value}` : []))
  const remarks = linesOf([['Remarks', remarksOf(verdict), Math.min(2, room - effect.length)]])
  return [...linesOf([['Effect', effect, Math.min(4, room - remarks.length)]]), ...remarks]
}

/**
 * Returns the titles of the blind spots of a pass, and where they are explained. The whole verdict has a sentence
 * for each.
 */
function blindSpotTexts({ result, blindSpots = [] }: Verdict, columns: number): string[] {
  const [first] = blindSpots
  if (result !== 'passed' || !first) return []
  const titles = [...new Set(blindSpots.map(({ title }) => title.toLowerCase()))]
  const links = titles.length === 1 ? [first.link, KNOWN_LIMITS_PAGE] : [KNOWN_LIMITS_PAGE]
  const link = links.find(each => each.length <= columns) ?? KNOWN_LIMITS_PAGE
  const whole = `${titles.join(', ')} (${link})`
  return whole.length <= columns ? [whole] : [cut(titles.join(', '), columns), link]
}

const knownTexts = ({ known = [] }: Verdict, columns: number): string[] =>
  known.flatMap(({ evidence, issue }) => [cut(wordsOf(`! ${evidence[0]}`), columns), issue])

const remarksOf = ({ remarks, reason }: Verdict): string[] =>
  remarks.map(({ text }) => text).filter(text => !reason.includes(text))

/** This many lines from the end of a command's output are shown. They usually say why it failed. */
const LAST_LINES = 4

/** Returns the rows that explain a run that did not pass. `lead` is the finding that decided its result. */
function causeRows(verdict: Verdict, lead: Finding | undefined, columns: number): Row[] {
  const { result, reason, cause, findings } = verdict
  const fixes = verdict.fidelity === 'commands' ? attachedAdvice : advice
  const toDo: Row = ['To do', result === 'inconclusive' && cause ? [fixes[cause.kind as Doubt] ?? ''] : [], 3]
  // If the run was no test at all, its other unknown findings only follow from that, and are not listed.
  if (!lead || lead.id === 'conditions') return [toDo]
  if (lead.id === 'rounds' && (verdict.soak?.isRunning || cause?.kind === 'aborted'))
    return [['Doubts', lead.evidence, 4]]
  const { at, nodes = [], evidence, limit } = lead
  // When a step of the user fails, `effect` may be the deciding finding. The command's output is then in the step's own
  // finding, which has the same text.
  const { output } = findings.find(({ value, output }) => output && value === lead.value) ?? lead
  // The row "Also" lists the further findings with the same outcome, without the one that the reason already quotes.
  const others = (result === 'failed' ? failedFindings(verdict) : findings.filter(({ passed }) => passed === null))
    .filter(finding => !`${reason};`.startsWith(`${sentenceOf(finding)};`) && !(verdict.soak && finding === lead))
    .map(finding => cut(wordsOf(sentenceOf(finding)), columns))
  const last = output?.split('\n').slice(-LAST_LINES) ?? []
  return [
    ['Nodes', [listed(nodes, 3)], 1],
    ['When', at === undefined ? [] : [clockText(at)], 1],
    ['Evidence', evidence.filter(line => !reason.endsWith(`; ${line}`)), output ? 2 : 4],
    ['Operations', proofLines(lead, 4), 4],
    ['Output', last.map(line => cut(wordsOf(line), columns)), LAST_LINES],
    ['Limit', lead.group === 'validity' || lead.cause === 'untested' ? [] : [limit], 2],
    ['Also', others.length > 3 ? [...others.slice(0, 2), `and ${others.length - 2} more`] : others, 3],
    toDo,
  ]
}

/** Returns the texts of the row "Not tested". All rules are named before their reasons, which may be cut off. */
function untestedText(verdict: Verdict): string[] {
  const { nodes = [], rule: gaps = [] } = Object.groupBy(untestedParts(verdict), ({ of }) => of)
  const names = [...new Set(gaps.map(({ id }) => id))]
  const reasons = new Set(gaps.map(({ text }) => text))
  const rules = `the ${names.length > 1 ? 'rules' : 'rule'} ${names.map(name => `\`${name}\``).join(', ')}`
  return [...nodes.map(({ text }) => text), ...(names.length > 0 ? [`${rules}: ${[...reasons].join('; ')}`] : [])]
}

/** At most this many entries of logs are shown. Each may take two lines. */
const MAX_LOG_ENTRIES = 4
/**
 * This matches the timestamp at the start of a client's log line, which may follow the letter of a level, as in
 * `E[2026-01-01|12:00:00.000]`. It is removed, because the summary prints a time of its own before the line.
 */
const OWN_TIME = /(?<=^[A-Z]?)\[?\d{4}-\d\d-\d\d[T| ][\d:.,]+Z?\]?(?= )/

/** Returns at most `room` lines with the log entries that most likely show why the run did not pass. */
function logLines(
  { cause }: Verdict,
  lead: Finding | undefined,
  { record, logs, ...options }: SummaryOptions,
  room: number,
): string[] {
  const { columns } = lineStyleOf(options)
  // The heading and two empty lines take three lines, and each entry takes up to two.
  const count = Math.min(MAX_LOG_ENTRIES, Math.floor((room - 3) / 2))
  // The logs of the nodes do not explain why a test was invalid, unless the nodes reached no steady state.
  const isOfNodes = lead?.group !== 'validity' || cause?.kind === 'no-steady-state'
  if (!record || !logs?.length || count < 1 || !isOfNodes) return []
  const kinds = tellingLines(logEntriesOf(logs), record, count, lead)
  const since = record.experiment.faults.length > 0 ? 'the first fault' : 'the baseline'
  if (kinds.length === 0) return labelled('Logs', [`no line of a kind that is new since ${since}`])
  const shown = kinds.slice(0, count).sort((a, b) => a.at - b.at)
  const lines = shown.flatMap(({ at, node, nodes, text, count }) => {
    const times = count > 1 ? ` (${count}x${nodes.length > 1 ? ` on ${nodes.length} nodes` : ''})` : ''
    const [first, ...rest] = fitted(
      [`${clockText(at).replace(' UTC', '')} ${node}${times}: ${text.replace(OWN_TIME, '')}`],
      columns - 4,
      2,
    )
    return [`  ${first}`, ...rest.map(line => `    ${line}`)]
  })
  const which = shown.length < kinds.length ? `${shown.length} of ${kinds.length} kinds` : plural(kinds.length, 'kind')
  return ['', `New in the logs (${which} of ${kinds.length === 1 ? 'line' : 'lines'})`, ...lines, '']
}

function threadsText(dumps: readonly ThreadDump[]): string {
  const { stacks, kernel } = Object.groupBy(dumps, depthOf)
  if (stacks) return `the report groups the stacks of ${plural(stacks.length, 'node')}`
  if (kernel) return `no stacks; the report has only the kernel's view of ${plural(kernel.length, 'node')}`
  return 'no node gave its stacks; the report says why'
}
