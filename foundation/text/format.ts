// Numbers, times and sizes as text for people.

/** Formats a duration for a sentence, as in `850 ms`, `2.4 s` or `3.5 min`. */
export function span(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`
  return ms < 120_000 ? `${(ms / 1_000).toFixed(1)} s` : `${(ms / 60_000).toFixed(1)} min`
}

/** Writes a duration as files and statuses do: `2.5s`. It is rounded only if `decimals` is given. */
export const secondsText = (ms: number, decimals?: number): string =>
  `${decimals === undefined ? ms / 1_000 : (ms / 1_000).toFixed(decimals)}s`

/** Formats a share between 0 and 1, as in `42 %`, `0.5 %` or `less than 0.1 %`. */
export function percentText(part: number): string {
  const percent = part * 100
  if (percent > 0 && percent < 0.1) return 'less than 0.1 %'
  return `${percent < 10 ? Number(percent.toFixed(1)) : Math.round(percent)} %`
}

export const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`

/** Returns a count with its noun and verb, as in `1 node is` or `2 nodes are`. */
export const pluralIs = (count: number, noun: string): string => `${plural(count, noun)} ${count === 1 ? 'is' : 'are'}`

/** Formats a size in decimal units, as in `12 kB` or `3.4 MB`. */
export function byteText(bytes: number): string {
  const [size, unit] = bytes < 1e3 ? [bytes, 'bytes'] : bytes < 1e6 ? [bytes / 1e3, 'kB'] : [bytes / 1e6, 'MB']
  return `${size < 10 && unit !== 'bytes' ? size.toFixed(1) : Math.round(size)} ${unit}`
}

/** Formats an age for a table, as in `45s`, `12m`, `3h12m` or `2d4h`. */
export function age(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000))
  const minutes = Math.floor(seconds / 60)
  const hours = Math.floor(minutes / 60)
  if (seconds < 120) return `${seconds}s`
  if (minutes < 120) return `${minutes}m`
  const text = hours < 48 ? `${hours}h${minutes % 60}m` : `${Math.floor(hours / 24)}d${hours % 24}h`
  return text.replace(/(?<=[dh])0[hm]$/, '')
}

/** Returns the time in UTC with milliseconds, as in logs: `12:00:41.539`. */
export const utcTimeText = (at: number): string => new Date(at).toISOString().slice(11, 23)
