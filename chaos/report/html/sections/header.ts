// The top of the report of a run: the result with its reason, and the key figures.

import { h } from 'preact'
import type { Verdict } from '../../../../api/results/verdict.ts'
import { byteText, plural, span } from '../../../../foundation/text/format.ts'
import type { RunHistory } from '../../../history/history.ts'
import { attackFiguresOf } from '../../attack-figures.ts'
import { dateText } from '../../drift-text.ts'
import { fidelityDetails } from '../../fidelity.ts'
import { imageLines } from '../../image-lines.ts'
import { decidingFindingOf, figureOf, resultWords } from '../../outcome.ts'
import { Note } from './elements.ts'

const fidelities: Readonly<Record<Verdict['fidelity'], string>> = {
  kernel: 'kernel: faults on links act on real packets',
  userspace: 'userspace: the nodes or their sidecars held and delayed bytes, below encryption',
  commands: 'commands: Trellis did not start the nodes, and only your commands acted on them',
  simulated: 'simulated: the code of the nodes in virtual time',
}

/** The header shows this many lines of the deciding finding's evidence. The section of the findings has all of them. */
const EVIDENCE_LINES = 3

interface JudgedRunProps {
  readonly verdict: Verdict
  readonly history: RunHistory
}

export function RunHeader({
  verdict,
  history: { record, ended },
  hasThreads,
}: JudgedRunProps & { hasThreads: boolean }) {
  const { result, reason, experiment, testnet, fidelity } = verdict
  const began = record.phases[0]?.at ?? ended
  const evidence = decidingFindingOf(verdict)?.evidence.slice(0, EVIDENCE_LINES) ?? []
  const facts = `, ${dateText(began)} UTC, ${span(ended - began)} in all. Fidelity ${fidelities[fidelity]}${fidelityDetails(verdict)}.`
  return h(
    'header',
    null,
    h('h1', null, h('span', { class: `result ${result}` }, resultWords[result]), ` ${reason}`),
    (evidence.length > 0 || hasThreads) &&
      h(
        'ul',
        { class: 'evidence' },
        evidence.map(line => h('li', null, line)),
        hasThreads && h('li', null, h('a', { href: '#threads' }, 'what the threads were doing')),
      ),
    h(Note, null, h('b', null, `${experiment} on ${testnet}`), facts),
    imageLines(verdict).map(line => h(Note, null, `${line}.`)),
  )
}

type KeyFigure = readonly [name: string, value: string]

const measuredText = (value: number | undefined, format: (value: number) => string): string =>
  value === undefined ? 'not measured' : format(value)

export function RunKeyFigures({ verdict, history: { record, faults, windows } }: JudgedRunProps) {
  const healedMs = figureOf(verdict, 'healed', 'tookMs')
  const deepest = figureOf(verdict, 'healed', 'deepestBlocks')
  const lost = figureOf(verdict, 'transactions', 'lost')
  const sent = figureOf(verdict, 'transactions', 'sent')
  const lasted = faults ? span(Math.max(faults.from, ...windows.map(({ gone }) => gone)) - faults.from) : 'not injected'
  const figures: KeyFigure[] = [
    ['healed after', healedMs === undefined ? 'not healed' : span(healedMs)],
    ['deepest reorg', measuredText(deepest, count => plural(count, 'block'))],
    ['transactions lost', measuredText(lost, count => `${count} of ${sent}`)],
    ['faults lasted', lasted],
    ['nodes', String(record.testnet.nodes.length)],
    ...keyFiguresOfAttack(verdict),
  ]
  return h(
    'dl',
    { class: 'key-figures' },
    figures.map(([name, value]) => h('div', null, h('dt', null, name), h('dd', null, value))),
  )
}

function keyFiguresOfAttack(verdict: Verdict): KeyFigure[] {
  const figures = attackFiguresOf(verdict)
  if (!figures) return []
  const { offChainMs, timely, deliveries, dropped, attacking, servedBytes } = figures
  return [
    ['victim off the chain', measuredText(offChainMs, span)],
    ['deliveries in time', measuredText(timely, count => `${count} of ${deliveries}`)],
    ['attackers dropped', measuredText(dropped, count => `${count} of ${attacking}`)],
    ['served to attackers', measuredText(servedBytes, byteText)],
  ]
}
