// Asks Prometheus for the data of a dashboard, as Grafana's data source would.
import type { Dashboard } from '@grafana/grafana-foundation-sdk/dashboard'
import { withVariables } from '../../dashboards/source/expressions.ts'
import { panelsOf } from '../../dashboards/source/render.ts'

const QUERY_MS = 60_000
/** Grafana asks for about one point per pixel. */
const MAX_POINTS = 1_000

/** What a user of Grafana selects. */
export interface DashboardView {
  /** The URL of Prometheus. */
  readonly prometheus: string
  readonly namespace: string
  readonly testnet: string
  /** Seconds since the epoch. Single numbers are those at `to`. */
  readonly from: number
  readonly to: number
  /** The scrape interval of the data source. */
  readonly scrapeSeconds: number
}

interface Target {
  readonly refId: string
  readonly expr: string
  readonly instant?: boolean
}
type Point = readonly [seconds: number, value: string]
interface Result {
  readonly metric: Readonly<Record<string, string>>
  readonly value?: Point
  readonly values?: readonly Point[]
}

/** Returns the dashboard with the results of all its queries, for the page. Throws with Prometheus' message. */
export async function queryDashboard(dashboard: Dashboard, view: DashboardView) {
  const { prometheus, namespace, testnet, from, to, scrapeSeconds } = view
  const step = Math.max(scrapeSeconds, Math.ceil((to - from) / MAX_POINTS))
  const rateInterval = `${Math.max(step + scrapeSeconds, 4 * scrapeSeconds)}s`
  const fill = (text: string): string => withVariables(text, { namespace, testnet, rateInterval, interval: `${step}s` })
  const range = { start: from, end: to, step }
  const query = async ({ expr, instant }: Omit<Target, 'refId'>) => {
    const [path, times] = instant ? ['query', { time: to }] : ['query_range', range]
    const { result } = await get<{ result: Result[] }>(prometheus, path, { query: fill(expr), ...times })
    return result.map(({ metric, value, values }) => ({ labels: metric, points: values ?? [value] }))
  }

  const variables = []
  for (const { label, definition } of dashboard.templating.list ?? []) {
    const [, series, name] = /^label_values\((.*), (\w+)\)$/.exec(definition ?? '') ?? []
    if (series === undefined) continue
    const offered = await get<string[]>(prometheus, `label/${name}/values`, { 'match[]': fill(series), ...range })
    const chosen = name === 'namespace' || name === 'testnet' ? view[name] : undefined
    if (chosen !== undefined && !offered.includes(chosen))
      throw new Error(
        `Prometheus has no ${name} "${chosen}" in this time range; it has: ${offered.join(', ') || 'none'}`,
      )
    variables.push({ label, text: chosen ?? `All (${offered.length})` })
  }
  const shaded = []
  for (const { expr } of dashboard.annotations.list ?? []) if (expr) shaded.push(...(await query({ expr })))
  const results: Record<number, unknown[]> = {}
  for (const { id, targets = [] } of panelsOf(dashboard)) {
    const answers = (targets as unknown as readonly Target[]).map(async target => ({
      ...target,
      series: await query(target),
    }))
    results[id!] = await Promise.all(answers)
  }
  return { dashboard, from, to, step, variables, shaded, results }
}

async function get<T>(prometheus: string, path: string, parameters: Record<string, string | number>): Promise<T> {
  const search = new URLSearchParams(
    Object.entries(parameters).map(([name, value]): [string, string] => [name, `${value}`]),
  )
  const url = `${prometheus.replace(/\/$/, '')}/api/v1/${path}?${search}`
  const body = await fetch(url, { signal: AbortSignal.timeout(QUERY_MS) })
    .then(response => response.json() as Promise<{ data?: T; error?: string }>)
    .catch((cause: Error) => {
      throw new Error(`no Prometheus answers at ${prometheus}: ${cause.message}`, { cause })
    })
  if (body.data === undefined) throw new Error(`${parameters.query ?? path}: ${body.error}`)
  return body.data
}
