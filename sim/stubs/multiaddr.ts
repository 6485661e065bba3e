// Replaces @multiformats/multiaddr: each address is parsed once.
import { type Multiaddr, type MultiaddrInput, multiaddr as parse } from '@multiformats/multiaddr'
import { keyOfBytes, sharingResults } from './shared-results.ts'

export * from '@multiformats/multiaddr'

const fromText = sharingResults<[string], Multiaddr>(text => text, parse)
const fromBytes = sharingResults<[Uint8Array], Multiaddr>(keyOfBytes, parse)

export function multiaddr(input?: MultiaddrInput): Multiaddr {
  if (typeof input === 'string') return fromText(input)
  return input instanceof Uint8Array ? fromBytes(input) : parse(input)
}
