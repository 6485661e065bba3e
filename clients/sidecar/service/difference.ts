// Compares the answer of a service with that of its node. The order of fields does not count. Neither does the order of
// *rows*, which are the items of an answer that is a list. The order of other lists does count, such as that of an
// event's topics. Pure.
import { createHash } from 'node:crypto'
import { MAX_DIFFERENCES, type ServiceReading } from '../../../api/testnet/service.ts'
import { isLargeInteger } from '../../../foundation/json/exact-json.ts'
import { plural } from '../../../foundation/text/format.ts'
import { truncated } from '../../../foundation/text/truncated.ts'

/** With these limits, two values and a path fit into one text of a reading. */
const MAX_SHOWN_CHARS = 140
const MAX_PATH_CHARS = 60

type Fields = Readonly<Record<string, unknown>>
const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !isLargeInteger(value)

/** Which lists have no order: the value itself, all lists of objects that its fields wrap, or none. */
type Unordered = 'itself' | 'wrapped' | 'none'

/**
 * Returns JSON that is the same for values that agree. A list of one item equals that item, and an empty list equals
 * null, because JSONata returns them that way. Fields that are null are left out.
 */
function canonical(value: unknown, unordered: Unordered = 'itself'): string {
  const inner = unordered === 'wrapped' ? 'wrapped' : 'none'
  if (Array.isArray(value)) {
    if (value.length < 2) return canonical(value[0], 'none')
    const items = value.map(item => canonical(item, 'none'))
    const hasRows = unordered === 'itself' || (unordered === 'wrapped' && value.every(isObject))
    return `[${(hasRows ? items.sort() : items).join(',')}]`
  }
  if (!isObject(value)) return JSON.stringify(value ?? null)
  const fields = Object.entries(value).map(([name, each]) => [name, canonical(each, inner)] as const)
  const texts = fields.flatMap(([name, text]) => (text === 'null' ? [] : `${JSON.stringify(name)}:${text}`))
  return `{${texts.sort().join(',')}}`
}

/** Returns whether a value has no content. Zero is empty too, because it is the count of nothing. */
const isEmpty = (value: unknown): boolean =>
  typeof value === 'object' && value !== null
    ? Object.values(value).every(isEmpty)
    : !value || /^(0|0x0*)$/.test(String(value))

const shown = (text: string): string => truncated(text === 'null' ? 'nothing' : text, MAX_SHOWN_CHARS)
const itemsOf = (value: unknown): string[] => [value ?? []].flat().map(item => canonical(item, 'none'))

/** Returns the items that the first list has more often than the second, in its order. */
function surplus(items: readonly string[], others: readonly string[]): string[] {
  const left = new Map<string, number>()
  for (const item of others) left.set(item, (left.get(item) ?? 0) + 1)
  return items.filter(item => {
    const count = (left.get(item) ?? 0) - 1
    left.set(item, count)
    return count < 0
  })
}

/** Describes the differences. What only the service has comes first, because its lag cannot explain that. */
function differences(service: unknown, node: unknown, path: string): string[] {
  const ofService = canonical(service, path ? 'none' : 'itself')
  const ofNode = canonical(node, path ? 'none' : 'itself')
  if (ofService === ofNode) return []
  const at = path && `in \`${truncated(path, MAX_PATH_CHARS)}\`, `
  if (Array.isArray(service) || Array.isArray(node)) {
    const serviceItems = itemsOf(service)
    const nodeItems = itemsOf(node)
    const extra = surplus(serviceItems, nodeItems).map(item => {
      const what = nodeItems.includes(item) ? `the service repeats` : 'only the service has'
      return `${at}${what} ${shown(item)}`
    })
    const missing = surplus(nodeItems, serviceItems).map(item => `${at}only the node has ${shown(item)}`)
    if (extra.length + missing.length === 0)
      return [`${at}the order differs: the service has ${shown(ofService)}, and the node ${shown(ofNode)}`]
    // The missing items get up to half of the places, so that many extra ones do not hide them.
    return [...extra.slice(0, MAX_DIFFERENCES - Math.min(missing.length, MAX_DIFFERENCES / 2)), ...missing]
  }
  if (!isObject(service) || !isObject(node))
    return [`${at}the service has ${shown(ofService)}, and the node ${shown(ofNode)}`]
  return Object.keys({ ...service, ...node }).flatMap(name =>
    differences(service[name], node[name], path ? `${path}.${name}` : name),
  )
}

/**
 * Returns whether two objects differ only in the order of their lists. An object may be the only row, in which that
 * order counts, or a wrapper of rows, whose order does not.
 */
const isOrderUnclear = (service: unknown, node: unknown): boolean =>
  isObject(service) &&
  isObject(node) &&
  canonical(service) !== canonical(node) &&
  canonical(service, 'wrapped') === canonical(node, 'wrapped')

const digestOf = (value: unknown): string => createHash('sha256').update(canonical(value)).digest('hex').slice(0, 16)

/** Returns a digest of each answer, and the first differences in words. */
export const compareAnswers = (
  service: unknown,
  node: unknown,
): Omit<NonNullable<ServiceReading['comparison']>, 'isPinned'> => ({
  service: digestOf(service),
  node: digestOf(node),
  isEmpty: isEmpty(node),
  summary: Array.isArray(node) ? plural(node.length, 'item') : shown(canonical(node)),
  differences: differences(service, node, '').slice(0, MAX_DIFFERENCES),
  ...(isOrderUnclear(service, node) && { isOrderUnclear: true }),
})
