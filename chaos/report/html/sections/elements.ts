// The small components of which the sections and the figures of a report are made.

import { type ComponentChildren, h, toChildArray } from 'preact'

interface TitledProps {
  readonly title: string
  readonly id?: string
  readonly children?: ComponentChildren
}

/** Puts a line break before each child, so that the file can be read and compared as text. */
export const onOwnLines = (children: ComponentChildren): ComponentChildren =>
  toChildArray(children).map(child => ['\n', child])

export const Section = ({ title, id, children }: TitledProps) =>
  h('section', { id }, h('h2', null, title), onOwnLines(children))

/** Keeps a chart together with its title and its key when the report is printed. */
export const ChartFigure = ({ title, children }: Omit<TitledProps, 'id'>) =>
  h('figure', null, h('h2', null, title), onOwnLines(children))

export const Note = ({ children }: { children?: ComponentChildren }) => h('p', { class: 'note' }, children)

export const TextList = ({ texts, class: className }: { texts: readonly string[]; class?: string }) =>
  h(
    'ul',
    { class: className },
    texts.map(text => h('li', null, text)),
  )

interface FoldedProps {
  readonly summary: ComponentChildren
  readonly class?: string
  readonly isOpen?: boolean
  readonly children?: ComponentChildren
}

/** Shows only the summary until the reader clicks it. */
export const Folded = ({ summary, class: className, isOpen, children }: FoldedProps) =>
  h('details', { class: className, open: isOpen }, h('summary', null, summary), children)

interface ReportTableProps {
  /** The first row is the head of the table. */
  readonly rows: readonly (readonly ComponentChildren[])[]
  readonly class?: string
  /** If this is true, the first cell of each row is the heading of that row. */
  readonly hasRowHeadings?: boolean
}

export function ReportTable({ rows: [head = [], ...rows], class: className, hasRowHeadings }: ReportTableProps) {
  const headCell = (cell: ComponentChildren) => h('th', { scope: 'col' }, cell)
  const bodyCell = (cell: ComponentChildren, column: number) =>
    hasRowHeadings && column === 0 ? h('th', { scope: 'row' }, cell) : h('td', null, cell)
  const body = rows.map(cells => h('tr', null, cells.map(bodyCell)))
  return h('table', { class: className }, h('thead', null, h('tr', null, head.map(headCell))), h('tbody', null, body))
}
