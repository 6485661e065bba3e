// @module-tag gate
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { isRateLimit } from '../../api/observing/observation.ts'
import { ApiRequests } from '../generic/api-requests.ts'
import type { ApiTarget } from './api-target.ts'
import { ContractError } from './contract-error.ts'
import { postJson } from './json-request.ts'

const folder = mkdtempSync(join(tmpdir(), 'trellis-tls-'))

function certify(name: string) {
  const cert = join(folder, `${name}.pem`)
  const key = join(folder, `${name}.key`)
  const request = `req -x509 -newkey ed25519 -nodes -subj /CN=${name} -addext subjectAltName=DNS:${name}`
  execFileSync('openssl', [...request.split(' '), '-out', cert, '-keyout', key], { stdio: 'ignore' })
  return { cert, key }
}

const node = certify('node')
const caller = certify('caller')
const server = createServer(
  { cert: readFileSync(node.cert), key: readFileSync(node.key), ca: readFileSync(caller.cert), requestCert: true },
  ({ url, headers }, response) =>
    response.writeHead({ '/late': 404, '/limited': 429 }[url!] ?? 200).end(JSON.stringify({ url, ...headers })),
)
await once(server.listen(0, '127.0.0.1'), 'listening')
afterAll(() => {
  server.close().closeAllConnections()
  rmSync(folder, { recursive: true })
})

const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
const ask = (target: Partial<ApiTarget>) =>
  postJson({ url, tls: caller, isOurs: true, ...target }, {}, { withinMs: 30_000, maxBytes: 1_000 })

test.each<[string, Partial<ApiTarget>, string]>([
  ['a node that Trellis has started', {}, 'answered'],
  ['one with its issuer', { tls: { ...caller, ca: node.cert } }, 'answered'],
  ['one with another issuer', { tls: { ...caller, ca: caller.cert } }, '`api.tls.ca`'],
  ['no client certificate', { tls: {} }, '`api.tls.cert`'],
  ['an attached node', { isOurs: false }, '`api.tls.ca`'],
  ['one that is not verified', { isOurs: false, tls: { ...caller, verify: false } }, 'answered'],
  ['one with another name', { isOurs: false, tls: { ...caller, ca: node.cert } }, '`api.tls.serverName`'],
  ['one with that name', { isOurs: false, tls: { ...caller, ca: node.cert, serverName: 'node' } }, 'answered'],
])('TLS with %s', async (_, target, outcome) => {
  expect(await ask(target).then(() => 'answered', String)).toContain(outcome)
})

test('sends the cookie that the file has now', async () => {
  const cookieFile = join(folder, 'cookie')
  await expect(ask({ cookieFile })).rejects.toThrow('`api.cookieFile` cannot be read')
  for (const cookie of ['user:first', 'user:second']) {
    writeFileSync(cookieFile, `${cookie}\n`)
    expect(await ask({ cookieFile })).toMatchObject({ authorization: `Basic ${btoa(cookie)}` })
  }
})

test('a route that is missing yet is no mistake of the file', async () => {
  const mapped = new ApiRequests({ host: '', speaks: { url, tls: caller } })
  for (const send of [() => ask({ url: `${url}/late` }), () => mapped.send('api.head', { get: '/late' })]) {
    await expect(send()).rejects.toThrow('HTTP 404')
    await expect(send()).rejects.not.toBeInstanceOf(ContractError)
  }
})

test('a rate limit is reported in the words that the judge knows', async () => {
  const mapped = new ApiRequests({ host: '', speaks: { url, tls: caller } })
  for (const send of [() => ask({ url: `${url}/limited` }), () => mapped.send('api.head', { get: '/limited' })])
    await expect(send()).rejects.toSatisfy(({ message }) => isRateLimit(message))
})

test("a mapping keeps the path and the query of a node's URL", async () => {
  const mapped = new ApiRequests({ host: '', pathPrefix: '/a', speaks: { url: `${url}/a?key=1&at=0`, tls: caller } })
  expect((await mapped.send('api.head', { get: '/tip?at=2' })).value).toMatchObject({ url: '/a/tip?key=1&at=2' })
})
