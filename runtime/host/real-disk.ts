// Sends the disk faults to the tracer, which makes the disk full, slow or failing, and watches the writes that were not
// synced.
import type { HostFault } from '../../api/control/host-faults.ts'
import { combineFaults } from './host.ts'
import type { NativeTracer } from './native.ts'

/** Returns a function that puts the disk faults among its arguments in force, and ends all others. */
export function realDisk(tracer: NativeTracer): (faults: readonly HostFault[]) => Promise<void> {
  const sent = new Map<string, string>()
  async function sendIfChanged(verb: string, faults: readonly HostFault[], ...values: number[]): Promise<void> {
    // The tracer gets the latest end. A fault that ends earlier is removed by another call.
    const endsAt = Math.max(0, ...faults.map(fault => fault.endsAt))
    const request = endsAt === 0 ? '' : [endsAt, ...values].join(' ')
    if (request === (sent.get(verb) ?? '')) return
    await tracer.request(verb, endsAt, ...values)
    sent.set(verb, request)
  }
  return async faults => {
    const ofKind = (kind: HostFault['kind']) => faults.filter(fault => fault.kind === kind)
    const { full, delayMs, errors } = combineFaults(ofKind('disk'))
    await sendIfChanged('disk', ofKind('disk'), Number(full), delayMs, errors)
    await sendIfChanged('unsynced', ofKind('powerLoss'))
  }
}
