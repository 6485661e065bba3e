// Generates docs/reference/chart.md from the comments and defaults in the values.yaml of both charts.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Returns a section for each paragraph of values.yaml. Its heading lists the top-level keys of that paragraph. */
function valueSections(chart: string): string {
  const file = `charts/${chart}/values.yaml`
  const text = readFileSync(join(import.meta.dirname, '../..', file), 'utf8')
  // The first paragraph describes the file.
  const paragraphs = text
    .trim()
    .split(/\n\n(?=\S)/)
    .slice(1)
  return paragraphs
    .map(paragraph => {
      const names = [...paragraph.matchAll(/^(\w+):/gm)].map(([, name]) => name)
      return `### ${names.join(', ')}\n\n\`\`\`yaml\n${paragraph.replaceAll('# -- ', '# ')}\n\`\`\``
    })
    .join('\n\n')
}

/** Returns docs/reference/chart.md, from the values.yaml of both charts. */
export const chartPage = (): string => `# Helm chart values

This page lists the values of both Helm charts, with their defaults.

## The operator's chart

[charts/trellis](../../charts/trellis/README.md) installs the operator. [The guide](../guides/kubernetes/README.md) shows how.

${valueSections('trellis')}

## The testnet's chart

[charts/testnet](../../charts/testnet/README.md) runs a testnet, and can gate its release on an experiment. A file with one Testnet is also a file of values for it.

${valueSections('testnet')}
`
