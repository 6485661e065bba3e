// Walks through all values of a document.
import type { Path } from './errors.ts'

/** Calls `visit` for the document and for each value within it. The path is reused, so `visit` must copy it to keep it. */
export function visitValues(document: unknown, visit: (value: unknown, path: Path) => void): void {
  const path: (string | number)[] = []
  const enter = (value: unknown): void => {
    visit(value, path)
    if (typeof value !== 'object' || value === null) return
    for (const [part, each] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
      path.push(part)
      enter(each)
      path.pop()
    }
  }
  enter(document)
}
