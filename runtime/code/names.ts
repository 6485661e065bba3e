// Finds a function of a client by the name that a user has written in a failpoint. The user may write any suffix of the
// full name, and may leave out the types and parameters that the language adds. Pure.

import { distance } from 'fastest-levenshtein'
import { required } from '../../foundation/required.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { CodeFunction, ProgramCode } from './code.ts'

const SUGGESTIONS = 3
/** A generic function of Rust or C++ has a copy for each type. A failpoint waits in at most this many copies. */
const MAX_COPIES = 256

/**
 * Matches a type before `::` inside the types of a Rust function, such as `<Db>` in
 * `retry::<<Db>::flush::{closure#0}>`.
 */
const INNER_QUALIFIED_TYPE = /(?<=[<\s(&[])<([^<>]+?)(?: as [^<>]+)?>(?=::)/g

/** Removes the types in angle brackets, from the inside out. The arrow in a function type is not a closing bracket. */
function withoutTypes(name: string): string {
  const shorter = name
    .replace(/(?<=\w)(?<!operator)(::)?<(?:->|[^<>])*(?<!-)>/g, '')
    .replace(INNER_QUALIFIED_TYPE, '$1')
  return shorter === name ? name : withoutTypes(shorter)
}

/**
 * Returns the name that all copies and overloads of a function share: `store.DB.Commit` for Go's `store.(*DB).Commit`,
 * and `store::Db::commit` for Rust's `<store::Db<T> as Store>::commit` and for `store::Db<int>::commit(bool) const`
 * of C++.
 */
export function plainName(name: string): string {
  const asInGo = name
    .replace(/ \[clone .*$/, '')
    .replace(/(?<=\w)\[.+\]/, '')
    .replace(/\.\(\*?(\w+)\)\./g, '.$1.')
  return withoutTypes(asInGo)
    .replace(/^<[&*]?(?:mut |const |dyn )*([^ <>]+)(?: as [^<>]+)?>/, '$1')
    .replaceAll('(anonymous namespace)::', '')
    .replace(/(?<!operator)\(.*\)( const)?( &&?)?$/, '')
    .replace(/(\.(part|isra|constprop|llvm|lto_priv)\.\d+)+$/, '')
}

/** Whether the plain name is the given one, or ends with it after a slash, a dot or two colons. */
const endsWithName = (plain: string, given: string): boolean =>
  plain.endsWith(given) && /^$|[/.:]/.test(plain.charAt(plain.length - given.length - 1))

/** Returns the last part of a plain name, which every form of that name contains. */
const lastPart = (plain: string): string => required(plain.split(/[/.:]/).at(-1), 'the last part of', plain)

/** Returns the functions that have this name, by their plain names. A whole name wins over the ends of longer ones. */
function candidatesFor(functions: readonly CodeFunction[], name: string): Map<string, CodeFunction[]> {
  const given = plainName(name)
  const last = lastPart(given)
  const matching = functions.filter(each => each.name.includes(last) && endsWithName(plainName(each.name), given))
  const byName = Map.groupBy(matching, each => plainName(each.name))
  const whole = byName.get(given)
  return whole ? new Map([[given, whole]]) : byName
}

/** Returns the addresses of all copies of the function; none if the name is unknown or ambiguous. */
export function functionAddresses({ functions }: Pick<ProgramCode, 'functions'>, name: string): number[] {
  const [only = [], other] = candidatesFor(functions, name).values()
  return other ? [] : only.slice(0, MAX_COPIES).map(({ address }) => address)
}

const quoted = (names: readonly string[]): string =>
  listed(
    names.map(name => `\`${name}\``),
    SUGGESTIONS,
  )

/**
 * Says why `functionAddresses` finds nothing, and suggests other names. The text continues a sentence that begins with
 * the program.
 */
export function whyNoFunction(code: Pick<ProgramCode, 'unit' | 'functions' | 'inlined'>, name: string): string {
  const several = [...candidatesFor(code.functions, name).keys()]
  if (several.length > 1) return `has several functions \`${name}\`; write more of the name: ${quoted(several)}`
  const inlined = code.inlined.map(name => ({ name, address: 0 }))
  const [whole] = candidatesFor(inlined, name).keys()
  const near = nearestFunctions(code.functions, whole ?? plainName(name)).map(each => `\`${each}\``)
  const others = near.join(', ')
  if (whole !== undefined)
    return `has \`${name}\` only inlined in its callers; name one of those, or a function such as ${others}`
  const mayBeInlined = code.unit === 'function' ? ', which is misspelt or was inlined' : ''
  return `has no function \`${name}\`${mayBeInlined}; the nearest names are ${others}`
}

/**
 * Returns the most similar names. Of each name, it compares only as many last parts as the given name has. The last
 * part counts most, because users often get the type wrong, as for the method of a trait in Rust.
 */
function nearestFunctions(functions: readonly CodeFunction[], given: string): string[] {
  const partsOf = (plain: string): string[] => plain.toLowerCase().split(/[/.:]+/)
  const wanted = partsOf(given)
  const text = wanted.join('.')
  return [...new Set(functions.map(({ name }) => plainName(name)))]
    .map(name => {
      const parts = partsOf(name).slice(-wanted.length)
      return { name, differsInLast: parts.at(-1) !== wanted.at(-1), apart: distance(text, parts.join('.')) }
    })
    .sort((a, b) => Number(a.differsInLast) - Number(b.differsInLast) || a.apart - b.apart)
    .slice(0, SUGGESTIONS)
    .map(({ name }) => name)
}
