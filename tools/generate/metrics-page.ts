// Generates docs/reference/metrics.md from the catalogues of metrics.
import { type Catalogue, catalogues } from '../../api/metrics/catalogue.ts'
import type { MetricDefinition } from '../../foundation/metrics/metric-definition.ts'

/** Returns the text of the page. */
export function metricsPage(): string {
  return `# Metrics

This page lists the Prometheus metrics of Trellis. [The guide to Grafana](../guides/grafana.md) shows how to scrape them.

On one machine, \`trellis up\` writes the addresses of the supervisor and of all nodes into \`prometheus-targets.json\`, for \`file_sd_configs\`.
In a cluster, set \`podMonitor.enabled\` or \`scrapeAnnotations\` of [the chart](chart.md), and admit Prometheus to the nodes with \`nodes.scraper\`.
Scrape with \`honor_labels: true\`, because the series carry the name and the namespace of their testnet.
${catalogues.map(section).join('')}`
}

function section({ title, served, metrics, notes = [] }: Catalogue): string {
  const rows = Object.entries(metrics).map(
    ([name, { type, labels, values, help }]) =>
      `| \`${name}\` | ${type} | ${labels.map(label => withValues(label, values)).join('; ') || '–'} | ${help.replace(/<\w+>/g, '`$&`')} |`,
  )
  return `
## ${title}

${served}

| name | type | labels | meaning |
|---|---|---|---|
${rows.join('\n')}
${notes.map(note => `\n${note}\n`).join('')}`
}

/** Returns the label, followed by its possible values if they are fixed. */
function withValues(label: string, values: MetricDefinition['values']): string {
  const known = values?.[label]
  return known === undefined ? label : `${label} (${known.join(', ')})`
}
