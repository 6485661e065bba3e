// The only way from one host to another. Packets are plain data, so the other host may be in another shard.
import { currentProcess, kernelOf, scheduleArrival, virtualNow } from './clock.ts'
import { WIRE_MS } from './costs.ts'
import type { Packet } from './packet.ts'

export interface Envelope {
  readonly from: number
  readonly to: number
  /** Virtual time of arrival. */
  readonly at: number
  readonly packet: Packet
}

interface WireEnds {
  /** Takes the envelopes that hosts of this shard send. */
  readonly route: (envelope: Envelope) => void
  /** Runs in the kernel of the receiving host. */
  readonly receive: (envelope: Envelope) => void
}

let ends: WireEnds

/** Call it before the first event. */
export function attachWire(given: WireEnds): void {
  ends = given
}

/** From the host of the running event. `leavesAt`: virtual time, now or later. */
export function sendPacket(to: number, packet: Packet, leavesAt = virtualNow()): void {
  ends.route({ from: currentProcess().host, to, at: leavesAt + WIRE_MS, packet })
}

/** For a host of this shard. Envelopes of one sender must be given in the order in which they were sent. */
export function deliverEnvelope(envelope: Envelope): void {
  scheduleArrival(kernelOf(envelope.to), envelope.at, envelope.from, () => ends.receive(envelope))
}
