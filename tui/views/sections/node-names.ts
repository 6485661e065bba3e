import { Box } from 'ink'
import { createElement as h } from 'react'
import { widthOf } from '../../../foundation/text/width.ts'
import { useMeasuredBox } from '../../components/layout.ts'
import { Toned } from '../../components/text.ts'
import { namesAsRanges } from '../../model/chain-texts.ts'

/** Fills the rest of a line with the names of nodes. If they do not all fit, it shows ranges such as `miner-0..3,5`. */
export function NodeNameList({ names }: { readonly names: readonly string[] }) {
  const { ref, size } = useMeasuredBox()
  const allNames = names.join(' ')
  const text = widthOf(allNames) <= size.columns ? allNames : namesAsRanges(names)
  return h(Box, { ref, flexGrow: 1, flexBasis: 0 }, h(Toned, { tone: 'dim' }, text))
}
