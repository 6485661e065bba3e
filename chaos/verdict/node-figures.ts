// The figures of a single node in a phase, on which an experiment can set limits.
import type { NodeLimit } from '../../api/phase-limits.ts'
import type { PhaseFigures } from '../../api/verdict.ts'
import { byteText, percentText, plural } from '../../foundation/format.ts'
import type { TimeSpan } from '../connectivity.ts'
import { lagIn } from './lag.ts'
import type { Observations } from './observations.ts'
import { finalityLagIn, type UsageFigure } from './phase-figures.ts'
import { deepestReorgs } from './reorg-depth.ts'

interface NodeFigure {
  readonly what: string
  readonly text: (value: number) => string
  /** The figure is the largest value of the node's samples, so a missing sample may have had a larger one. */
  readonly isSampled?: true
  /** Returns a function from the name of a node to its figure; null when that was not measured. */
  measure(observations: Observations, spans: readonly TimeSpan[], phase: PhaseFigures): (node: string) => number | null
}

const blockText = (blocks: number): string => plural(blocks, 'block')

export const blocksIn = ({ producers }: PhaseFigures): number =>
  (producers ?? []).reduce((sum, { blocks }) => sum + blocks, 0)

const usage = (figure: UsageFigure, what: string, text: NodeFigure['text']): NodeFigure => ({
  what,
  text,
  measure: (_observations, _spans, phase) => name => phase.usage.find(({ node }) => node === name)?.[figure] ?? null,
})

export const nodeFigures: Readonly<Record<NodeLimit['figure'], NodeFigure>> = {
  lag: {
    what: 'largest lag',
    text: blockText,
    isSampled: true,
    measure: (observations, spans) => node => lagIn(observations, spans, [node]),
  },
  finalityLag: {
    what: 'finality lag',
    text: String,
    isSampled: true,
    measure: (observations, spans, phase) => node =>
      phase.finalityLag === null ? null : finalityLagIn(observations, spans, node),
  },
  reorgDepth: {
    what: 'deepest reorg',
    text: blockText,
    isSampled: true,
    measure(observations, spans) {
      const depths = spans.map(span => deepestReorgs(observations, span))
      return node => Math.max(0, ...depths.map(byNode => byNode.get(node) ?? 0))
    },
  },
  blockShare: {
    what: 'share of the blocks',
    text: percentText,
    measure: (_observations, _spans, phase) => name => {
      const total = blocksIn(phase)
      return total === 0 ? null : (phase.producers?.find(({ node }) => node === name)?.blocks ?? 0) / total
    },
  },
  memoryBytes: usage('memoryBytes', 'memory', byteText),
  cpuShare: usage('cpuShare', 'CPU time', percentText),
  diskBytes: usage('diskBytes', 'disk space', byteText),
}
