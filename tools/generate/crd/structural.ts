// Converts zod's JSON Schema to the structural OpenAPI v3 schema that an API server accepts.
import type { KindRules } from '../../../api/check/rules.ts'
import { RANGE, type UnitRange } from '../../../api/units.ts'
import { ANY_VALUE } from '../../../foundation/any-value.ts'
import { rangeRules, type Validation } from './range-rules.ts'

export interface Schema {
  readonly [keyword: string]: unknown
}

/** Keywords that an API server understands. It refuses or ignores all others. */
const keywords: ReadonlySet<string> = new Set([
  'type',
  'description',
  'format',
  'pattern',
  'minLength',
  'maxLength',
  'minimum',
  'maximum',
  'minItems',
  'maxItems',
  'maxProperties',
  'enum',
  'default',
  'required',
  'properties',
  'items',
  'additionalProperties',
  'x-kubernetes-int-or-string',
  'x-kubernetes-list-type',
  'x-kubernetes-list-map-keys',
  'x-kubernetes-validations',
])
/** Keywords that are converted or left out. `additionalProperties: false` is the default of a structural schema. */
const dropped: ReadonlySet<string> = new Set(['title', 'examples', RANGE, 'anyOf'])

/**
 * The schema of a kind or of a part of it; `path` is empty at the top. Throws for schemas without a structural form, and for
 * rules with unknown paths.
 */
export function structural(json: Schema, { rules, listKeys, formerFields }: KindRules, path = ''): Schema {
  const used = new Set<string>()
  const schema = convert(json, path)
  for (const at of [...rules.map(rule => rule.path), ...Object.keys(listKeys)])
    if (within(at, path) && !used.has(at)) throw new Error(`a rule names ${at}, which the schema does not have`)
  return schema

  function convert(node: Schema, at: string): Schema {
    used.add(at)
    // A client has properties, and may also be a name.
    if (node[ANY_VALUE])
      return { ...(!node.properties && { type: node.type }), description: node.description, [ANY_VALUE]: true }
    const keep = Object.entries(node).filter(
      ([key, value]) => !dropped.has(key) && !(key === 'additionalProperties' && value === false),
    )
    for (const [key] of keep)
      if (!keywords.has(key)) throw new Error(`${at || 'the top'}: ${key} has no structural form`)
    const converted: Record<string, unknown> = Object.fromEntries(keep)
    if (Array.isArray(node.anyOf)) Object.assign(converted, intOrString(node.anyOf as Schema[], at))
    else if (typeof node.type !== 'string') throw new Error(`${at || 'the top'}: has no type`)
    if (node.properties) {
      converted.properties = Object.fromEntries(
        Object.entries(node.properties as Record<string, Schema>).map(([name, field]) => [
          name,
          convert(field, at === '' ? name : `${at}.${name}`),
        ]),
      )
    }
    for (const [former, fix] of formerFields ?? []) {
      const name = former.split('.').at(-1)!
      if (former === `${at}.${name}`) Object.assign(converted.properties as object, { [name]: refusedList(fix) })
    }
    if (node.items) converted.items = convert(node.items as Schema, `${at}[]`)
    if (converted.additionalProperties)
      converted.additionalProperties = convert(node.additionalProperties as Schema, `${at}{}`)
    if ('default' in node) converted.default = filled(node.default, converted)
    if (node.type === 'array') {
      const keys = listKeys[at]
      converted['x-kubernetes-list-type'] = !keys ? 'atomic' : keys.length === 0 ? 'set' : 'map'
      if (keys?.length) converted['x-kubernetes-list-map-keys'] = keys
    }
    const range = node[RANGE] as UnitRange | undefined
    const validations: Validation[] = [
      ...(range ? rangeRules(range) : []),
      ...rules.filter(rule => rule.path === at).map(({ path: _, ...validation }) => validation),
    ]
    if (validations.length > 0) converted['x-kubernetes-validations'] = validations
    return converted
  }
}

const refusedList = (fix: string): Schema => ({
  type: 'array',
  description: `This field was removed: ${fix}.`,
  items: { type: 'object', [ANY_VALUE]: true },
  'x-kubernetes-list-type': 'atomic',
  'x-kubernetes-validations': [{ rule: 'false', message: `was removed: ${fix}` }],
})

/** A default with the defaults of its fields: an API server checks the rules of an object against its bare default. */
function filled(value: unknown, { properties }: Schema): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  const fields = Object.entries((properties ?? {}) as Record<string, Schema>)
  const defaults = fields.filter(([, field]) => 'default' in field).map(([name, field]) => [name, field.default])
  return { ...Object.fromEntries(defaults), ...value }
}

const within = (at: string, path: string): boolean => path === '' || at === path || at.startsWith(`${path}.`)

/** An integer or string, the only union in a structural schema. Bounds apply only to values of their type. */
function intOrString(choices: readonly Schema[], at: string): Schema {
  const types = choices.map(({ type }) => type).sort()
  if (types.join() !== 'integer,string')
    throw new Error(`${at}: a union of ${types.join(' and ')} has no structural form`)
  const bounds = choices.flatMap(choice =>
    Object.entries(choice).filter(([key]) => key !== 'type' && keywords.has(key)),
  )
  return { ...Object.fromEntries(bounds), 'x-kubernetes-int-or-string': true }
}
