// @module-tag full
// Compares Trellis' tables of Compose fields with the schema that is built into the Compose of the tests.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { type FieldTable, PROJECT_FIELDS, SERVICE_FIELDS, treatmentOf } from '../../local/containers/compose/fields.ts'
import { enginePrograms } from './engines.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

interface Schema {
  $ref?: string
  $defs?: Record<string, Schema>
  properties?: Record<string, Schema>
  patternProperties?: Record<string, Schema>
  items?: Schema
  oneOf?: Schema[]
  anyOf?: Schema[]
  allOf?: Schema[]
}

function schemaIn(program: string): Schema {
  const bytes = readFileSync(program)
  const title = bytes.indexOf('"title": "Compose Specification"')
  return JSON.parse(bytes.toString('utf8', bytes.lastIndexOf('{\n  "$schema"', title), bytes.indexOf('\n}', title) + 2))
}

/** Yields the path of each field that Trellis has to classify, and whether it has. */
function* fieldsOf(schema: Schema, fields: FieldTable, path: string, root = schema): Generator<[string, boolean]> {
  const { $ref, items, oneOf = [], anyOf = [], allOf = [], properties = {}, patternProperties = {} } = schema
  const referred = $ref ? root.$defs![$ref.split('/').at(-1)!]! : []
  for (const part of [referred, items ?? [], oneOf, anyOf, allOf].flat()) yield* fieldsOf(part, fields, path, root)
  const named = Object.entries(patternProperties).flatMap(([pattern, inner]) => (pattern === '^x-' ? [] : [inner]))
  for (const [name, inner] of [...Object.entries(properties), ...named.map(inner => ['*', inner] as const)]) {
    const treatment = treatmentOf(fields, name)
    yield [`${path}.${name}`, treatment !== undefined]
    if (name === 'pre_start') yield* fieldsOf(inner, SERVICE_FIELDS, `${path}.${name}`, root)
    if (treatment?.kind === 'nested') yield* fieldsOf(inner, treatment.fields, `${path}.${name}`, root)
    // A field that is kept whole must have no fields of its own.
    if (treatment?.kind === 'kept' && name !== 'external')
      yield* fieldsOf(inner, {}, `${path}.${name}`, root).filter(([below]) => !below.endsWith('.*'))
  }
}

test.skipIf('missing' in programs)('Trellis has classified each field that Compose knows', () => {
  const { compose } = programs as { compose: string }
  const found = new Map(fieldsOf(schemaIn(compose), PROJECT_FIELDS, ''))
  expect(found.get('.services.*.volumes.bind.propagation')).toBe(true)
  expect([...found.keys().filter(path => !found.get(path))]).toEqual([])
})
