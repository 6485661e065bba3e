// Formats the configured links of a testnet: the delays as a table of regions, and everything else in words.
import { type Link, linkValue, type StreamProperty } from '../../api/control/link.ts'
import type { RegionLink } from '../../testnet/spec.ts'
import { formatTable } from './table.ts'

/** A line names at most this many pairs of regions, and counts the others. */
const MAX_PAIRS = 4

const figure = (value: number): string => String(Number(value.toPrecision(4)))
const percent = (fraction: number): string => `${figure(fraction * 100)} %`
function rate(bytes: number): string {
  const power = Math.min(3, Math.floor(Math.log10(bytes) / 3))
  return `${figure(bytes / 1_000 ** power)} ${['', 'k', 'M', 'G'][power]}B/s`
}

/** Describes each property of a link. A value that has no effect gives an empty text. */
const words: { readonly [Name in Exclude<StreamProperty, 'drop' | 'reordering'>]: (value: number) => string } = {
  delayMs: ms => (ms > 0 ? `delay ${figure(ms)} ms` : ''),
  jitterMs: ms => (ms > 0 ? `jitter ${figure(ms)} ms` : ''),
  correlation: value => (value > 0 ? `correlation ${percent(value)}` : ''),
  loss: value => (value > 0 ? `loss ${percent(value)}` : ''),
  rate: bytes => (Number.isFinite(bytes) ? `at most ${rate(bytes)}` : ''),
}

/**
 * Describes the links, or returns undefined if there is nothing to say. `links` has every ordered pair of regions with
 * nodes.
 */
export function linksText(links: readonly RegionLink[], columns: number): string | undefined {
  const regions = [...new Set(links.map(({ from }) => from))]
  const hasTable = regions.length > 1
  const names = (Object.keys(words) as (keyof typeof words)[]).filter(
    name => !hasTable || (name !== 'delayMs' && name !== 'jitterMs'),
  )
  const textOf = (link: Link): string => names.flatMap(name => words[name](linkValue(link, name)) || []).join(', ')
  const lines = [...Map.groupBy(links, ({ link }) => textOf(link))]
    .filter(([text]) => text !== '')
    .map(([text, pairs]) => `${pairs.length === links.length ? 'All links' : pairsText(pairs)}: ${text}`)
  const latency = hasTable ? ['One-way latency between regions, ms', latencyTable(links, regions, columns)] : []
  return [...latency, ...lines].join('\n') || undefined
}

const pairsText = (pairs: readonly RegionLink[]): string =>
  [
    ...pairs.slice(0, MAX_PAIRS).map(({ from, to }) => `${from} to ${to}`),
    ...(pairs.length > MAX_PAIRS ? [`${pairs.length - MAX_PAIRS} more`] : []),
  ].join(', ')

function latencyTable(links: readonly RegionLink[], regions: readonly string[], columns: number): string {
  const cell = (from: string, to: string): string => {
    const { delayMs = 0, jitterMs = 0 } = links.find(link => link.from === from && link.to === to)?.link ?? {}
    const delay = Math.round(delayMs * 10) / 10
    return jitterMs > 0 ? `${delay}±${jitterMs}` : String(delay)
  }
  return formatTable(
    regions,
    [
      { title: 'FROM \\ TO', cell: (from: string) => from },
      ...regions.map(to => ({ title: to, cell: (from: string) => cell(from, to), right: true })),
    ],
    { wide: true, columns },
  )
}
