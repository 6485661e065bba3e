// Elements as text. All text from a record is escaped here, because nodes write it.

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }

// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const unholdable = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/g

/** Removes control characters that HTML cannot contain. */
export const escaped = (text: string): string =>
  text.replace(unholdable, '').replace(/[&<>"]/g, character => entities[character]!)

export type Attributes = Readonly<Record<string, string | number | undefined>>

/** An element without an end tag, such as `input`. */
export function voidElement(name: string, attributes: Attributes): string {
  const list = Object.entries(attributes).flatMap(([key, value]) =>
    value === undefined ? [] : [` ${key}="${typeof value === 'number' ? rounded(value) : escaped(value)}"`],
  )
  return `<${name}${list.join('')}>`
}

/** `children` are elements, or text that is escaped already. */
export const element = (name: string, attributes: Attributes = {}, ...children: readonly string[]): string =>
  `${voidElement(name, attributes)}${children.join('')}</${name}>`

/** Text inside an element, escaped. */
export const textElement = (name: string, attributes: Attributes, text: string): string =>
  element(name, attributes, escaped(text))

/** Rounds to a tenth of a pixel, which keeps the file small. */
export const rounded = (value: number): string => String(Math.round(value * 10) / 10)

type Rows = readonly (readonly string[])[]

/** Returns a table whose cells are elements, or text that is escaped already. The first row is its head. */
export const tableOfMarkup = ([head = [], ...rows]: Rows, className?: string): string =>
  element(
    'table',
    { class: className },
    element('thead', {}, element('tr', {}, ...head.map(cell => element('th', { scope: 'col' }, cell)))),
    element('tbody', {}, ...rows.map(cells => element('tr', {}, ...cells.map(cell => element('td', {}, cell))))),
  )

/** Returns a table of texts. The first row is its head. */
export const tableOf = (rows: Rows): string => tableOfMarkup(rows.map(cells => cells.map(escaped)))
