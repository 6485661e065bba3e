// All expressions of the dashboards as Prometheus receives them, with Grafana's variables replaced.
import { dashboards } from './dashboards.ts'
import type { Shows } from './panel.ts'
import { faultWindows } from './render.ts'

export interface VariableValues {
  readonly namespace: string
  readonly testnet: string
  /** Regular expressions; everything by default. */
  readonly group?: string
  readonly node?: string
  readonly operator?: string
  /** Grafana uses at least four scrape intervals, for example `20s`. */
  readonly rateInterval: string
}

export interface PlainExpression {
  /** Title of its dashboard, its panel, and its legend. */
  readonly from: string
  readonly expression: string
  readonly shows: Shows
}

/** Replaces the variables of the dashboards in an expression. Throws for one that they do not have. */
function withVariables(expression: string, chosen: VariableValues): string {
  const values: Record<string, string> = {
    __rate_interval: chosen.rateInterval,
    __interval: chosen.rateInterval,
    namespace: chosen.namespace,
    testnet: chosen.testnet,
    group: chosen.group ?? '.*',
    node: chosen.node ?? '.*',
    operator: chosen.operator ?? '.*',
  }
  return expression.replace(/\$([a-z_]+)/g, (variable, name: string) => {
    const value = values[name]
    if (value === undefined) throw new Error(`${variable} in ${expression} is not a variable of the dashboards`)
    return value
  })
}

/** Returns the expressions in the order of the dashboards, with the annotations last. */
export function expressions(chosen: VariableValues): PlainExpression[] {
  const plain = (expression: string): string => withVariables(expression, chosen)
  return [
    ...dashboards.flatMap(({ title, rows }) =>
      rows.flatMap(({ panels }) =>
        panels.flatMap(panel =>
          panel.targets.map(({ expression, legend }) => ({
            from: `${title} > ${panel.title} > ${legend}`,
            expression: plain(expression),
            shows: panel.shows,
          })),
        ),
      ),
    ),
    {
      from: 'annotations > Faults',
      expression: plain(faultWindows),
      shows: { faults: 'marks the times of active faults' },
    },
  ]
}
