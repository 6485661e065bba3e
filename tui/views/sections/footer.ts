// The last line of the screen. It shows the open prompt, a notice, why the feed is lost, or else the most useful keys.
import { Box } from 'ink'
import { createElement as h, memo } from 'react'
import { glyphs } from '../../../foundation/text/theme.ts'
import { AsManyAsFit, Inline } from '../../components/layout.ts'
import { TextLine, Toned, Unshrinkable } from '../../components/text.ts'
import { type Binding, bindingsOf } from '../../keys.ts'
import { type DashboardState, topOf, type ViewKind } from '../../model/state.ts'

export function Footer({ state }: { readonly state: DashboardState }) {
  const { prompt, notice, lost } = state
  if (prompt?.kind === 'confirm')
    return h(
      Inline,
      null,
      h(Toned, { tone: 'warn' }, `${glyphs.warn} ${prompt.question}`),
      h(Unshrinkable, { tone: 'strong' }, ' y yes, any other key no'),
    )
  if (prompt)
    return h(
      Inline,
      { paddingRight: 1 },
      h(Unshrinkable, { tone: 'accent' }, prompt.kind === 'filter' ? '/' : ':'),
      // A long text shows its end, where the user is typing.
      h(Toned, { wrap: 'truncate-start' }, prompt.text),
      h(Unshrinkable, { tone: 'accent' }, '▏'),
    )
  if (notice !== '') return h(TextLine, { tone: 'warn' }, notice)
  if (lost)
    return h(
      Inline,
      null,
      h(Toned, { tone: 'warn' }, `${glyphs.warn} ${lost.reason}`),
      h(Unshrinkable, { tone: 'warn' }, '; retrying'),
    )
  return h(KeyHints, { kind: topOf(state).kind, readonly: state.readonly })
}

/** The footer shows as many of these keys as fit, so the most useful come first. */
const hintedKeys = ['enter', 'esc', '/', 'r', 'x', ':', 's', 'l', 'b', 'd', 'ctrl-d']

const KeyHints = memo(({ kind, readonly }: { readonly kind: ViewKind; readonly readonly: boolean }) => {
  const bindings = bindingsOf(kind, readonly)
  const optional = hintedKeys.flatMap(key => bindings.find(({ keys }) => keys.includes(key)) ?? [])
  const alwaysShown = bindings.filter(({ command }) => command === 'help' || command === 'quit')
  return h(
    Inline,
    { columnGap: 2, paddingRight: 1 },
    h(AsManyAsFit, { columnGap: 2, flexGrow: 1, flexBasis: 0 }, ...optional.map(renderHint)),
    h(Box, { columnGap: 2, flexShrink: 0 }, ...alwaysShown.map(renderHint)),
  )
})

const renderHint = ({ label, word }: Binding) =>
  h(Toned, null, h(Toned, { tone: 'accent' }, label), h(Toned, { tone: 'dim' }, ` ${word}`))
