// The names in braces that a client's commands, environment and files may contain. docs/guides/own-client.md explains
// them.
import { required } from '../../foundation/required.ts'

/** The forms in which programs write the identity of a node. */
export const identityPlaceholders = ['id', 'id.libp2p', 'id.secp256k1', 'id.enode', 'id.libp2p.secp256k1'] as const

/** The placeholders of a node, besides `port.NAME` and those of `listPlaceholders`. */
export const nodePlaceholders = [
  'name',
  'index',
  'home',
  'host',
  'chain',
  'genesis',
  'password',
  'key',
  'key.secp256k1',
  'validator.key',
  'validator.key.secp256k1',
  'validator.publicKey',
  'validator.index',
  'validator.name',
  ...identityPlaceholders,
] as const
/**
 * Each of these placeholders stands for all nodes, or with `.GROUP` for the nodes of one group. A plural joins the
 * nodes into one text. A singular repeats its item of a list for each node.
 */
export const listPlaceholders = ['peers', 'members', 'peer', 'member'] as const
/** The placeholders of one peer or member, besides `port.NAME`. */
export const peerPlaceholders = ['name', ...identityPlaceholders, 'host', 'port', 'index', 'validator.index'] as const
/** The placeholders of `exec.setup`, which belongs to no node. */
export const setupPlaceholders = ['home', 'chain', 'genesis', 'nodes'] as const

/**
 * This pattern matches more than the known names, so that a misspelt name is found. It matches no object of JSON or
 * JSONata, and no list of a shell.
 */
const NAME = String.raw`[A-Za-z]\w*(?:[.-]\w+)*`
/** `{{name}}` is the text `{name}`. `${name}` belongs to the shell, and `%{name}` to curl. */
const PLACEHOLDER = new RegExp(String.raw`\{\{(${NAME})\}\}|(?<![$%])\{(${NAME})\}`, 'g')

/** Returns the names of the placeholders in a text, or in all texts of a document. */
export function placeholdersIn(document: unknown): string[] {
  if (typeof document === 'string') return [...document.matchAll(PLACEHOLDER)].flatMap(([, , name]) => name ?? [])
  return typeof document === 'object' && document !== null ? Object.values(document).flatMap(placeholdersIn) : []
}

/** Returns whether an item of a list with this placeholder repeats for each peer or member. */
export const isRepeating = (name: string): boolean => /^(peer|member)(\.|$)/.test(name)

/** Returns whether the texts of a document name the members of the testnet. */
export const namesMembers = (document: unknown): boolean =>
  placeholdersIn(document).some(name => /^members?(\.|$)/.test(name))

/**
 * Returns the value of a placeholder, which is a list if the placeholder repeats. Returns undefined for an unknown
 * name.
 */
export type PlaceholderValues = (name: string) => string | readonly string[] | undefined

/**
 * Replaces the placeholders in a text, or in all texts of a document. Those without a value stay as they are. An item
 * of a list that has a repeating placeholder is repeated for each value. Such an item is also split at its spaces, so
 * `--peer {peer}` gives two items for each peer.
 * @param later the placeholders that a second call replaces, for which `{name}` and `{{name}}` have to stay
 */
export function fill<T>(
  document: T,
  values: PlaceholderValues | Readonly<Record<string, string>>,
  later: readonly string[] = [],
): T {
  const valueOfName: PlaceholderValues = name => {
    if (typeof values === 'function') return values(name)
    return Object.hasOwn(values, name) ? values[name] : undefined
  }
  const inText = (text: string, repeated?: string): string =>
    text.replace(PLACEHOLDER, (whole, escaped: string | undefined, name: string) => {
      if (later.includes(escaped ?? name)) return whole
      if (escaped !== undefined) return `{${escaped}}`
      const value = isRepeating(name) ? repeated : valueOfName(name)
      return typeof value === 'string' ? value : whole
    })
  const inItem = (item: unknown): unknown[] => {
    const name = typeof item === 'string' ? placeholdersIn(item).find(isRepeating) : undefined
    const list = name === undefined ? undefined : valueOfName(name)
    if (typeof list !== 'object') return [inAny(item)]
    return list.flatMap(value => (item as string).split(' ').map(word => inText(word, value)))
  }
  const inAny = (part: unknown): unknown => {
    if (typeof part === 'string') return inText(part)
    if (Array.isArray(part)) return part.flatMap(inItem)
    if (typeof part !== 'object' || part === null) return part
    return Object.fromEntries(Object.entries(part).map(([field, each]) => [field, inAny(each)]))
  }
  return inAny(document) as T
}

/** Returns the text that `fill` turns into this one, whatever braces it has. */
export const escapePlaceholders = (text: string): string => text.replace(new RegExp(`\\{${NAME}\\}`, 'g'), '{$&}')

/** Replaces only these placeholders, and leaves all others and every `{{name}}` for `fill`. */
export const fillFirst = <T>(document: T, values: Readonly<Record<string, string>>): T =>
  JSON.parse(JSON.stringify(document), (_, part) =>
    typeof part === 'string'
      ? part.replace(PLACEHOLDER, (whole, _escaped, name) =>
          Object.hasOwn(values, name) ? required(values[name], 'placeholder', name) : whole,
        )
      : part,
  )
