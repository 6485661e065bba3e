// Generates the JSON Schemas for editors in schemas/, and from them the types of the library's documents.
import { compile, type JSONSchema } from 'json-schema-to-typescript'
import type { z } from 'zod'
import { SHORT_FORMS } from '../../api/testnet/protocols.ts'
import { referenceSchema, takesReference } from '../../api/testnet/references.ts'
import { testnetSchema } from '../../api/testnet/testnet.ts'
import { RANGE } from '../../api/values/units.ts'
import { experimentSchema } from '../../chaos/experiment/schema.ts'
import { type FieldSchema, mapChildren, toDocumentedSchema } from './documented.ts'

const STYLE = { singleQuote: true, semi: false, printWidth: 120 }

const kinds = [
  { kind: 'Testnet', schema: testnetSchema, file: 'schemas/testnet.json', type: 'TestnetDocument' },
  {
    kind: 'ChaosExperiment',
    schema: experimentSchema,
    file: 'schemas/chaos-experiment.json',
    type: 'ExperimentDocument',
  },
]

/** Returns the contents of the schemas and of sdk/library/spec.ts, by path. */
export async function editorFiles(): Promise<Record<string, string>> {
  const files: Record<string, string> = {}
  const types = ['// Generated from the schemas in api/ and chaos/ by `npm run generate`.\n']
  for (const { kind, schema, file, type } of kinds) {
    const json = toEditorSchema(schema, kind)
    files[file] = `${JSON.stringify({ title: kind, ...json }, null, 2)}\n`
    types.push(await typesOf(json, type))
  }
  return { ...files, 'sdk/library/spec.ts': types.join('\n') }
}

/**
 * Returns the TypeScript type of a document. An object that several fields share is declared once, and named after the
 * first of those fields, unless it is a reference.
 */
async function typesOf(document: FieldSchema, type: string): Promise<string> {
  const whole = JSON.stringify(document)
  const names = new Map<string, string>()
  const shared = new Map<string, FieldSchema>()
  const withNames = (node: FieldSchema, path: readonly string[]): FieldSchema => {
    const inner = mapChildren(node, (child, field) => withNames(child, field ? [...path, field] : path))
    const fields = JSON.stringify(node.properties)
    if (!fields || whole.indexOf(fields) === whole.lastIndexOf(fields)) return inner
    const key = JSON.stringify([fields, node.required])
    const source = ['fromEnv', 'fromFile'].find(field => node.required?.includes(field))
    const words = source ? ['reference', source] : path
    const name = names.getOrInsert(key, words.map(field => field.charAt(0).toUpperCase() + field.slice(1)).join(''))
    shared.getOrInsert(name, { ...inner, description: undefined })
    return { description: node.description, tsType: name } as FieldSchema
  }
  const options = { bannerComment: '', ignoreMinAndMaxItems: true, style: STYLE }
  const texts = [await compile(withNames(document, []) as JSONSchema, type, options)]
  for (const [name, schema] of shared)
    texts.push((await compile(schema as JSONSchema, name, options)).replace(/^export /, ''))
  return texts.join('\n')
}

function toEditorSchema(schema: z.ZodType, kind: string): FieldSchema {
  const documented = toDocumentedSchema(schema, kind, 'draft-7')
  return withStandardKeywords(kind === 'Testnet' ? allowReferences(documented, []) : documented)
}

const referenceForms = toDocumentedSchema(referenceSchema, 'Reference', 'draft-7').anyOf ?? []

/** Adds the forms of a reference to each text that takes one. The zod schema sees only the values that they give. */
function allowReferences(node: FieldSchema, path: readonly string[]): FieldSchema {
  if (node.type === 'string' && takesReference(path)) {
    const { description, ...text } = node
    return { ...(description && { description }), anyOf: [text, ...referenceForms] }
  }
  return mapChildren(node, (child, field = '*') =>
    allowReferences(child, node.anyOf?.includes(child) ? path : [...path, field]),
  )
}

/** Removes our own keywords, and the titles: the descriptions include them, and each would become a named type. */
function withStandardKeywords(node: FieldSchema): FieldSchema {
  const { title: _title, [RANGE]: _range, [SHORT_FORMS]: names, ...rest } = node
  const standard = mapChildren(rest, withStandardKeywords)
  if (!names) return standard
  // zod describes only the long form of a client, into which the parser turns a name.
  const { description, examples: _examples, ...longForm } = standard
  return { description, anyOf: [{ type: 'string', enum: names }, longForm] }
}
