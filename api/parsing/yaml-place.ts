// Finds where a field stands in the text of a YAML document.
import { type Document, isMap, isScalar, isSeq, type Node, type Pair, type YAMLMap } from 'yaml'
import type { Path } from './errors.ts'
import { isMergeKey, keyText, type YamlData } from './yaml-data.ts'

/** Returns the offset of the value at `path`, or with `atKey` of the field's name. */
export type OffsetFinder = (path: Path, atKey?: boolean) => number

/** Returns the finder for a document. For a missing field, it gives the offset of the nearest parent. */
export function offsetsIn(document: Document, resolve: YamlData['resolve']): OffsetFinder {
  const indexes = new Map<YAMLMap, Map<string, Pair>>()
  /** Returns the pairs of a mapping by their names, with those that it merges. */
  const pairsOf = (map: YAMLMap): Map<string, Pair> => {
    const known = indexes.get(map)
    if (known) return known
    const pairs = new Map<string, Pair>()
    for (const pair of map.items) {
      if (!isMergeKey(pair.key)) {
        pairs.set(keyText(resolve(pair.key)), pair)
        continue
      }
      const merged = resolve(pair.value)
      for (const source of (isSeq(merged) ? merged.items.map(resolve) : [merged]).filter(isMap))
        for (const [name, each] of pairsOf(source)) if (!pairs.has(name)) pairs.set(name, each)
    }
    indexes.set(map, pairs)
    return pairs
  }
  return (path, atKey = false) => {
    let node = resolve(document.contents)
    let offset = startOf(node) ?? document.range?.[0] ?? 0
    for (const [index, part] of path.entries()) {
      let found: unknown
      if (isMap(node)) {
        const pair = pairsOf(node).get(String(part))
        found = pair?.value
        // An empty value has no text: use the place of its key.
        const isAtKey = (atKey && index === path.length - 1) || !found || isEmpty(found)
        offset = startOf(isAtKey ? pair?.key : found) ?? offset
      } else if (isSeq(node)) {
        found = node.items[Number(part)]
        offset = startOf(found) ?? offset
      }
      if (!found) break
      node = resolve(found)
    }
    return offset
  }
}

const startOf = (node: unknown): number | undefined => (node as Node | null | undefined)?.range?.[0]

const isEmpty = (node: unknown): boolean => isScalar(node) && node.value === null && node.source === ''
