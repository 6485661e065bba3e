import { expect, test } from 'vitest'
import { explainSilence, type Listener } from './silence.ts'

const client = { name: 'exec', host: '10.99.0.1', api: 8000 } as const
const script = { ...client, status: ['./status.sh', '10.99.0.1:8000'] }
const at = (localHost: string, localPort: number): Listener => ({ localHost, localPort })

test.each<[string, Parameters<typeof explainSilence>[0], Listener[], RegExp]>([
  [
    'another address',
    script,
    [at('127.0.0.1', 8000)],
    /listens on 127.0.0.1:8000, but Trellis asks at 10.99.0.1:8000: pass `{host}`/,
  ],
  ['another port', client, [at('0.0.0.0', 8545)], /listens on 0.0.0.0:8545, but Trellis asks at 10.99.0.1:8000/],
  [
    'a broken script',
    script,
    [at('0.0.0.0', 8000)],
    /^`exec.status` fails, although the client listens on port 8000: why$/,
  ],
  ['a script that reads a file', { ...client, watch: ['cat'] }, [at('10.99.0.1', 9000)], /^`exec.watch` fails: why$/],
  ['a published port', { ...client, entrypoint: { restarts: true } }, [at('0.0.0.0', 80)], /as `containers.port`/],
  ['a wrong request', client, [at('10.99.0.1', 8000)], /the requests of `exec.api` fail: why$/],
  ['no open port', { ...client, name: 'cometbft' }, [], /^cometbft does not answer on port 8000: why$/],
])('explains the silence of a client with %s', (_, settings, listeners, text) => {
  expect(explainSilence(settings, listeners, 'why')).toMatch(text)
})
