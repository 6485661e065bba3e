// No cell of the table claims an ability that no test tries.
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { sites } from '../../api/sites.ts'
import { claimedAt } from './contract.ts'
import { probes } from './probes.ts'

const folder = join(import.meta.dirname, '..')
const suites = globSync(join(folder, '{sites,cluster/cases}/*.test.ts')).map(file => readFileSync(file, 'utf8'))

test.each(sites)('every ability of the site %s is tried', site => {
  expect(suites.filter(text => text.includes(`siteContract('${site}'`))).toHaveLength(1)
  const untried = claimedAt(site).filter(ability => {
    const { check, alone, triedIn } = probes[ability]
    const file = triedIn?.[site]
    return file ? !existsSync(join(folder, file)) : !check && !alone
  })
  expect(untried).toEqual([])
})
