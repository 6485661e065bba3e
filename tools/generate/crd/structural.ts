// Converts zod's JSON Schema to the structural OpenAPI v3 schema that an API server accepts.
import type { KindRules, Rule } from '../../../api/check/cluster/rules.ts'
import { SHORT_FORMS } from '../../../api/testnet/protocols.ts'
import { RANGE, type UnitRange } from '../../../api/values/units.ts'
import { rangeRules, type Validation } from './range-rules.ts'

export interface Schema {
  readonly [keyword: string]: unknown
}

/** With this keyword a field needs no type, and the API server keeps the unknown fields directly below it. */
export const KEEPS_UNKNOWN = 'x-kubernetes-preserve-unknown-fields'

/** An API server understands these keywords. It refuses or ignores all others. */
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
/**
 * These keywords are converted or left out. So is `additionalProperties: false`, the default of a structural schema.
 */
const dropped: ReadonlySet<string> = new Set(['title', 'examples', RANGE, 'anyOf'])

/**
 * Returns the structural schema of a kind or of a part of it, with the kind's CEL rules. `path` is empty for a whole
 * kind.
 * @throws Error if the schema has no structural form, or if a rule names a path that the schema does not have
 */
export function structural(
  json: Schema,
  { rules, listKeys, localFields, omitsDefaults }: KindRules,
  path = '',
): Schema {
  const used = new Set<string>()
  const schema = convert(json, path)
  for (const at of [...rules.map(rule => rule.path), ...Object.keys(listKeys)])
    if (within(at, path) && !used.has(at)) throw new Error(`a rule names ${at}, which the schema does not have`)
  return schema

  /**
   * Converts the schema at the path `at`. Inside a union it adds no rules, because CEL cannot read the values there,
   * and no defaults, which only Trellis' own parser fills in.
   */
  function convert(node: Schema, at: string, isInUnion = false): Schema {
    if (!isInUnion) used.add(at)
    const { description } = node
    if (localFields?.includes(at)) return outline(node)
    const forms = formsOf(node)
    if (forms) {
      const convertedForms = forms.map(form => convert(form, at, true))
      return { ...joinForms(convertedForms, at), description }
    }
    const keep = Object.entries(node).filter(
      ([key, value]) => !dropped.has(key) && !(key === 'additionalProperties' && value === false),
    )
    for (const [key] of keep)
      if (!keywords.has(key)) throw new Error(`${at || 'the top'}: ${key} has no structural form`)
    const converted: Record<string, unknown> = Object.fromEntries(keep)
    if (Array.isArray(node.anyOf)) Object.assign(converted, intOrString(node.anyOf as Schema[]))
    else if (Object.keys(node).every(key => key === 'description')) return { description, [KEEPS_UNKNOWN]: true }
    else if (typeof node.type !== 'string') throw new Error(`${at || 'the top'}: has no type`)
    if (node.properties) {
      converted.properties = Object.fromEntries(
        Object.entries(node.properties as Record<string, Schema>).map(([name, field]) => [
          name,
          convert(field, at === '' ? name : `${at}.${name}`, isInUnion),
        ]),
      )
    }
    if (node.items) converted.items = convert(node.items as Schema, `${at}[]`, isInUnion)
    if (converted.additionalProperties) {
      const values = convert(node.additionalProperties as Schema, `${at}{}`, isInUnion)
      const isFree = values[KEEPS_UNKNOWN] && !values.properties
      // With a schema for the values, the API server would drop those that are null.
      if (isFree) return { type: 'object', description, [KEEPS_UNKNOWN]: true }
      converted.additionalProperties = values
    }
    // Server-side apply checks no names in a union. It would drop a misspelt field before the policy could refuse it.
    if (isInUnion && node.properties) converted[KEEPS_UNKNOWN] = true
    if (isInUnion) return { ...converted, default: undefined }
    if (omitsDefaults && within(at, 'spec') && !rules.some(rule => needsValue(rule, at))) delete converted.default
    if ('default' in converted) converted.default = withFieldDefaults(node.default, converted)
    const keys = listKeys[at]
    if (keys) converted['x-kubernetes-list-type'] = keys.length === 0 ? 'set' : 'map'
    if (keys?.length) converted['x-kubernetes-list-map-keys'] = keys
    const range = node[RANGE] as UnitRange | undefined
    const validations: Validation[] = [
      ...(range ? rangeRules(range) : []),
      ...rules.filter(rule => rule.path === at).map(({ path: _, ...validation }) => validation),
    ]
    if (validations.length > 0) converted['x-kubernetes-validations'] = validations
    return converted
  }
}

/**
 * Returns whether the rule may read the field at that path without testing for it. CEL throws if such a field is
 * absent.
 */
function needsValue({ path, rule }: Rule, at: string): boolean {
  const field = `\\.${at.split('.').at(-1)}\\b`
  return at.startsWith(path) && new RegExp(field).test(rule) && !new RegExp(`has\\([\\w.]+${field}\\)`).test(rule)
}

/** Returns a schema without details, for a field that works only on one machine and not in a cluster. */
const outline = ({ type, description }: Schema): Schema => ({
  type,
  description: `Not in a cluster. ${description}`,
  ...(type === 'array' ? { items: { type: 'object', [KEEPS_UNKNOWN]: true } } : { [KEEPS_UNKNOWN]: true }),
})

/**
 * Adds the defaults of an object's fields to the object's own default. The API server checks the object's rules against
 * that default as it is written.
 */
function withFieldDefaults(value: unknown, { properties }: Schema): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  const fields = Object.entries((properties ?? {}) as Record<string, Schema>)
  const defaults = fields.filter(([, field]) => 'default' in field).map(([name, field]) => [name, field.default])
  return { ...Object.fromEntries(defaults), ...value }
}

const within = (at: string, path: string): boolean => path === '' || at === path || at.startsWith(`${path}.`)

/**
 * Returns the alternatives of a union. Returns undefined for any other field, and for the union of integer and string,
 * which has a structural type.
 */
function formsOf({ [SHORT_FORMS]: names, ...node }: Schema): readonly Schema[] | undefined {
  if (names) return [{ type: 'string', enum: names }, node]
  const forms = node.anyOf as readonly Schema[] | undefined
  const types = forms?.map(({ type }) => type).sort()
  return types?.join() === 'integer,string' ? undefined : forms
}

/**
 * Returns a schema without a type that has the keywords of all forms, since each applies only to values of its own type.
 * The API server then checks everything below the field, except for the names of fields: see field-policy.ts.
 */
function joinForms(forms: readonly Schema[], at: string): Schema {
  if (new Set(forms.map(({ type }) => type)).size < forms.length)
    throw new Error(`${at}: a union with two forms of one type has no structural form`)
  // An `enum` would refuse the values of the other types too.
  const parts = forms.map(({ type, enum: values, ...rest }) =>
    type === 'string' && Array.isArray(values) ? { ...rest, pattern: `^(${values.join('|')})$` } : rest,
  )
  return Object.assign({ [KEEPS_UNKNOWN]: true }, ...parts)
}

/** Returns the schema of an integer or string. Bounds apply only to values of their type. */
function intOrString(choices: readonly Schema[]): Schema {
  const bounds = choices.flatMap(choice =>
    Object.entries(choice).filter(([key]) => key !== 'type' && keywords.has(key)),
  )
  return { ...Object.fromEntries(bounds), 'x-kubernetes-int-or-string': true }
}
