import { expect, test } from 'vitest'
import type { MetricDefinition } from '../../foundation/metrics/metric-definition.ts'
import { catalogues } from './catalogue.ts'

const catalogue: [string, MetricDefinition][] = catalogues.flatMap(({ metrics }) => Object.entries(metrics))

test.each(catalogue)('%s keeps the naming rules', (name, metric) => {
  // The operator also has metrics with the names of controller-runtime and client-go.
  expect(name).toMatch(/^(trellis|controller_runtime|workqueue|rest_client|leader_election)(_[a-z]+)+$/)
  expect(name.endsWith('_total')).toBe(metric.type === 'counter')
  const base = name.replace(/_total$/, '')
  // A name ends with its unit, and metrics without a unit do not end like one.
  if (metric.unit) expect(base.endsWith(`_${metric.unit}`)).toBe(true)
  else expect(base).not.toMatch(/_(seconds|bytes|milliseconds|ms|kilobytes|percent|info_total|count|sum|bucket)$/)
  expect(metric.help.length).toBeGreaterThan(5)
  for (const label of metric.labels) expect(label).toMatch(/^[a-z]+(_[a-z]+)*$/)
  expect(metric.labels).not.toContain('le')
  if (metric.type !== 'histogram') expect(metric.buckets).toBeUndefined()
  else {
    const buckets = metric.buckets ?? []
    expect(buckets.length).toBeGreaterThan(3)
    expect(buckets).toEqual([...buckets].sort((a, b) => a - b))
  }
})
