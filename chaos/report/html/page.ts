// The report of a run as one HTML file.

import type { Verdict } from '../../../api/verdict.ts'
import { byteText, plural, span } from '../../../foundation/format.ts'
import { findLimit } from '../../experiment/limits.ts'
import type { RunRecord } from '../../record.ts'
import { historyOf, type RunHistory } from '../../verdict/history/history.ts'
import { attackFiguresOf } from '../attack-figures.ts'
import { fidelityDetails } from '../fidelity.ts'
import { figureOf, resultWords } from '../outcome.ts'
import { timeAxis } from './axes.ts'
import { branchesOf } from './branches.ts'
import { htmlDocument } from './document.ts'
import { findingsSection } from './findings.ts'
import { patterns } from './key.ts'
import { element, textElement } from './markup.ts'
import { phasesSection } from './phases.ts'
import { replayFigure } from './replay.ts'
import {
  canariesSection,
  delaySection,
  headsSection,
  heightsSection,
  peersSection,
  processSections,
  reorgSection,
  timelineSection,
} from './sections.ts'

const fidelities: Readonly<Record<Verdict['fidelity'], string>> = {
  kernel: 'kernel: faults on links act on real packets',
  userspace: 'userspace: the nodes or their sidecars held and delayed bytes, below encryption',
  simulated: 'simulated: the code of the nodes in virtual time',
}

/** The whole report. `verdict` must be the verdict on this record. */
export function verdictHtml(record: RunRecord, verdict: Verdict): string {
  const history = historyOf(record)
  const axis = timeAxis(history)
  const branches = branchesOf(history)
  return htmlDocument(
    verdict,
    patterns(),
    header(record, verdict, history),
    headsSection(history, branches, axis),
    findingsSection(verdict),
    phasesSection(verdict),
    ...processSections(verdict),
    replayFigure(history, branches, axis),
    heightsSection(history, branches, axis),
    peersSection(history, axis),
    reorgSection(history, findLimit(record.experiment, 'reorgDepth', 'recovery')?.atMost),
    canariesSection(history, axis),
    delaySection(history),
    timelineSection(history, verdict, axis),
  )
}

const shown = (value: number | undefined, text: (value: number) => string): string =>
  value === undefined ? 'not measured' : text(value)

function header(record: RunRecord, verdict: Verdict, { ended, faults, windows }: RunHistory): string {
  const [healed, deepest] = ['tookMs', 'deepestBlocks'].map(name => figureOf(verdict, 'healed', name))
  const [lost, sent] = ['lost', 'sent'].map(name => figureOf(verdict, 'transactions', name))
  const began = record.phases[0]?.at ?? ended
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
    'header',
    {},
    textElement('p', { class: `result ${verdict.result}` }, resultWords[verdict.result]),
    textElement('h1', {}, `${verdict.experiment} on ${verdict.testnet}`),
    textElement('p', { class: 'reason' }, verdict.reason),
    textElement(
      'p',
      { class: 'note' },
      `${new Date(began).toISOString().replace('T', ' ').slice(0, 19)} UTC, ${span(ended - began)} in all. Fidelity ${fidelities[verdict.fidelity]}${fidelityDetails(verdict)}.`,
    ),
    element(
      'dl',
      { class: 'key-figures' },
      ...numbers.map(([name, value]) => element('div', {}, textElement('dt', {}, name), textElement('dd', {}, value))),
    ),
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
