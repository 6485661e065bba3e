// Runs the kernel's tools: nft, tc and ip, never through a shell, with bounded output and a deadline.
import { spawn } from 'node:child_process'
import { COMMAND_TIMEOUT_MS, MAX_OUTPUT_BYTES } from './limits.ts'

export type Tool = 'nft' | 'tc' | 'ip'

/** A tool that is missing, timed out or failed. */
export class KernelRefused extends Error {
  readonly tool: Tool
  readonly missing: boolean
  constructor(tool: Tool, args: readonly string[], reason: string, missing = false) {
    super(`${[tool, ...args].join(' ')}: ${reason}`)
    this.name = 'KernelRefused'
    this.tool = tool
    this.missing = missing
  }
}

/** An error message is cut after this many characters. */
const MAX_REASON_LENGTH = 500

/** Returns the PATH for the tools. That of an ordinary user often lacks their folders. */
export const toolPath = (): string => `${process.env.PATH ?? ''}:/usr/sbin:/sbin`

/** Returns the tool's output. @throws KernelRefused with the first lines of its error message */
export type RunTool = (tool: Tool, args: readonly string[], input?: string) => Promise<string>

/** Runs tools in the network namespace that is mounted on this file; without one, in that of this process. */
export const toolsIn =
  (namespace?: string): RunTool =>
  (tool, args, input = '') =>
    run(namespace, tool, args, input)

/** Runs commands of `ip`, up to the first that fails. @throws KernelRefused */
export const runIp = (namespace: string | undefined, commands: readonly string[]): Promise<string> =>
  run(namespace, 'ip', ['-batch', '-'], `${commands.join('\n')}\n`)

/** Returns the addresses of a namespace outside loopback, each with its device. @throws KernelRefused */
export async function readDeviceAddresses(namespace: string) {
  const devices: { ifname: string; mtu: number; addr_info?: { local: string; scope: string }[] }[] = JSON.parse(
    await run(namespace, 'ip', ['-j', 'address'], ''),
  )
  // Devices with unusual names are skipped, because the names become part of scripts.
  return devices
    .filter(({ ifname }) => /^[\w.-]+$/.test(ifname))
    .flatMap(({ ifname: name, mtu, addr_info = [] }) =>
      addr_info.flatMap(({ local, scope }) =>
        scope === 'host' ? [] : { address: local, isGlobal: scope !== 'link', device: { name, mtu } },
      ),
    )
}

async function run(namespace: string | undefined, tool: Tool, args: readonly string[], input: string): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  const refuse = (reason: string, missing?: boolean): void => reject(new KernelRefused(tool, args, reason, missing))
  const [program = tool, ...words] = [
    ...(namespace === undefined ? [] : ['nsenter', `--net=${namespace}`]),
    tool,
    ...args,
  ]
  const child = spawn(program, words, {
    timeout: COMMAND_TIMEOUT_MS,
    killSignal: 'SIGKILL',
    // Linux shares CPU time between sessions. On a saturated machine, the tools for all nodes must not get the share of
    // one node.
    detached: true,
    env: { PATH: toolPath(), LC_ALL: 'C' },
  })
  const out = collect(child.stdout, () => child.kill('SIGKILL'))
  const complaint = collect(child.stderr, () => child.kill('SIGKILL'))
  child.on('error', error => {
    const missing = 'code' in error && error.code === 'ENOENT'
    refuse(missing && program === tool ? 'not installed' : error.message, missing)
  })
  child.on('close', (code, signal) => {
    if (out.overflowed()) refuse(`printed more than ${MAX_OUTPUT_BYTES} bytes`)
    else if (signal) refuse(`not done within ${COMMAND_TIMEOUT_MS} ms`)
    else if (code !== 0) refuse(complaint.text().trim().slice(0, MAX_REASON_LENGTH) || `exit code ${code}`)
    else resolve(out.text())
  })
  // A tool that ends before it has read everything reports why on stderr.
  child.stdin.on('error', () => {})
  child.stdin.end(input)
  return await promise
}

function collect(stream: NodeJS.ReadableStream, overflow: () => void) {
  const chunks: Buffer[] = []
  let bytes = 0
  stream.on('data', (chunk: Buffer) => {
    bytes += chunk.length
    if (bytes > MAX_OUTPUT_BYTES) overflow()
    else chunks.push(chunk)
  })
  return { text: () => Buffer.concat(chunks).toString(), overflowed: () => bytes > MAX_OUTPUT_BYTES }
}
