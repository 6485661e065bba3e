// A client gets the values of a Testnet's references (docs/guides/secrets.md).
// @module-tag full
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { exampleOf } from '../guide-examples.ts'
import { commandLine } from '../local/command-line.ts'
import { envOf } from './application.ts'
import { clientYaml, settingsOf } from './testnet.ts'

test('the client and applications get the values as they are, and `up` prints none', async () => {
  const key = `0x${'11'.repeat(32)}`
  const cli = commandLine({ DATABASE_URL: 'postgres://me:made-up{host}4711@db' })
  onTestFinished(() => cli.remove())
  mkdirSync(join(cli.folder, 'secrets'))
  cli.file('secrets/jwt.hex', 'made-up-jwt\n')
  cli.file('.env', `DEPLOYER_PRIVATE_KEY=${key}\n`)
  const { client } = exampleOf('docs/guides/secrets.md').yaml()
  const prepare = [['sh', '-c', `(echo "$DATABASE_URL"; cat jwt.hex) > '${cli.folder}/seen'`]]
  const exec = { ...JSON.parse(settingsOf('exec')).exec, ...client.exec, prepare }
  const group = JSON.stringify({ name: 'a', role: 'miner', client: { ...client, exec } })
  const file = cli.file('net.yaml', clientYaml('exec', 'net', `    - ${group}`))

  const { code, stdout, stderr } = await cli.run('up', file, '--detach')
  expect(code, stderr).toBe(0)
  expect(stdout + stderr).not.toMatch(/111111|made-up/)
  expect(cli.read('seen')).toBe('postgres://me:made-up{host}4711@db\nmade-up-jwt\n')
  expect((await envOf(cli)).accounts[0]?.privateKey).toBe(key)
})
