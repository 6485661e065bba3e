// /healthz, /readyz and /metrics of the operator.
import type { RunningServer } from '../../foundation/net/http-listener.ts'
import { metricsAnswer, type PageAnswer, servePlain } from '../../foundation/net/plain-server.ts'

/** Returns what is wrong; undefined when nothing is. */
export type HealthCheck = () => string | undefined

export interface HealthOptions {
  readonly host: string
  readonly port: number
  /** A failure means that this process should be restarted. */
  readonly live: Readonly<Record<string, HealthCheck>>
  /** A failure means that this process cannot serve now. */
  readonly ready: Readonly<Record<string, HealthCheck>>
  /** The text of /metrics. */
  readonly scrape: () => Promise<string>
}

/** Starts the server for the probes and the metrics. @throws A system error, such as EADDRINUSE or EACCES. */
export const serveHealth = ({ host, port, live, ready, scrape }: HealthOptions): Promise<RunningServer> =>
  servePlain(host, port, {
    '/healthz': () => report(live),
    '/readyz': () => report(ready),
    '/metrics': async () => metricsAnswer(await scrape()),
  })

/** Answers with one line for each check, as the API server's own health endpoints do. */
function report(checks: Readonly<Record<string, HealthCheck>>): PageAnswer {
  const results = Object.entries(checks).map(([name, check]) => ({ name, problem: check() }))
  const lines = results.map(({ name, problem }) => (problem ? `[-]${name} failed: ${problem}` : `[+]${name} ok`))
  return { status: results.some(({ problem }) => problem) ? 503 : 200, body: `${lines.join('\n')}\n` }
}
