// Drops the settings of a Compose project that would tie its private copy to the user's machine, and that the copy does
// not need. Pure.
import { listed } from '../../../foundation/text/listed.ts'
import type { ComposeModel, ComposeService } from './model.ts'

/** The engine's own network, in which the user's other containers run too. */
const ENGINE_NETWORK = /^(bridge|default)$/

/** Returns the service without such settings, and a text for each of them. */
function dropFrom({ pid, ...service }: ComposeService): { service: ComposeService; settings: string[] } {
  const settings = pid ? [`\`pid: ${pid}\` (faults could hit the processes of others)`] : []
  const { network_mode: mode = '', ...rest } = service
  if (!ENGINE_NETWORK.test(mode)) return { service, settings }
  settings.push(`\`network_mode: ${mode}\` (the project's own network takes its place)`)
  return { service: { ...rest, networks: { default: null } }, settings }
}

/** Returns the project without those settings, and for each setting a note that completes "Trellis drops". */
export function dropUnneeded(model: ComposeModel): { model: ComposeModel; dropped: string[] } {
  const services: Record<string, ComposeService> = {}
  const users = new Map<string, string[]>()
  for (const [name, written] of Object.entries(model.services)) {
    const { service, settings } = dropFrom(written)
    services[name] = service
    for (const setting of settings) users.getOrInsert(setting, []).push(name)
  }
  const needsDefault = Object.values(services).some(({ networks = {} }) => 'default' in networks)
  return {
    model: { ...model, services, ...(needsDefault && { networks: { default: {}, ...model.networks } }) },
    dropped: [...users].map(([setting, names]) => `${setting} from ${listed(names)}`),
  }
}
