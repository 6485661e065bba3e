// The only way from one host to another. Packets are plain data.
import { currentProcess, kernelOf, scheduleArrival, virtualNow } from './clock.ts'
import { WIRE_MS } from './costs.ts'
import type { Packet } from './packet.ts'

export interface Envelope {
  readonly from: number
  readonly to: number
  readonly packet: Packet
}

let receive: (envelope: Envelope) => void

/** Sets the function that takes each packet, in the kernel of the receiving host. Call it before the first event. */
export function attachWire(receiver: typeof receive): void {
  receive = receiver
}

/** Sends a packet from the host of the running event. `leavesAt` is a virtual time, now or later. */
export function sendPacket(to: number, packet: Packet, leavesAt = virtualNow()): void {
  const from = currentProcess().host
  scheduleArrival(kernelOf(to), leavesAt + WIRE_MS, from, () => receive({ from, to, packet }))
}
