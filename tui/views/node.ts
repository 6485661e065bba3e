// The view of one node: its status, its peers, its events and the end of its log.
import { Box } from 'ink'
import { Fragment, createElement as h } from 'react'
import { age, utcTimeText } from '../../foundation/text/format.ts'
import { glyphs } from '../../foundation/text/theme.ts'
import { stateLabel } from '../../sdk/model/state-label.ts'
import { roundText } from '../../sdk/watch/branches.ts'
import type { EventLine } from '../../sdk/watch/event-text.ts'
import { SectionHeading } from '../components/heading.ts'
import { Area, AsManyAsFit, useArea } from '../components/layout.ts'
import { renderRows } from '../components/row.ts'
import { TextLine, Toned } from '../components/text.ts'
import type { NodeLine } from '../model/columns/nodes.ts'
import { logCells } from '../model/log-cells.ts'
import { mainFactsOf, openNodeOf } from '../model/node-facts.ts'
import { peerRows } from '../model/peer-rows.ts'
import { topOf } from '../model/state.ts'
import { EventRows } from './sections/events.ts'
import type { ViewProps } from './view-props.ts'

const MIN_LOG_ROWS = 5
const MAX_EVENT_ROWS = 4
const MAX_REORGS = 3

interface EventsProps {
  /** These are the events of this node since the user opened its testnet, the newest first. */
  readonly events: readonly EventLine[]
}

export function NodeScreenView({ state, now }: ViewProps) {
  const name = topOf(state).node
  const node = openNodeOf(state)
  const events = state.events.filter(event => event.node === name)
  return h(
    Fragment,
    null,
    node ? h(Status, { node, now }) : h(TextLine, { tone: 'dim' }, `${name} is gone`),
    node && h(LastReorgs, { events }),
    h(Area, null, h(PeersEventsAndLog, { state, now, events })),
  )
}

function Status({ node, now }: { readonly node: NodeLine; readonly now: number }) {
  const { glyph, tone, text, reason } = stateLabel(node)
  const uptime = node.startedAt === null ? '' : `, up ${age(now - node.startedAt)}`
  const nat = node.reachable === false ? ', behind NAT' : ''
  const facts = Object.entries(mainFactsOf(node)).map(([label, value]) =>
    h(Toned, { key: label }, label && h(Toned, { tone: 'dim' }, `${label} `), value === '' ? '-' : (value ?? '-')),
  )
  return h(
    Fragment,
    null,
    h(
      TextLine,
      null,
      h(Toned, { tone }, `${glyph} ${text}${uptime}`),
      `  ${node.role} in ${node.region}, group ${node.group}${nat}`,
    ),
    reason !== '' && h(TextLine, { tone: 'warn' }, `${glyphs.warn} ${reason}`),
    h(Box, { paddingLeft: 1, flexWrap: 'wrap', columnGap: 2, flexShrink: 0 }, facts),
    node.consensus && h(TextLine, null, h(Toned, { tone: 'dim' }, 'waits at '), roundText(node.consensus)),
  )
}

function LastReorgs({ events }: EventsProps) {
  const reorgs = events.filter(({ kind }) => kind === 'reorg').slice(0, MAX_REORGS)
  if (reorgs.length === 0) return null
  return h(
    AsManyAsFit,
    { paddingLeft: 1, columnGap: 2, flexShrink: 0 },
    h(Toned, { tone: 'dim' }, 'last reorgs'),
    ...reorgs.map(({ at, text }) => h(Toned, null, `${utcTimeText(at)} ${text.replace(/^reorg of /, '')}`)),
  )
}

/** Gives the events at most a quarter of the room, the peers at most half of the rest, and the log what remains. */
function PeersEventsAndLog({ state, now, events }: ViewProps & EventsProps) {
  const rowsWithoutHeadings = useArea().rows - 3
  const { detail } = state
  const peers = peerRows(state, now)
  const eventRows = Math.min(MAX_EVENT_ROWS, events.length, Math.max(0, Math.floor(rowsWithoutHeadings / 4)))
  const sharedRows = rowsWithoutHeadings - eventRows
  const logRows = Math.max(MIN_LOG_ROWS, Math.floor(sharedRows / 2))
  const shownPeers = peers.slice(0, Math.max(2, sharedRows - logRows))
  const hiddenPeers = peers.length - shownPeers.length
  return h(
    Fragment,
    null,
    h(SectionHeading, {
      title: detail ? `peers ${detail.peers.length}` : 'peers',
      hint: hiddenPeers > 0 ? `${hiddenPeers} more, d shows all` : '',
    }),
    renderRows(shownPeers),
    eventRows > 0 && h(SectionHeading, { title: 'events' }),
    eventRows > 0 && h(EventRows, { events, maxRows: eventRows }),
    h(SectionHeading, { title: detail?.log.length === 0 ? 'log: nothing yet' : 'log' }),
    detail && h(Area, null, h(LogTail, { log: detail.log })),
  )
}

function LogTail({ log }: { readonly log: readonly string[] }) {
  const { rows } = useArea()
  return renderRows(log.slice(Math.max(0, log.length - rows)).map(logCells))
}
