// Shows the running experiment with its faults, or the verdict of the latest experiment.
import { Fragment, createElement as h } from 'react'
import { age } from '../../../foundation/text/format.ts'
import { glyphs } from '../../../foundation/text/theme.ts'
import { withTimeLeft } from '../../../sdk/model/time-left.ts'
import { faultAimText, type WatchedExperiment, type WatchedFault } from '../../../sdk/watch/picture.ts'
import { Paragraph, TextLine, Toned } from '../../components/text.ts'
import { type StatusTone, statusGlyph } from '../../theme.ts'

const MAX_OVERVIEW_FAULTS = 3
const MAX_VERDICT_ROWS = 2

interface StatusProps {
  /** The latest experiment comes first. */
  readonly experiments: readonly WatchedExperiment[]
  readonly now: number
}

/** Shows the running experiment in a few lines. If none is running, it shows how the latest one ended. */
export function ExperimentStatusLines({ experiments, now }: StatusProps) {
  const running = experiments.find(({ over }) => !over)
  if (running) return h(Running, { experiment: running, now })
  const [latest] = experiments
  return latest ? h(Ended, { experiment: latest, now }) : null
}

interface ExperimentProps {
  readonly experiment: WatchedExperiment
  readonly now: number
}

const Running = ({ experiment: { name, phase, message, faults }, now }: ExperimentProps) =>
  h(
    Fragment,
    null,
    h(
      TextLine,
      null,
      h(Toned, { tone: 'warn' }, `${glyphs.warn} ${name}`),
      `: ${phase}`,
      message !== '' && h(Toned, { tone: 'dim' }, `; ${message}`),
    ),
    h(FaultLines, { faults, now, maxRows: MAX_OVERVIEW_FAULTS }),
  )

const resultTones: Readonly<Record<string, StatusTone>> = { passed: 'good', failed: 'bad' }

function Ended({ experiment: { name, phase, message, timeline }, now }: ExperimentProps) {
  const result = phase.toLowerCase()
  const tone = resultTones[result] ?? 'warn'
  const lastEntry = timeline.at(-1)
  const when = lastEntry ? ` ${age(now - lastEntry.at)} ago` : ''
  return h(
    Fragment,
    null,
    h(
      TextLine,
      null,
      h(Toned, { tone }, `${statusGlyph(tone)} ${name} ${result}`),
      h(Toned, { tone: 'dim' }, `${when}; x shows the findings`),
    ),
    h(Paragraph, { indent: 3, maxRows: MAX_VERDICT_ROWS }, message),
  )
}

interface FaultLinesProps {
  readonly faults: readonly WatchedFault[]
  readonly now: number
  readonly maxRows: number
}

/** Shows a line for each fault, with its state and its targets. The faults that are waiting or over come last. */
export function FaultLines({ faults, now, maxRows }: FaultLinesProps) {
  const isIdle = (fault: WatchedFault): boolean => faultTone(fault) === 'dim'
  const shown = faults.toSorted((a, b) => Number(isIdle(a)) - Number(isIdle(b))).slice(0, maxRows)
  return shown.map((fault, index) => {
    const tone = faultTone(fault)
    return h(
      TextLine,
      { key: index, indent: 3 },
      h(Toned, { tone }, `${statusGlyph(tone)} ${fault.name}`),
      ` ${withTimeLeft(fault.state, fault, now)}, ${faultAimText(fault)}`,
    )
  })
}

function faultTone({ state }: WatchedFault): StatusTone {
  if (state === 'failed') return 'bad'
  return ['injecting', 'active', 'lifting'].includes(state) ? 'warn' : 'dim'
}
