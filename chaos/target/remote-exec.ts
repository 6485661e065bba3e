// Runs a command at a port that serves api/control/exec-route.ts.
import {
  EXEC_HEARTBEAT_MS,
  EXEC_ROUTE,
  type ExecReport,
  execReportSchema,
  MAX_EXEC_CHARS,
} from '../../api/control/exec-route.ts'
import { requestText } from '../../foundation/net/http-request.ts'
import type { Exec } from '../../foundation/process/exec.ts'
import { OutputTail } from '../../foundation/text/output-tail.ts'
import { type NodeEndpoint, refusalIn } from './node-client.ts'

const LOST_AFTER_MS = 10 * EXEC_HEARTBEAT_MS

/** Returns the `Exec` of an administration port. It never retries, because a command must not run twice. */
export const remoteExec =
  (endpoint: Pick<NodeEndpoint, 'adminUrl' | 'adminToken'>): Exec =>
  async (words, { env, timeoutMs, mergesOutput, maxChars, signal, onStart, onOutput } = {}) => {
    const stdout = new OutputTail(maxChars?.stdout)
    let end: ExecReport['end']
    let unfinished = ''

    function take(report: ExecReport): void {
      if (report.failure !== undefined) throw new Error(report.failure)
      if (report.started) onStart?.()
      end ??= report.end
      if (report.stdout === undefined) return
      stdout.add(report.stdout)
      onOutput?.(report.stdout)
    }

    function onText(text: string): void {
      const lines = (unfinished + text).split('\n')
      unfinished = lines.pop() ?? ''
      if (unfinished.length > MAX_EXEC_CHARS) throw new Error(`a report has more than ${MAX_EXEC_CHARS} characters`)
      for (const line of lines) take(execReportSchema.parse(JSON.parse(line)))
    }

    try {
      const answer = await requestText(`${endpoint.adminUrl}${EXEC_ROUTE}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', authorization: `Bearer ${endpoint.adminToken}` },
        body: JSON.stringify({ words, env, timeoutMs, mergesOutput, maxChars }),
        // The request gets a new connection. The server may close a reused one just now, and the request is not
        // retried.
        agent: false,
        signal,
        withinMs: LOST_AFTER_MS,
        maxBytes: MAX_EXEC_CHARS,
        stream: { silenceMs: LOST_AFTER_MS, onOpen: () => {}, onText },
      })
      if (answer.status !== 200) throw refusalIn(answer, `POST ${EXEC_ROUTE}`)
      if (!end) throw new Error('the connection ended before the command')
    } catch (error) {
      if (!signal?.aborted) throw error
    }
    return { stdout: stdout.text, stderr: '', ...end }
  }
