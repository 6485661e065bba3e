// What the documentation of a release showed must still be accepted: its commands, flags, fields and examples.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import type { StoredData } from '../../foundation/stored-format.ts'
import { callCommand } from '../local/call-command.ts'
import { condaPrograms } from '../support/conda-packages.ts'
import { unpackSpecimen } from './specimens.ts'

const cli = unpackSpecimen('f27f74ee2-documented', { IMAGE: 'example/cometbft:1' })
afterAll(() => cli.remove())

const commands = cli
  .read('docs/reference/cli.md')
  .split(/^## trellis /m)
  .slice(1)
  .map(section => ({
    command: section.slice(0, section.indexOf('\n')),
    flags: [...section.matchAll(/^\| `(-[^`]*)`/gm)].flatMap(
      ([, usage]) => usage!.match(/(?<![^ ])--?[a-z][a-z-]*/gi)!,
    ),
  }))

test('the reference has the commands and flags of its release', () => {
  expect([commands.length, commands.flatMap(({ flags }) => flags).length]).toEqual([28, 307])
})

test.each(commands)('`$command` has its flags', async ({ command, flags }) => {
  const { stdout } = await callCommand(cli, ...command.split(' '), '--help')
  // A command that is gone shows the help of its parent.
  expect(stdout).toMatch(new RegExp(`^Usage: trellis ${command}([ |]|$)`, 'm'))
  expect(flags.filter(flag => !new RegExp(`^ +(-\\w, )?${flag}([ ,]|$)`, 'm').test(stdout))).toEqual([])
})

/** Returns a line for each field of a JSON Schema, for each of its choices and for its default. */
function fieldsOf(schema: StoredData, path = ''): string[] {
  return [
    path,
    ...(schema.enum ?? []).map((choice: unknown) => `${path} may be ${choice}`),
    // The default of an object gains the defaults of new fields.
    ...(schema.default !== undefined && !schema.properties ? [`${path} is ${JSON.stringify(schema.default)}`] : []),
    ...[...(schema.anyOf ?? []), ...(schema.oneOf ?? [])].flatMap(form => fieldsOf(form, path)),
    ...Object.entries(schema.properties ?? {}).flatMap(([name, field]) =>
      fieldsOf(field as StoredData, `${path}.${name}`),
    ),
    ...[schema.items, schema.additionalProperties].flatMap(each =>
      each instanceof Object ? fieldsOf(each, `${path}.*`) : [],
    ),
  ]
}

// Saved testnets, kept data, searches and the folders of runs contain such documents.
test.each(['testnet', 'chaos-experiment'])('the schema %s has every field, choice and default', name => {
  const released = new Set(fieldsOf(JSON.parse(cli.read(`schemas/${name}.json`))))
  const present = new Set(
    fieldsOf(JSON.parse(readFileSync(join(import.meta.dirname, `../../schemas/${name}.json`), 'utf8'))),
  )
  expect(released.size).toBeGreaterThan(200)
  expect([...released.difference(present)]).toEqual([])
})

const { compose = [], plain = [] } = Object.groupBy(cli.read('plans.txt').trim().split('\n'), line =>
  line.includes('examples/compose/') ? 'compose' : 'plain',
)

test.each(plain)('plans %s', async line => {
  const { code, stderr } = await callCommand(cli, 'plan', ...line.split(' '))
  expect(code, stderr).toBe(0)
})

const programs = await condaPrograms(['docker-compose=5.5.1'], console.error)
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

test.skipIf('missing' in programs).each(compose)('plans %s', async line => {
  const PATH = `${'folder' in programs && programs.folder}:${process.env.PATH}`
  const { code, stderr } = await cli.start(['plan', line], { PATH }).ended
  expect(code, stderr).toBe(0)
})
