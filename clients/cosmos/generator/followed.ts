// Finds the addresses of the workload's accounts in generated messages. The generator must not send such a message,
// because the workload checks the balances of those accounts. Pure.
import { bech32 } from '@scure/base'
import type { DraftValue } from '../../../api/workload/generator.ts'

const CHECKSUM_CHARS = 6

/**
 * Returns the texts by which an address can be recognized: its bech32 data without the prefix and the checksum, which
 * is the same under any prefix, and its bytes in hex.
 */
function spellingsOf(address: string): string[] {
  const data = address.slice(address.lastIndexOf('1') + 1, -CHECKSUM_CHARS)
  const decoded = bech32.decodeUnsafe(address)
  return decoded ? [data, bech32.fromWords(decoded.words).toHex()] : [address]
}

/**
 * Returns a function that finds the first of these addresses in a value. It also finds one that a query has shown as
 * bytes, or in the form of an EVM.
 */
export function addressFinder(addresses: readonly string[]): (value: DraftValue) => string | undefined {
  const known = addresses.map(address => ({ address, spellings: spellingsOf(address) }))
  return value => {
    const text = JSON.stringify(value).toLowerCase()
    return known.find(({ spellings }) => spellings.some(spelling => text.includes(spelling)))?.address
  }
}
