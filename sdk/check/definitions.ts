// Compares the fields of a cluster's custom resource definitions with those of the chart. Pure.

/** Paths of all fields of a schema (OpenAPI v3): `spec.groups[].count`. */
function fieldsOf(schema: unknown, path = ''): string[] {
  if (typeof schema !== 'object' || schema === null) return []
  const { properties, items, additionalProperties } = schema as Record<string, unknown>
  const inner = Object.entries((properties ?? {}) as Record<string, unknown>).flatMap(([name, field]) => {
    const at = path === '' ? name : `${path}.${name}`
    return [at, ...fieldsOf(field, at)]
  })
  return [...inner, ...fieldsOf(items, `${path}[]`), ...fieldsOf(additionalProperties, `${path}[*]`)]
}

/** Fields that only one of them has. Fields of metadata belong to the server and are ignored. */
export function compareSchemas(
  ours: unknown,
  theirs: unknown,
): { readonly lacking: readonly string[]; readonly foreign: readonly string[] } {
  const mine = new Set(fieldsOf(ours))
  const stored = new Set(fieldsOf(theirs))
  const own = (field: string): boolean => !field.startsWith('metadata.')
  return {
    lacking: [...mine].filter(field => own(field) && !stored.has(field)),
    foreign: [...stored].filter(field => own(field) && !mine.has(field)),
  }
}
