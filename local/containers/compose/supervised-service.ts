// Changes a Compose service so that the node supervisor is its first process, and runs the original entrypoint. Pure.

import type { ImageInspectInfo } from 'dockerode'
import { TOOLS_FOLDER } from '../../../api/cluster/pod-layout.ts'
import { SUPERVISOR_BYTES } from '../../../api/control/out-of-memory.ts'
import { type NodeSupervisorTerms, supervisorEnvironment } from '../../../runtime/supervisor/become-supervisor.ts'
import { containerStart } from '../../../testnet/containers/container-start.ts'
import { flagsOf, nodeEnvironment, SERVICE_PROGRAM } from '../../../testnet/program.ts'
import { containerStopSignal } from '../inspected.ts'
import { NODE_OF_CONTAINER_LABEL } from '../labels.ts'
import type { ComposeService } from './model.ts'

export const STATE_MOUNT = '/opt/trellis-state'

type ImageConfig = Partial<ImageInspectInfo['Config']> & { readonly StopSignal?: string }

/**
 * Returns the command that the engine would run for this service, and the signal with which it would stop it. If the
 * Compose file sets an entrypoint, the image's command is dropped.
 */
export function effectiveProcess(service: ComposeService, { Entrypoint, Cmd, StopSignal }: ImageConfig) {
  const { entrypoint, command, stop_signal: signal = StopSignal } = service
  const program = [entrypoint ?? Entrypoint ?? []].flat().filter((word, index) => word || index > 0)
  const args = command?.length ? command : entrypoint?.length ? [] : (Cmd ?? [])
  return {
    command: [...program, ...args],
    stopSignal: containerStopSignal(signal),
  }
}

/**
 * Returns the service with the node supervisor as its entrypoint. The project needs the volumes `tools` and `state`,
 * and `state` must have the sidecar's configuration as NAME.json.
 */
export function withSupervisor(
  service: ComposeService,
  image: ImageConfig,
  terms: { name: string; supervisor: NodeSupervisorTerms },
): ComposeService {
  const { name, supervisor } = terms
  const { environment, user = image.User, cap_add = [], volumes = [], deploy } = service
  const ofImage = Object.fromEntries((image.Env ?? []).map(pair => pair.split(/=(.*)/s)))
  const { entrypoint, env, capAdd } = containerStart({
    args: [...flagsOf(SERVICE_PROGRAM), `${TOOLS_FOLDER}/sidecar.js`, '--config', `${STATE_MOUNT}/${name}.json`],
    ownEnv: nodeEnvironment(supervisorEnvironment(supervisor)),
    env: { ...ofImage, ...environment },
    user,
    hasTracer: true,
  })
  const raised = (limit: unknown) => (Number(limit) > 0 ? `${Number(limit) + SUPERVISOR_BYTES}` : limit)
  const limits = { ...deploy?.resources?.limits, memory: raised(deploy?.resources?.limits?.memory) }
  return {
    ...service,
    entrypoint,
    command: [],
    labels: { ...service.labels, [NODE_OF_CONTAINER_LABEL]: name },
    environment: { ...environment, ...env },
    cap_add: [...new Set([...cap_add, ...capAdd])],
    // The node supervisor, not the engine, restarts the program, so that a fault lasts and each crash is recorded.
    restart: 'no',
    stop_signal: 'SIGTERM',
    tty: false,
    init: false,
    mem_limit: raised(service.mem_limit),
    memswap_limit: raised(service.memswap_limit),
    ...(deploy && { deploy: { resources: { ...deploy.resources, limits } } }),
    volumes: [
      ...volumes,
      { type: 'volume', source: 'tools', target: TOOLS_FOLDER, read_only: true },
      { type: 'volume', source: 'state', target: STATE_MOUNT },
    ],
  }
}
