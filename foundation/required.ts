// The one checked accessor. It replaces non-null assertions where a type cannot say that a value is there.

/**
 * Returns the value, which the caller knows to be present: `required(nodes.get(name), 'node', name)`.
 * @param what Names the value in the error, such as `'the first block'`.
 * @param key The name or index under which it was looked up. It is turned into text only if the value is missing.
 * @throws An `Error` if the value is null or undefined. That is always a bug in Trellis, so never check input
 * with this.
 */
export function required<T>(value: T | null | undefined, what: string, key?: string | number | bigint): T {
  if (value !== undefined && value !== null) return value
  const name = key === undefined ? what : `${what} ${key}`
  throw new Error(`${name} is missing, which is a bug in Trellis`)
}
