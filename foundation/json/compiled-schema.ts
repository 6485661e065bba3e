import { z } from 'zod'

/**
 * Returns a getter for a compiled copy of the schema, which parses faster. Use it for a schema that parses many values.
 * The getter compiles at its first call, so that a process which never needs the schema does not pay for it.
 */
export function compileLazily<Schema extends z.ZodType>(schema: Schema): () => Schema {
  let compiled: Schema | undefined
  return () => {
    compiled ??= z.compile(schema)
    return compiled
  }
}
