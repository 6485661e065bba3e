// When nodes disagree on the result of a block, this file finds what set the *odd* nodes, which are the minority, apart
// from all others, such as a restart or another release. explanation.ts shows that to the user as the likely cause.

import type { RunHistory } from '../../history/history.ts'
import { versionsIn } from '../../history/nodes/versions.ts'
import { moment } from '../../history/wording.ts'
import type { Disagreement } from '../../model/chain/disagreement.ts'
import { skewsClocks } from '../../model/traits.ts'

/** What had happened to a node when it executed the block. */
interface Past {
  readonly node: string
  readonly executedAt: number
  /** The node's last start on data that it had kept. */
  readonly restartedAt: number | undefined
  /** Where the node synced its chain from. It is undefined if the node has followed the chain from the beginning. */
  readonly syncedFrom: 'the genesis' | 'a snapshot' | undefined
}

/**
 * Returns phrases that are true of the `odd` nodes and of none of the `others`. Each phrase follows the names of the
 * odd nodes.
 */
export function distinctionsOf(
  history: RunHistory,
  disagreement: Pick<Disagreement, 'height' | 'at'>,
  odd: readonly string[],
  others: readonly string[],
): string[] {
  const oddPasts = odd.map(node => pastOf(history, node, disagreement))
  const rest = others.map(node => pastOf(history, node, disagreement))
  /** Returns the phrase if all odd nodes have the same one, and no other node has it. */
  const separating = (phraseOf: (past: Past) => string | undefined): string[] => {
    const [phrase, ...more] = new Set(oddPasts.map(phraseOf))
    return phrase && more.length === 0 && !rest.some(past => phraseOf(past) === phrase) ? [phrase] : []
  }
  const settingsOf = ({ node }: Past) => history.nodeOf(node)?.differences ?? {}
  const settings = new Set([...oddPasts, ...rest].flatMap(past => Object.keys(settingsOf(past))))
  const generator = history.record.drafts && history.record.generator?.node
  return [
    ...restartPhrases(history, oddPasts, rest),
    ...separating(({ syncedFrom }) => (syncedFrom ? `had synced from ${syncedFrom}` : 'had never had to sync')),
    ...separating(({ node }) => (node === generator ? "served the generator's queries and simulations" : undefined)),
    ...separating(past => clockPhrase(history, past)),
    ...separating(({ node, executedAt }) => {
      const [version] = versionsIn(history, node, executedAt, executedAt)
      return version && `ran the version ${version}`
    }),
    ...separating(past => `ran the release \`${releaseOf(history, past)}\``),
    ...[...settings].flatMap(name => settingPhrase(name, oddPasts.map(settingsOf), rest.map(settingsOf)) ?? []),
    ...separating(({ node }) => `had the settings of the group \`${history.nodeOf(node)?.group}\``),
  ]
}

type Settings = Readonly<Record<string, string>>

/**
 * Returns the phrase for a setting that separates the odd nodes from the others. They may also differ from each other,
 * as two nodes in different time zones do.
 */
function settingPhrase(name: string, odd: readonly Settings[], rest: readonly Settings[]): string | undefined {
  const values = new Set(odd.map(settings => settings[name]))
  if (values.size === 0 || rest.some(settings => values.has(settings[name]))) return undefined
  const texts = [...values].map(value =>
    value === undefined ? `the default for \`${name}\`` : `\`${name}: ${value}\``,
  )
  return `had ${texts.join(' or ')}`
}

/** Returns a phrase if only the odd nodes had never restarted, or if all of them had restarted later than any other. */
function restartPhrases(history: RunHistory, odd: readonly Past[], rest: readonly Past[]): string[] {
  const ownTimes = odd.flatMap(({ restartedAt }) => restartedAt ?? [])
  const otherTimes = rest.flatMap(({ restartedAt }) => restartedAt ?? [])
  if (ownTimes.length === 0) return otherTimes.length === rest.length ? ['had not been restarted'] : []
  const first = Math.min(...ownTimes)
  if (ownTimes.length < odd.length || first <= Math.max(...otherTimes)) return []
  const when = first < history.began ? 'before the run' : moment(history, first)
  return [`had been restarted ${otherTimes.length > 0 ? 'last, ' : ''}${when}`]
}

function clockPhrase({ windows }: RunHistory, { node, executedAt }: Past): string | undefined {
  const skew = windows.find(
    ({ compiled: { traits, targets }, from, gone }) =>
      skewsClocks(traits) && targets.includes(node) && from <= executedAt && executedAt <= gone,
  )
  return skew && `had the wrong clock of the fault \`${skew.record.fault}\``
}

/** Collects what had happened to a node by the time that it executed the disputed block. */
function pastOf(history: RunHistory, node: string, { height, at }: Pick<Disagreement, 'height' | 'at'>): Past {
  const starts = history
    .events('start')
    .flatMap(each => (each.node === node && each.event.launchedAt <= at ? each.event : []))
  // `fresh` is the node's last start without data. What happened before it has left nothing in the node's state.
  const fresh = starts.findLast(({ data }) => data !== 'kept')
  const since = fresh?.launchedAt ?? -Infinity
  // The node had executed the block when a sample first showed it at that height, or at the latest at `at`.
  const shown = history.record.samples.find(
    sample => sample.node === node && sample.at >= since && (sample.status?.head.height ?? 0) >= height,
  )
  const executedAt = Math.min(at, shown?.at ?? at)
  const restart = starts.findLast(({ launchedAt }) => launchedAt > since && launchedAt <= executedAt)
  const hasSnapshot = history
    .events('snapshot')
    .some(
      each => each.node === node && each.event.state === 'installed' && each.event.at >= since && each.event.at <= at,
    )
  const hasSynced = fresh?.data === 'wiped' || history.nodeOf(node)?.joins !== undefined
  const syncedFrom = hasSnapshot || fresh?.trusted ? 'a snapshot' : hasSynced ? 'the genesis' : undefined
  return { node, executedAt, restartedAt: restart?.launchedAt, syncedFrom }
}

/**
 * Returns the release that the node ran when it executed the block. The version is not enough, because two releases may
 * report the same one.
 */
function releaseOf(history: RunHistory, { node, executedAt }: Past): string {
  const changes = history.record.windows.flatMap(({ fault, hits = [] }) => {
    const release = history.compiled.get(fault)?.traits.release
    const inForce = hits.filter(hit => hit.node === node && hit.at <= executedAt)
    return release ? inForce.map(({ at }) => ({ at, release })) : []
  })
  return changes.sort((a, b) => a.at - b.at).at(-1)?.release ?? history.nodeOf(node)?.release ?? 'previous'
}
