// Serves the report of a finished experiment, which the page links to.
import type { ServerResponse } from 'node:http'
import { verdictHtml } from '../../chaos/report/html/page.ts'
import type { Driver } from '../../sdk/driver.ts'

const READ_TIMEOUT_MS = 30_000
const headers = { 'x-content-type-options': 'nosniff', 'cache-control': 'no-store', 'referrer-policy': 'no-referrer' }

/** Responds with the report, or with the reason why there is none. It never rejects. */
export async function serveReport(
  driver: Driver,
  { testnet, experiment }: { readonly testnet: string; readonly experiment: string },
  response: ServerResponse,
): Promise<void> {
  try {
    const signal = AbortSignal.timeout(READ_TIMEOUT_MS)
    const run = await driver.finishedRun(testnet, experiment, signal)
    const html = 'page' in run ? run.page : verdictHtml(run.record, run.verdict, run.logs, { threads: run.threads })
    response.writeHead(200, { ...headers, 'content-type': 'text/html; charset=utf-8' }).end(html)
  } catch (error) {
    response
      .writeHead(404, { ...headers, 'content-type': 'text/plain; charset=utf-8' })
      .end(`There is no report of ${experiment}: ${(error as Error).message}\n`)
  }
}
