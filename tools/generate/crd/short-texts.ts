// Shortens the descriptions in a custom resource definition. Kubernetes limits the size of a definition, and has no
// references, so a part that occurs twice is written out twice.
import { type FieldSchema, mapChildren } from '../documented.ts'

/**
 * A repeated part with fewer characters keeps its descriptions, because a reader would lose more than the definition
 * saves.
 */
const MIN_SHARED_CHARS = 1_500

/**
 * Shortens the descriptions in each repeated part to their first sentence, and adds a pointer to the first occurrence.
 */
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

/**
 * Removes the sentence "At most N characters." from all descriptions. The API server names that limit when it is
 * exceeded.
 */
export function withoutLengths(node: FieldSchema): FieldSchema {
  const description = node.description?.replace(/ At most \d+ characters\.$/, '')
  return { ...mapChildren(node, withoutLengths), description }
}
