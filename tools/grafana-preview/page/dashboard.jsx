// The page: `draw(input)` lays out a dashboard on Grafana's grid, and returns what each panel shows (DrawnPanel in preview.ts).
import 'uplot/dist/uPlot.min.css'
import { colorManipulator, formattedValueToString, ThemeContext } from '@grafana/data'
import { GlobalStyles, PanelChrome } from '@grafana/ui'
import { flushSync } from 'react-dom'
import { createRoot } from 'react-dom/client'
import { bandsOf, Heatmap, Timeline } from './bands.jsx'
import { framesOf, theme } from './frames.js'
import { Graph, LabelTable, Stat, statValues } from './panels.jsx'

const bodies = { timeseries: Graph, stat: Stat, table: LabelTable, 'state-timeline': Timeline, heatmap: Heatmap }
const COLUMNS = 24
const GRID_ROW_PX = 38
const GAP_PX = 8
/** Graphs are drawn some frames after React has rendered them, once their legends are measured. */
const MAX_FRAMES = 600

// The labels of the vertical axis exist only on the canvas. They are the texts that are aligned to the right.
const { fillText, clearRect } = CanvasRenderingContext2D.prototype
Object.assign(CanvasRenderingContext2D.prototype, {
  clearRect(...area) {
    this.canvas.ticks = []
    clearRect.apply(this, area)
  },
  fillText(text, ...place) {
    if (this.textAlign === 'right') this.canvas.ticks?.push(text)
    fillText.call(this, text, ...place)
  },
})

/** Returns the rows, each with the panels that are visible in it. */
function rowsOf(input) {
  const rows = []
  const withData = panel => {
    const frames = framesOf(panel, input.results[panel.id], input)
    const hasNumber = ({ type, values }) => type === 'number' && values.some(Number.isFinite)
    return { panel, frames, isEmpty: !frames.some(({ fields }) => fields.some(hasNumber)) }
  }
  for (const panel of input.dashboard.panels) {
    const isOpen = !panel.collapsed || input.opened.includes(panel.title)
    if (panel.type === 'row') rows.push({ ...panel, isOpen, shown: isOpen ? panel.panels.map(withData) : [] })
    else rows.at(-1).shown.push(withData(panel))
  }
  return rows
}

function Panel({ panel, frames, isEmpty, input, top }) {
  const { x, y, w, h } = panel.gridPos
  const column = (input.width - GAP_PX) / COLUMNS
  const Body = bodies[panel.type]
  return (
    <div id={`panel-${panel.id}`} style={{ position: 'absolute', left: x * column, top: (y - top) * GRID_ROW_PX }}>
      <PanelChrome title={panel.title} width={w * column - GAP_PX} height={h * GRID_ROW_PX - GAP_PX}>
        {(width, height) =>
          isEmpty && panel.type !== 'stat' ? (
            <div style={{ height, display: 'grid', placeItems: 'center' }}>
              {panel.fieldConfig.defaults.noValue ?? 'No data'}
            </div>
          ) : (
            <Body {...{ panel, frames, input, width, height }} />
          )
        }
      </PanelChrome>
    </div>
  )
}

function Row({ row: { title, isOpen, shown, panels, gridPos }, input }) {
  const top = gridPos.y + 1
  const bottom = Math.max(top, ...shown.map(({ panel }) => panel.gridPos.y + panel.gridPos.h))
  return (
    <>
      <h5 style={{ margin: 0, lineHeight: `${GRID_ROW_PX}px` }}>
        {isOpen ? `⌄ ${title}` : `› ${title} (${panels.length} panels)`}
      </h5>
      <div style={{ position: 'relative', height: (bottom - top) * GRID_ROW_PX }}>
        {shown.map(each => (
          <Panel key={each.panel.id} {...each} input={input} top={top} />
        ))}
      </div>
    </>
  )
}

const elementOf = ({ id }) => document.getElementById(`panel-${id}`)

function describe({ panel, frames, isEmpty }, row, input) {
  const element = elementOf(panel)
  const bands = panel.type === 'state-timeline' ? bandsOf(frames, input) : []
  const values = panel.type === 'stat' ? statValues(panel, frames) : []
  const latest = [
    ...values.map(({ display }) => ({
      name: display.title ?? '',
      text: formattedValueToString(display),
      color: display.color,
    })),
    ...bands.flatMap(({ name, boxes }) =>
      boxes.filter(({ to }) => to > input.to).map(({ text, color }) => ({ name, text, color })),
    ),
  ]
  return {
    title: panel.title,
    row: row.title,
    type: panel.type,
    isEmpty,
    texts: element.innerText.split('\n').filter(Boolean).slice(1),
    ticks: element.querySelector('canvas')?.ticks ?? [],
    latest: latest.map(each => ({
      ...each,
      color: colorManipulator.asHexString(each.color ?? theme.colors.text.primary),
    })),
    bands: Object.fromEntries(bands.map(({ name, boxes }) => [name, boxes.map(({ text }) => text)])),
  }
}

window.draw = async input => {
  const rows = rowsOf(input)
  flushSync(() =>
    createRoot(document.getElementById('root')).render(
      <ThemeContext.Provider value={theme}>
        <GlobalStyles />
        <div style={{ padding: GAP_PX }}>
          <h3>{input.dashboard.title}</h3>
          <div>{input.variables.map(({ label, text }) => `${label}: ${text}`).join(' · ')}</div>
          {rows.map(row => (
            <Row key={row.id} row={row} input={input} />
          ))}
        </div>
      </ThemeContext.Provider>,
    ),
  )
  const graphs = rows
    .flatMap(({ shown }) => shown)
    .filter(({ panel, isEmpty }) => panel.type === 'timeseries' && !isEmpty)
  for (let frame = 0; ; frame++) {
    await new Promise(requestAnimationFrame)
    const blank = graphs.find(({ panel }) => !elementOf(panel).querySelector('canvas')?.ticks?.length)
    if (!blank) return rows.flatMap(row => row.shown.map(each => describe(each, row, input)))
    if (frame === MAX_FRAMES) throw new Error(`the graph "${blank.panel.title}" has no axis`)
  }
}
