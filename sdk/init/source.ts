// Defines the sources in which `init` looks for nodes: a Compose project, running containers or pods, or URLs.
import type { KnownSecret } from '../../clients/observer/study/api-study.ts'
import { replaceKeysOfUrl } from '../../foundation/secrets/url-keys.ts'
import type { ComposeModel } from '../../local/containers/compose/model.ts'
import type { ContainerMount, UsedFiles } from '../../local/containers/used-files.ts'
import { nodeNameFor } from '../../testnet/selected.ts'
import { UsageError } from '../errors.ts'
import { type ProbedPort, probeUrl } from './probe.ts'
import type { ProjectFile } from './project-files.ts'

/** Says how the Testnet selects the nodes. `compose` is the value of `spec.compose`, and `labels` select all pods. */
export type NodeSelection =
  | { readonly kind: 'compose'; readonly compose: object; readonly model?: ComposeModel }
  | { readonly kind: 'containers' | 'urls' }
  | { readonly kind: 'pods'; readonly labels: Readonly<Record<string, string>> }

/** A member of a source: a service, a container, a pod or a URL. It need not be a node. */
export interface SourceMember {
  /** This is the member's name in the selection. */
  readonly service: string
  /** This is the member's name in faults and verdicts. */
  readonly name: string
  readonly image: string
  /**
   * This is the same for all services that Compose builds from one Dockerfile, although their images have different
   * names.
   */
  readonly recipe?: string | undefined
  readonly labels?: Readonly<Record<string, string>> | undefined
  readonly mounts?: readonly ContainerMount[]
}

/** Returns a text that is equal for members which run the same program. */
export const programOf = ({ recipe, image }: SourceMember): string => recipe ?? image

/** Describes how a service has ended. A node that fails behind `| tee` ends without an error. */
export interface MemberEnding {
  /** These are the last lines of its output. */
  readonly lines: readonly string[]
  readonly isError: boolean
}

export interface OpenMember extends SourceMember {
  /** Asks each of its ports what it speaks. */
  probe(): Promise<ProbedPort[]>
  usedFiles?(): Promise<UsedFiles>
  /** Returns how the member has ended, or undefined while it runs. */
  readEnding?(): Promise<MemberEnding | undefined>
}

export interface NodeSource {
  /** The name of the Testnet is derived from this. */
  readonly title: string
  readonly selection: NodeSelection
  readonly members: readonly OpenMember[]
  /** Returns the keys and mnemonics in the files of a project. */
  secrets?(): KnownSecret[]
  /** Returns the small files of a project. */
  files?(): Iterable<ProjectFile>
  /** Removes everything that was started for the source. */
  close(): Promise<void>
}

/** Returns whether a URL has a user, a query, or a part that may be the key of a provider. */
export function hasCredentials(url: string): boolean {
  const { username, password, search } = new URL(url)
  return Boolean(username || password || search) || replaceKeysOfUrl(url, () => '') !== url
}

/**
 * Returns the source for nodes at these URLs. The nodes are named after their hosts if those are distinct names.
 * @throws UsageError
 */
export function urlSource(urls: readonly string[]): NodeSource {
  const hosts = urls.map(url => URL.parse(url)?.hostname.split('.')[0] ?? '')
  if (hosts.includes(''))
    throw new UsageError('--from has a URL that is not valid', 'write it like http://127.0.0.1:8545')
  const isName = (host: string): boolean => /^[a-z]/.test(host) && !hasCredentials(`https://${host}.example`)
  const areNames = new Set(hosts).size === urls.length && hosts.every(isName)
  const members = urls.map((url, index) => {
    const name = nodeNameFor((areNames && hosts[index]) || `node${index}`)
    return { service: name, name, image: '', probe: async () => [await probeUrl(url)] }
  })
  return { title: 'attached', selection: { kind: 'urls' }, members, close: async () => {} }
}

/** Returns the labels that `KEY=VALUE,KEY=VALUE` means. @throws UsageError */
export function parseLabels(text: string): Record<string, string> {
  const pairs = text.split(',').map(pair => {
    const [, key, value] = /^([^=!]+)=([^=]*)$/.exec(pair) ?? []
    if (!key) throw new UsageError(`${JSON.stringify(pair)} is no label`, 'write labels like app=chain,tier=node')
    return [key, value]
  })
  return Object.fromEntries(pairs)
}
