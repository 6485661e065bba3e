// Finds the settings of a Compose project that would tie its private copy to the user's machine, and that the copy does
// not need. Pure.
import { formatPath } from '../../../api/parsing/errors.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { PROJECT_FIELDS, unfitFields } from './fields.ts'
import { boundFolder, type ComposeModel, type ComposeService } from './model.ts'

/** The engine's own network, in which the user's other containers run too. */
const ENGINE_NETWORK = /^(bridge|default)$/

/** A text for a setting, and the service, network or volume that has it. */
type DroppedSetting = readonly [setting: string, holder: string]

/** Yields the fields that fields.ts drops. */
function* droppedFields(model: ComposeModel): Generator<DroppedSetting> {
  for (const { path, value, kind, why } of unfitFields(model, PROJECT_FIELDS)) {
    if (kind !== 'dropped') continue
    const [section, name, ...inner] = path
    const shown = formatPath(name === undefined ? path : inner) + (typeof value === 'string' ? `: ${value}` : '')
    const holder = section === 'networks' ? `the network ${name}` : `${name ?? 'the project'}`
    yield [`\`${shown}\` (${why})`, holder]
  }
}

/** Yields the drivers of volumes, such as NFS, which lead to data that Trellis neither uses nor copies. */
function* volumeDrivers({ volumes = {} }: ComposeModel): Generator<DroppedSetting> {
  for (const [name, volume] of Object.entries(volumes)) {
    const { driver = 'local', driver_opts } = volume
    if (driver === 'local' && (!driver_opts || boundFolder(volume))) continue
    const field = driver === 'local' ? 'driver_opts' : `driver: ${driver}`
    yield [`\`${field}\` (an empty volume takes its place)`, `the volume ${name}`]
  }
}

/**
 * Returns the project with its own network in place of the engine's, and for each setting that the copy will lack a
 * note that completes "Trellis drops".
 */
export function dropUnneeded(model: ComposeModel): { model: ComposeModel; dropped: string[] } {
  const settings = [...droppedFields(model), ...volumeDrivers(model)]
  const services: Record<string, ComposeService> = { ...model.services }
  for (const [name, { network_mode: mode = '', ...rest }] of Object.entries(model.services)) {
    if (!ENGINE_NETWORK.test(mode)) continue
    services[name] = { ...rest, networks: { default: null } }
    settings.push([`\`network_mode: ${mode}\` (the project's own network takes its place)`, name])
  }
  const needsDefault = Object.values(services).some(({ networks = {} }) => 'default' in networks)
  const bySetting = Map.groupBy(settings, ([setting]) => setting)
  return {
    model: { ...model, services, ...(needsDefault && { networks: { default: {}, ...model.networks } }) },
    dropped: [...bySetting].map(([setting, all]) => `${setting} from ${listed(all.map(([, holder]) => holder))}`),
  }
}
