// Tells the escape codes of Trellis from those in foreign text, after both have become one string. Ours carry a random
// mark in the form of further parameters, so they take no columns, and a client cannot imitate them.
import { printable } from './printable.ts'

const CSI = '\u001b['
const MARK = Array.from({ length: 4 }, () => `${Math.floor(Math.random() * 10_000)};`).join('')
const OWN_CODE = new RegExp(`${RegExp.escape(CSI + MARK)}([\\d;]*[A-Za-z])`)

/** Returns a code that `forTerminal` lets through. `code` has its parameters and its letter, such as `34m`. */
export const ownCode = (code: string): string => CSI + MARK + code

/** Returns the text as a terminal may get it: printable, apart from our own codes, which lose their mark. */
export const forTerminal = (text: string): string =>
  text
    .split(OWN_CODE)
    .map((part, index) => (index % 2 === 0 ? printable(part) : CSI + part))
    .join('')
