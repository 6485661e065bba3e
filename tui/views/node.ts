// The view of one node: its status, peers, events and the end of its log.

import { age, utcTimeText } from '../../foundation/text/format.ts'
import { glyphs } from '../../foundation/text/theme.ts'
import { padEnd, padStart } from '../../foundation/text/width.ts'
import { stateLabel } from '../../sdk/model/state-label.ts'
import { roundText } from '../../sdk/watch/branches.ts'
import { MARKED_LAG, nodeLines } from '../model/node-columns.ts'
import { type DashboardState, topOf } from '../model/state.ts'
import type { BodyArea } from './bodies.ts'
import { eventLines } from './events.ts'
import { flow, line, rule, type ScreenLine, type TextSpan } from './line.ts'
import { logLine } from './log.ts'

const MIN_LOG = 5

export function nodeBody(state: DashboardState, { columns, height, now }: BodyArea): ScreenLine[] {
  const facts = factLines(state, columns, now)
  const events = state.events.filter(({ node }) => node === topOf(state).node)
  const peers = peerLines(state, now)
  const room = height - facts.length - 3
  const eventRoom = Math.min(4, events.length, Math.max(0, Math.floor(room / 4)))
  const logRoom = Math.max(MIN_LOG, Math.floor((room - eventRoom) / 2))
  const peerRoom = Math.max(2, Math.min(peers.length, room - eventRoom - logRoom))
  const rest = peers.length > peerRoom ? `${peers.length - peerRoom} more, d shows all` : ''
  const log = state.detail?.log ?? []
  return [
    ...facts,
    rule(`peers ${state.detail?.peers.length ?? ''}`, columns, rest),
    ...peers.slice(0, peerRoom),
    ...(eventRoom > 0 ? [rule('events', columns), ...eventLines(events, eventRoom)] : []),
    rule(log.length === 0 && state.detail ? 'log: nothing yet' : 'log', columns),
    ...log.slice(-Math.max(0, height - facts.length - peerRoom - eventRoom - (eventRoom > 0 ? 3 : 2))).map(logLine),
  ].slice(0, height)
}

function factLines(state: DashboardState, columns: number, now: number): ScreenLine[] {
  const { node } = topOf(state)
  const known = nodeLines(state.picture?.nodes ?? [], state.branches).find(({ name }) => name === node)
  if (!known) return [line(['dim', ` ${node} is gone`])]
  const { glyph, tone, text, reason } = stateLabel(known)
  const up = known.startedAt === null ? '' : `, up ${age(now - known.startedAt)}`
  const place = `${known.role} in ${known.region}, group ${known.group}${known.reachable === false ? ', behind NAT' : ''}`
  const head = known.head && `${known.head.slice(0, 12)} at ${known.height}`
  const syncing = known.sync?.state === 'syncing' ? `syncing to ${known.sync.target}` : 'in sync'
  const reorgs = known.reorgs ? `${known.reorgs}, deepest ${known.deepestReorg}` : known.reorgs
  const facts = [
    fact('head', head),
    fact('branch', known.branch),
    fact('lag', known.lag),
    fact('final', known.finalized),
    ...(known.sync === null ? [] : [[[undefined, syncing] as const]]),
    fact('peers', known.inbound === null ? null : `${known.inbound} in, ${known.outbound} out`),
    fact('mesh', meshText(known.meshes)),
    fact('pool', known.pool),
    fact('reorgs', reorgs),
    fact('restarts', known.restarts),
  ]
  return [
    line([tone, ` ${glyph} ${text}${up}`], ['dim', '  '], place),
    ...(reason === '' ? [] : [line(['warn', ` ${glyphs.warn} ${reason}`])]),
    ...flow(facts, columns),
    ...(known.consensus ? [line(['dim', ' waits at '], roundText(known.consensus))] : []),
    ...lastReorgs(state, columns),
  ]
}

const fact = (label: string, value: string | number | null): readonly TextSpan[] => [
  ['dim', `${label} `],
  [undefined, String(value || value === 0 ? value : '-')],
]

/** Mesh peers by topic. */
export const meshText = (meshes: Readonly<Record<string, number>> | null): string =>
  Object.entries(meshes ?? {})
    .map(([topic, peers]) => `${topic} ${peers}`)
    .join(', ')

/** Reorgs since the testnet was opened. */
function lastReorgs(state: DashboardState, columns: number): ScreenLine[] {
  const seen = state.events.filter(({ kind, node }) => kind === 'reorg' && node === topOf(state).node)
  if (seen.length === 0) return []
  const texts = seen
    .slice(0, SHOWN_REORGS)
    .map(({ at, text }): TextSpan[] => [[undefined, `${utcTimeText(at)} ${text.replace(/^reorg of /, '')}`]])
  return flow([[['dim', 'last reorgs']], ...texts], columns).slice(0, 1)
}
const SHOWN_REORGS = 3

export function peerLines({ detail, picture }: DashboardState, now: number): ScreenLine[] {
  if (!detail) return [line(['dim', ' asking'])]
  if (detail.peersError !== '') return [line(['warn', ` ▲ ${detail.peersError}`])]
  const names = Math.min(32, Math.max(4, ...detail.peers.map(({ name, id }) => (name || id.slice(-12)).length)))
  const top = picture?.report.height?.max ?? 0
  // The peer's own height is newer than the one that this node last received from it.
  const heights = new Map(picture?.nodes.map(({ name, height }) => [name, height]))
  return [
    line(['dim', ` ${padEnd('NAME', names)}  DIRECTION    SCORE  LATENCY  HEIGHT  CONNECTED  ADDRESS`]),
    ...detail.peers.map(peer => {
      const height = heights.get(peer.name) ?? peer.head?.height ?? null
      return line(
        ` ${padEnd(peer.name || peer.id.slice(-12), names)}  `,
        padEnd(peer.direction === 'inbound' ? '← inbound' : '→ outbound', 10),
        [peer.score < 0 ? 'warn' : undefined, padStart(peer.score.toFixed(1), 7)],
        padStart(peer.latencyMs === null ? '-' : `${Math.round(peer.latencyMs)} ms`, 9),
        [height !== null && top - height >= MARKED_LAG ? 'warn' : undefined, padStart(String(height ?? '-'), 8)],
        padStart(age(now - peer.connectedAt), 11),
        ['dim', `  ${peer.reachable === false ? 'NAT ' : ''}${peer.address}`],
      )
    }),
  ]
}
