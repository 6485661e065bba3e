// The two lines at the top of the screen.
import { Box, Spacer } from 'ink'
import { createElement as h, memo } from 'react'
import { age } from '../../../foundation/text/format.ts'
import { glyphs } from '../../../foundation/text/theme.ts'
import type { TestnetPicture } from '../../../sdk/watch/picture.ts'
import { testnetNameOf } from '../../../sdk/watch/state.ts'
import { AsManyAsFit, Inline } from '../../components/layout.ts'
import { TextLine, Toned, Unshrinkable } from '../../components/text.ts'
import type { TextCell } from '../../model/cells.ts'
import { freshnessLabel } from '../../model/freshness.ts'
import { topOf, type ViewKind } from '../../model/state.ts'
import type { ViewProps } from '../view-props.ts'

/** The views of a testnet and of a node need no title, because the path already ends with their name. */
const viewTitles: Partial<Record<ViewKind, string>> = {
  log: 'log',
  describe: 'describe',
  experiments: 'experiments',
  blocks: 'blocks',
  library: 'run an experiment',
  testnets: 'testnets',
  help: 'help',
}

/** Shows the path to the open view, and the age of its data. */
export function TitleLine({ state, now }: ViewProps) {
  const { testnet, node, kind } = topOf(state)
  const path = [testnetNameOf(testnet), node, viewTitles[kind]].filter(Boolean)
  const freshness = freshnessLabel(state, now)
  return h(
    Inline,
    { paddingRight: 1 },
    h(
      Toned,
      null,
      h(Toned, { tone: 'strong' }, 'trellis'),
      h(Toned, { tone: 'dim' }, ` ${state.place}`),
      ...path.flatMap(part => [h(Toned, { tone: 'dim' }, ' › '), h(Toned, { tone: 'accent' }, part)]),
    ),
    h(Spacer),
    h(Unshrinkable, { tone: freshness.tone }, ` ${freshness.text}`),
  )
}

/** Shows the conditions of the open testnet, and as many of its figures as fit. */
export const TestnetSummaryLine = memo(({ picture }: { readonly picture: TestnetPicture | undefined }) => {
  if (!picture) return h(TextLine, { tone: 'dim' }, 'waiting for the first answer')
  const labels = conditionLabels(picture).map(({ tone, text }) => h(Toned, { tone }, `${text} `))
  const figures = figureTexts(picture).map((text, index) => h(Toned, null, index === 0 ? ` ${text}` : ` · ${text}`))
  return h(
    Inline,
    null,
    h(Box, null, h(Toned, null, ...labels)),
    h(AsManyAsFit, { flexGrow: 1, flexBasis: 0 }, ...figures),
  )
})

function conditionLabels({ report: { conditions, state }, progress }: TestnetPicture): TextCell[] {
  if (progress?.halt) return [{ tone: 'bad', text: `${glyphs.bad} Halted` }]
  if (conditions.length === 0) return [{ tone: 'warn', text: `${glyphs.warn} ${state}` }]
  // `Ready` sums up the other conditions, so it is shown alone unless one of them does not hold.
  const unmet = conditions.filter(({ name, holds }) => !holds && name !== 'Ready')
  const ready = conditions.filter(({ name }) => name === 'Ready')
  const shown = [unmet, ready].find(({ length }) => length > 0) ?? conditions
  return shown.map(({ name, holds }) =>
    holds
      ? { tone: 'good', text: `${glyphs.good} ${name}` }
      : { tone: 'warn', text: `${glyphs.warn} not ${name.toLowerCase()}` },
  )
}

/** Returns the figures of a testnet, the most important first. */
function figureTexts({ report, progress }: TestnetPicture): string[] {
  const { ready, nodes, height, finalized, ageMs } = report
  const { blockAgeMs = null, calendar, aheadMs } = progress ?? {}
  const texts = [`${ready}/${nodes} ready`]
  if (height !== null) texts.push(`height ${height.max}`)
  if (finalized !== null) texts.push(`final ${finalized}`)
  if (blockAgeMs !== null) texts.push(`last block ${age(blockAgeMs)} ago`)
  if (calendar?.next) texts.push(`${calendar.next.name} in ${calendar.next.distance}`)
  if (aheadMs) texts.push(`clocks ${age(aheadMs)} ahead`)
  return [...texts, `up ${age(ageMs)}`]
}
