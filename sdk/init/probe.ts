// Finds out for `trellis init` which API a port serves, by sending it the requests of each chain API that Trellis
// knows.
import { z } from 'zod'
import { requestValue } from '../../clients/checks/user-requests.ts'
import { type ApiProbe, apiProbes } from '../../clients/families/probes.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { requestText } from '../../foundation/net/http-request.ts'

const LIMITS = { withinMs: 2_000, maxBytes: 1_024 * 1_024 }
const MAX_PORTS = 32
const METRICS = /^# (HELP|TYPE) /m
/** Nodes often serve these pages besides their API. A web application answers every path with its page. */
const SIDE_PAGES = [
  { path: '/debug/pprof/', pattern: /Types of profiles available/, format: 'profiler' },
  { path: '/metrics', pattern: METRICS, format: 'metrics' },
  { path: '/', pattern: /^\s*<(!doctype html|html)/i, format: 'web page' },
] as const

const probedNodeSchema = z.object({
  id: z.string().optional(),
  /** This is the same for all nodes of one chain. */
  network: z.string().optional(),
  /** This is the node's voting power, which is 0 unless it is a validator. */
  weight: z.coerce.number().min(0).optional(),
  /** The Testnet needs these fields for the node. The keys are paths below `spec.chain`. */
  settings: z.looseObject({}).optional(),
})
type ProbedNode = z.infer<typeof probedNodeSchema>

export interface ProbedPort {
  readonly port: number
  /** This machine reaches the port at this URL. It is absent if the port speaks neither http nor https. */
  readonly url?: string
  /** Whether that URL leads through a tunnel, so that no certificate can name its host. */
  readonly isForwarded?: true
  readonly needsCredentials?: boolean
  /** A port without a standard API has answered in this format. It is absent for any other port. */
  readonly format?: 'JSON-RPC' | 'JSON' | 'web page' | 'metrics' | 'profiler' | undefined
  readonly node?: ProbedNode & { readonly probe: ApiProbe }
}

/**
 * Returns a function that forwards each port only once, so that repeated probes find the same URL. It tries again after
 * a failure.
 */
export function forwardOnce(forward: (port: number) => Promise<number>): (port: number) => Promise<number> {
  const forwarded = new Map<number, Promise<number>>()
  const open = (port: number): Promise<number> =>
    forward(port).catch(error => {
      forwarded.delete(port)
      throw error
    })
  return port => forwarded.getOrInsertComputed(port, open)
}

/** Probes the lowest `MAX_PORTS` of these ports. `forward` returns the port on loopback that leads to a given one. */
export function probePorts(
  ports: readonly number[],
  forward: (port: number) => Promise<number>,
): Promise<ProbedPort[]> {
  async function probe(port: number): Promise<ProbedPort> {
    const address = `127.0.0.1:${await forward(port)}`
    // A server with TLS may answer plain HTTP with an error page.
    const found = (await askUrl(`https://${address}`, false)) ?? (await askUrl(`http://${address}`, false))
    return { port, isForwarded: true, ...found }
  }
  const lowest = ports.toSorted((a, b) => a - b).slice(0, MAX_PORTS)
  return Promise.all(lowest.map(probe))
}

/** Probes a URL that the user has given. If it does not answer, the result has no `url`. */
export const probeUrl = async (url: string): Promise<ProbedPort> => ({
  port: Number(new URL(url).port),
  ...(await askUrl(url, true)),
})

/** Finds out what answers at a URL. Returns undefined if no HTTP server does. */
async function askUrl(url: string, verify: boolean): Promise<Omit<ProbedPort, 'port'> | undefined> {
  const headers = { connection: 'close', 'content-type': 'application/json' }
  const options = { ...LIMITS, method: 'POST', body: '{}', headers, tls: { rejectUnauthorized: verify } }
  // A peer-to-peer port may mistake a JSON body for a message, so a body is sent only after the port has answered in
  // HTTP.
  const greeting = await requestText(url, { ...options, body: '' }).catch(() => undefined)
  if (!greeting) return undefined
  const answer = await requestText(url, options).catch(() => undefined)
  if (!answer) return undefined
  if (answer.status === 401) return { url, needsCredentials: true }
  const server = { url, client: { speaks: { tls: { verify } } } }
  const ask = (request: ApiProbe['requests'][number]): Promise<ProbedNode | undefined> =>
    requestValue(server, 'probe', request, LIMITS)
      .then(probedNodeSchema.parse)
      .catch(() => undefined)
  for (const probe of apiProbes) {
    const [request, ...further] = probe.requests
    const first = await ask(request)
    if (first) return { url, node: Object.assign({ probe }, first, ...(await Promise.all(further.map(ask)))) }
  }
  return { url, format: formatOf(answer.text) ?? (await findSidePage(url, verify)) }
}

async function findSidePage(url: string, verify: boolean): Promise<ProbedPort['format']> {
  const options = { ...LIMITS, headers: { connection: 'close' }, tls: { rejectUnauthorized: verify } }
  for (const { path, pattern, format } of SIDE_PAGES) {
    const answer = await requestText(new URL(path, url).href, options).catch(() => undefined)
    if (answer?.status === 200 && pattern.test(answer.text)) return format
  }
  return undefined
}

function formatOf(text: string): ProbedPort['format'] {
  const json = tryParseJson(text)
  if (typeof json === 'object' && json !== null) return 'jsonrpc' in json ? 'JSON-RPC' : 'JSON'
  return METRICS.test(text) ? 'metrics' : undefined
}
