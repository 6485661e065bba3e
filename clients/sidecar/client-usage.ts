// Measures the resources that a client uses, and finds out whether it is among the processes of its node at all. Under
// `docker run` it is not.

import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { readDescriptors } from '../../foundation/process/descriptors.ts'
import { processTree, readProcFile } from '../../foundation/process/process-usage.ts'
import { dataRoots } from '../../runtime/host/data-files.ts'
import type { NodeProcess } from '../../runtime/node-process.ts'
import { scrapeClient } from '../../runtime/observe/read-metrics.ts'
import { createUsageMeter } from '../../runtime/observe/usage.ts'
import { apiTargetOf } from '../observer/api-target.ts'
import { countConnections } from '../observer/json-request.ts'
import { listenersOf } from './network/ports.ts'

const ENGINE_COMMAND = /^(docker|podman|nerdctl)(-compose)?$/m

type Place = { readonly config: SidecarConfig; readonly node: NodeProcess }

/** Returns the meter for one start of a client. It looks for the owners of the ports once, when the client serves. */
export function createClientMeter(
  place: Place,
  pidsOf: () => readonly number[],
  isServing: () => boolean,
): ReturnType<typeof createUsageMeter> {
  const { dataDir, client, dataPaths } = place.config
  let servers: number[] | 'outside' | undefined
  // The processes that listen at the client's ports are measured too, because a daemon is no descendant of the program
  // that started it.
  const withServers = () => [...pidsOf(), ...(Array.isArray(servers) ? servers : [])]
  const measure = createUsageMeter(
    withServers,
    [dataDir, ...dataRoots(dataPaths?.length ? { dataPaths } : place.config)],
    () => scrapeClient(client.metricsUrl),
  )
  return async query => {
    if (!servers && isServing()) {
      servers = findServers(place, pidsOf())
      // A client that ends between the reads of the sockets and of the processes also looks like this, so look again.
      if (servers === 'outside') servers = findServers(place, pidsOf())
    }
    const usage = await measure(query)
    if (usage && servers === 'outside') return { ...usage, isOutOfReach: true }
    if (!usage?.sockets || usage.openFiles === undefined) return usage
    // Trellis' own connections are subtracted. It opens more of them when it reads old blocks, which must not make the
    // client exceed a limit on its sockets or open files.
    const ours = Math.min(
      usage.sockets,
      countConnections(apiTargetOf(client).url, client.host, Object.values(client.ports)),
    )
    return { ...usage, openFiles: usage.openFiles - ours, sockets: usage.sockets - ours }
  }
}

/**
 * Returns the processes of the node that listen at a port of the client, or whose sockets are hidden. Returns `outside`
 * if other processes serve instead, or a part of the client runs in a container.
 */
function findServers({ config, node }: Place, pids: readonly number[]): number[] | 'outside' {
  const ports = Object.values(config.client.ports)
  const relays = readDescriptors([process.pid])?.sockets
  const open = listenersOf(config, node).filter(it => ports.includes(it.localPort) && relays?.has(it.inode) === false)
  const tree = processTree([...(node.roots ?? []), ...pids])
  const servers = tree.filter(pid => {
    const sockets = readDescriptors([pid])?.sockets
    return open.some(({ inode }) => sockets?.has(inode) ?? true)
  })
  // The sockets do not always reveal a container: its ports need not be open here, and `sudo docker` looks like a
  // server, because its sockets are hidden. So any process such as `docker` counts as a sign of one. If a server is
  // really visible, only the client's own programs are searched, because a command such as `status` may use `docker`
  // too.
  const suspects = servers.some(pid => readDescriptors([pid])) ? processTree(pids) : tree
  if (suspects.some(pid => ENGINE_COMMAND.test(readProcFile(pid, 'comm')))) return 'outside'
  return open.length > 0 && servers.length === 0 ? 'outside' : servers
}
