import { status } from '@grpc/grpc-js'

/** Thrown by a handler to refuse a call. The caller receives the status and the message. */
export class CallRefused extends Error {
  readonly status: status
  constructor(grpcStatus: status, message: string) {
    super(message)
    this.name = 'CallRefused'
    this.status = grpcStatus
  }
}

/** Returns what the caller receives. Errors other than CallRefused are defects, whose details are not sent. */
export const refusalOf = (error: unknown): CallRefused =>
  error instanceof CallRefused ? error : new CallRefused(status.INTERNAL, 'internal error')
