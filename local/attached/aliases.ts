// Finds an attached node that is listed twice: once by its IP address, and once by a host name. Two host names with the
// same address are allowed, because they may be virtual hosts of a proxy.

import { lookup } from 'node:dns/promises'
import { isIP, isIPv6 } from 'node:net'
import { headRequestText } from '../../api/check/attached.ts'
import type { TestnetGroup } from '../../api/testnet/testnet.ts'
import { LocalError } from '../errors.ts'

/** Returns no addresses if the host does not resolve, which is allowed for a node that is read by a command. */
const addressesOf = (host: string): Promise<string[]> =>
  lookup(host, { all: true }).then(
    found => found.map(({ address }) => address),
    () => [],
  )

/**
 * Checks the listed nodes that have no peer id.
 * @throws LocalError if the requests for two of them would go to the same address.
 */
export async function refuseAliases(groups: readonly TestnetGroup[], resolve = addressesOf): Promise<void> {
  const listed = groups.flatMap(group =>
    (group.nodes ?? []).flatMap((node, index) => {
      if (node.source || node.peerId) return []
      const host = new URL(node.url).hostname.replace(/^\[|\]$/g, '')
      return { group, node, index, host, isAddress: host === 'localhost' || isIP(host) !== 0 }
    }),
  )
  if (!listed.some(({ isAddress }) => isAddress)) return
  const read = await Promise.all(
    listed.map(async ({ group, node, index, host, isAddress }) => {
      const requests = (await resolve(host)).flatMap(address => {
        const url = new URL(node.url)
        url.hostname = isIPv6(address) ? `[${address}]` : address
        return headRequestText(group, { ...node, url: url.href }, index) ?? []
      })
      return { name: node.name, host, isAddress, requests: new Set(requests) }
    }),
  )
  for (const one of read.filter(({ isAddress }) => isAddress)) {
    const other = read.find(({ host, requests }) => host !== one.host && !requests.isDisjointFrom(one.requests))
    if (!other) continue
    const problem = `${one.name} and ${other.name} are one node, because ${other.host} leads to ${one.host}, which would hide a fork`
    throw new LocalError('node-failed', problem, 'list each node once; behind a proxy, give each its own host name')
  }
}
