// The script of the HTML report. It filters the timeline, and draws only the rows around the place that the reader
// looks at. `npm run generate` bundles it into chaos/report/html/timeline/script.ts.

import { LEFT, RIGHT, scale, WIDTH } from '../../chaos/report/charts/scale.ts'
import { groupOfKind, layOutRow, type TimelineData, type TimelineRow } from '../../chaos/report/html/timeline/rows.ts'
import { required } from '../../foundation/required.ts'
import { withoutControls } from '../../foundation/text/printable.ts'

/**
 * This many rows are drawn on each side of the centre. They are drawn again when the reader has scrolled through half
 * of them.
 */
const AROUND = 200
/** The reader is assumed to look at this share of the list's height, from its top. */
const EYE = 0.4

const byId = (id: string): HTMLElement => required(document.getElementById(id), 'element', id)
/** Holds the rows around the one at which the timeline opens. They are unpacked first, so that the page shows early. */
const near = await unpack('near-rows')
const { from, to, zero, opening } = near
const list = byId('entries')
const chart = byId('heads')
const nodeFilter = document.querySelector('[name=node]') as HTMLSelectElement
const filters = byId('filters') as HTMLFormElement

/** Until all rows are read, this has only the rows near the opening, with holes before them. */
let rows: readonly TimelineRow[] = new Array(near.first).concat(near.rows)
let isComplete = false
/** These are the indexes of the rows that pass the filters. A "position" is an index into this list. */
let shown: number[] = []
/** The drawn rows lie around this position. */
let centre = 0
/** This is the index of the marked row. */
let chosen = opening

const rowAt = (index: number): TimelineRow => required(rows[index], 'row', index)
const firstDrawn = (): number => Math.max(0, centre - AROUND)
const drawnRows = (): HTMLElement[] => [...list.children] as HTMLElement[]

/** Reads the data of an element, which is JSON, compressed with gzip and encoded in base64. */
function unpack(id: string): Promise<TimelineData> {
  const text = atob(byId(id).textContent)
  const bytes = new Uint8Array(text.length).map((_, index) => text.charCodeAt(index))
  const packed = required(new Response(bytes).body, 'the body of', id)
  return new Response(packed.pipeThrough(new DecompressionStream('gzip'))).json()
}

/**
 * Returns the test that a row must pass. Only their checkboxes hide faults and findings, so that the reader does not
 * lose them.
 */
function readFilters(): (row: TimelineRow) => boolean {
  const form = new FormData(filters)
  const groups = new Set(form.getAll('group'))
  const wantedNode = form.get('node')
  const lines = form.get('lines')
  const words = String(form.get('text')).toLowerCase()
  return ([, node, kind, level, isNew, text]) => {
    if (!groups.has(groupOfKind(kind))) return false
    if (kind === 'fault' || kind === 'finding') return true
    if (wantedNode && node !== wantedNode) return false
    if (lines === 'new' && isNew !== 1) return false
    if (lines === 'problems' && level === 'info') return false
    return !words || text.toLowerCase().includes(words)
  }
}

function applyFilters(): void {
  const passes = readFilters()
  shown = rows.map((row, index) => (passes(row) ? index : -1)).filter(index => index >= 0)
  byId('matches').textContent = isComplete ? `${shown.length} of ${rows.length} entries.` : 'Reading the other entries…'
  moveTo(index => index >= chosen)
}

/** Scrolls to the first shown row for which `isReached` is true, or else to the last shown row. */
function moveTo(isReached: (index: number) => boolean): void {
  const position = shown.findIndex(isReached)
  draw(position < 0 ? shown.length - 1 : position, list.clientHeight * EYE)
}

/** Creates the elements of a row. Its texts come from the nodes, so they only ever become text nodes. */
function createRow(row: TimelineRow): HTMLElement {
  const { className, cells } = layOutRow(row, zero)
  const spans = cells.map(({ text, className = '', mark }) => {
    const span = Object.assign(document.createElement('span'), { className })
    if (mark) span.append(Object.assign(document.createElement('mark'), { textContent: mark }), ' ')
    span.append(withoutControls(text))
    return span
  })
  const element = Object.assign(document.createElement('div'), { className })
  element.append(...spans)
  return element
}

/**
 * Draws the rows around the position, and scrolls so that its own row begins `top` pixels below the top of the list.
 */
function draw(position: number, top: number): void {
  centre = position
  const indexes = shown.slice(firstDrawn(), centre + AROUND)
  list.replaceChildren(...indexes.map(index => createRow(rowAt(index))))
  choose(chosen)
  const row = drawnRows()[centre - firstDrawn()]
  if (row) list.scrollTop = row.offsetTop - top
}

/** Marks the row in the list, which also unfolds it, and its time in the chart. */
function choose(index: number | undefined): void {
  if (index === undefined || !rows[index]) return
  chosen = index
  for (const [place, row] of drawnRows().entries())
    row.classList.toggle('chosen', shown[firstDrawn() + place] === index)
  const at = Math.min(to, Math.max(from, rows[index][0]))
  byId('cursor').setAttribute('transform', `translate(${scale(from, to, LEFT, WIDTH - RIGHT)(at)})`)
}

list.addEventListener('scroll', () => {
  const drawn = drawnRows()
  const place = drawn.findLastIndex(row => row.offsetTop <= list.scrollTop + list.clientHeight * EYE)
  const position = firstDrawn() + place
  const row = drawn[place]
  if (row && Math.abs(position - centre) > AROUND / 2) draw(position, row.offsetTop - list.scrollTop)
})

list.addEventListener('click', ({ target }) => {
  const place = drawnRows().findIndex(row => row.contains(target as Node))
  if (place >= 0) choose(shown[firstDrawn() + place])
})

chart.addEventListener('click', ({ clientX }) => {
  const { left, width } = required(chart.firstElementChild, 'the chart of heads').getBoundingClientRect()
  const at = scale(LEFT, WIDTH - RIGHT, from, to)(((clientX - left) / width) * WIDTH)
  moveTo(index => rowAt(index)[0] >= at)
  choose(shown[centre])
  list.scrollIntoView({ block: 'nearest' })
})

for (const link of document.querySelectorAll<HTMLElement>('a[data-row]'))
  link.addEventListener('click', event => {
    event.preventDefault()
    chosen = Number(link.dataset.row)
    if (!shown.includes(chosen)) {
      filters.reset()
      nodeFilter.value = ''
    }
    applyFilters()
    list.scrollIntoView({ block: 'nearest' })
  })

/** Scrolls a chart that is higher than its frame to the row of the chosen node. */
function showRowOfNode(): void {
  const name = nodeFilter.value.replace(/.*\//, '')
  const label = [...chart.querySelectorAll('.label')].findLast(({ firstChild }) => firstChild?.textContent === name)
  if (label)
    chart.scrollTop += label.getBoundingClientRect().top - chart.getBoundingClientRect().top - chart.clientHeight / 2
}

nodeFilter.addEventListener('input', showRowOfNode)
filters.addEventListener('input', applyFilters)
filters.addEventListener('submit', event => event.preventDefault())
// Not all browsers let the keyboard reach a list that scrolls.
list.tabIndex = 0
byId('timeline').classList.add('scripted')
showRowOfNode()
applyFilters()
// The browser paints these rows before the others keep it busy. test/bench/report-page.ts reads the mark.
await new Promise(done => requestAnimationFrame(() => setTimeout(done)))
performance.mark('opened')

if (document.readyState === 'loading') await new Promise(done => document.addEventListener('DOMContentLoaded', done))
rows = (await unpack('all-rows')).rows
isComplete = true
applyFilters()
