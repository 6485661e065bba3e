// Explains why a chain advances or halts during a partition: the voting power of each side, and the missing votes.
import { Box } from 'ink'
import { Fragment, createElement as h } from 'react'
import { age, percentText } from '../../../foundation/text/format.ts'
import { glyphs } from '../../../foundation/text/theme.ts'
import type { ChainProgress, CutSide } from '../../../sdk/watch/picture.ts'
import { ClippedSection } from '../../components/heading.ts'
import { Inline, useArea } from '../../components/layout.ts'
import { Paragraph, Toned, Unshrinkable } from '../../components/text.ts'
import { NodeNameList } from './node-names.ts'

interface QuorumProps {
  readonly progress: ChainProgress
  /** The sections leave this many rows of the enclosing area free. The sides get room first. */
  readonly reservedRows: number
}

export function QuorumSections({ progress: { sides, rounds }, reservedRows }: QuorumProps) {
  const maxRows = useArea().rows - reservedRows
  const sideRows = sides.length > 0 ? sides.length + 1 : 0
  return h(
    Fragment,
    null,
    sides.length > 0 &&
      h(
        ClippedSection,
        { title: 'sides of the cut, with their voting power', maxRows },
        ...sides.map((side, index) => h(SideLine, { side, number: index + 1 })),
      ),
    rounds.length > 0 &&
      h(
        ClippedSection,
        { title: 'what the nodes wait for', maxRows: maxRows - sideRows },
        ...rounds.map(text => h(Paragraph, { hangingIndent: 2 }, text)),
      ),
  )
}

function SideLine({ side, number }: { readonly side: CutSide; readonly number: number }) {
  const { members, power, hasQuorum, blockAgeMs } = side
  const quorum = hasQuorum
    ? h(Toned, { tone: 'good' }, `${glyphs.good} quorum`)
    : h(Toned, { tone: 'bad' }, `${glyphs.bad} no quorum`)
  const lastBlock = blockAgeMs === null ? 'no block' : `last block ${age(blockAgeMs)} ago`
  return h(
    Inline,
    null,
    h(Unshrinkable, { tone: 'strong' }, `side ${number}`),
    h(Box, { width: 6, marginRight: 2, flexShrink: 0, justifyContent: 'flex-end' }, h(Toned, null, percentText(power))),
    hasQuorum !== null && h(Box, { width: 13, flexShrink: 0 }, quorum),
    h(Box, { minWidth: 19, marginRight: 1, flexShrink: 0 }, h(Toned, null, lastBlock)),
    h(NodeNameList, { names: members }),
  )
}
