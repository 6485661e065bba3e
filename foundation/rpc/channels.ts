// The transports of connection.ts in Node.

import type { ChildProcess, SendHandle } from 'node:child_process'
import { EventEmitter } from 'node:events'
import type { Duplex } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import type { MessagePort, Worker } from 'node:worker_threads'
import { tryParseJson } from '../json/json.ts'
import { required } from '../required.ts'
import { ConnectionLost, type RpcChannel, type RpcMessage } from './connection.ts'

/** A reader that falls behind by so many messages of the largest size loses its connection. */
const MAX_UNSENT_MESSAGES = 4
/** V8 cannot make a string of twice this size. */
const MAX_IPC_BYTES = 256 * 1_024 * 1_024

/**
 * Returns the channel to a child process, or to the parent if `peer` is `process`. A server or socket that is the last
 * argument of a call is passed to the other process. With `ended`, the channel closes only when that resolves, so that
 * pending calls reject with the cause of the child's end. Node reads a whole message before we see it, so the sender
 * checks `maxBytes`.
 */
export function ipcChannel(
  peer: ChildProcess | NodeJS.Process,
  ended?: Promise<Error>,
  maxBytes = MAX_IPC_BYTES,
): RpcChannel {
  const ipc = peer as ChildProcess
  let unsentBytes = 0
  return {
    send(message) {
      const last = message.a?.at(-1)
      const handle = last instanceof EventEmitter ? (last as SendHandle) : undefined
      const body = handle ? { ...message, a: message.a?.slice(0, -1) } : message
      const bytes = Buffer.byteLength(JSON.stringify(body))
      if (bytes > maxBytes) throw new Error(`a message has more than ${maxBytes} bytes`)
      if (unsentBytes > MAX_UNSENT_MESSAGES * maxBytes) throw new Error('the peer does not read')
      unsentBytes += bytes
      // A write fails only when the other process is gone, which `listen` reports.
      ipc.send?.(body, handle, () => {
        unsentBytes -= bytes
      })
    },
    listen(onMessage, onClose) {
      ipc.on('message', (message: RpcMessage, handle) => {
        if (handle) message.a?.push(handle)
        onMessage(message)
      })
      if (ended) void ended.then(onClose)
      else if (ipc.connected) ipc.once('disconnect', onClose)
      else onClose()
    },
    close: () => void (ipc.connected && ipc.disconnect()),
  }
}

/** Returns the channel to a worker thread, or to the main thread if `port` is `parentPort`. */
export function threadChannel(port: Worker | MessagePort): RpcChannel {
  const events: EventEmitter = port as Worker
  return {
    send: message => port.postMessage(message, []),
    listen: (onMessage, onClose) =>
      events.on('message', onMessage).once('close' in port ? 'close' : 'exit', () => onClose()),
    close: () => void ('close' in port ? port.close() : port.terminate()),
  }
}

/** Returns a channel with one line of JSON for each message. A line of more than `maxChars` closes it. */
export function socketChannel(socket: Duplex, maxChars = 16 * 1_024 * 1_024): RpcChannel {
  const tooLong = (): Error => new Error(`a message has more than ${maxChars} characters`)
  return {
    send(message) {
      const line = JSON.stringify(message)
      if (line.length > maxChars) throw tooLong()
      if (socket.writableLength > MAX_UNSENT_MESSAGES * maxChars) socket.destroy(new Error('the peer does not read'))
      else socket.write(`${line}\n`)
    },
    listen(onMessage, onClose) {
      let partial = ''
      // The socket of an HTTP server refuses `setEncoding`.
      const decoder = new StringDecoder()
      socket.on('data', (chunk: Buffer) => {
        const lines = decoder.write(chunk).split('\n')
        // The first line continues the last one of the previous chunk, and the last one is continued by the next.
        lines[0] = partial + lines[0]
        if (lines.some(line => line.length > maxChars)) return void socket.destroy(tooLong())
        partial = required(lines.pop(), 'the last line')
        for (const line of lines) onMessage(tryParseJson(line) as RpcMessage)
      })
      socket.on('error', cause => onClose(new ConnectionLost(cause.message, { cause })))
      for (const event of ['end', 'close']) socket.once(event, () => onClose())
      if (socket.destroyed) onClose()
    },
    // What was written before is still delivered.
    close: () => void socket.end(() => socket.destroy()),
  }
}
