import { expect, test } from 'vitest'
import { names, picture, watching } from '../../test/fixtures/watched-testnet.ts'
import { type DashboardState, topOf } from '../model/state.ts'
import { applyInput, type UserInput } from './apply-input.ts'

const usual = { columns: 80, rows: 24 }
const keys = (...pressed: readonly string[]): UserInput => ({ kind: 'keys', names: pressed })
const paste = (text: string): UserInput => ({ kind: 'paste', text })
const after = (state: DashboardState, ...inputs: readonly UserInput[]): DashboardState =>
  inputs.reduce((now, input) => applyInput(now, input, usual).state, state)
const start = watching(picture([names(3)]))

test('several keys at once can move the cursor, but not quit or start anything', () => {
  expect(topOf(after(start, keys('j', 'enter')))).toMatchObject({ kind: 'node', node: 'miner-1' })
  expect(applyInput(start, keys('j', 'q'), usual)).toEqual({
    state: expect.objectContaining({ notice: expect.stringContaining('as in pasted text') }),
  })
  const asked = after(start, keys(...':run a.yaml', 'enter'))
  expect(asked.prompt?.kind).toBe('confirm')
  expect(applyInput(asked, keys('y', 'enter'), usual).action).toBeUndefined()
  expect(applyInput(asked, keys('y'), usual).action).toMatchObject({ kind: 'start', file: 'a.yaml' })
  expect(applyInput(start, { kind: 'keys', names: ['ctrl-c', 'ctrl-c'] }, usual).action?.kind).toBe('quit')
})

test('the first line of a paste goes into an open prompt, and nowhere else', () => {
  const typed = after(start, keys(':'), paste('run my\tfile.yaml\nq\n'))
  expect(typed.prompt).toEqual({ kind: 'command', text: 'run my file.yaml' })
  expect(after(start, keys('/'), paste('miner-2')).prompt).toMatchObject({ text: 'miner-2' })
  const asked = after(typed, keys('enter'))
  expect(applyInput(asked, paste('y'), usual)).toEqual({ state: asked })
  const ignored = after(start, paste('q'))
  expect(ignored).toEqual({ ...start, notice: expect.stringContaining('ignored') })
  // The same object: the rest of a long paste causes no redraw.
  expect(after(ignored, paste('q'))).toBe(ignored)
})

test('in a window that is too small only the keys to leave work', () => {
  const small = { columns: 20, rows: 5 }
  const filter = after(start, keys('/'))
  expect(applyInput(start, keys('r'), small).state).toEqual(start)
  expect(applyInput(filter, keys('q'), small).action).toEqual({ kind: 'quit' })
  expect(applyInput(filter, keys('ctrl-z'), small).action).toEqual({ kind: 'suspend' })
})
