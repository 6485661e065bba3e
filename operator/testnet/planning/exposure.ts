// Plans the parts of a group's `expose`, which opens it to applications, that depend on the running testnet: the
// Secrets with its URLs and accounts, the ports of its Service, and the addresses in the status.

import type { ChainAccess } from '../../../api/access.ts'
import { MAX_EXTERNAL_ADDRESSES, type TestnetStatus } from '../../../api/cluster/status.ts'
import { testnetDocument } from '../../../api/testnet/testnet.ts'
import { RecentMap } from '../../../foundation/bounded-map.ts'
import { required } from '../../../foundation/required.ts'
import { chainAccess } from '../../../testnet/network/endpoints.ts'
import { environmentOf, exposedEndpoints, knownEndpoints, serviceUrls } from '../../build/expose.ts'
import { environmentSecret, GROUP_LABEL, groupObject } from '../../build/names.ts'
import { type WantedObject, want } from '../../build/testnet-objects.ts'
import { isForeign } from '../../runtime/owner.ts'
import { type ApiResource, type KubeObject, resources, type Service } from '../../runtime/resource.ts'
import type { TestnetWorld } from '../world.ts'
import type { Blueprint } from './blueprint.ts'

/** The accounts of this many testnets are cached, because deriving them takes tens of milliseconds. */
const MAX_REMEMBERED = 1_024

export class ChainAccesses {
  readonly #known = new RecentMap<string, { readonly key: string; readonly access: ChainAccess }>(MAX_REMEMBERED)

  /**
   * Returns the chain's accounts and parameters for the Secrets. It returns undefined while no node answers, because
   * for some chains only a node knows the id and the address prefix.
   */
  async of({ testnet: { metadata, spec }, rounds }: TestnetWorld): Promise<ChainAccess | undefined> {
    if (!spec.groups.some(({ expose }) => expose)) return undefined
    const answers = [...rounds.latest.keys()].sort().flatMap(name => rounds.latest.get(name)?.status ?? [])
    if (answers.length === 0) return undefined
    const reported = answers.find(({ parameters }) => parameters)?.parameters ?? {}
    const { uid = '' } = metadata
    const key = JSON.stringify([spec.groups[0]?.client, reported])
    const known = this.#known.get(uid)
    if (known?.key === key) return known.access
    const access = await chainAccess(testnetDocument({ metadata, spec }), reported)
    this.#known.set(uid, { key, access })
    return access
  }
}

const inputOf = ({ testnet: { metadata, spec } }: TestnetWorld, { expanded, owner }: Blueprint) => ({
  spec,
  expanded,
  owner,
  namespace: metadata.namespace ?? '',
})

/**
 * Returns the Secrets of the exposed groups. Without `world.chain` there are only their names, and stored ones stay as
 * they are.
 */
export function environmentSecrets(
  world: TestnetWorld,
  blueprint: Blueprint,
): { names: string[]; wanted: WantedObject[] } {
  const { chain, testnet } = world
  const groups = blueprint.groups.filter(({ spec }) => spec.expose)
  return {
    names: groups.map(({ name }) => environmentSecret(testnet.metadata.name, name)),
    wanted: chain
      ? groups.map(group => want(resources.secrets, environmentOf(inputOf(world, blueprint), group, chain)))
      : [],
  }
}

/**
 * Removes from the Service of an exposed group the ports that its program is not known to serve. Any other object is
 * returned unchanged. A port that the stored Service has stays, because nodes report nothing while they are down.
 */
export function withServedPorts(world: TestnetWorld, blueprint: Blueprint, wanted: WantedObject): WantedObject {
  if (wanted.resource.plural !== resources.services.plural) return wanted
  const { metadata, spec } = wanted.object as Service
  const group = blueprint.groups.find(({ name }) => name === metadata.labels?.[GROUP_LABEL])?.spec
  if (!group?.expose || !spec?.ports) return wanted
  const endpoints = exposedEndpoints(world.testnet.spec, group)
  const stored = world.stored.get(`${resources.services.plural}/${metadata.name}`) as Service | undefined
  const served = [
    ...knownEndpoints(world.testnet.spec, group, world.chain?.parameters).map(
      name => required(endpoints.get(name), 'endpoint', name).port,
    ),
    ...(stored?.spec?.ports ?? []).map(({ port }) => port),
  ]
  const ports = spec.ports.filter(({ port }) => served.includes(port))
  // A Service must have a port.
  if (ports.length === 0 || ports.length === spec.ports.length) return wanted
  return want<Service>(resources.services, { metadata, spec: { ...spec, ports } })
}

type GroupAddresses = Pick<NonNullable<TestnetStatus['groups']>[number], 'endpoints' | 'externalAddresses' | 'secret'>

/** Returns the addresses of a group, as far as its objects exist. */
export function addressesOf(world: TestnetWorld, blueprint: Blueprint, name: string): GroupAddresses {
  const group = blueprint.groups.find(each => each.name === name)
  if (!group?.spec.expose) return {}
  const stored = <T extends KubeObject>({ plural }: ApiResource<T>): T[] =>
    [...world.stored].flatMap(([key, object]) =>
      key.startsWith(`${plural}/`) &&
      object.metadata.labels?.[GROUP_LABEL] === name &&
      !isForeign(object, blueprint.owner)
        ? [object as T]
        : [],
    )
  const testnet = world.testnet.metadata.name
  const service = stored(resources.services).find(({ metadata }) => metadata.name === groupObject(testnet, name))
  if (!service) return {}
  const secret = environmentSecret(testnet, name)
  const external = [
    ...(service.status?.loadBalancer?.ingress ?? []).flatMap(({ hostname, ip }) => hostname ?? ip ?? []),
    ...stored(resources.ingresses).flatMap(({ spec }) => spec?.rules?.flatMap(({ host }) => host ?? []) ?? []),
    ...stored(resources.httpRoutes).flatMap(({ spec }) => spec.hostnames ?? []),
  ]
  return {
    endpoints: serviceUrls(inputOf(world, blueprint), group),
    ...(external.length > 0 && { externalAddresses: [...new Set(external)].sort().slice(0, MAX_EXTERNAL_ADDRESSES) }),
    ...(stored(resources.secrets).some(({ metadata }) => metadata.name === secret) && { secret }),
  }
}
