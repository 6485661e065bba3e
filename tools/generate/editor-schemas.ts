// Generates the JSON Schemas for editors in schemas/, and from them the types of the library's documents.
import { compile, type JSONSchema } from 'json-schema-to-typescript'
import type { z } from 'zod'
import { ANY_VALUE, clientNames } from '../../api/protocols.ts'
import { testnetSchema } from '../../api/testnet.ts'
import { RANGE } from '../../api/units.ts'
import { experimentSchema } from '../../chaos/experiment/schema.ts'
import { type FieldSchema, toDocumentedSchema } from './documented.ts'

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
  const types = ['// Generated from the schemas in api/ by `npm run generate`.\n']
  for (const { kind, schema, file, type } of kinds) {
    const json = toEditorSchema(schema, kind)
    files[file] = `${JSON.stringify({ title: kind, ...json }, null, 2)}\n`
    types.push(
      await compile(json as JSONSchema, type, {
        bannerComment: '',
        ignoreMinAndMaxItems: true,
        style: { singleQuote: true, semi: false, printWidth: 120 },
      }),
    )
  }
  return { ...files, 'sdk/library/spec.ts': types.join('\n') }
}

const toEditorSchema = (schema: z.ZodType, kind: string): FieldSchema =>
  withStandardKeywords(toDocumentedSchema(schema, kind, 'draft-7'))

/** Removes our own keywords, and the titles: the descriptions include them, and each would become a named type. */
function withStandardKeywords(node: FieldSchema): FieldSchema {
  const { title: _title, [RANGE]: _range, [ANY_VALUE]: isOpen, ...rest } = node
  const { properties, additionalProperties: values, items, anyOf } = node
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [name, withStandardKeywords(field)])
  const standard: FieldSchema = {
    ...rest,
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(typeof values === 'object' && { additionalProperties: withStandardKeywords(values) }),
    ...(items && { items: withStandardKeywords(items) }),
    ...(anyOf && { anyOf: anyOf.map(withStandardKeywords) }),
  }
  if (!isOpen || !properties) return standard
  // zod describes only the long form of a client, into which the parser turns a name.
  const { description, examples: _examples, ...longForm } = standard
  return { description, anyOf: [{ type: 'string', enum: clientNames }, longForm] }
}
