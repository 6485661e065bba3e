// Generates the CEL expression with which the chart's admission policy finds the privileged fields of an experiment. A
// field is privileged if it lets its author run a program (chaos/experiment/privileges.ts).
import type { z } from 'zod'
import { RANGE } from '../../api/values/units.ts'
import { harmlessFields, imageFields, matrixPattern, privilegedFields } from '../../chaos/experiment/privileges.ts'
import { experimentSpecSchema } from '../../chaos/experiment/schema.ts'
import { type FieldSchema, toDocumentedSchema } from './documented.ts'

/** Returns the paths of the fields that can contain text of the author's choice. */
export function textFields(spec: z.ZodType): string[] {
  const walk = (node: FieldSchema, path: string): string[] => {
    const { properties, items, anyOf, type = '' } = node
    if (node[RANGE] || node.enum || ['integer', 'number', 'boolean'].includes(type)) return []
    if (anyOf) return anyOf.flatMap(choice => walk(choice, path))
    if (items) return walk(items, `${path}[]`)
    if (!properties || node.additionalProperties !== false) return [path]
    return Object.entries(properties).flatMap(([name, field]) => walk(field, path ? `${path}.${name}` : name))
  }
  const paths = walk(toDocumentedSchema(spec, 'spec', 'draft-7'), '')
  return [...new Set(paths.map(path => path.replace(/(\[\])+$/, '')))]
}

/**
 * Returns a CEL expression that lists the privileged fields which `variables.spec` sets or varies.
 * @throws Error if a text field is listed neither as privileged nor as harmless
 */
export function privilegedFieldsInCel(spec: z.ZodType = experimentSpecSchema): string {
  const guarded = [...privilegedFields, ...imageFields]
  const unknown = textFields(spec).filter(
    path => !harmlessFields.includes(path) && !guarded.some(field => `${path}.`.startsWith(`${field}.`)),
  )
  if (unknown.length > 0)
    throw new Error(
      `decide in chaos/experiment/privileges.ts whether these fields let their author run a program: ${unknown.join(', ')}`,
    )
  const entries = guarded.map(field => {
    const counts = (value: string) =>
      imageFields.includes(field) ? `!string(${value}).matches(variables.images)` : 'true'
    const written = reaches('variables.spec', field.split(/\.|(?=\[)/), counts)
    const varied = `variables.varied.exists(path, path.matches('${matrixPattern(field)}') && variables.varied[path].exists(value, ${counts('value')}))`
    return `  (${written} ||\n    ${varied}) ? 'spec.${field}' : ''`
  })
  return `// Generated from chaos/experiment/privileges.ts by \`npm run generate\`.\n[\n${entries.join(',\n')}\n].filter(field, field != '')\n`
}

/** Returns a CEL condition that is true if the path exists below `from`, and a value there satisfies `counts`. */
function reaches(from: string, [part, ...rest]: readonly string[], counts: (value: string) => string): string {
  if (part === undefined) return counts(from)
  if (part === '[]') return `${from}.exists(item, ${reaches('item', rest, counts)})`
  return `has(${from}.${part}) && ${reaches(`${from}.${part}`, rest, counts)}`
}
