// The Testnets of one file, and which of them need each other (ADR 26). The code is pure.
// One file may describe several chains. In memory, one Testnet then carries the rest in its field `others`.

import { z } from 'zod'
import { dependencyOrder } from '../../foundation/dependency-order.ts'
import { required } from '../../foundation/required.ts'
import { toVariables } from '../access.ts'
import type { Testnet } from './testnet.ts'

/** A node or a service of another testnet, as `TESTNET/NAME` names it. */
export interface ForeignName {
  readonly testnet: string
  readonly name: string
}

const texts = z.record(z.string(), z.string())
/** A node or a service of a testnet that runs. `variables` are those of `trellis env` that are no URLs. */
export const usedProcessSchema = z.object({ testnet: z.string(), name: z.string(), variables: texts, endpoints: texts })
export type UsedProcess = z.infer<typeof usedProcessSchema>

const address = z.object({ host: z.string(), port: z.int() })
/** A relay carries each connection from `at`, where the programs dial, to a port of another testnet. */
export const testnetRelaySchema = z.object({ testnet: z.string(), at: address, to: address })
export type TestnetRelay = z.infer<typeof testnetRelaySchema>
/** The route for the link rules of those relays, on the administration port of a pod. */
export const RELAY_ROWS_ROUTE = '/v1/relay-rows'

/** Returns the names that have the form `TESTNET/NAME`, split into their parts. */
export const foreignNamesIn = (names: string | readonly string[] = []): ForeignName[] =>
  [names].flat().flatMap(text => {
    const [, testnet, name] = /^([^/]*)\/(.*)$/.exec(text) ?? []
    return testnet === undefined || name === undefined ? [] : { testnet, name }
  })

/** `by` is the service that uses the name. It is absent if the chain itself depends on it. */
export type ForeignUse = ForeignName & { readonly by?: string }

/** Returns all that the nodes and services of a testnet use of others. */
export const foreignUses = ({ spec }: Pick<Testnet, 'spec'>): ForeignUse[] => [
  ...foreignNamesIn(spec.dependsOn),
  ...(spec.compose?.others ?? spec.services ?? []).flatMap(({ name, uses }) =>
    foreignNamesIn(uses).map(use => ({ ...use, by: name })),
  ),
]

/** Returns the names of the testnets that this one uses. */
export const neededTestnets = (testnet: Pick<Testnet, 'spec'>): string[] => [
  ...new Set(foreignUses(testnet).map(use => use.testnet)),
]

/** Returns the names of the testnets that this one uses, or that are at an end of its bridges. */
export const namedTestnets = (testnet: Pick<Testnet, 'spec'>): string[] => [
  ...new Set([
    ...neededTestnets(testnet),
    ...(testnet.spec.bridges ?? []).flatMap(({ from = [], to = [] }) => [from, to].flat()),
  ]),
]

/**
 * Returns the other testnets that are linked with this one, sorted by name. Two testnets are linked if one names the
 * other, directly or through further ones. A cluster has no files, so there the links say which testnets belong
 * together. The specs need to have passed only the API server's schema.
 */
export function linkedTestnets<
  Document extends { readonly metadata: { readonly name: string }; readonly spec?: unknown },
>(all: readonly Document[], name: string): Document[] {
  const links = all.map(({ metadata, spec }) => [metadata.name, ...namedTestnets({ spec: Object(spec) })])
  const found = new Set([name])
  for (const each of found) for (const other of links.filter(link => link.includes(each)).flat()) found.add(other)
  found.delete(name)
  return all
    .filter(({ metadata }) => found.has(metadata.name))
    .sort((a, b) => a.metadata.name.localeCompare(b.metadata.name))
}

/**
 * Returns the names of the testnets that must run before this one starts. Within a project, Compose keeps the order.
 */
export function startsAfter({ metadata, spec }: Testnet): string[] {
  const first = spec.compose?.startedBy
  return first ? [first].filter(name => name !== metadata.name) : neededTestnets({ spec })
}

/** Returns the other testnets of its Compose project. */
export const sharingProject = ({ spec: { compose }, others = [] }: Testnet): Testnet[] =>
  others.filter(({ spec }) => compose?.startedBy && spec.compose?.startedBy === compose.startedBy)

/** Returns the names of these testnets in the order in which they start, and a cycle that prevents it. */
export const orderTestnets = (all: readonly Testnet[]) =>
  dependencyOrder(new Map(all.map(each => [each.metadata.name, startsAfter(each)])))

/** Returns the testnet without its field `others`, followed by the other testnets of its file. */
export const testnetsIn = <Document extends { readonly others?: readonly Document[] | undefined }>({
  others = [],
  ...first
}: Document): Document[] => [first as Document, ...others]

/** Returns the named testnet with the rest as its others. The first takes that place if none has the name. */
export function joinTestnets<Document extends { readonly metadata: { readonly name: string } } = Testnet>(
  all: readonly Document[],
  name?: string,
): Document {
  const first = all.find(({ metadata }) => metadata.name === name) ?? required(all[0], 'the first testnet')
  return all.length > 1 ? { ...first, others: all.filter(each => each !== first) } : first
}

/** Returns the testnet without the others of its file. */
export const withoutOthers = <Document extends { readonly others?: unknown }>({
  others: _,
  ...own
}: Document): Document => own as Document

/** Returns the bridges of all testnets of a file, each with both its ends. */
export const bridgesOf = (testnet: Testnet) =>
  testnetsIn(testnet).flatMap(({ metadata: { name }, spec }) =>
    (spec.bridges ?? []).map(bridge => ({ ...bridge, from: bridge.from ?? name, to: bridge.to ?? name })),
  )

/** Returns variables under the names that other testnets know: TRELLIS_RPC_URL of `hub` is TRELLIS_HUB_RPC_URL. */
export const variablesOfOther = (testnet: string, variables: Readonly<Record<string, string>>) =>
  toVariables(
    `${testnet} `,
    Object.fromEntries(Object.entries(variables).map(([name, value]) => [name.replace(/^TRELLIS_/, ''), value])),
  )

/** Tells whether a placeholder names a variable of a testnet on which this one depends. */
export const isOfDependency = (placeholder: string, { dependsOn }: Testnet['spec']): boolean =>
  foreignNamesIn(dependsOn).some(({ testnet }) =>
    Object.keys(variablesOfOther(testnet, { '': '' })).some(prefix => placeholder.startsWith(prefix)),
  )
