// Builds the list of events that the dashboard and the page show. Its lines come from the events of nodes, and from the
// differences between two *pictures*, which are successive snapshots of a testnet.

import type { Branch } from '../../api/observing/branch.ts'
import type { NodeEvent } from '../../api/observing/observation.ts'
import { shortHash } from '../../api/values/hash.ts'
import { branchByNode, branchLabel, chainsOf, isExcluded } from '../../chaos/model/chain/branches.ts'
import { required } from '../../foundation/required.ts'
import { plural } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { Style } from '../../foundation/text/theme.ts'
import type { TestnetPicture } from './picture.ts'

export interface EventLine {
  /** The time is in epoch milliseconds. */
  readonly at: number
  /** This is the name of a node, an experiment, a branch or the testnet. */
  readonly node: string
  readonly kind: NodeEvent['kind'] | 'experiment' | 'branch' | 'boundary'
  readonly tone: Style | undefined
  readonly text: string
  /** This is present if a connection began or ended. */
  readonly link?: { readonly peer: string; readonly change: 'connected' | 'disconnected'; readonly reason: string }
}

/**
 * Lines of one kind that follow each other within this time count as one burst. Links that have one cause die some
 * seconds apart.
 */
const BURST_MS = 10_000

/**
 * Describes an event. Returns undefined for routine events, such as blocks, heads, checkpoints and mesh changes.
 * `nameOf` names the peers whose handshake had no name.
 */
export function eventLine(
  node: string,
  event: NodeEvent,
  nameOf: (peerId: string) => string | undefined,
): EventLine | undefined {
  const line = (tone: Style | undefined, text: string): EventLine => ({
    at: event.at,
    node,
    kind: event.kind,
    tone,
    text,
  })
  switch (event.kind) {
    case 'reorg':
      // Reorgs of one block are normal: two blocks were produced at one height.
      return event.depth < 2
        ? undefined
        : line('warn', `reorg of ${event.depth} blocks to ${shortHash(event.to.hash, 8)} at ${event.to.height}`)
    case 'equivocation':
      return line('bad', `equivocation of ${event.producer.slice(0, 8)} at ${event.height}`)
    case 'peer': {
      const peer = event.name || nameOf(event.peer) || event.peer.slice(-8)
      const link = { peer, change: event.change, reason: event.reason }
      if (event.change === 'connected') return { ...line(undefined, `connected to ${peer}`), link }
      return { ...line('warn', `lost ${peer}${event.reason ? `: ${event.reason}` : ''}`), link }
    }
    case 'sync':
      return event.state === 'started'
        ? line(undefined, `syncing from ${event.height} to ${event.target}`)
        : line(undefined, `synced to ${event.height}`)
    case 'snapshot':
      if (event.state === 'skipped') return line(undefined, `skipped the blocks up to ${event.height}`)
      return line(
        undefined,
        event.state === 'installed'
          ? `started from a snapshot at ${event.height}`
          : `syncing from genesis: ${event.reason}`,
      )
    case 'faults':
      // This change only means that the fault's lease was renewed.
      if (event.change === 'replaced') return undefined
      return line(event.change === 'ended' ? 'good' : 'warn', `fault ${event.id} ${event.change}`)
    case 'exit':
      return line('warn', event.reason)
    case 'process':
      return line(
        event.change === 'started' || event.change === 'resumed' ? 'good' : 'warn',
        `process ${event.name} ${event.change}`,
      )
    case 'failpoint':
      return line('warn', `held ${event.where}`)
    case 'released':
      return line('good', 'the held thread continues')
    case 'alarm':
      return line('bad', `alarm: ${event.text}`)
    case 'assertion':
    case 'start':
    case 'timeout':
    case 'block':
    case 'head':
    case 'voted':
    case 'justified':
    case 'finalized':
    case 'mesh':
      return undefined
  }
  event satisfies never
}

/**
 * Returns the timeline entries of experiments that are new since the previous picture. Without one, it returns none.
 */
export function experimentLines(before: TestnetPicture | undefined, now: TestnetPicture): EventLine[] {
  if (before === undefined) return []
  const known = new Set(
    before.experiments.flatMap(({ name, timeline }) =>
      timeline.filter(({ at }) => at <= before.at).map(({ at, text }) => `${name} ${at} ${text}`),
    ),
  )
  return now.experiments.flatMap(({ name, timeline }) =>
    timeline
      .filter(({ at, text }) => at <= now.at && !known.has(`${name} ${at} ${text}`))
      .map(({ at, text }): EventLine => ({ at, node: name, kind: 'experiment', tone: 'accent', text })),
  )
}

/** Returns a line for each boundary of the calendar that the chain has crossed since the picture before. */
export function boundaryLines(
  before: TestnetPicture | undefined,
  { at, report, progress }: TestnetPicture,
): EventLine[] {
  const known = before?.progress?.calendar?.crossed
  return (progress?.calendar?.crossed ?? [])
    .filter(text => known?.includes(text) === false)
    .map(text => ({ at, node: report.name, kind: 'boundary', tone: 'accent', text: `crossed ${text}` }))
}

/** Returns a line for each branch that its last nodes have left since the picture before. */
export function branchEventLines(before: readonly Branch[], { at, report: { heads } }: TestnetPicture): EventLine[] {
  const branches = branchByNode(heads)
  const [onlyChain, ...otherChains] = chainsOf(heads)
  const winner = onlyChain && otherChains.length === 0 ? `; ${branchLabel(onlyChain.name)} won` : ''
  return before
    .filter(({ name, members }) => isExcluded(name, heads) && members.some(node => branches.has(node)))
    .map(({ name }) => ({
      at,
      node: branchLabel(name),
      kind: 'branch',
      tone: 'accent',
      text: `was abandoned${winner}`,
    }))
}

/** Returns the events with one line for each burst of lost links, of new links, or of the same news from many nodes. */
export function condensed(newestFirst: readonly EventLine[]): EventLine[] {
  const bursts: Burst[] = []
  const open = new Map<string, Burst>()
  for (const line of newestFirst) {
    const topic = line.link?.change ?? (line.kind === 'experiment' || line.kind === 'branch' ? undefined : line.text)
    const burst = topic === undefined ? undefined : open.get(topic)
    if (burst && required(burst.at(-1), 'the last line of a burst').at - line.at <= BURST_MS) burst.push(line)
    else {
      const newBurst: Burst = [line]
      bursts.push(newBurst)
      if (topic !== undefined) open.set(topic, newBurst)
    }
  }
  return bursts.map(burstLine)
}

/** Lines with the same topic, the newest first. */
type Burst = [EventLine, ...EventLine[]]

function burstLine(lines: Burst): EventLine {
  const [newest] = lines
  if (lines.length === 1) return newest
  const nodes = new Set(lines.map(({ node }) => node))
  const node = nodes.size === 1 ? newest.node : `${nodes.size} nodes`
  if (!newest.link) return { ...newest, node }
  // Both ends report a link, so each pair of nodes is counted once.
  const changes = lines.flatMap(({ node, link }) => (link ? { node, ...link } : []))
  const links = plural(new Set(changes.map(({ node, peer }) => [node, peer].sort().join())).size, 'link')
  if (newest.link.change === 'connected') return { ...newest, node, text: `opened ${links}` }
  const reasons = [...new Set(changes.flatMap(({ reason }) => reason || []))]
  return { ...newest, node, text: `lost ${links}${reasons.length > 0 ? `: ${listed(reasons, 2)}` : ''}` }
}
