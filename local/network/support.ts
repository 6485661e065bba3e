// Whether this machine lets Trellis create the namespaces of a testnet, and how to enter them.
import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import { toolPath } from '../../runtime/network/kernel.ts'
import { gateRules } from './plan.ts'

const TRY_WITHIN_MS = 20_000

export const OPT_OUT = '`chaos: { kernel: false }`'

/** Why clients cannot have namespaces, and how to change that. */
export interface Obstacle {
  readonly reason: string
  readonly fix: string
}

/** Root needs no user namespace, and would lose its access to the files of other users in one. */
export const needsUserNamespace = (): boolean => process.geteuid?.() !== 0

/** Kills the command that follows when the process that started it ends. */
export const withParent = ['setpriv', '--pdeathsig', 'KILL'] as const

/**
 * Runs the command that follows as the first process of new namespaces. When it ends, the kernel kills all others
 * in them.
 */
export const inNewNamespaces = (): string[] => [
  ...withParent,
  'unshare',
  ...(needsUserNamespace() ? ['--map-root-user'] : []),
  '--net',
  '--pid',
  '--kill-child',
  '--mount-proc',
  '--propagation',
  'slave',
]

/**
 * Runs a command in new namespaces, which end with it, and resolves with its output.
 * @throws Error with the first line of its complaint, or when it takes too long
 */
export async function tryInNamespaces(command: readonly string[], withinMs = TRY_WITHIN_MS): Promise<string> {
  const [program = '', ...args] = [...inNewNamespaces(), ...command]
  // The timeout uses SIGKILL, because unshare ignores SIGTERM.
  const options = {
    timeout: withinMs,
    killSignal: 'SIGKILL',
    env: { ...process.env, PATH: toolPath(), LC_ALL: 'C' },
  } as const
  try {
    return (await promisify(execFile)(program, args, options)).stdout
  } catch (error) {
    const { stderr, killed } = error as { stderr?: string; killed?: boolean }
    throw new Error(
      killed ? `not done within ${withinMs / 1_000} s` : stderr?.trim().split('\n')[0] || 'no reason given',
    )
  }
}

/**
 * Returns the words that run a command inside the namespaces with the user's own ids again. The command then finds its
 * home folder, and cannot change the network.
 */
export const asUser = (): string[] =>
  needsUserNamespace() ? ['unshare', `--map-user=${process.geteuid?.()}`, `--map-group=${process.getegid?.()}`] : []

const packages = {
  ip: 'iproute2',
  tc: 'iproute2',
  nft: 'nftables',
  unshare: 'util-linux',
  nsenter: 'util-linux',
  setpriv: 'util-linux',
}

/** Settings with which distributions forbid user namespaces, and values that allow them. */
const switches = [
  { name: 'kernel.apparmor_restrict_unprivileged_userns', forbids: '1', allows: '0' },
  { name: 'kernel.unprivileged_userns_clone', forbids: '0', allows: '1' },
  { name: 'user.max_user_namespaces', forbids: '0', allows: '10000' },
]

/** Tries what a testnet needs, in namespaces that end at once. Returns undefined when it all works. */
export async function findObstacle(): Promise<Obstacle | undefined> {
  if (process.platform !== 'linux')
    return { reason: 'namespaces need Linux', fix: 'run Trellis on Linux, for example in a virtual machine' }
  const folders = toolPath().split(delimiter)
  const missing = Object.entries(packages).filter(([tool]) => !folders.some(folder => existsSync(join(folder, tool))))
  if (missing.length > 0)
    return {
      reason: `not installed: ${missing.map(([tool]) => tool).join(', ')}`,
      fix: `install ${[...new Set(missing.map(([, name]) => name))].join(' and ')}`,
    }
  const trial = 'ip link add type bridge && ip link add type veth && nft "$0" && exec "$@"'
  try {
    await tryInNamespaces(['sh', '-c', trial, gateRules(1), ...asUser(), 'true'])
    return undefined
  } catch (error) {
    return { reason: `namespaces cannot be set up (${(error as Error).message})`, fix: fixOfRefusal() }
  }
}

function fixOfRefusal(): string {
  const forbidding = switches.find(({ name, forbids }) => sysctl(name) === forbids)
  return forbidding && needsUserNamespace()
    ? `allow user namespaces with \`sudo sysctl ${forbidding.name}=${forbidding.allows}\``
    : 'use a kernel with namespaces, veth, bridges and nftables, and util-linux 2.36 or newer; a container needs `--privileged`'
}

function sysctl(name: string): string | undefined {
  try {
    return readFileSync(`/proc/sys/${name.replace('.', '/')}`, 'utf8').trim()
  } catch {
    return undefined
  }
}
