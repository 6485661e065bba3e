// A lint rule: only the code of the sites asks at which site nodes run (ADR 3). All other code asks for an ability.

import { globSync, readFileSync } from 'node:fs'
import { parseSync } from '@swc/core'

/** api/ and testnet/ read the file of a testnet, and local/, operator/ and sim/ are the sites. */
const CHECKED = '{chaos,runtime,node,sdk,cli,tui,web}/**/*.{ts,tsx}'
const EXEMPT = [
  '**/*.test.{ts,tsx}',
  // These are the drivers of the sites, and the progress line of the local one.
  'sdk/{local,cluster,simulated}/**',
  'sdk/model/start-line.ts',
  // Older records named their site, and these steps derive the abilities from that.
  'chaos/journal/upgrades/**',
  // These write the file of a testnet, or show what it selects.
  'sdk/init/**',
  'sdk/model/testnet-preview.ts',
  'cli/{commands,views}/plan.ts',
]

/** These functions and tables tell at which site a node runs, such as a process, a Compose service or a pod. */
const QUESTION =
  /^(siteOf|siteTable|is(Attached|Compose|Simulated|Supervised)|has(Attached|Listed)Nodes|selectsPods|namesImages|usesEngine)$/
/** These fields of a Testnet and of its nodes also reveal the site. */
const FIELD = /^(compose|attached)$/

/** Returns the names in the source that tell one site from another. */
export function findSiteNames(source: string, tsx = false): string[] {
  const visit = (node: unknown): string[] => {
    if (typeof node !== 'object' || node === null) return []
    const { type, value = '', property } = node as { type?: string; value?: string; property?: { value?: string } }
    if (type === 'Identifier') return QUESTION.test(value) ? [value] : []
    if (property?.value && FIELD.test(property.value)) return [property.value]
    return Object.values(node).flatMap(visit)
  }
  const isSuspect = source.split(/\W+/).some(word => QUESTION.test(word) || FIELD.test(word))
  return isSuspect ? [...new Set(visit(parseSync(source, { syntax: 'typescript', tsx })))] : []
}

if (import.meta.main)
  for (const file of globSync(CHECKED, { exclude: EXEMPT }))
    for (const name of findSiteNames(readFileSync(file, 'utf8'), file.endsWith('x'))) {
      console.error(`${file}: ${name} asks for a site: ask for an ability of api/abilities.ts, or add one`)
      process.exitCode = 1
    }
