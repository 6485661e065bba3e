// The whole screen: a header, the open view, and a footer.
import { Box } from 'ink'
import { type ComponentType, Fragment, createElement as h } from 'react'
import { Area, AreaContext } from '../components/layout.ts'
import { ForcedTone, TextLine } from '../components/text.ts'
import { hasStaleData } from '../model/freshness.ts'
import { topOf, type ViewKind } from '../model/state.ts'
import { isLargeEnough, MIN_SCREEN, type ScreenSize } from '../model/window.ts'
import { BlocksView } from './blocks.ts'
import { ExperimentsView } from './experiments.ts'
import { LibraryView } from './library.ts'
import { NodeScreenView } from './node.ts'
import { ScrollingTextView } from './scrolling-text.ts'
import { Footer } from './sections/footer.ts'
import { TestnetSummaryLine, TitleLine } from './sections/header.ts'
import { OverviewView } from './testnet.ts'
import { TestnetsView } from './testnets.ts'
import type { ViewProps } from './view-props.ts'

const views: Readonly<Record<ViewKind, ComponentType<ViewProps>>> = {
  testnets: TestnetsView,
  testnet: OverviewView,
  node: NodeScreenView,
  experiments: ExperimentsView,
  library: LibraryView,
  blocks: BlocksView,
  help: ScrollingTextView,
  describe: ScrollingTextView,
  log: ScrollingTextView,
}

/** Fills a window of this size, and never draws beyond it. */
export const Screen = ({ size, ...props }: ViewProps & { readonly size: ScreenSize }) =>
  h(
    Box,
    { flexDirection: 'column', width: size.columns, height: size.rows, overflow: 'hidden' },
    h(AreaContext, { value: size }, isLargeEnough(size) ? h(Content, props) : h(TooSmall, size)),
  )

function Content({ state, now }: ViewProps) {
  const { kind, testnet } = topOf(state)
  const isDimmed = kind !== 'help' && hasStaleData(state, now)
  return h(
    Fragment,
    null,
    h(TitleLine, { state, now }),
    h(
      ForcedTone,
      { value: isDimmed ? 'dim' : undefined },
      testnet !== '' && h(TestnetSummaryLine, { picture: state.picture }),
      h(Area, null, h(views[kind], { state, now })),
    ),
    h(Footer, { state }),
  )
}

const TooSmall = ({ columns, rows }: ScreenSize) =>
  h(
    Fragment,
    null,
    h(TextLine, { indent: 0 }, `${columns}x${rows} is too small`),
    h(TextLine, { indent: 0 }, `needs ${MIN_SCREEN.columns}x${MIN_SCREEN.rows}; q quits`),
  )
