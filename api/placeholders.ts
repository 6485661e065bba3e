// The names in braces that a client's commands, environment and files may contain. docs/any-program.md explains them.

/** The forms in which programs write the identity of a node. */
export const identityPlaceholders = ['id', 'id.libp2p', 'id.secp256k1', 'id.enode', 'id.libp2p.secp256k1'] as const

/** The placeholders of a node, besides `port.NAME` and `peers.GROUP`. */
export const nodePlaceholders = [
  'name',
  'index',
  'home',
  'host',
  'chain',
  'genesis',
  'key',
  'key.secp256k1',
  'validator.key',
  'validator.key.secp256k1',
  'validator.index',
  'validator.name',
  ...identityPlaceholders,
  'peers',
] as const
/** The placeholders of one peer, besides `port.NAME`. */
export const peerPlaceholders = ['name', ...identityPlaceholders, 'host', 'port'] as const
/** The placeholders of `exec.setup`, which belongs to no node. */
export const setupPlaceholders = ['home', 'chain', 'genesis', 'nodes'] as const

/** `${name}` belongs to the shell. */
const PLACEHOLDER = /(?<!\$)\{([a-z]+(?:\.[a-z0-9-]+)*)\}/g

/** Returns the names of the placeholders in the texts. */
export const placeholdersIn = (texts: readonly string[]): string[] =>
  texts.flatMap(text => [...text.matchAll(PLACEHOLDER)].map(([, name = '']) => name))

/** Returns the value of a placeholder; undefined for a name that is none. */
export type PlaceholderValues = (name: string) => string | undefined

/** Replaces the placeholders in a text, or in all texts of a document. Those without a value stay as they are. */
export function fill<T>(document: T, values: PlaceholderValues | Readonly<Record<string, string>>): T {
  const valueOfName = (name: string): string | undefined =>
    typeof values === 'function' ? values(name) : Object.hasOwn(values, name) ? values[name] : undefined
  if (typeof document === 'string')
    return document.replace(PLACEHOLDER, (whole, name: string) => valueOfName(name) ?? whole) as T
  if (Array.isArray(document)) return document.map(each => fill(each, values)) as T
  if (typeof document !== 'object' || document === null) return document
  return Object.fromEntries(Object.entries(document).map(([field, each]) => [field, fill(each, values)])) as T
}
