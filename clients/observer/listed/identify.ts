// Asks *attached* nodes, which somebody else has started, for their peer ids and validator keys. Trellis has not made
// those keys, so it cannot know them beforehand.

import { addAbortListener } from 'node:events'
import { type ListedNode, pathPrefixOf } from '../../../api/testnet/attached.ts'
import { isProducer } from '../../../api/testnet/roles.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { replaceInNodeUrl } from '../../../foundation/secrets/credentials.ts'
import { REDACTED } from '../../../foundation/secrets/redaction.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { type NodeProcess, thisProcess } from '../../../runtime/node-process.ts'
import { Log } from '../../../runtime/observe/log.ts'
import { loadApi } from '../../families/readers.ts'
import type { ChainApi } from '../chain-api.ts'
import { NodeObserver } from '../node-observer.ts'
import type { ObservedNode } from '../observed-node.ts'

const RETRY_MS = 250

export type ReportedIdentity = Pick<ListedNode, 'peerId' | 'validator' | 'weight'>

/** A node does not answer, or is not what the file says. */
export class NotIdentified extends Error {
  readonly fix: string

  constructor(message: string, fix: string) {
    super(message)
    this.fix = fix
  }
}

/** Returns a `spawn` for the commands that read a node. Commands that still run when the signal aborts are killed. */
export const commandsUntil = (signal: AbortSignal): Pick<NodeProcess, 'spawn'> => ({
  spawn(command, options) {
    signal.throwIfAborted()
    const child = thisProcess.spawn(command, options)
    const listener = addAbortListener(signal, () => {
      child.stdin?.destroy()
      child.kill('SIGKILL')
    })
    return child.once('close', () => listener[Symbol.dispose]())
  },
})

/** Throws if two URLs lead to the same node, because that node would always agree with itself. */
export function refuseSameNode(found: ReadonlyMap<string, ReportedIdentity>): void {
  const firstWith = new Map<string, string>()
  for (const [name, { peerId }] of found) {
    const first = peerId ? firstWith.getOrInsert(peerId, name) : name
    if (first === name) continue
    const problem = `${first} and ${name} both report the id ${peerId}, so they are one node, which would hide a fork`
    throw new NotIdentified(problem, 'list each node once, at a URL that leads only to it, and leave out proxies')
  }
}

/** Returns a reader that asks only when it is called. */
export async function createReader(config: ObservedNode, signal: AbortSignal): Promise<ChainApi> {
  const createApi = await loadApi(config.client)
  const log = new Log({ write: () => {} })
  return new NodeObserver({ config, createApi, log, node: commandsUntil(signal) }).api
}

/**
 * Returns what the node says of itself, as soon as it answers. `readKeyFile` returns the text of its file
 * in `containers.keyFiles`.
 * @throws NotIdentified, or the reason of the signal
 */
export async function identifyNode(
  config: ObservedNode,
  withinMs: number,
  signal: AbortSignal,
  readKeyFile?: () => Promise<string>,
): Promise<ReportedIdentity> {
  const { name, role, nodes } = config
  const { validator } = required(
    nodes.find(node => node.name === name),
    'node',
    name,
  )
  const api = await createReader(config, signal)
  const identity = await firstAnswer(config, api, Date.now() + withinMs, signal, readKeyFile)
  if (readKeyFile && !identity)
    throw new NotIdentified(
      `the file of ${name} in \`containers.keyFiles\` has no key`,
      'name a file with only a private key or an address in hex',
    )
  const members = api.validators?.()?.members
  const weight = identity?.weight ?? (members && (members.find(({ key }) => key === validator)?.weight ?? 0))
  if (!isProducer({ role })) return { ...(identity && { peerId: identity.peerId }) }
  if (weight !== 0) return { ...identity, ...(weight && { weight }) }
  const keys = members ? `, or write as its \`validator\` one of ${listed(members.map(({ key }) => key))}` : ''
  const message = `${name} has \`role: ${role}\`, but the chain does not list it as a validator`
  throw new NotIdentified(message, `move it to a group with \`role: full\`${keys}`)
}

/**
 * Retries until the node answers, and returns its identity if its API has one.
 * @throws NotIdentified if it has not answered by the deadline
 */
async function firstAnswer(
  { name, role, client }: ObservedNode,
  api: ChainApi,
  deadline: number,
  signal: AbortSignal,
  readKeyFile?: () => Promise<string>,
) {
  for (; ; await pause(RETRY_MS, signal)) {
    signal.throwIfAborted()
    try {
      const { height } = await api.head()
      const identity = await api.identity?.(await readKeyFile?.())
      // Until its consensus has begun, a validator may report no weight.
      if (identity?.weight !== 0 || height > 0 || !isProducer({ role }) || Date.now() >= deadline) return identity
    } catch (error) {
      if (error instanceof NotIdentified) throw error
      if (Date.now() < deadline) continue
      // The error for a host with several addresses has only a code.
      const { message, code } = error as NodeJS.ErrnoException
      const [place, field] = client.isSelected
        ? ["its group's `port`", 'port']
        : [shownUrl(required(client.speaks?.url, 'the URL of node', name)), 'url']
      const problem = `${name} cannot be read at ${place}: ${message || code}`
      throw new NotIdentified(problem, `start the node, or correct its \`${field}\` or \`client.exec\``)
    }
  }
}

/** Returns a URL without its login and query, and without the keys in its host and path. */
const shownUrl = (url: string): string => replaceInNodeUrl(new URL(url).origin + pathPrefixOf(url), () => REDACTED)
