// The release's login at npm: the real npm, with a registry and GitHub's issuer of identities in this process.
import { once } from 'node:events'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createSync } from 'tar'
import { expect, test } from 'vitest'
import { $, within } from 'zx'
import { assertPublishable, publishPackage } from '../../tools/publish/npm.ts'

const destination = { version: '1.0.0', packageName: 'example', repository: '', registry: '' }
const identity = ['{}', '{}', ''].map(part => Buffer.from(part).toString('base64url')).join('.')

test('a release stops unless npm trusts the workflow, and then publishes without a stored token', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'trellis-npm-login-'))
  const file = join(folder.path, 'example.tgz')
  mkdirSync(join(folder.path, 'package'))
  writeFileSync(join(folder.path, 'package/package.json'), '{ "name": "example", "version": "1.0.0" }')
  createSync({ cwd: folder.path, file, gzip: true }, ['package'])

  let isTrusted = false
  const uploads: unknown[] = []
  await using server = createServer(({ method, url = '', headers }, response) => {
    if (url.startsWith('/identity')) return response.end(JSON.stringify({ value: identity }))
    const isLogin = url === '/-/npm/v1/oidc/token/exchange/package/example'
    if (isLogin && isTrusted && headers.authorization === `Bearer ${identity}`) return response.end('{"token":"brief"}')
    if (method !== 'PUT') return response.writeHead(404).end('{}')
    uploads.push(headers.authorization)
    return response.end('{}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`

  await within(async () => {
    $.cwd = folder.path
    $.env = {
      PATH: process.env.PATH,
      HOME: folder.path,
      npm_config_registry: address,
      GITHUB_ACTIONS: 'true',
      ACTIONS_ID_TOKEN_REQUEST_URL: `${address}/identity`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'made-up',
    }
    await expect(assertPublishable(file, destination)).rejects.toThrow('as a trusted publisher of example')
    isTrusted = true
    await assertPublishable(file, destination)
    expect(uploads).toEqual([])
    await publishPackage(file, destination)
    expect(uploads).toEqual(['Bearer brief'])
  })
})
