// Turns the results of a panel's queries into Grafana's data frames, with the panel's units, colours and value mappings.
import {
  applyFieldOverrides,
  applyNullInsertThreshold,
  createTheme,
  standardFieldConfigEditorRegistry,
  toDataFrame,
} from '@grafana/data'

export const theme = createTheme({ colors: { mode: 'dark' } })
export const unchanged = value => value

// The packages contain the code that applies these options, but Grafana registers them.
const standardOptions = ['unit', 'min', 'max', 'decimals', 'thresholds', 'color', 'mappings', 'noValue']
standardFieldConfigEditorRegistry.setInit(() =>
  standardOptions.map(id => ({
    id,
    path: id,
    name: id,
    process: unchanged,
    shouldApply: ({ type }) => type === 'number',
  })),
)

/** What Grafana assumes where a panel says nothing. */
const assumed = type => ({
  color: { mode: type === 'timeseries' ? 'palette-classic' : 'thresholds' },
  thresholds: {
    mode: 'absolute',
    steps: [
      { value: -Infinity, color: 'green' },
      { value: 80, color: 'red' },
    ],
  },
})

/** Grafana draws a gap for NaN, which a quantile of no observations is. */
const numberOf = text => (Number.isFinite(Number(text)) ? Number(text) : null)

/** Returns one frame for each series, or a single one for a table. A missing sample of a range becomes null. */
export function framesOf({ type, fieldConfig }, results, { from, to, step }) {
  const defaults = { ...assumed(type), ...fieldConfig.defaults }
  const ofSeries = ({ refId, legendFormat, instant }, { labels, points }) => {
    const config = {
      displayNameFromDS: legendFormat.replace(/{{(\w+)}}/g, (_, label) => labels[label] ?? ''),
      custom: { drawStyle: 'line', ...defaults.custom },
    }
    const fields = [
      {
        name: 'Time',
        type: 'time',
        config: { interval: step * 1_000 },
        values: points.map(([at]) => Math.round(at * 1_000)),
      },
      { name: 'Value', type: 'number', labels, config, values: points.map(([, text]) => numberOf(text)) },
    ]
    const frame = toDataFrame({ refId, fields })
    if (instant) return frame
    return applyNullInsertThreshold({ frame, refFieldPseudoMin: from * 1_000, refFieldPseudoMax: to * 1_000 })
  }
  const data = results.flatMap(target =>
    target.format === 'table'
      ? [
          toDataFrame(
            target.series.map(({ labels, points: [[Time, value]] }) => ({ Time, ...labels, Value: Number(value) })),
          ),
        ]
      : target.series.map(series => ofSeries(target, series)),
  )
  const options = { fieldConfig: { ...fieldConfig, defaults }, replaceVariables: unchanged, theme, timeZone: 'utc' }
  return applyFieldOverrides({ data, ...options })
}
