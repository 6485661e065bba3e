// The address of a pod is not known before it runs. Where clients connect directly, their commands and files have a
// stand-in for it, which the sidecar replaces at each start (clients/sidecar/network/pod-addresses.ts).
import { required } from '../../foundation/required.ts'

/** Returns the stand-in for the IP address of a node. It is a valid host name that no DNS server resolves. */
export const addressStandIn = (node: string): string => `pod-ip.${node}.invalid`

const STAND_IN = /pod-ip\.([a-z0-9-]+)\.invalid/g

/** Returns the nodes whose stand-ins are in the text. */
export const standInsIn = (text: string): Set<string> =>
  new Set(text.matchAll(STAND_IN).map(([, node]) => required(node, 'the node of a stand-in')))

/** Returns the text with the address of each node in the place of its stand-in. */
export const withAddresses = (text: string, addressOf: (node: string) => string): string =>
  text.replaceAll(STAND_IN, (_, node: string) => addressOf(node))
