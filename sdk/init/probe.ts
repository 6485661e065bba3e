// Finds out what a port of a service speaks.
import { z } from 'zod'
import { requestValue } from '../../clients/checks/user-requests.ts'
import { type ApiProbe, apiProbes } from '../../clients/families/probes.ts'
import { requestText } from '../../foundation/http-request.ts'

const LIMITS = { withinMs: 2_000, maxBytes: 1_024 * 1_024 }

const probedNodeSchema = z.object({
  id: z.string().optional(),
  /** Equal for the nodes of one chain. */
  network: z.string().optional(),
  isValidator: z.boolean().optional(),
  /** Fields that the Testnet needs for it. */
  spec: z.looseObject({}).optional(),
})
type ProbedNode = z.infer<typeof probedNodeSchema>

export interface ProbedPort {
  readonly port: number
  /** Absent when it speaks neither. */
  readonly scheme?: 'http' | 'https'
  readonly needsCredentials?: boolean
  readonly node?: ProbedNode & { readonly probe: ApiProbe }
}

/** `address`: the host and port that lead to the `port` of the service. */
export async function probePort(port: number, address: string): Promise<ProbedPort> {
  // A server with TLS may answer plain HTTP with an error page.
  for (const scheme of ['https', 'http'] as const) {
    const url = `${scheme}://${address}`
    const headers = { connection: 'close', 'content-type': 'application/json' }
    const options = { ...LIMITS, method: 'POST', body: '{}', headers, tls: { rejectUnauthorized: false } }
    const answer = await requestText(url, options).catch(() => undefined)
    if (!answer) continue
    if (answer.status === 401) return { port, scheme, needsCredentials: true }
    const server = { url, client: { speaks: { tls: { verify: false } } } }
    const ask = (request: ApiProbe['requests'][number]): Promise<ProbedNode | undefined> =>
      requestValue(server, 'probe', request, LIMITS)
        .then(probedNodeSchema.parse)
        .catch(() => undefined)
    for (const probe of apiProbes) {
      const first = await ask(probe.requests[0]!)
      if (!first) continue
      const others = await Promise.all(probe.requests.slice(1).map(ask))
      return { port, scheme, node: Object.assign({ probe }, first, ...others) }
    }
    return { port, scheme }
  }
  return { port }
}
