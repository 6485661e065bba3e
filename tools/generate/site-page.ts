// Generates docs/reference/sites.md from api/sites.ts. A site is where a node runs, such as a process or a pod, and the
// page says what Trellis can do to a node there.
import { type Ability, abilities, abilityTexts } from '../../api/abilities.ts'
import { prerequisiteTexts, type Site, sites, siteTable, siteTexts } from '../../api/sites.ts'

export const siteTitles = sites.map(site => siteTexts[site].title)

/** Returns a table in Markdown. */
export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`
  return [line(head), `${'|---'.repeat(head.length)}|`, ...rows.map(line)].join('\n')
}

/** Says whether the site has all these abilities, and under which prerequisites. */
export function supportText(needs: readonly Ability[], site: Site): string {
  const cells = needs.map(need => siteTable[need][site]).filter(cell => cell !== 'yes')
  if (cells.some(cell => 'reason' in cell)) return 'no'
  const prerequisites = new Set(cells.flatMap(cell => ('needs' in cell ? cell.needs : [])))
  return prerequisites.size > 0 ? `needs ${[...prerequisites].join(', ')}` : 'yes'
}

export function sitePage(): string {
  const rows = abilities.map(ability => [abilityTexts[ability], ...sites.map(site => supportText([ability], site))])
  const prerequisites = Object.entries(prerequisiteTexts).map(([name, text]) => `- **${name}**: ${text}`)
  return `# What works where

What Trellis can do to a node, and what it can see of it, depends on the *site* at which the node runs.

${sites.map(site => `- **${siteTexts[site].title}**: ${siteTexts[site].meaning}`).join('\n')}

## Abilities

\`trellis plan\` refuses what needs a missing ability, and gives the reason and a fix. What only a running node can know, the run refuses
before its first fault. [The table of faults](faults/README.md#which-fault-works-where) follows from this one.

${markdownTable(['Trellis can', ...siteTitles], rows)}

## Prerequisites

${prerequisites.join('\n')}
`
}
