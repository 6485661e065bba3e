// A lint rule: code outside clients/ names no family of clients (ADR 1). Comments, sentences for users and the paths of
// examples may. Its arguments are the folders to check.

import { globSync, readFileSync } from 'node:fs'
import { parseSync } from '@swc/core'
import { apiSpecs, clientSpecs, presetFileSpecs, protocolSpecs } from '../../clients/families/specs.ts'

const families = new Set([apiSpecs, clientSpecs, presetFileSpecs, protocolSpecs].flatMap(table => Object.keys(table)))

const hasFamily = (text: string): boolean =>
  [text, text.replace(/([a-z])([A-Z])/g, '$1 $2')].some(form =>
    form
      .toLowerCase()
      .split(/[^a-z]+/)
      .some(word => families.has(word)),
  )

/**
 * Returns the parts of a string that count as code. A string without spaces counts as a whole. In a sentence or the
 * path of an example, only words in single quotes count, because CEL quotes its strings that way.
 */
const codeIn = (text: string): string[] => (/\s|^examples\//.test(text) ? (text.match(/'\w+'/g) ?? []) : [text])

/** Returns the identifiers, strings and patterns of the source that name a family. */
export function findFamilyNames(source: string, tsx = false): string[] {
  const visit = (node: unknown): string[] => {
    if (typeof node !== 'object' || node === null) return []
    const { value, cooked, pattern } = node as Record<string, unknown>
    const text = value ?? cooked ?? pattern
    return typeof text === 'string' ? codeIn(text).filter(hasFamily) : Object.values(node).flatMap(visit)
  }
  return hasFamily(source) ? visit(parseSync(source, { syntax: 'typescript', tsx })) : []
}

if (import.meta.main)
  for (const file of globSync(process.argv.slice(2).map(folder => `${folder}/**/*.{ts,tsx}`))) {
    const source = readFileSync(file, 'utf8')
    if (/\.test\.tsx?$/.test(file) || source.startsWith('// Generated ')) continue
    for (const name of findFamilyNames(source, file.endsWith('x'))) {
      console.error(
        `${file}: ${name} names a family of clients: declare a property in clients/FAMILY/, and ask for that`,
      )
      process.exitCode = 1
    }
  }
