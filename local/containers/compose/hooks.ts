// Turns each `pre_start` hook of a Compose project into a *setup service*, which its own service waits for. The hook
// then gets the private mounts, the checks and the labels of any service, and does not run again on kept data. Pure.
// Source of what a hook inherits: pkg/compose/pre_start.go of Compose 5.5 and 5.8.

import { type ComposeModel, type ComposeService, imageOf, replicasOf } from './model.ts'

/** Returns the hooks of a service as services, in their order, and the service that waits for them. */
function splitHooks(model: ComposeModel, name: string, written: ComposeService): [string, ComposeService][] {
  const { pre_start: hooks = [], ...service } = written
  if (hooks.length === 0 || replicasOf(service) === 0) return [[name, service]]
  const { pull_policy, platform, configs, secrets } = service
  const services: [string, ComposeService][] = []
  let awaited = service.depends_on ?? {}
  for (const [index, hook] of hooks.entries()) {
    const key = `${name}.pre_start${index + 1}`
    // Since Compose 5.6, `compose config` has already given the hook all that it inherits, apart from the mounts.
    const { network_mode = service.network_mode, networks = service.networks, ...own } = hook
    services.push([
      key,
      {
        ...(!hook.image && { image: imageOf(model, name), pull_policy, ...(platform && { platform }) }),
        ...(configs && { configs }),
        ...(secrets && { secrets }),
        ...own,
        ...(network_mode ? { network_mode } : networks && { networks }),
        environment: { ...service.environment, ...hook.environment },
        volumes_from: [...(hook.volumes_from ?? []), name],
        depends_on: awaited,
        'x-hook-of': name,
      },
    ])
    awaited = { ...service.depends_on, [key]: { condition: 'service_completed_successfully' } }
  }
  return [...services, [name, { ...service, depends_on: awaited }]]
}

/** Returns the project with a service named `SERVICE.pre_startN` in place of each hook. */
export const withHooksAsServices = (model: ComposeModel): ComposeModel => ({
  ...model,
  services: Object.fromEntries(
    Object.entries(model.services).flatMap(([name, written]) => splitHooks(model, name, written)),
  ),
})
