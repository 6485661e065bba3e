import { status } from '@grpc/grpc-js'
import { RequestFailed } from '../../../port/stack.ts'

/** A call failed. `status` is the gRPC status, if the server sent one. */
export class CallFailed extends RequestFailed {
  readonly status: status | undefined
  constructor(code: RequestFailed['code'], message: string, grpcStatus?: status) {
    super(code, message)
    this.name = 'CallFailed'
    this.status = grpcStatus
  }
}

/** Returns the failure for a status that the server sent. */
export function failureOf(grpcStatus: status, message: string): CallFailed {
  const text = `${status[grpcStatus] ?? grpcStatus}: ${message}`
  if (grpcStatus === status.DEADLINE_EXCEEDED) return new CallFailed('timeout', text, grpcStatus)
  const gone = grpcStatus === status.UNAVAILABLE || grpcStatus === status.CANCELLED
  return new CallFailed(gone ? 'closed' : 'refused', text, grpcStatus)
}
