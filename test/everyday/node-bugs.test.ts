import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { nodeBugs } from '../mutants/node-bugs.ts'

test.each(Object.entries(nodeBugs))('the bug %s can still be planted', (_, { edit: [file, sound] }) => {
  expect(readFileSync(new URL(`../../node/${file}`, import.meta.url), 'utf8').split(sound)).toHaveLength(2)
})
