// Helpers for reading JSON of unknown form, such as the output of `nft`, `tc` and `ip`.
export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
/** Returns the value if it is an array, and otherwise an empty one. */
export const list = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])
