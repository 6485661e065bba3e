// The agent's server for the network of its own process: `node agent-process.ts STATE_FILE PORT`. It has no API server, so a token is
// the name of a run and its end, with a colon between them. test/operator/agent.api.test.ts tests the real admission.
import { HttpError } from '../../runtime/http/errors.ts'
import { KernelLinks } from '../../runtime/network/kernel-links.ts'
import { DEFAULT_MAX_LEASE_MS } from '../../runtime/network/limits.ts'
import { tryPrimitives } from '../../runtime/network/preflight.ts'
import { startServer } from '../../runtime/network/server.ts'

const [stateFile = '', port] = process.argv.slice(2)
let primitives = await tryPrimitives()
const options = { stateFile, maxLeaseMs: DEFAULT_MAX_LEASE_MS, primitives: () => primitives, log: console.error }
const links = await KernelLinks.start(options)
await startServer({
  port: Number(port),
  admit: async ({ token }) => {
    const [run = '', notAfter] = token.split(':')
    if (notAfter === undefined) throw new HttpError('unauthorized', 'not a token')
    return { links, run, notAfter: Number(notAfter) }
  },
  allLinks: () => [links],
  retry: async () => {
    primitives = await tryPrimitives()
  },
  onRefused: () => {},
  onDefect: console.error,
})
console.log('listening')
