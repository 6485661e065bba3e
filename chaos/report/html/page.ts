// The report of a run as one HTML file.

import type { LogLine } from '../../../api/observing/log-line.ts'
import type { Finding, Verdict } from '../../../api/results/verdict.ts'
import { byteText, plural, span } from '../../../foundation/text/format.ts'
import type { RunHistory } from '../../history/history.ts'
import type { RunRecord } from '../../journal/record.ts'
import { findLimit } from '../../model/limits.ts'
import { chainHistories } from '../../verdict/chains/upstream.ts'
import { attackFiguresOf } from '../attack-figures.ts'
import { fidelityDetails } from '../fidelity.ts'
import { imageLines } from '../image-lines.ts'
import { figureOf, resultWords } from '../outcome.ts'
import { RESTORE_NOTE, type ShownScene } from '../scene.ts'
import { timeAxis } from './axes.ts'
import { branchesOf } from './branches.ts'
import { coverageSections } from './coverage.ts'
import { htmlDocument } from './document.ts'
import { exercisedSections } from './exercised.ts'
import { findingsSection, leadOf } from './findings.ts'
import { patterns } from './key.ts'
import { element, escaped, textElement } from './markup.ts'
import { phasesSection } from './phases.ts'
import { replayFigure } from './replay.ts'
import {
  delaySection,
  headsSection,
  heightsSection,
  peersSection,
  reorgSection,
  section,
  trafficSections,
  usageSections,
} from './sections.ts'
import { threadsSection } from './threads.ts'
import { timelineParts } from './timeline.ts'

const fidelities: Readonly<Record<Verdict['fidelity'], string>> = {
  kernel: 'kernel: faults on links act on real packets',
  userspace: 'userspace: the nodes or their sidecars held and delayed bytes, below encryption',
  commands: 'commands: Trellis did not start the nodes, and only your commands acted on them',
  simulated: 'simulated: the code of the nodes in virtual time',
}

/** The lines of evidence under the sentence. The finding has the others. */
const LEAD_EVIDENCE = 3

/** Returns the whole report. `verdict` must be the verdict on this record, and `logs` the lines of its nodes in the order of time. */
export function verdictHtml(
  record: RunRecord,
  verdict: Verdict,
  logs: readonly LogLine[] = [],
  { threads = [], restore }: ShownScene = {},
): string {
  const chains = chainHistories(record)
  const history = chains.get(record.testnet.name)!
  const others = [...chains.values()].filter(other => other !== history)
  const axis = timeAxis(history)
  const branches = branchesOf(history)
  const lead = leadOf(verdict)
  const { newKinds, timeline, scripts } = timelineParts(history, verdict, lead, logs, axis, others)
  const figures = others[0] ? '' : keyFigures(verdict, history)
  const charts = [history, ...others].map(own =>
    headsSection(own, own === history ? branches : branchesOf(own), axis, lead?.at, others.length > 0),
  )
  const findings = findingsSection(verdict)
  // The chart of the testnet that has the failing node stays in view. The style bounds its height.
  const failing = 1 + others.findIndex(({ record }) => lead?.nodes?.[0]?.startsWith(`${record.testnet.name}/`))
  const ofFailure = (): string[] => [
    element('div', { id: 'opening' }, charts[failing] ?? '', timeline),
    newKinds,
    threadsSection(threads, lead?.nodes),
    ...charts.toSpliced(failing, 1),
    findings,
    restore
      ? section('Data of the nodes', element('p', {}, textElement('code', {}, restore), ` ${RESTORE_NOTE}.`))
      : '',
    figures,
  ]
  return htmlDocument(
    verdict,
    patterns(),
    header(verdict, lead, history, threads.length > 0),
    // The reader of a failure looks for its cause, and that of a pass for its figures.
    ...(lead ? ofFailure() : [figures, ...charts, timeline, newKinds, findings]),
    ...(others[0] ? [textElement('h2', {}, `More about ${record.testnet.name}`)] : []),
    ...trafficSections(history, axis),
    phasesSection(verdict),
    ...exercisedSections(verdict),
    ...coverageSections(verdict),
    replayFigure(history, branches, axis),
    heightsSection(history, branches, axis),
    peersSection(history, axis),
    reorgSection(history, findLimit(record.experiment, 'reorgDepth', 'recovery')?.atMost),
    delaySection(history),
    ...usageSections(history, axis),
    scripts,
  )
}

const shown = (value: number | undefined, text: (value: number) => string): string =>
  value === undefined ? 'not measured' : text(value)

function header(
  verdict: Verdict,
  lead: Finding | undefined,
  { record, ended }: RunHistory,
  hasThreads: boolean,
): string {
  const { result, reason, experiment, testnet, fidelity } = verdict
  const began = record.phases[0]?.at ?? ended
  const evidence = (lead?.evidence ?? []).slice(0, LEAD_EVIDENCE).map(line => textElement('li', {}, line))
  if (hasThreads)
    evidence.push(element('li', {}, textElement('a', { href: '#threads' }, 'what the threads were doing')))
  return element(
    'header',
    {},
    element('h1', {}, textElement('span', { class: `result ${result}` }, resultWords[result]), ` ${escaped(reason)}`),
    evidence.length > 0 ? element('ul', { class: 'evidence' }, ...evidence) : '',
    element(
      'p',
      { class: 'note' },
      textElement('b', {}, `${experiment} on ${testnet}`),
      escaped(
        `, ${new Date(began).toISOString().replace('T', ' ').slice(0, 19)} UTC, ${span(ended - began)} in all. Fidelity ${fidelities[fidelity]}${fidelityDetails(verdict)}.`,
      ),
    ),
    ...imageLines(verdict).map(line => textElement('p', { class: 'note' }, `${line}.`)),
  )
}

function keyFigures(verdict: Verdict, { record, faults, windows }: RunHistory): string {
  const [healed, deepest] = ['tookMs', 'deepestBlocks'].map(name => figureOf(verdict, 'healed', name))
  const [lost, sent] = ['lost', 'sent'].map(name => figureOf(verdict, 'transactions', name))
  const numbers: readonly (readonly [string, string])[] = [
    ['healed after', healed === undefined ? 'not healed' : span(healed)],
    ['deepest reorg', shown(deepest, count => plural(count, 'block'))],
    ['transactions lost', shown(lost, count => `${count} of ${sent}`)],
    [
      'faults lasted',
      faults ? span(Math.max(faults.from, ...windows.map(({ gone }) => gone)) - faults.from) : 'not injected',
    ],
    ['nodes', String(record.testnet.nodes.length)],
    ...attackNumbers(verdict),
  ]
  return element(
    'dl',
    { class: 'key-figures' },
    ...numbers.map(([name, value]) => element('div', {}, textElement('dt', {}, name), textElement('dd', {}, value))),
  )
}

function attackNumbers(verdict: Verdict): (readonly [string, string])[] {
  const figures = attackFiguresOf(verdict)
  if (!figures) return []
  const { offChainMs, timely, deliveries, dropped, attacking, servedBytes } = figures
  return [
    ['victim off the chain', shown(offChainMs, span)],
    ['deliveries in time', shown(timely, count => `${count} of ${deliveries}`)],
    ['attackers dropped', shown(dropped, count => `${count} of ${attacking}`)],
    ['served to attackers', shown(servedBytes, byteText)],
  ]
}
