// Follows a path of a document through a zod schema: the valid fields there, and the description of a value.
import { z } from 'zod'
import { RANGE, type UnitRange } from '../values/units.ts'
import type { Path } from './errors.ts'

/** The number of nested wrappers, such as optional and default, that are removed. No kind has this many. */
const MAX_WRAPPERS = 8

/** Returns the schema without optional, default and similar wrappers. */
function unwrapped(schema: z.ZodType | undefined): z.ZodType | undefined {
  let inner = schema
  for (let n = 0; n < MAX_WRAPPERS; n++) {
    if (
      inner instanceof z.ZodOptional ||
      inner instanceof z.ZodDefault ||
      inner instanceof z.ZodPrefault ||
      inner instanceof z.ZodNullable
    ) {
      inner = inner.unwrap() as z.ZodType
    } else if (inner instanceof z.ZodPipe) {
      // The pipe comes from `transform` or from z.preprocess.
      inner = (inner.out instanceof z.ZodTransform ? inner.in : inner.out) as z.ZodType
    } else if (inner instanceof z.ZodUnion && inner.options.at(-1) instanceof z.ZodObject) {
      // The union is of a short form and an object, and only the object has fields.
      inner = inner.options.at(-1) as z.ZodType
    } else break
  }
  return inner
}

/** Returns the schema of the field at `path`, or undefined if there is no such field. */
export function schemaAt(schema: z.ZodType, path: Path): z.ZodType | undefined {
  let at: z.ZodType | undefined = schema
  for (const part of path) {
    const inner: z.ZodType | undefined = unwrapped(at)
    if (inner instanceof z.ZodObject) at = inner.shape[String(part)] as z.ZodType | undefined
    else if (inner instanceof z.ZodArray) at = inner.element as z.ZodType
    else if (inner instanceof z.ZodRecord) at = inner.valueType as z.ZodType
    else return undefined
  }
  return at
}

/** Returns the names of the valid fields at `path`. The list is empty if the value is not an object. */
export function fieldsAt(schema: z.ZodType, path: Path): string[] {
  const inner = unwrapped(schemaAt(schema, path))
  return inner instanceof z.ZodObject ? Object.keys(inner.shape) : []
}

/** Tells whether the value at `path` is a list, a map whose keys the user chooses, such as `env`, or neither. */
export function collectionAt(schema: z.ZodType, path: Path): 'list' | 'map' | undefined {
  const inner = unwrapped(schemaAt(schema, path))
  if (inner instanceof z.ZodArray) return 'list'
  return inner instanceof z.ZodRecord ? 'map' : undefined
}

interface Description {
  /** What the value is, such as `a duration`. */
  readonly title: string | undefined
  /** Examples, as a person writes them. */
  readonly examples: readonly string[]
  readonly unit: UnitRange['unit'] | undefined
}

/** Returns the description of the value at `path`, from the schema's metadata. */
export function describedAt(schema: z.ZodType, path: Path): Description {
  const at = schemaAt(schema, path)
  const inner = unwrapped(at)
  const { title, examples, [RANGE]: range } = { ...inner?.meta(), ...at?.meta() }
  const written = Array.isArray(examples) ? examples : inner instanceof z.ZodEnum ? inner.options : []
  return {
    title,
    examples: written.map(example => (typeof example === 'string' ? example : JSON.stringify(example))),
    unit: (range as UnitRange | undefined)?.unit,
  }
}
