// The report of a run as one HTML file. This file decides the order of its sections and figures.

import { h } from 'preact'
import type { LogLine } from '../../../api/observing/log-line.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import { required } from '../../../foundation/required.ts'
import type { RunRecord } from '../../journal/record.ts'
import { chainHistories } from '../../verdict/chains/upstream.ts'
import { BranchPatterns } from '../charts/head-row.ts'
import { timeAxis } from '../charts/scale.ts'
import { RESTORE_NOTE, type ShownScene } from '../evidence/scene.ts'
import { decidingFindingOf } from '../outcome.ts'
import { htmlDocument, TimelineScript } from './document.ts'
import { DelayFigure, ReorgFigure } from './figures/bar-charts.ts'
import { branchesOf } from './figures/branches.ts'
import { HeadsFigure } from './figures/heads-chart.ts'
import { HeightsFigure, PeersFigure, TrafficFigures, UsageFigures } from './figures/line-charts.ts'
import { ReplayFigure } from './figures/replay.ts'
import { CoverageSection } from './sections/coverage.ts'
import { Section } from './sections/elements.ts'
import { ExercisedSection } from './sections/exercised.ts'
import { FindingsSection } from './sections/findings.ts'
import { RunHeader, RunKeyFigures } from './sections/header.ts'
import { PhasesSection } from './sections/phases.ts'
import { ThreadsSection } from './sections/threads.ts'
import { buildTimeline } from './timeline/build.ts'
import { NewKindsSection } from './timeline/new-kinds.ts'
import { PackedRows, TimelineSection } from './timeline/section.ts'

/**
 * Returns the whole report. `verdict` must be the verdict on this record, and `logs` the lines of its nodes in the
 * order of time.
 */
export function verdictHtml(
  record: RunRecord,
  verdict: Verdict,
  logs: readonly LogLine[] = [],
  { threads = [], restore }: ShownScene = {},
): string {
  const chains = chainHistories(record)
  const history = required(chains.get(record.testnet.name), 'the history of testnet', record.testnet.name)
  const others = [...chains.values()].filter(other => other !== history)
  const isOneOfSeveral = others.length > 0
  const axis = timeAxis(history)
  const branches = branchesOf(history)
  const deciding = decidingFindingOf(verdict)
  const timeline = buildTimeline(history, verdict, logs, axis, others)

  const keyFigures = !isOneOfSeveral && h(RunKeyFigures, { verdict, history })
  const headCharts = [history, ...others].map(chain =>
    h(HeadsFigure, {
      history: chain,
      branches: chain === history ? branches : branchesOf(chain),
      axis,
      badAt: deciding?.at,
      isOneOfSeveral,
    }),
  )
  const timelineSection = h(TimelineSection, { history, timeline })
  const newKinds = timeline.hasLogs && h(NewKindsSection, { history, timeline })
  const findings = h(FindingsSection, { verdict })
  // The chart of the testnet with the first node of the deciding finding is shown first. The nodes of the other
  // testnets are named TESTNET/NODE. Without such a node the index is 0, which is the run's own testnet.
  const failingIndex = 1 + others.findIndex(other => deciding?.nodes?.[0]?.startsWith(`${other.record.testnet.name}/`))

  // The reader of a failure looks for its cause, and the reader of a pass for its figures.
  const causeFirst = [
    // The style bounds the height of this part, so that the chart and the timeline fit on the first screen.
    h('div', { id: 'opening' }, headCharts[failingIndex], timelineSection),
    newKinds,
    h(ThreadsSection, { dumps: threads, suspects: deciding?.nodes }),
    headCharts.toSpliced(failingIndex, 1),
    findings,
    restore && h(Section, { title: 'Data of the nodes' }, h('p', null, h('code', null, restore), ` ${RESTORE_NOTE}.`)),
    keyFigures,
  ]
  const figuresFirst = [keyFigures, headCharts, timelineSection, newKinds, findings]

  return htmlDocument(
    verdict,
    h(BranchPatterns, null),
    h(RunHeader, { verdict, history, hasThreads: threads.length > 0 }),
    deciding ? causeFirst : figuresFirst,
    isOneOfSeveral && h('h2', null, `More about ${record.testnet.name}`),
    h(TrafficFigures, { history, axis }),
    h(PhasesSection, { verdict }),
    h(ExercisedSection, { verdict }),
    h(CoverageSection, { verdict }),
    h(ReplayFigure, { history, branches, axis }),
    h(HeightsFigure, { history, branches, axis }),
    h(PeersFigure, { history, axis }),
    h(ReorgFigure, { history }),
    h(DelayFigure, { history }),
    h(UsageFigures, { history, axis }),
    // These come last, so that the browser shows the rest first. The script starts before the browser has read
    // all rows.
    h(PackedRows, { id: 'near-rows', data: timeline.nearData }),
    h(TimelineScript, null),
    h(PackedRows, { id: 'all-rows', data: timeline.data }),
  )
}
