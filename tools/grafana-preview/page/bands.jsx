// The state timeline and the heatmap are in none of Grafana's packages. Their boxes are drawn here; the texts and colours of
// values come from Grafana's display processors.
import { dateTimeFormat, formattedValueToString, getFieldDisplayName, getValueFormat } from '@grafana/data'
import { VizLegend } from '@grafana/ui'
import { theme } from './frames.js'

const FONT_PX = 12
const AXIS_PX = 22
const LEGEND_PX = 26
const TIME_TICKS = [0.1, 0.3, 0.5, 0.7, 0.9]
const textWidth = text => 0.6 * FONT_PX * text.length

/** Returns a band for each series, with equal consecutive values merged into one box. */
export function bandsOf(frames, { step }) {
  return frames.map(frame => {
    const [times, field] = frame.fields
    const boxes = []
    field.values.forEach((value, index) => {
      if (value === null) return
      const from = times.values[index] / 1_000
      const { text, color } = field.display(value)
      if (index > 0 && value === field.values[index - 1]) boxes.at(-1).to = from + step
      else boxes.push({ from, to: from + step, text, color })
    })
    return { name: getFieldDisplayName(field, frame), boxes }
  })
}

export function Timeline({ panel: { options }, frames, input, width, height }) {
  const bands = bandsOf(frames, input)
  const colors = new Map(bands.flatMap(({ boxes }) => boxes.map(({ text, color }) => [text, color])))
  return (
    <>
      <Bands {...{ bands, input, width }} height={height - LEGEND_PX} fill={options.rowHeight} />
      <VizLegend {...options.legend} items={[...colors].map(([label, color]) => ({ label, color, yAxis: 1 }))} />
    </>
  )
}

export function Heatmap({ panel: { options }, frames, input, width, height }) {
  const bound = ({ fields }) => Number(fields[1].labels.le.replace('+Inf', 'Infinity'))
  const buckets = frames.toSorted((a, b) => bound(b) - bound(a))
  // Prometheus' buckets include those below them.
  const counts = buckets.map(({ fields }, row) =>
    fields[1].values.map((value, index) => value - (buckets[row + 1]?.fields[1].values[index] ?? 0)),
  )
  const most = Math.max(...counts.flat())
  const format = getValueFormat(options.yAxis.unit)
  const bands = buckets.map((frame, row) => ({
    name: Number.isFinite(bound(frame)) ? formattedValueToString(format(bound(frame))) : '+Inf',
    boxes: counts[row].flatMap((count, index) => {
      const from = frame.fields[0].values[index] / 1_000
      const color = `hsl(25 90% ${25 + (55 * count) / most}%)`
      return count > 1e-9 ? [{ from, to: from + input.step, text: '', color }] : []
    }),
  }))
  return <Bands {...{ bands, input, width, height }} fill={0.95} />
}

function Bands({ bands, input: { from, to }, width, height, fill }) {
  const left = Math.max(...bands.map(({ name }) => textWidth(name))) + 8
  const x = seconds => left + (Math.min(to, seconds) - from) * ((width - left) / (to - from))
  const pitch = (height - AXIS_PX) / bands.length
  return (
    <svg
      width={width}
      height={height}
      fontSize={FONT_PX}
      fill={theme.colors.text.primary}
      display="block"
      role="img"
      aria-label="bands"
    >
      {bands.map(({ name, boxes }, row) => (
        <g key={name} transform={`translate(0 ${row * pitch})`} dominantBaseline="central">
          <text x={left - 8} y={pitch / 2} textAnchor="end">
            {name}
          </text>
          {boxes.map(box => (
            <g key={box.from} transform={`translate(${x(box.from)} 0)`}>
              <rect
                y={(pitch * (1 - fill)) / 2}
                width={x(box.to) - x(box.from)}
                height={pitch * fill}
                fill={box.color}
                opacity={0.75}
              />
              {textWidth(box.text) + 8 < x(box.to) - x(box.from) && (
                <text x={4} y={pitch / 2} fill={theme.colors.getContrastText(box.color, 3)}>
                  {box.text}
                </text>
              )}
            </g>
          ))}
        </g>
      ))}
      {TIME_TICKS.map(share => from + share * (to - from)).map(at => (
        <text key={at} x={x(at)} y={height - 5} textAnchor="middle">
          {dateTimeFormat(at * 1_000, { format: 'HH:mm:ss', timeZone: 'utc' })}
        </text>
      ))}
    </svg>
  )
}
