import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { parse } from 'yaml'
import { z } from 'zod'
import { presetNames } from '../../api/testnet/protocols.ts'
import { plain } from '../../foundation/text/theme.ts'
import { main } from '../program.ts'

let home: string
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'trellis-init-'))
})
afterEach(() => rmSync(home, { recursive: true }))

async function trellis(...args: string[]): Promise<{ code: number; text: string }> {
  let text = ''
  const add = (more: string): void => {
    text += `${more}\n`
  }
  const screen = { columns: 120, rows: undefined, live: false, paint: plain, errorPaint: plain }
  const code = await main(args, { ...screen, env: { HOME: home }, program: 'trellis', out: add, write: add, err: add })
  return { code, text }
}

/** The comment marks of the lines that hold YAML, which the files offer as options. */
const OPTIONAL_LINE =
  /^( +)# (?=(- | {2}[a-z -]|(network|promises|finality|command|submit|prepare|lostTransactions):))/gm

test.each(['trellis', ...presetNames, 'exec'])(
  'writes files for %s that plan and their schemas accept',
  async client => {
    const folder = join(home, 'new')
    const testnet = join(folder, 'testnet.yaml')
    const experiment = join(folder, 'experiment.yaml')
    const written = await trellis('init', folder, ...(client === 'trellis' ? [] : ['--client', client]))
    expect(written).toMatchObject({ code: 0, text: expect.stringContaining(`trellis chaos run ${experiment}`) })

    for (const variant of ['as written', 'with every option']) {
      for (const args of [[testnet], [experiment, '--on', testnet]]) {
        const { code, text } = await trellis('plan', ...args)
        expect(code, `${variant}: ${text}`).toBe(0)
        expect(text).toContain('validator-3')
      }
      for (const file of [testnet, experiment]) {
        const text = readFileSync(file, 'utf8')
        const schemaPath = /^# yaml-language-server: \$schema=(.+)\n/.exec(text)![1]!
        const schema = z.fromJSONSchema(JSON.parse(readFileSync(join(folder, schemaPath), 'utf8')))
        expect(schema.safeParse(parse(text)).error).toBeUndefined()
        expect(schema.safeParse({ ...parse(text), spec: {} }).success).toBe(false)
        writeFileSync(file, text.replace(OPTIONAL_LINE, '$1'))
      }
    }
    expect(parse(readFileSync(experiment, 'utf8')).spec.faults).toHaveLength(2)
    // Presets bring their own promises.
    expect(parse(readFileSync(testnet, 'utf8')).spec.chain?.promises).toEqual(
      client === 'exec' ? { blocks: 'turns', finality: 'instant', survivesCrash: 'blocks' } : undefined,
    )
  },
)

test('writes nothing if one of the files exists', async () => {
  const mine = join(home, 'experiment.yaml')
  writeFileSync(mine, 'mine')
  expect(await trellis('init', home)).toMatchObject({
    code: 3,
    text: expect.stringContaining(`would overwrite ${mine};`),
  })
  expect(readdirSync(home)).toEqual(['experiment.yaml'])
  expect(readFileSync(mine, 'utf8')).toBe('mine')
})
