// The panels whose drawing code is in Grafana's packages: graphs, single values and tables.
import { dateTime, getDisplayValueAlignmentFactors, getFieldDisplayValues } from '@grafana/data'
import { BigValue, Table, TimeSeries, VizRepeater } from '@grafana/ui'
import { useLayoutEffect } from 'react'
import { theme, unchanged } from './frames.js'

export function Graph({ panel: { options }, frames, input, width, height }) {
  const ends = { from: dateTime(input.from * 1_000), to: dateTime(input.to * 1_000) }
  const props = { frames, width, height, options, legend: options.legend, timeRange: { ...ends, raw: ends } }
  return (
    <TimeSeries {...props} structureRev={1} timeZone="utc">
      {config => <Annotations config={config} input={input} />}
    </TimeSeries>
  )
}

function Annotations({ config, input: { shaded, step } }) {
  useLayoutEffect(() => {
    config.addHook('draw', plot => {
      const { left, top, width, height } = plot.bbox
      const x = seconds => Math.min(left + width, Math.max(left, Math.round(plot.valToPos(seconds * 1_000, 'x', true))))
      plot.ctx.save()
      plot.ctx.fillStyle = `${theme.visualization.getColorByName('orange')}1a`
      for (const [at] of shaded.flatMap(({ points }) => points))
        plot.ctx.fillRect(x(at), top, x(at + step) - x(at), height)
      plot.ctx.restore()
    })
  }, [config, shaded, step])
  return null
}

export const statValues = ({ fieldConfig, options: { reduceOptions } }, data) =>
  getFieldDisplayValues({ data, fieldConfig, reduceOptions, replaceVariables: unchanged, theme })

export function Stat({ panel, frames, width, height }) {
  return (
    <VizRepeater
      {...{ width, height }}
      getValues={() => statValues(panel, frames)}
      getAlignmentFactors={getDisplayValueAlignmentFactors}
      source={frames}
      itemSpacing={3}
      renderCounter={0}
      autoGrid
      orientation={panel.options.orientation}
      renderValue={({ value, ...place }) => (
        <BigValue {...panel.options} {...place} value={value.display} theme={theme} />
      )}
    />
  )
}

export function LabelTable({ panel, frames: [frame], width, height }) {
  const { excludeByName = {} } = panel.transformations?.find(({ id }) => id === 'organize')?.options ?? {}
  const fields = frame.fields.filter(({ name }) => !excludeByName[name])
  return <Table data={{ ...frame, fields }} width={width} height={height} />
}
