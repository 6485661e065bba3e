// Loaded into a runner with `--import`. When the runner exits, it prints the bytes of its connections by remote port, without those
// of TLS and TCP themselves.
import { writeSync } from 'node:fs'
import { Socket } from 'node:net'

const bytes: Record<string, number> = {}
const open = new Map<Socket, number>()

function count(socket: Socket): void {
  const port = open.get(socket)
  if (port !== undefined) bytes[port] = (bytes[port] ?? 0) + socket.bytesRead + socket.bytesWritten
  open.delete(socket)
}

const { connect } = Socket.prototype
Socket.prototype.connect = function (this: Socket, ...args: unknown[]) {
  this.once('connect', () => open.set(this, this.remotePort!)).once('close', () => count(this))
  return Reflect.apply(connect, this, args)
}

process.on('exit', () => {
  for (const socket of open.keys()) count(socket)
  const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage()
  const usage = { bytes, memoryMiB: maxRSS / 1_024, cpuSeconds: (userCPUTime + systemCPUTime) / 1e6 }
  writeSync(1, `\n${JSON.stringify(usage)}\n`)
})
