// A fault such as `replace` restarts nodes with another build, which may name a `release` and `args`. This file applies
// and checks them. Pure.

import { placeholdersOf } from '../../api/check/clients/exec.ts'
import { servicePlaceholders } from '../../api/check/clients/services.ts'
import { placeholdersIn } from '../../api/client/placeholders.ts'
import type { OtherBuild } from '../../api/control/node-action.ts'
import type { RuleViolation } from '../../api/parsing/errors.ts'
import { presetAlone } from '../../api/testnet/protocols.ts'
import { withRelease } from '../../api/testnet/releases.ts'
import { serviceCommand } from '../../api/testnet/service.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { typesIn, writtenTraits } from '../../chaos/faults/table.ts'
import { required } from '../../foundation/required.ts'

/**
 * Returns the testnet as it would be if its file gave this release to every group, and these arguments to every client
 * and service.
 */
export function withBuild(given: Testnet, { release, args }: OtherBuild): Testnet {
  const testnet = release ? { ...given, spec: withRelease(given.spec, release) } : given
  if (!args) return testnet
  const groups = testnet.spec.groups.map(({ client = presetAlone, ...group }) => ({
    ...group,
    client: { ...client, args: [...args] },
  }))
  const services = testnet.spec.services?.map(service => {
    const program = required(serviceCommand(service)[0], 'the program of service', service.name)
    return { ...service, command: [program, ...args] }
  })
  return { ...testnet, spec: { ...testnet.spec, groups, services } }
}

/**
 * Returns an error for each fault whose arguments have an unknown placeholder. A client would get it as it is,
 * and crash.
 */
export function checkClientArguments(
  { spec: { faults } }: ChaosExperiment,
  { metadata, spec }: Testnet,
): RuleViolation[] {
  return faults.flatMap((fault, index) => {
    const args = writtenTraits(fault).clientArguments
    if (!args || (fault.select?.testnet ?? metadata.name) !== metadata.name) return []
    // Only `select.names` can choose a service.
    const names = fault.select?.names ?? []
    const services = spec.services?.filter(({ name }) => names.includes(name)) ?? []
    const hitsNodes = services.length === 0 || names.some(name => !services.some(service => service.name === name))
    const known = new Set([
      ...(hitsNodes ? spec.groups.flatMap(({ client = presetAlone }) => placeholdersOf(client, spec)) : []),
      ...services.flatMap(service => servicePlaceholders(service, args)),
    ])
    const unknown = placeholdersIn(args).find(name => !known.has(name))
    if (!unknown) return []
    return {
      path: ['spec', 'faults', index, ...typesIn(fault).map(({ kind }) => kind), 'args'],
      message: `has the unknown placeholder {${unknown}}`,
      fix: `use ${[...known].map(name => `{${name}}`).join(', ')}`,
    }
  })
}
