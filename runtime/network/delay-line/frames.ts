// Reads and changes the datagrams of the *delay line*, which delays packets in this process where the kernel lacks
// netem (delay-line.ts). Each has a VXLAN header (RFC 7348), an Ethernet header and an IPv4 packet. Pure.

const ETHERNET_AT = 8
const IP_AT = ETHERNET_AT + 14
const MIN_IP_BYTES = 20
const IPV4 = 0x0800
/** Where TCP and UDP have their checksum, by the number of the protocol. */
const CHECKSUM_AT: Readonly<Record<number, number>> = { 6: 16, 17: 6 }
/** The flag for more fragments, and the offset. */
const FRAGMENT_BITS = 0x3fff

/** Returns sender and receiver as nft writes a pair; undefined for broadcasts and all that is not IPv4. */
export function pairOf(frame: Buffer): string | undefined {
  const isUnicast = frame.length >= IP_AT + MIN_IP_BYTES && (frame.readUInt8(ETHERNET_AT) & 1) === 0
  if (!isUnicast || frame.readUInt16BE(IP_AT - 2) !== IPV4) return undefined
  const hostAt = (at: number): string => `${frame[at]}.${frame[at + 1]}.${frame[at + 2]}.${frame[at + 3]}`
  return pair(hostAt(IP_AT + 12), hostAt(IP_AT + 16))
}

export const pair = (from: string, to: string): string => `${from} . ${to}`

/**
 * Writes the checksum of TCP or UDP (RFC 1071). Senders leave it to the network card, and a virtual one never
 * computes it.
 */
export function completeChecksum(frame: Buffer): void {
  const protocol = frame.readUInt8(IP_AT + 9)
  const start = IP_AT + (frame.readUInt8(IP_AT) & 15) * 4
  const end = Math.min(frame.length, IP_AT + frame.readUInt16BE(IP_AT + 2))
  const offset = CHECKSUM_AT[protocol]
  // A fragment is left alone, because the kernel computes the checksum before it fragments a packet.
  if (offset === undefined || start + offset + 2 > end || frame.readUInt16BE(IP_AT + 6) & FRAGMENT_BITS) return
  frame.writeUInt16BE(0, start + offset)
  let sum = protocol + (end - start) + sumOf(frame, IP_AT + 12, IP_AT + 20) + sumOf(frame, start, end)
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16)
  frame.writeUInt16BE(0xffff - sum || 0xffff, start + offset)
}

function sumOf(bytes: Buffer, from: number, to: number): number {
  let sum = 0
  for (let at = from; at < to; at += 2) sum += at + 1 < to ? bytes.readUInt16BE(at) : bytes.readUInt8(at) << 8
  return sum
}

/** Flips one bit of the packet. `where` is its relative position, which is at least 0 and less than 1. */
export function corrupt(frame: Buffer, where: number): void {
  const bit = Math.floor(where * (frame.length - IP_AT) * 8)
  const at = IP_AT + (bit >> 3)
  frame[at] = frame.readUInt8(at) ^ (1 << (bit & 7))
}
