import { hash } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { connectEngine, negotiateApi } from './engine.ts'
import { engineAddresses } from './engine-address.ts'
import { findLogin } from './logins.ts'

const HOME = mkdtempSync(join(tmpdir(), 'trellis-engine-'))
afterAll(() => rmSync(HOME, { recursive: true }))

function write(path: string, content: object | string): void {
  mkdirSync(dirname(join(HOME, path)), { recursive: true })
  writeFileSync(join(HOME, path), typeof content === 'string' ? content : JSON.stringify(content), { mode: 0o755 })
}

const login = (user: string) => ({ auth: btoa(`${user}:pass:word`) })
write('.docker/config.json', {
  currentContext: 'desktop',
  credsStore: 'not-installed',
  credHelpers: { 'cloud.test': 'cloud' },
  auths: { 'https://index.docker.io/v1/': login('hub'), 'own.test:5000': login('own'), 'quay.test': {} },
})
write('containers/auth.json', { auths: { 'quay.test': login('quay'), 'quay.test/team': login('team') } })
write('docker-credential-cloud', `#!/bin/sh\nread host; printf '{"Username":"%s","Secret":"pass:word"}' $host`)
write('podman/podman.sock', '')
for (const name of ['desktop', 'other'])
  write(`.docker/contexts/meta/${hash('sha256', name)}/meta.json`, { Endpoints: { docker: { Host: `ssh://${name}` } } })

test.each([
  [{}, { host: 'ssh://desktop' }],
  [{ DOCKER_CONTEXT: 'other' }, { host: 'ssh://other' }],
  [{ CONTAINER_HOST: 'unix:///p' }, { host: 'unix:///p' }],
  [{ DOCKER_HOST: 'unix:///d', DOCKER_CONTEXT: 'other', CONTAINER_HOST: 'unix:///p' }, { host: 'unix:///d' }],
  [
    { DOCKER_HOST: 'ci:2376', DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: '/c' },
    { host: 'tcp://ci:2376', tlsFolder: '/c' },
  ],
])('with %j, the only engine is %j', (env, address) => {
  expect(engineAddresses({ HOME, XDG_RUNTIME_DIR: HOME, ...env })).toMatchObject([address])
})

test("finds the socket of the user's Podman", () => {
  expect(engineAddresses({ HOME, XDG_RUNTIME_DIR: HOME, DOCKER_CONTEXT: 'default' })).toContainEqual({
    host: `unix://${HOME}/podman/podman.sock`,
  })
})

test.each([
  [{ DOCKER_HOST: 'unix:///none' }, 'no container engine answers at unix:///none (from DOCKER_HOST)'],
  [{ DOCKER_CONTEXT: 'gone' }, 'the Docker context "gone" does not exist'],
  [{ PATH: HOME }, 'at ssh://desktop (from the Docker context "desktop")'],
])('with %j, the error names the setting', async (env, message) => {
  await expect(connectEngine({ HOME, ...env })).rejects.toThrow(message)
})

test.each([
  ['1.12', '1.41', 'v1.41'],
  ['1.44', '1.52', 'v1.47'],
  ['1.50', '1.60', 'v1.50'],
])('an engine with the APIs %s to %s is used with %s', (MinAPIVersion, ApiVersion, expected) => {
  expect(negotiateApi({ MinAPIVersion, ApiVersion })).toBe(expected)
})

test('refuses an engine before Docker 20.10', () => {
  expect(() => negotiateApi({ ApiVersion: '1.40' })).toThrow('too old')
})

test.each([
  ['etcd:3.5', 'hub'],
  ['team/chain@sha256:00', 'hub'],
  ['own.test:5000/chain', 'own'],
  ['own.test/chain', undefined],
  ['quay.test/team/chain:1', 'team'],
  ['quay.test/teammate/chain:1', 'quay'],
  ['quay.test.other.test/chain', undefined],
  ['cloud.test/chain', 'cloud.test'],
])('%s is pulled as %s', async (image, username) => {
  const found = await findLogin(image, { HOME, XDG_RUNTIME_DIR: HOME, PATH: HOME })
  expect(found).toEqual(username && expect.objectContaining({ username, password: 'pass:word' }))
})
