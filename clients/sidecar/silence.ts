// Explains why a client gives no answer, by what Trellis asks and where the client listens. Pure.
import type { ClientConfig } from '../../api/configs/sidecar-config.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { SocketEntry } from '../../runtime/network/socket-table.ts'

type Client = Pick<ClientConfig, 'name' | 'host' | 'api' | 'status' | 'watch' | 'entrypoint'>
export type Listener = Pick<SocketEntry, 'localHost' | 'localPort'>

const ANY_ADDRESS = '0.0.0.0'

/**
 * Returns what is wrong. `listeners` are the client's open TCP ports as far as they are known, and `error` is that of
 * the last query.
 */
export function explainSilence(client: Client, listeners: readonly Listener[], error: string): string {
  const { name, host, api } = client
  const field = client.watch ? 'watch' : 'status'
  const command = client[field]
  const isOpen = listeners.some(
    ({ localHost, localPort }) => localPort === api && [host, ANY_ADDRESS].includes(localHost),
  )
  const isAskedThere = command?.some(word => word.includes(String(api))) ?? true
  if (isAskedThere && !isOpen && listeners.length > 0) {
    const open = listed([...new Set(listeners.map(({ localHost, localPort }) => `${localHost}:${localPort}`))])
    const fix = client.entrypoint
      ? 'write its port inside the container as `containers.port`'
      : 'pass `{host}` and `{port.api}` to it in `exec.command`'
    return `the client listens on ${open}, but Trellis asks at ${host}:${api}: ${fix} (${error})`
  }
  if (command) return `\`exec.${field}\` fails${isOpen ? `, although the client listens on port ${api}` : ''}: ${error}`
  return name === 'exec' && isOpen
    ? `the client listens on port ${api}, but the requests of \`exec.api\` fail: ${error}`
    : `${name} does not answer on port ${api}: ${error}`
}
