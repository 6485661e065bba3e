// The RPC channel between the library and its host process. The record of a run can be too large for one message, so
// its operations (the workload's transactions and reads) are sent ahead in pieces. In a message, `a` holds the
// arguments of a call and `r` its result.

import type { ChildProcess } from 'node:child_process'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { addPiece, splitRecord, type WorkloadLists, type WorkloadPiece } from '../../chaos/journal/record-pieces.ts'
import { ipcChannel } from '../../foundation/rpc/channels.ts'
import type { RpcChannel, RpcMessage } from '../../foundation/rpc/connection.ts'

/**
 * This is nearly the size of the longest string. Four times as much may wait to be sent, which is enough for the
 * largest record.
 */
const MAX_MESSAGE_BYTES = 500 * 1_024 ** 2

type Payload = { readonly record?: RunRecord } | null | undefined
type HostMessage = RpcMessage & { readonly r?: Payload; readonly piece?: WorkloadPiece }

/** Returns the result of a call, or its request, which is the last argument. */
const payloadOf = ({ r, a }: HostMessage) => (a ? (a.at(-1) as Payload) : r)

export function recordChannel(peer: ChildProcess | NodeJS.Process, ended?: Promise<Error>): RpcChannel {
  const channel = ipcChannel(peer, ended, MAX_MESSAGE_BYTES)
  const send: (message: HostMessage) => void = channel.send
  let received: WorkloadLists = {}
  return {
    close: channel.close,
    send(message) {
      const whole = payloadOf(message)
      if (!Array.isArray(whole?.record?.operations)) return send(message)
      const { rest, pieces } = splitRecord(whole.record)
      for (const piece of pieces) send({ t: 'q', piece })
      const payload = { ...whole, record: { ...rest, operations: [] } }
      send(message.a ? { ...message, a: [...message.a.slice(0, -1), payload] } : { ...message, r: payload })
    },
    listen: (onMessage, onClose) =>
      channel.listen((message: HostMessage) => {
        if (message.piece) return addPiece(received, message.piece)
        Object.assign(payloadOf(message)?.record ?? {}, received)
        received = {}
        onMessage(message)
      }, onClose),
  }
}
