// Decides which files of a client may define its chain, and which of their settings. Data that were made under other
// such settings must not be resumed. Trellis cannot know the format of every client, so it errs on the side of the chain:
// it lets only those changes pass that it knows to be harmless. Pure.

import { SCRIPT_NAME } from '../api/testnet/scripts.ts'
import { isSettingsFile } from '../api/testnet/settings-files.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { clientSpecs, nodeConfigurationFiles } from '../clients/families/specs.ts'
import { isLargeInteger, parseExactJson } from '../foundation/json/exact-json.ts'

/** A setting is the path of its keys, in lowercase and without separators, and its text. */
type FileSetting = readonly [keys: readonly string[], text: string]

export const GENESIS_NAME = /genesis/i
/** Credentials for connections are often made anew for each start. */
const CREDENTIAL_NAME = /jwt|password|\.(crt|pem)$/i

const LOGGING_KEY = /log(level|format|file|filter)|^(logging|logger|verbos)/
/** These keys set how a node serves and stores its chain. */
const NODE_KEY =
  /^(log|api|http|ws)$|^(debug|rpc|jsonrpc|grpc|cors|p2p|mempool|txpool|metrics|prometheus|telemetry|instrumentation|pruning|moniker)|cache/
/** With one of these keys, a setting may belong to the chain after all, as in `p2p.network_id` or `gas.log`. */
const CHAIN_KEY = /chain|genesis|networkid|magic|gas|cost|fee/

/**
 * Returns whether a file of a client may define the chain. `named` are the client's own `settingsFiles`. If it has
 * some, its other files do not count.
 */
export function mayDefineChain({ chain }: Testnet['spec'], named: readonly string[] = [], path: string): boolean {
  if (GENESIS_NAME.test(path)) return true
  // The clients that Trellis knows take their chain from their genesis, or have it built in.
  const ofPresets = Object.values(clientSpecs).flatMap(each =>
    each.protocol === chain.protocol ? each.settingsFiles : [],
  )
  if (isSettingsFile([...ofPresets, ...nodeConfigurationFiles], path)) return false
  if (named.length > 0) return isSettingsFile(named, path)
  return !SCRIPT_NAME.test(path) && !CREDENTIAL_NAME.test(path)
}

/** Returns the settings of a file that may define the chain. `content` is its text, or its fields. */
export function chainSettingsIn(content: string | object): string[] {
  const settings = typeof content === 'string' ? settingsInText(content) : settingsInValue(content, [])
  return settings.flatMap(([keys, text]) => (concernsOnlyNode(keys) ? [] : `${keys.join('.')} ${text}`))
}

function concernsOnlyNode(keys: readonly string[]): boolean {
  const has = (pattern: RegExp): boolean => keys.some(key => pattern.test(key))
  return has(LOGGING_KEY) || (has(NODE_KEY) && !has(CHAIN_KEY))
}

const keysIn = (name: string): string[] =>
  name
    .toLowerCase()
    .replace(/[-_"' ]/g, '')
    .split('.')

function settingsInValue(value: unknown, keys: readonly string[]): FileSetting[] {
  const isLeaf = typeof value !== 'object' || value === null || Array.isArray(value) || isLargeInteger(value)
  if (isLeaf || (keys.length > 0 && Object.keys(value).length === 0)) return [[keys, JSON.stringify(value)]]
  return Object.entries(value)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([name, inner]) => settingsInValue(inner, [...keys, ...keysIn(name)]))
}

function settingsInText(text: string): FileSetting[] {
  try {
    return settingsInValue(parseExactJson(text), [])
  } catch {
    return settingsInLines(text)
  }
}

/**
 * Reads each line as a setting below its `[section]` and the less indented lines before it. That fits TOML, YAML and
 * INI, also with placeholders that their parsers would refuse. In any other format, each line counts as it is.
 */
export function settingsInLines(text: string): FileSetting[] {
  const settings: FileSetting[] = []
  let section: readonly string[] = []
  let parents: { readonly indent: number; readonly keys: readonly string[] }[] = []
  for (const line of text.split('\n')) {
    const content = line.trim()
    if (content === '' || /^(#|\/\/)/.test(content)) continue
    const indent = line.search(/\S/)
    const header = /^\[+([a-z"][^[\],]*)\]+$/i.exec(content)?.[1]
    if (header) section = keysIn(header)
    parents = header ? [] : parents.filter(parent => parent.indent < indent)
    const name = /^(["']?[\w.-]+["']?)\s*[:=]/.exec(content)?.[1]
    const keys = [...(parents.at(-1)?.keys ?? section), ...(name ? keysIn(name) : [])]
    if (!header) parents.push({ indent, keys })
    settings.push([keys, content])
  }
  return settings
}
