import { z } from 'zod'

/** Returns a function that gives the schema as generated code, for one that parses many values. It compiles at its first call. */
export function compileLazily<Schema extends z.ZodType>(schema: Schema): () => Schema {
  let compiled: Schema | undefined
  return () => {
    compiled ??= z.compile(schema)
    return compiled
  }
}
