// Converts a schema to JSON Schema in which each field has its complete text. The reference, the custom resource definitions, the
// schemas for editors and the library's types all take their texts from here.

import { z } from 'zod'
import { SHORT_FORMS } from '../../api/testnet/protocols.ts'
import { RANGE, type UnitRange } from '../../api/values/units.ts'

export interface FieldSchema {
  readonly [keyword: string]: unknown
  readonly type?: string
  readonly description?: string
  readonly title?: string
  readonly default?: unknown
  readonly examples?: readonly unknown[]
  readonly enum?: readonly unknown[]
  readonly minimum?: number
  readonly maximum?: number
  readonly maxLength?: number
  readonly minItems?: number
  readonly maxItems?: number
  readonly properties?: Readonly<Record<string, FieldSchema>>
  readonly additionalProperties?: FieldSchema | boolean
  readonly required?: readonly string[]
  readonly items?: FieldSchema
  readonly anyOf?: readonly FieldSchema[]
  readonly [SHORT_FORMS]?: readonly string[]
  readonly [RANGE]?: UnitRange
}

/**
 * Returns the JSON Schema of what people write. Each description is followed by the default, the notation and the limits that the
 * schema holds. `name` is used in the error only.
 * @throws Error that lists the fields without a description
 */
export function toDocumentedSchema(schema: z.ZodType, name: string, target: 'openapi-3.0' | 'draft-7'): FieldSchema {
  const undocumented: string[] = []
  const json = z.toJSONSchema(schema, { target, io: 'input', reused: 'inline', cycles: 'throw' }) as FieldSchema
  const documented = documentChildren(json, name)
  if (undocumented.length > 0)
    throw new Error(`these fields have no description; add one with .describe() in api/: ${undocumented.join(', ')}`)
  return documented

  function documentChildren(node: FieldSchema, path: string): FieldSchema {
    const { properties, additionalProperties: values, items, anyOf } = node
    const fields = Object.entries(properties ?? {}).map(([key, field]) => [key, documentField(field, `${path}.${key}`)])
    return {
      ...node,
      ...(properties && { properties: Object.fromEntries(fields) }),
      ...(typeof values === 'object' && { additionalProperties: documentChildren(values, `${path}.NAME`) }),
      ...(items && { items: documentChildren(items, `${path}[]`) }),
      ...(anyOf && { anyOf: anyOf.map(choice => documentChildren(choice, path)) }),
    }
  }

  function documentField(field: FieldSchema, path: string): FieldSchema {
    if (!field.description) undocumented.push(path)
    const sentences = [field.description, describeDefault(field), describeNotation(field), describeLimits(field)]
    return { ...documentChildren(field, path), description: sentences.filter(Boolean).join(' ') }
  }
}

/**
 * Returns the schema of one field of an object.
 * @throws Error if the schema has no such property
 */
export function propertyOf(schema: FieldSchema | undefined, name: string): FieldSchema {
  const property = schema?.properties?.[name]
  if (!property) throw new Error(`the schema has no property ${name}`)
  return property
}

/** Formats a value as Markdown code. */
export const asCode = (value: unknown): string => `\`${typeof value === 'string' ? value : JSON.stringify(value)}\``

function describeDefault({ default: value }: FieldSchema): string | undefined {
  const isEmpty = value === undefined || ['[]', '{}'].includes(JSON.stringify(value))
  return isEmpty ? undefined : `Default: ${asCode(value)}.`
}

/**
 * Returns a sentence that shows how the value is written. If the field has bounds, they replace the examples: they show
 * the notation too, and the examples may lie outside them.
 */
function describeNotation({ title, examples = [], [RANGE]: range }: FieldSchema): string | undefined {
  const bounds = describeBounds(range?.min && asCode(range.min), range?.max && asCode(range.max))
  const subject = title && capitalize(title)
  if (subject && bounds) return `${subject}, ${bounds}.`
  if (examples.length === 0) return undefined
  return `${subject ? `${subject}, such as` : 'For example'} ${examples.slice(0, 2).map(asCode).join(' or ')}.`
}

function describeLimits(field: FieldSchema): string | undefined {
  if (field[RANGE]) return undefined
  // zod gives every integer the bounds of a safe integer.
  const chosen = (bound?: number) => (Math.abs(bound ?? 0) < Number.MAX_SAFE_INTEGER ? bound : undefined)
  const maxLength = field.maxLength ?? field.anyOf?.find(choice => choice.maxLength)?.maxLength
  const limits = [
    describeBounds(chosen(field.minimum), chosen(field.maximum)),
    describeBounds(field.minItems, field.maxItems, ' items'),
    describeBounds(undefined, maxLength, ' characters'),
  ].find(Boolean)
  return limits && `${capitalize(limits)}.`
}

function describeBounds(
  min: string | number | undefined,
  max: string | number | undefined,
  unit = '',
): string | undefined {
  if (min === undefined) return max === undefined ? undefined : `at most ${max}${unit}`
  return max === undefined ? `at least ${min}${unit}` : `from ${min} to ${max}${unit}`
}

const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)

/** Returns the schema with `change` applied to each of its direct children. For a property, `field` is its name. */
export function mapChildren(
  node: FieldSchema,
  change: (child: FieldSchema, field?: string) => FieldSchema,
): FieldSchema {
  const { properties, additionalProperties: values, items, anyOf } = node
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [name, change(field, name)])
  return {
    ...node,
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(typeof values === 'object' && { additionalProperties: change(values) }),
    ...(items && { items: change(items) }),
    ...(anyOf && { anyOf: anyOf.map(child => change(child)) }),
  }
}
