// Shortens the texts of a definition, which has a limit on its size, and no references for the parts that it has twice.
import { type FieldSchema, mapChildren } from '../documented.ts'

/** A smaller part keeps its texts, because a reader would lose more than the definition saves. */
const MIN_SHARED_CHARS = 1_500

/** Returns the schema in which each field of a repeated part has only its first sentence, and the part names its first place. */
export function withoutRepeatedTexts(schema: FieldSchema): FieldSchema {
  const firstPlaces = new Map<string, string>()
  return visit(schema, [])

  function visit(node: FieldSchema, path: readonly string[]): FieldSchema {
    const fields = JSON.stringify(node.properties ?? {})
    const first = firstPlaces.get(fields)
    if (first && node.description)
      return { ...shorten(node), description: `${node.description} \`${first}\` describes these fields in full.` }
    if (!first && fields.length >= MIN_SHARED_CHARS) firstPlaces.set(fields, path.join('.'))
    return mapChildren(node, (child, field) => visit(child, field ? [...path, field] : path))
  }
}

function shorten(node: FieldSchema): FieldSchema {
  const description = node.description?.split(/(?<=\.) /)[0]
  return { ...mapChildren(node, shorten), description }
}

/** Returns the schema without the sentences on the length of texts. The API server names that limit when it is exceeded. */
export function withoutLengths(node: FieldSchema): FieldSchema {
  const description = node.description?.replace(/ At most \d+ characters\.$/, '')
  return { ...mapChildren(node, withoutLengths), description }
}
