// Recognizes the validators and peers of a testnet by what a client calls them. Pure.
import type { ObservedNode } from './observed-node.ts'

/** Returns the key by which Trellis knows a validator; undefined when it is not one of the testnet. */
export type ValidatorFinder = (text: string) => string | undefined

const normalized = (text: string): string => text.replace(/^0x/, '').toLowerCase()

/**
 * Returns a function that finds a validator by its name, its key, its id, its name in the setup, or the `addresses`
 * that its family derives.
 */
export function validatorFinder(
  { nodes, client }: Pick<ObservedNode, 'nodes' | 'client'>,
  addresses: (validator: string, peerId: string) => readonly string[] = () => [],
): ValidatorFinder {
  const keys = new Map<string, string>()
  for (const { name, validator, peerId } of nodes) {
    if (!validator) continue
    const texts = [name, validator, peerId, client.identities?.[name]?.validator ?? [], addresses(validator, peerId)]
    for (const text of texts.flat()) keys.set(normalized(text), validator)
  }
  return text => keys.get(normalized(text))
}

/** Returns Trellis' id for the node that has this text as its name, or as its id in the setup. */
export const findPeer = ({ nodes, client }: Pick<ObservedNode, 'nodes' | 'client'>, text: string): string | undefined =>
  nodes.find(({ name }) => name === text || client.identities?.[name]?.id === text)?.peerId

/** Returns the key by which Trellis knows this node as a validator. Throws when it has none. */
export function validatorKeyOf({ nodes }: Pick<ObservedNode, 'nodes'>, node: string): string {
  const key = nodes.find(({ name }) => name === node)?.validator
  if (key === undefined) throw new Error(`${node} has no validator key`)
  return key
}
