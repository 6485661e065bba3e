// Counts bytes by protocol. libp2p passes every stream to its metrics once both ends have agreed on the protocol.
import type { Metrics, Stream } from '@libp2p/interface'
import { methods } from '../../../port/stack.ts'
import { Traffic } from '../../traffic.ts'
import type { ProtocolNames } from '../options.ts'

/** Methods of libp2p's streams that are not in its interface. */
interface StreamInternals {
  readonly readBufferLength: number
  onData(data: { readonly byteLength: number }): void
  sendData(data: { readonly byteLength: number }): { sentBytes: number; canSendMore: boolean }
}

export class StreamTraffic extends Traffic {
  readonly #labels: ReadonlyMap<string, string>

  constructor(names: ProtocolNames) {
    super()
    this.#labels = new Map([
      ...methods.map(method => [names.method(method), method] as const),
      [names.ping, 'ping'],
      [names.kad, 'kad'],
    ])
  }

  /**
   * Counts the data of the stream from now on. Wraps its methods, because a `message` listener would take data that
   * belongs to the protocol's handler, which is added later.
   */
  watch(stream: Stream): void {
    const label = this.#labelOf(stream.protocol)
    const internals = stream as unknown as StreamInternals
    const onData = internals.onData.bind(stream)
    const sendData = internals.sendData.bind(stream)
    // The first message may have arrived together with the end of the negotiation.
    this.count(label, 'in', internals.readBufferLength)
    internals.onData = data => {
      this.count(label, 'in', data.byteLength)
      onData(data)
    }
    internals.sendData = data => {
      const result = sendData(data)
      this.count(label, 'out', result.sentBytes)
      return result
    }
  }

  #labelOf(protocol: string): string {
    const label = this.#labels.get(protocol)
    if (label !== undefined) return label
    if (protocol.startsWith('/meshsub/')) return 'gossip'
    if (protocol.startsWith('/ipfs/id/')) return 'identify'
    return protocol.startsWith('/ipfs/ping/') ? 'ping' : 'other'
  }
}

const nothing = (): void => {}
const silent = { update: nothing, increment: nothing, decrement: nothing, reset: nothing, observe: nothing }
const register = () => ({ ...silent, timer: () => nothing })

/** Returns metrics for libp2p that measure nothing, and only report each new stream. */
export function streamObserver(onStream: (stream: Stream) => void): Metrics {
  const observer = {
    trackMultiaddrConnection: nothing,
    trackProtocolStream: onStream,
    registerMetric: register,
    registerMetricGroup: register,
    registerCounter: register,
    registerCounterGroup: register,
    registerHistogram: register,
    registerHistogramGroup: register,
    registerSummary: register,
    registerSummaryGroup: register,
    traceFunction: (_name: string, traced: unknown) => traced,
    createTrace: nothing,
  }
  // The interface overloads each function by whether a value is calculated, which needs a cast.
  return observer as unknown as Metrics
}
