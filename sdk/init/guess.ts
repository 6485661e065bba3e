// Writes a Testnet for each chain from what the services of a Compose project have answered, and marks each guess. Pure.
import { stringify } from 'yaml'
import { standardApis } from '../../api/client-api.ts'
import { API_VERSION } from '../../api/metadata.ts'
import { apiProbes } from '../../clients/families/probes.ts'
import { describeApi } from '../../clients/families/specs.ts'
import { compareNaturally, nodeNameFor } from '../../testnet/selected.ts'
import type { ProbedPort } from './probe.ts'

const MAX_NAME_CHARS = 30
const PROXY = /nginx|proxy|envoy|traefik|caddy|socat|gateway|balancer/i
const BESIDE_CHAIN = /prometheus|grafana|exporter|explorer|faucet|jaeger|postgres|redis/i

export interface ProbedService {
  readonly service: string
  readonly image: string
  readonly ports: readonly ProbedPort[]
}
type Candidate = ProbedService & ProbedPort

export interface GuessedTestnet {
  readonly text: string
  /** What the user has to fill in before the file works. */
  readonly missing: string | undefined
}

const inline = (value: unknown): string =>
  stringify(value, { collectionStyle: 'flow', lineWidth: 0, singleQuote: true }).trim()
const isNamed = (pattern: RegExp, { service, image }: ProbedService): boolean =>
  pattern.test(`${service} ${image.split('/').at(-1)}`)
const firstOfEach = <T>(all: readonly T[], keyOf: (each: T) => unknown): T[] =>
  [...Map.groupBy(all, keyOf).values()].map(same => same[0]!)

/** Returns the services of each chain of one API, each with the port of its API. Without a known API, those of the commonest image. */
function chooseChains(services: readonly ProbedService[]): Candidate[][] {
  const all = services.flatMap(each => each.ports.map(port => ({ ...each, ...port })))
  const unknown = all.filter(it => !it.node && !isNamed(BESIDE_CHAIN, it) && !isNamed(PROXY, it))
  const best = [
    ...apiProbes.map(probe => all.filter(({ node }) => node?.probe === probe)),
    unknown.filter(it => it.needsCredentials),
    unknown.filter(it => it.scheme),
    unknown,
  ].find(some => some.length > 0)
  const chains = Map.groupBy(
    firstOfEach(best ?? [], it => it.service),
    ({ node, image }) => (node ? node.network : image),
  )
  const bySize = [...chains.values()].sort((a, b) => b.length - a.length)
  return bySize.filter(([first], at) => at === 0 || first!.node).map(withoutProxies)
}

function withoutProxies(chain: readonly Candidate[]): Candidate[] {
  // Unlike a proxy, a node also listens for its peers.
  const suspicion = (it: Candidate): number =>
    2 * Number(isNamed(PROXY, it)) + Number(it.ports.every(({ node }) => node))
  const sorted = chain.toSorted((a, b) => suspicion(a) - suspicion(b))
  const nodes = firstOfEach(sorted, it => it.node?.id ?? it).filter(
    it => it.node?.id || it.image === sorted[0]!.image || suspicion(it) === suspicion(sorted[0]!),
  )
  return chain.filter(it => nodes.includes(it))
}

const likelyProbe = ({ node, port, needsCredentials }: Candidate) =>
  node?.probe ?? apiProbes.find(({ usualPorts }) => needsCredentials && usualPorts?.includes(port))

/** Returns the lines that say how a node is read. */
function clientLines(candidate: Candidate): string[] {
  const { node, scheme, needsCredentials } = candidate
  const probe = likelyProbe(candidate)
  const url = `${scheme}://${needsCredentials ? 'USER:PASSWORD@' : ''}{host}:{port}`
  const needsUrl = needsCredentials || scheme === 'https'
  if (!probe)
    return [
      '# FILL IN how a node is read, with your own paths and fields (docs/guides/json-apis.md):',
      '# client:',
      '#   exec:',
      '#     api:',
      ...(needsUrl ? [`#       url: '${url}'`] : []),
      '#       head: { get: /status, height: height, hash: hash } # also `finalized` and `peers`, if it has them',
      "#       block: { get: '/blocks/{height}', hash: hash, parent: parent }",
    ]
  const { exec, ...preset } = probe.client
  const client = needsUrl ? { ...preset, exec: { api: { standard: exec?.api, url } } } : probe.client
  return [`client: ${inline(client)}${node ? '' : ' # FILL IN the credentials; guessed: the API, from its port'}`]
}

/** `compose`: the field of that name. */
export function guessTestnet(project: string, compose: object, probed: readonly ProbedService[]): GuessedTestnet {
  const services = firstOfEach(probed, it => it.service).sort((a, b) => compareNaturally(a.service, b.service))
  const chosen = chooseChains(services)
  const chains: Candidate[][] = chosen.length > 0 ? chosen : [services.map(each => ({ ...each, port: 0 }))]
  const { node: known, needsCredentials } = chains[0]![0]!
  const names = new Set<string>()
  const documents = chains.map(nodes => {
    const title = chains[1] ? nodes[0]!.service.replace(/[\W_]*\d+$/, '') : project
    const name = nodeNameFor(title.replace(/^[^a-z]*/i, '').slice(0, MAX_NAME_CHARS) || 'testnet', names)
    names.add(name)
    return testnetLines(name, compose, nodes, services).join('\n')
  })
  const others = services.filter(({ service }) => !known || !chains.flat().some(node => node.service === service))
  const mayHaveMore = !known || others.some(({ ports }) => ports.some(({ node }) => node && node.probe !== known.probe))
  const lines = [
    documents.join('\n---\n'),
    ...others.map(
      ({ service, ports }) =>
        `# ${known ? `guessed: ${service} is no node; it` : service} listens on ${ports.map(portText).join(', ') || 'no port'}`,
    ),
    ...(mayHaveMore
      ? ['# guessed: there is no further chain; each needs its own Testnet (docs/guides/several-chains.md)']
      : []),
    ...(chains[1]
      ? [
          '# guessed: the chains are independent; otherwise add `bridges` or `dependsOn` (docs/guides/several-chains.md)',
        ]
      : []),
  ]
  const missing = needsCredentials ? 'The API asks for credentials' : 'No service answers a standard API'
  return { text: `${lines.join('\n')}\n`, missing: known ? undefined : missing }
}

function testnetLines(
  name: string,
  compose: object,
  nodes: readonly Candidate[],
  services: readonly ProbedService[],
): string[] {
  const { node: known, needsCredentials } = nodes[0]!
  const areRolesKnown = nodes.some(({ node }) => node?.isValidator)
  const isFull = ({ node }: Candidate): boolean => areRolesKnown && !node?.isValidator
  const taken = new Set(services.map(({ service }) => service))
  const sorted = nodes.toSorted((a, b) => Number(isFull(a)) - Number(isFull(b)))
  const groups = [...Map.groupBy(sorted, it => `${isFull(it)} ${it.scheme} ${it.port}`).values()].flatMap(own => {
    const first = own[0]!
    const name = nodeNameFor(isFull(first) ? 'full' : 'validators', taken)
    taken.add(name)
    const unknown = needsCredentials ? 'this port asks for credentials' : 'no port answers a standard API'
    const why = known ? `they answer as ${known.probe.title}` : unknown
    const fields = [
      `role: ${isFull(first) ? 'full' : 'validator'}${areRolesKnown ? '' : ' # guessed: nodes that make no blocks need a group with `role: full`'}`,
      `containers: ${inline({ services: own.map(it => it.service), port: first.port })} # guessed: ${why}`,
      ...clientLines(first),
    ]
    return [`    - name: ${name}`, ...fields.map(line => `      ${line}`)]
  })
  const standard = standardApis.find(name => name === likelyProbe(nodes[0]!)?.client.exec?.api)
  const payers = describeApi(standard).payers?.({ addresses: [], startingBlocks: false })
  return [
    `apiVersion: ${API_VERSION}`,
    'kind: Testnet',
    `metadata: ${inline({ name })}`,
    'spec:',
    `  compose: ${inline(compose)}`,
    ...Object.entries(known?.spec ?? likelyProbe(nodes[0]!)?.spec ?? {}).map(
      ([field, value]) => `  ${field}: ${inline(value)} # guessed: from the API`,
    ),
    ...(payers
      ? [
          `  load: { rate: 5 } # guessed: Trellis may spend from ${payers}; without this line it takes nothing from there`,
        ]
      : []),
    ...(groups.some(line => line.endsWith('# client:'))
      ? [
          '  # FILL IN when a block is final: instant, reported or none.',
          '  # chain: { promises: { finality: instant } }',
        ]
      : []),
    '  groups: # guessed: each node connects to all others; otherwise write `peers` or `network.topology`',
    ...groups,
  ]
}

function portText({ port, scheme, needsCredentials, node }: ProbedPort): string {
  const speaks = node?.probe.title ?? (needsCredentials ? `${scheme} with credentials` : scheme)
  return speaks ? `${port} (${speaks})` : `${port}`
}
