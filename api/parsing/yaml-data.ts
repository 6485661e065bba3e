// Turns the syntax tree of a YAML document into data: it expands aliases, merges `<<` and reads numbers. Pure.
import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  type YAMLSeq,
} from 'yaml'
import { formatPath, InputError, MAX_SCHEMA_DEPTH, type Problem } from './errors.ts'
import { countRepeatedValues, MAX_REPEATED_VALUES, TOO_MANY_REPEATS } from './yaml-aliases.ts'
import { readNumber } from './yaml-numbers.ts'
import { MAX_DEPTH, MAX_KEYS, TOO_DEEP, TOO_MANY_KEYS, type YamlFile } from './yaml-syntax.ts'

/** A document's further mistakes are not collected. */
const MAX_MISTAKES = 100

export interface YamlData {
  readonly data: unknown
  /** The mistakes in keys and values. They matter only if the document is for Trellis. */
  readonly problems: readonly Problem[]
  /** Returns the node that an alias stands for, and any other node as it is. */
  resolve(node: unknown): unknown
}

/** Returns the name of a field as it is typed, so that a key such as an address keeps its digits. */
export function keyText(key: unknown): string {
  if (!isScalar(key)) return ''
  return typeof key.value === 'string' || typeof key.value === 'boolean' ? String(key.value) : (key.source ?? '')
}

export const isMergeKey = (key: unknown): boolean => isScalar(key) && key.source === '<<' && key.type === 'PLAIN'

/** Reads the documents of one file, which share the limits on aliases. */
export class DataReader {
  readonly #problemAt: YamlFile['problemAt']
  readonly #anchors = new Map<string, Node>()
  readonly #targets = new Map<Alias, Node>()
  /** The collections with an anchor that are being read. An alias of one of them would contain itself. */
  readonly #open = new Set<Node>()
  readonly #path: (string | number)[] = []
  #problems: Problem[] = []
  /** The outermost alias that is being expanded. */
  #alias: Alias | undefined
  /** The value of the `<<` that is being read. If it is a list, the indexes of its items are no part of a path. */
  #mergedList: unknown
  #depth = 0
  #repeatedValues: number

  /** @throws InputError if the aliases repeat too much */
  constructor(yaml: YamlFile) {
    this.#problemAt = yaml.problemAt
    this.#repeatedValues = countRepeatedValues(yaml)
  }

  /** @throws InputError past a limit, or for an alias that cannot be expanded */
  read(document: Document): YamlData {
    this.#anchors.clear()
    this.#problems = []
    const data = this.#value(document.contents)
    return { data, problems: this.#problems, resolve: node => (isAlias(node) ? this.#targets.get(node) : node) }
  }

  #value(node: unknown): unknown {
    if (isAlias(node)) return this.#expand(node)
    // `[a: 1]` of YAML 1.1's `!!pairs` has pairs without a mapping.
    if (isPair(node)) return this.#fields([node])
    if (!isScalar(node) && !isMap(node) && !isSeq(node)) return null
    this.#visit(node)
    if (isScalar(node)) {
      if (typeof node.value !== 'number') return node.value
      const reading = readNumber(node.source ?? String(node.value), node.value, this.#path)
      if ('value' in reading) return reading.value
      this.#note(node, reading.message, reading.fix)
      return node.value
    }
    if (++this.#depth > MAX_DEPTH) throw this.#refusal(this.#alias ?? node, TOO_DEEP)
    if (node.anchor) this.#open.add(node)
    const data = isMap(node) ? this.#fields(node.items) : this.#items(node)
    if (node.anchor) this.#open.delete(node)
    this.#depth--
    return data
  }

  #items(list: YAMLSeq): unknown[] {
    const isMerged = list === this.#mergedList
    return list.items.map((item, index) => (isMerged ? this.#value(item) : this.#valueAt(index, item)))
  }

  #valueAt(part: string | number, node: unknown): unknown {
    this.#path.push(part)
    const value = this.#value(node)
    this.#path.pop()
    return value
  }

  /** Notes the anchor of a node that is read for the first time. */
  #visit(node: Node): void {
    if (node.anchor && !this.#alias) this.#anchors.set(node.anchor, node)
  }

  #targetOf(alias: Alias): Node {
    const target = this.#targets.get(alias) ?? this.#anchors.get(alias.source)
    const name = alias.source.slice(0, 64)
    if (!target)
      throw this.#refusal(alias, {
        message: `*${name} is an alias, and no anchor &${name} comes before it in this document`,
        fix: 'add the anchor, or put a text that begins with * in quotes',
      })
    if (this.#open.has(target))
      throw this.#refusal(alias, { message: `the alias *${name} contains itself`, fix: `move it out of &${name}` })
    this.#targets.set(alias, target)
    return target
  }

  #expand(alias: Alias): unknown {
    const target = this.#targetOf(alias)
    const outer = this.#alias
    this.#alias ??= alias
    const value = this.#value(target)
    this.#alias = outer
    return value
  }

  /** A mapping's own fields win over merged ones, and of those the earlier ones win. */
  #fields(pairs: readonly Pair[]): object {
    const fields = new Map<string, unknown>()
    const own = new Set<string>()
    for (const { key, value } of pairs) {
      if (isMergeKey(key)) {
        const merged = this.#merged(key, value).flatMap(source => Object.entries(source))
        this.#repeatedValues += merged.length
        if (this.#repeatedValues > MAX_REPEATED_VALUES) throw this.#refusal(this.#alias ?? key, TOO_MANY_REPEATS)
        for (const [name, each] of merged) if (!fields.has(name)) fields.set(name, each)
      } else {
        const name = this.#name(key)
        if (own.has(name))
          this.#note(key, `is not valid YAML: it has \`${name.slice(0, 64)}\` twice`, 'keep one of the two')
        own.add(name)
        fields.set(name, this.#valueAt(name, value))
      }
      if (fields.size > MAX_KEYS) throw this.#refusal(key, TOO_MANY_KEYS)
    }
    return Object.fromEntries(fields)
  }

  #name(key: unknown): string {
    const node = isAlias(key) ? this.#targetOf(key) : key
    if (isScalar(node)) {
      if (node === key) this.#visit(node)
    } else if (node)
      this.#note(
        key,
        'has a mapping or a list as a key',
        'put a text that begins with a brace in quotes, and render a template first',
      )
    return keyText(node)
  }

  /** Returns the mappings that `<<` names. They are read at the path of the mapping that gets their fields. */
  #merged(key: unknown, value: unknown): object[] {
    const outer = this.#mergedList
    this.#mergedList = isAlias(value) ? this.#targetOf(value) : value
    const sources = [this.#value(value)].flat()
    this.#mergedList = outer
    const mappings = sources.filter(source => typeof source === 'object' && source !== null && !Array.isArray(source))
    if (mappings.length < sources.length)
      this.#note(key, '`<<` merges only mappings', 'write an alias of a mapping, or a list of such aliases')
    return mappings as object[]
  }

  #problem(node: unknown, message: string, fix: string): Problem {
    const offset = (node as Node | null)?.range?.[0] ?? 0
    return { ...this.#problemAt(offset, message, fix), path: formatPath(this.#path.slice(0, MAX_SCHEMA_DEPTH)) }
  }

  #note(node: unknown, message: string, fix: string): void {
    if (this.#problems.length < MAX_MISTAKES) this.#problems.push(this.#problem(node, message, fix))
  }

  #refusal(node: unknown, { message, fix }: Pick<Problem, 'message' | 'fix'>): InputError {
    return new InputError([this.#problem(node, message, fix)])
  }
}
