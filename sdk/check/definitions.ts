// Compares the fields of a cluster's custom resource definitions with those of the chart.

/** Lists the paths of all fields in an OpenAPI v3 schema, such as `spec.groups[].count`. */
function fieldsOf(schema: unknown, path = ''): string[] {
  if (typeof schema !== 'object' || schema === null) return []
  const { properties, items, additionalProperties } = schema as Record<string, unknown>
  const inner = Object.entries((properties ?? {}) as Record<string, unknown>).flatMap(([name, field]) => {
    const at = path === '' ? name : `${path}.${name}`
    return [at, ...fieldsOf(field, at)]
  })
  return [...inner, ...fieldsOf(items, `${path}[]`), ...fieldsOf(additionalProperties, `${path}[*]`)]
}

/**
 * Returns the fields that `theirs` lacks, and the foreign ones that only `theirs` has. It ignores metadata, which
 * belongs to the server.
 */
export function compareSchemas(
  ours: unknown,
  theirs: unknown,
): { readonly lacking: readonly string[]; readonly foreign: readonly string[] } {
  const mine = new Set(fieldsOf(ours))
  const stored = new Set(fieldsOf(theirs))
  const isCompared = (field: string): boolean => !field.startsWith('metadata.')
  return {
    lacking: [...mine].filter(field => isCompared(field) && !stored.has(field)),
    foreign: [...stored].filter(field => isCompared(field) && !mine.has(field)),
  }
}
