// Divides the containers of one Compose project among the Testnets that name it (ADR 125). Pure.
import { didYouMean } from '../../../api/explain.ts'
import { bridgesOf, foreignNamesIn, joinTestnets } from '../../../api/several-testnets.ts'
import type { Testnet } from '../../../api/testnet.ts'
import { dependencyOrder } from '../../../foundation/dependency-order.ts'
import { listed } from '../../../foundation/listed.ts'
import { LocalError } from '../../errors.ts'
import { type ComposeMember, needsMember, unfitService } from './model.ts'

const LIST_IT = 'in `spec.compose.services` of the Testnet to which it belongs'
const refusal = (what: string, fix: string) => new LocalError('refused', what, fix)
const nodeServices = ({ spec }: Testnet): string[] => spec.groups.flatMap(({ containers }) => containers!.services!)

/** Returns the testnet that starts the project, that of each member, and what each service uses of the others. @throws LocalError */
export function divideProject(testnets: readonly Testnet[], members: readonly ComposeMember[]) {
  // The order of the file must not count, because a search changes it.
  const sorted = testnets.toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1))
  const upstream = new Map(
    sorted.map(({ metadata, spec }) => [metadata.name, foreignNamesIn(spec.dependsOn).map(it => it.testnet)]),
  )
  const { order } = dependencyOrder(upstream)
  const running = members.filter(({ isSetup }) => !isSetup)
  const nodes = running.filter(({ service }) => testnets.flatMap(nodeServices).includes(service))
  const services = running.filter(member => !nodes.includes(member))
  const named = namedOwners(testnets, running)
  const owners = new Map(named)
  const ownersOf = (some: readonly ComposeMember[]) => order.filter(name => some.some(it => owners.get(it) === name))
  const beside = (member: ComposeMember) => running.filter(({ namespace }) => namespace === member.namespace)

  /** Returns all that a service needs, also through other services. */
  function reach(service: ComposeMember): ComposeMember[] {
    const reached = new Set([service])
    for (const from of reached)
      if (!nodes.includes(from)) for (const to of members) if (needsMember(from, to)) reached.add(to)
    return running.filter(member => reached.has(member))
  }

  const unowned = () => services.filter(service => !owners.has(service))
  for (let before = -1; before < owners.size; ) {
    before = owners.size
    for (const service of unowned()) {
      const owner =
        ownersOf(beside(service))[0] ??
        ownersOf(reach(service).filter(member => named.has(member))).at(-1) ??
        (order[1] ? ownersOf(running.filter(member => needsMember(member, service))) : order)[0]
      if (owner) owners.set(service, owner)
    }
  }
  // After a wrong guess, a fault on one chain's database would fail the other chain.
  const unclear = [...new Set(unowned().map(({ service }) => service))]
  if (unclear[0]) throw refusal(`the Compose file shows no chain for ${listed(unclear)}`, `list each ${LIST_IT}`)
  const torn = running.find(member => ownersOf(beside(member))[1])
  if (torn) throw unfitService(torn.service, 'shares its network with another testnet, so no fault could part them')

  const fullName = (member: ComposeMember): string => `${owners.get(member)}/${member.name}`
  for (const { metadata, spec } of testnets) {
    const [{ name }, { dependsOn = [] }] = [metadata, spec]
    const foreign = running.filter(member => owners.get(member) !== name)
    const known = foreign.map(fullName)
    const unknown = dependsOn.find(each => !known.includes(each))
    if (unknown)
      throw refusal(
        `${name} depends on ${unknown}, which does not run in its Compose project`,
        didYouMean(unknown, known) ?? 'name a node or a service of another Testnet with the same `compose.files`',
      )
    for (const node of nodes.filter(member => !foreign.includes(member)))
      for (const service of foreign.filter(member => services.includes(member) && needsMember(node, member)))
        if (!dependsOn.includes(fullName(service)))
          throw refusal(
            `${fullName(node)} needs ${fullName(service)}, a service of another testnet`,
            `add that to \`spec.dependsOn\` of ${name}, or list ${service.service} ${LIST_IT}`,
          )
  }

  const bridges = bridgesOf(joinTestnets(testnets)).filter(({ from, to }) => order.includes(from) && order.includes(to))
  function usedBy(service: ComposeMember): ComposeMember[] {
    const [own, reached] = [owners.get(service), reach(service)]
    const shown = ownersOf(reached).filter(name => name !== own)
    // A relayer may have its addresses in a file of its own, so it may talk to any node of a chain.
    const bridged = bridges.flatMap(({ from, to }) => (from === own ? to : to === own ? from : []))
    const mayRelay = named.has(service) && !nodes.some(node => needsMember(node, service))
    const chains = !shown[0] && mayRelay ? bridged : shown
    return [...new Set([...reached, ...nodes])].filter(member => chains.includes(owners.get(member)!))
  }
  const used = new Map(services.map(service => [service, usedBy(service)]))
  const connected = [
    ...used.entries().map(([service, all]) => ownersOf([service, ...all])),
    ...upstream.entries().map(entry => entry.flat()),
  ]
  // The judge must know which faults hinder a bridge.
  const loose = bridges.find(({ from, to }) => !connected.some(ends => ends.includes(from) && ends.includes(to)))
  if (loose)
    throw refusal(
      `the Compose file shows no service that connects ${loose.from} and ${loose.to} for the bridge ${loose.name}`,
      'list its relayer in `spec.compose.services` of one of them, or write `dependsOn`',
    )
  return { startedBy: order[0]!, owners, usesOf: (service: ComposeMember) => used.get(service)!.map(fullName) }
}

/** Returns the testnet of each member that a Testnet names. @throws LocalError */
function namedOwners(testnets: readonly Testnet[], members: readonly ComposeMember[]): Map<ComposeMember, string> {
  const owners = new Map<ComposeMember, string>()
  for (const testnet of testnets) {
    const [{ name }, own] = [testnet.metadata, [...nodeServices(testnet), ...(testnet.spec.compose!.services ?? [])]]
    for (const member of members.filter(({ service }) => own.includes(service)))
      if (owners.getOrInsert(member, name) !== name)
        throw refusal(
          `the Compose service ${member.service} is in both ${owners.get(member)} and ${name}`,
          'name it in only one Testnet',
        )
  }
  return owners
}
