// Reads metrics in the text format of Prometheus.

import { MAX_METRICS, MAX_SELECTOR_CHARS, type MetricsQuery } from '../../api/observing/usage.ts'
import { requestText } from '../../foundation/net/http-request.ts'
import { required } from '../../foundation/required.ts'

const scrapeLimits = { withinMs: 1_500, maxBytes: 8 * 1_024 * 1_024 }
const LABEL = /\b\w+="(?:[^"\\]|\\.)*"/g
const SERIES = /^([\w:]+)(?: ?\{((?:[^"}\n]|"(?:[^"\\\n]|\\.)*")*)\})?[ \t]+(\S+)/gm
/** Records are JSON, which has no infinity. This value is beyond every bound, and leaves room for sums. */
const INFINITE_VALUE = 1e300

/** Returns the text that a client serves; empty without a URL or an answer. */
export const scrapeClient = async (url: string | undefined): Promise<string> =>
  (url && (await requestText(url, scrapeLimits).catch(() => undefined))?.text) ?? ''

/**
 * Returns the sum of the series that match each selector. One that matches none is left out, and so is a series
 * with `NaN`.
 */
export function selectMetrics(text: string, { selectors, withGauges }: MetricsQuery): Record<string, number> {
  const gauges = withGauges
    ? text.matchAll(/^# TYPE ([\w:]+) gauge/gm).map(([, name]) => required(name, 'the name of a gauge'))
    : []
  const wanted = [...new Set([...selectors, ...gauges])].filter(({ length }) => length <= MAX_SELECTOR_CHARS)
  const byName = Map.groupBy(wanted.slice(0, MAX_METRICS), selector => selector.split('{')[0])
  const sums = new Map<string, number>()
  for (const [, name, labels = '', value = ''] of text.matchAll(SERIES))
    for (const selector of byName.get(name) ?? []) {
      const sum = (sums.get(selector) ?? 0) + parseValue(value)
      const hasLabels = selector.match(LABEL)?.every(label => labels.match(LABEL)?.includes(label)) ?? true
      if (hasLabels && Number.isFinite(sum)) sums.set(selector, sum)
    }
  return Object.fromEntries(sums)
}

const parseValue = (text: string): number => Number(text.replace(/inf(inity)?$/i, String(INFINITE_VALUE)))
