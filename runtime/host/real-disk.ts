// The disk of a real process, as the native tracer makes it: full, slow or failing, and with a watch on the writes without a sync.
import type { HostFault } from '../../api/control/host-faults.ts'
import { combineFaults } from './host.ts'
import type { NativeTracer } from './native.ts'

/** Returns the function that puts exactly the disk's faults among those given in force. */
export function realDisk(tracer: NativeTracer): (faults: readonly HostFault[]) => Promise<void> {
  const sent = new Map<string, string>()
  async function keep(verb: string, faults: readonly HostFault[], ...values: number[]): Promise<void> {
    // The faults that end earlier are removed by another call.
    const endsAt = Math.max(0, ...faults.map(fault => fault.endsAt))
    const request = endsAt === 0 ? '' : [endsAt, ...values].join(' ')
    if (request === (sent.get(verb) ?? '')) return
    await tracer.request(verb, endsAt, ...values)
    sent.set(verb, request)
  }
  return async faults => {
    const ofKind = (kind: HostFault['kind']) => faults.filter(fault => fault.kind === kind)
    const { full, delayMs, errors } = combineFaults(ofKind('disk'))
    await keep('disk', ofKind('disk'), Number(full), delayMs, errors)
    await keep('unsynced', ofKind('powerLoss'))
  }
}
