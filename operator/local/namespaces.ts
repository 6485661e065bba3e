// Creates and removes the network namespaces of a testnet (namespace-plan.ts). Their names follow from the testnet's folder, so
// that any process can remove them, whenever the one that created them died.
import { createHash } from 'node:crypto'
import { existsSync, realpathSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { KernelRefused, NAMESPACE_FOLDER, toolsIn } from '../../chaos/agent/kernel.ts'
import { sendSignal } from '../../foundation/signals.ts'
import { firstRange, HOSTS_PER_RANGE } from './addresses.ts'
import { LocalError } from './errors.ts'
import {
  bridgeCommands,
  deviceOf,
  freeSubnets,
  hostIn,
  machineCommands,
  nodeCommands,
  UPLINK,
} from './namespace-plan.ts'

const run = toolsIn()

/** Also the beginning of the names of the nodes' namespaces. */
function bridgeNamespace(folder: string): string {
  const root = dirname(folder)
  const path = join(existsSync(root) ? realpathSync(root) : root, basename(folder))
  return `trellis-${createHash('sha256').update(path).digest('hex').slice(0, 12)}`
}

export type NodeNamespaces =
  | { readonly nodes: ReadonlyMap<string, { readonly namespace: string; readonly host: string }> }
  | { readonly whyNot: string }

/** Gives each node a namespace. Where that is not possible, it leaves nothing behind and returns the reason. */
export async function createNamespaces(folder: string, names: readonly string[]): Promise<NodeNamespaces> {
  if (process.platform !== 'linux') return { whyNot: 'network namespaces need Linux' }
  if (process.geteuid?.() !== 0) return { whyNot: 'network namespaces need root' }
  if (names.length > HOSTS_PER_RANGE) return { whyNot: `at most ${HOSTS_PER_RANGE} nodes get network namespaces` }
  const created = await build(bridgeNamespace(folder), names).catch(error => {
    if (!(error instanceof KernelRefused)) throw error
    return { whyNot: `network namespaces cannot be set up (${error.message.split('\n')[0]})` }
  })
  if ('whyNot' in created) await removeNamespaces(folder)
  return created
}

async function build(bridge: string, names: readonly string[]): Promise<NodeNamespaces> {
  await run('ip', ['netns', 'add', bridge])
  // Without nftables the kernel could apply no fault.
  await toolsIn(bridge)('nft', ['list', 'tables'])
  const subnet = await claimSubnet(bridge)
  if (subnet === undefined)
    return { whyNot: 'routes of this machine cover 198.18.0.0/15, the addresses for network namespaces' }
  const namespaces = names.map(name => `${bridge}-${name}`)
  await batch(machineCommands(subnet, namespaces))
  await batch(bridgeCommands(namespaces), bridge)
  for (const [index, namespace] of namespaces.entries())
    await batch(nodeCommands(subnet, index + 1, names.length), namespace)
  const placeAt = (index: number) => ({ namespace: namespaces[index]!, host: hostIn(subnet, index + 1) })
  return { nodes: new Map(names.map((name, index) => [name, placeAt(index)])) }
}

/** Creates the uplink and returns its subnet; undefined when none is free. */
async function claimSubnet(bridge: string): Promise<number | undefined> {
  const routes = JSON.parse(await run('ip', ['-4', '-j', 'route', 'show', 'table', 'all'])) as { dst: string }[]
  const destinations = routes.map(({ dst }) => dst)
  for (const subnet of freeSubnets(destinations, firstRange(bridge))) {
    try {
      await run('ip', ['link', 'add', deviceOf(subnet), 'type', 'veth', 'peer', 'name', UPLINK, 'netns', bridge])
      return subnet
    } catch (error) {
      // Another testnet may have been faster.
      if (!(error as Error).message.includes('File exists')) throw error
    }
  }
  return undefined
}

/** Removes the testnet's namespaces, if it has any, with their devices and processes. Throws LocalError. */
export async function removeNamespaces(folder: string): Promise<void> {
  const bridge = bridgeNamespace(folder)
  // A user who cannot read the folder has created no namespaces.
  const all = await readdir(NAMESPACE_FOLDER).catch(() => [])
  const own = all.filter(name => name.startsWith(bridge))
  if (own.length === 0) return
  // The kernel would remove the uplink with the namespace, but only some time later. It may never have been created.
  await toolsIn(bridge)('ip', ['link', 'delete', 'dev', UPLINK]).catch(() => {})
  try {
    // A process that left the process group of its node would keep the namespace alive.
    const pids = (await batch(own.map(name => `netns pids ${name}`))).match(/\d+/g) ?? []
    for (const pid of pids.map(Number)) if (pid !== process.pid) sendSignal(pid, 'SIGKILL')
    await batch(own.map(name => `netns delete ${name}`))
  } catch (error) {
    throw new LocalError(
      'no-permission',
      `the network namespaces ${bridge}* cannot be removed: ${(error as Error).message}`,
      `run \`trellis down ${basename(folder)} --keep-data\` as root`,
    )
  }
}

const batch = (commands: readonly string[], namespace?: string): Promise<string> =>
  toolsIn(namespace)('ip', ['-batch', '-'], `${commands.join('\n')}\n`)
