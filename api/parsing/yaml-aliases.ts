// Counts what the aliases of a file repeat, without expanding them. So an alias bomb is refused before it costs time.
// Pure.
import { isAlias, isCollection, isPair, isScalar } from 'yaml'
import { InputError } from './errors.ts'
import { MAX_INPUT_CHARS, type YamlFile } from './yaml-syntax.ts'

/** All aliases and merge keys of a file together may repeat this many values, and texts of this length. */
export const MAX_REPEATED_VALUES = 1_000_000
const MAX_REPEATED_CHARS = 16 * MAX_INPUT_CHARS

export const TOO_MANY_REPEATS = {
  message: `its aliases and merges repeat more than ${MAX_REPEATED_VALUES} values or ${MAX_REPEATED_CHARS} characters`,
  fix: 'repeat less, and nest fewer aliases in each other',
}

interface Size {
  values: number
  chars: number
}

function add(sum: Size, { values, chars }: Size): void {
  sum.values += values
  sum.chars += chars
}

/** Returns how many values the aliases repeat. @throws InputError past a limit */
export function countRepeatedValues({ documents, problemAt }: YamlFile): number {
  const repeated: Size = { values: 0, chars: 0 }
  const anchors = new Map<string, Size>()
  const sizeOf = (node: unknown): Size => {
    const size = { values: 0, chars: 0 }
    if (isAlias(node)) {
      add(size, anchors.get(node.source) ?? size)
      add(repeated, size)
      if (repeated.values > MAX_REPEATED_VALUES || repeated.chars > MAX_REPEATED_CHARS)
        throw new InputError([problemAt(node.range?.[0] ?? 0, TOO_MANY_REPEATS.message, TOO_MANY_REPEATS.fix)])
    } else if (isPair(node)) {
      add(size, sizeOf(node.key))
      add(size, sizeOf(node.value))
    } else if (isScalar(node) || isCollection(node)) {
      if (node.anchor) anchors.set(node.anchor, size)
      size.values++
      if (isScalar(node)) size.chars = node.source?.length ?? 0
      else for (const item of node.items) add(size, sizeOf(item))
    }
    return size
  }
  for (const { contents } of documents) {
    anchors.clear()
    sizeOf(contents)
  }
  return repeated.values
}
