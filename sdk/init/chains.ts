// Decides from the answers of their ports which members are nodes, and of which chain. A member is a service,
// container, pod or URL that `init` examines.
import { type ApiProbe, apiProbes } from '../../clients/families/probes.ts'
import { compareNaturally } from '../../testnet/selected.ts'
import type { ProbedPort } from './probe.ts'
import { type MemberEnding, programOf, type SourceMember } from './source.ts'

const PROXY = /nginx|proxy|envoy|traefik|caddy|socat|gateway|balancer/i
const BESIDE_CHAIN = /prometheus|grafana|exporter|explorer|faucet|jaeger|postgres|redis/i

export interface ProbedMember extends SourceMember {
  readonly ports: readonly ProbedPort[]
  /** This is present if the member listens on no port because it has ended. */
  readonly ending?: MemberEnding | undefined
}

/** A member with the port of its API. */
export type FoundNode = ProbedMember & ProbedPort

export interface FoundChain {
  /** This is undefined for an API that Trellis does not know. */
  readonly api: ApiProbe | undefined
  readonly nodes: readonly [FoundNode, ...FoundNode[]]
}

const isNamed = (pattern: RegExp, { service, image }: SourceMember): boolean =>
  pattern.test(`${service} ${image.split('/').at(-1)}`)

/** The formats are ordered from the most likely to the least likely to be the API of a chain. */
const FORMATS: readonly ProbedPort['format'][] = ['JSON-RPC', 'JSON', undefined, 'web page', 'metrics', 'profiler']

const likeliestFirst = (ports: readonly ProbedPort[]): ProbedPort[] =>
  ports.toSorted((a, b) => FORMATS.indexOf(a.format) - FORMATS.indexOf(b.format))

/** Returns each member with the first of its ports. */
const firstOfEach = (all: readonly FoundNode[]): FoundNode[] =>
  all.filter((each, index) => all.findIndex(({ name }) => name === each.name) === index)

/**
 * Returns the chains of one API, the largest first. If no known API answers, it returns one chain, made of the members
 * that run the most common program.
 */
export function findChains(probed: readonly ProbedMember[]): FoundChain[] {
  const members = probed.toSorted((a, b) => compareNaturally(a.name, b.name))
  const all = members.flatMap(member => likeliestFirst(member.ports).map(port => ({ ...member, ...port })))
  const mayBeNode = (it: SourceMember): boolean => !isNamed(BESIDE_CHAIN, it) && !isNamed(PROXY, it)
  const unknown = all.filter(it => !it.node && mayBeNode(it))
  const silent = members.map((member): FoundNode => ({ ...member, port: 0 }))
  const best = [
    ...apiProbes.map(probe => all.filter(({ node }) => node?.probe === probe)),
    unknown.filter(it => it.needsCredentials),
    unknown.filter(it => it.url),
    unknown,
    silent.filter(mayBeNode),
    silent,
  ].find(candidates => candidates.length > 0)
  const chains = Map.groupBy(firstOfEach(best ?? []), it => (it.node ? it.node.network : programOf(it)))
  return [...chains.values()]
    .sort((a, b) => b.length - a.length)
    .flatMap((chain, index) => {
      const [first, ...others] = withoutProxies(chain)
      return first && (index === 0 || first.node) ? { api: likelyApi(first), nodes: [first, ...others] as const } : []
    })
}

/**
 * Leaves out the members that only forward requests to a node. Among members with the same node id, the one that looks
 * least like a proxy stays.
 */
function withoutProxies(chain: readonly FoundNode[]): FoundNode[] {
  // Rates how likely a member is a proxy. A node also listens for its peers, so it has a port that answers no API.
  const suspicion = (it: FoundNode): number =>
    2 * Number(isNamed(PROXY, it)) + Number(it.ports.every(({ node }) => node))
  const sorted = chain.toSorted((a, b) => suspicion(a) - suspicion(b))
  const [surest] = sorted
  return chain.filter(it => {
    const id = it.node?.id
    if (id) return sorted.find(({ node }) => node?.id === id) === it
    return surest && (programOf(it) === programOf(surest) || suspicion(it) === suspicion(surest))
  })
}

/** Returns the API that has answered. For a port that asks for credentials, it guesses from the port's number. */
const likelyApi = ({ node, port, needsCredentials }: FoundNode): ApiProbe | undefined =>
  node?.probe ?? apiProbes.find(({ usualPorts }) => needsCredentials && usualPorts.includes(port))
