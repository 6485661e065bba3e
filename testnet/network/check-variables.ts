// Finds the variables in placeholders, such as {TRELLIS_HUB_RPC_URL}, that no running testnet can have. Only a start
// shows the parameters of a chain and the outputs of a service, so those are checked then. Pure.

import { toVariables } from '../../api/access.ts'
import { placeholdersIn } from '../../api/client/placeholders.ts'
import type { Path, RuleViolation } from '../../api/parsing/errors.ts'
import { didYouMean } from '../../api/parsing/explain.ts'
import { hasListedNodes } from '../../api/testnet/attached.ts'
import { isVariableName } from '../../api/testnet/service.ts'
import { foreignNamesIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { clientOf } from '../expand.ts'
import { processGroupsOf } from '../services.ts'

/** A program gets the variables of this testnet with this prefix, such as `TRELLIS_HUB_`. */
interface Source {
  readonly prefix: string
  readonly testnet: Testnet
}

const variableOf = (words: string): string => Object.keys(toVariables(words, { '': '' })).join()
const wordOf = (name: string): string => variableOf(name).slice(variableOf('').length)

/** Returns the ends of the names of a testnet's URLs, such as `RPC_URL`. */
function urlNamesOf(testnet: Testnet): string[] {
  const endpoints = processGroupsOf(testnet.spec).flatMap(group =>
    Object.keys(clientOf(testnet, group)?.client.endpoints ?? { metrics: '' }),
  )
  return [...new Set(['rpc', ...endpoints])].map(name => wordOf(`${name} url`))
}

function mayHave({ prefix, testnet }: Source, variable: string): boolean {
  const { groups, services = [] } = testnet.spec
  // Only a start finds the nodes of such a testnet.
  if (hasListedNodes(testnet.spec) || testnet.spec.compose) return variable.startsWith(prefix)
  const forms = [
    String.raw`TESTNET|NODE|CHAIN_\w+|ACCOUNT_\d+_\w+`,
    String.raw`((${groups.map(({ name }) => wordOf(name)).join('|')})_\d+_)?(${urlNamesOf(testnet).join('|')})`,
    ...services.map(({ name }) => String.raw`${wordOf(name)}_\w+`),
  ]
  return new RegExp(`^${prefix}(${forms.join('|')})$`).test(variable)
}

/** Checks the variables that the clients and services of a testnet name. `all` are the testnets of its file. */
export function checkVariableNames(testnet: Testnet, all: readonly Testnet[]): RuleViolation[] {
  const { groups, services = [], dependsOn } = testnet.spec
  const others = (names: string | readonly string[] | undefined): Source[] =>
    foreignNamesIn(names).flatMap(({ testnet: name }) =>
      all.flatMap(each => (each.metadata.name === name ? { prefix: variableOf(`${name} `), testnet: each } : [])),
    )
  const check = (path: Path, program: unknown, sources: readonly Source[]): RuleViolation[] =>
    [...new Set(placeholdersIn(program))]
      .filter(name => isVariableName(name) && name !== 'TRELLIS_RELAYER_ACCOUNT')
      .filter(name => !sources.some(source => mayHave(source, name)))
      .map(name => {
        const usual = sources.flatMap(({ prefix, testnet }) =>
          [...urlNamesOf(testnet), 'CHAIN_ID'].map(end => prefix + end),
        )
        const fix = didYouMean(name, usual) ?? `write a variable of \`trellis env\`, such as ${usual[0]}`
        return { path, message: `{${name}} is not a variable that this program gets`, fix }
      })
  const ofGroups = groups.flatMap(({ client }, index) =>
    dependsOn ? check(['spec', 'groups', index, 'client'], client, others(dependsOn)) : [],
  )
  const ofServices = services.flatMap((service, index) => {
    const used = others(service.uses)
    const first = used.slice(0, 1).map(source => ({ ...source, prefix: variableOf('other ') }))
    return check(['spec', 'services', index], service, [{ prefix: variableOf(''), testnet }, ...used, ...first])
  })
  return [...ofGroups, ...ofServices]
}
