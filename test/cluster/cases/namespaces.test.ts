// After the other cases, which do not wait for it: no namespace of theirs hangs in its deletion.
// @module-tag full
import { test } from 'vitest'
import { resources } from '../../../operator/runtime/resource.ts'
import { list } from '../cluster-api.ts'
import { stateOf } from '../explanation.ts'
import { CASE_LABEL } from '../testnets.ts'
import { notInstallable } from '../under-test.ts'
import { until } from '../until.ts'

const terminating = async (): Promise<string[]> =>
  (await list(resources.namespaces, undefined, CASE_LABEL))
    .filter(({ metadata }) => metadata.deletionTimestamp)
    .map(({ metadata }) => metadata.name)

test.skipIf(notInstallable)('every namespace that a case deleted is gone', async () => {
  const describe = async () => {
    const states = (await terminating()).map(async name => `${name}\n${await stateOf(name)}`)
    return (await Promise.all(states)).join('\n')
  }
  const wait = { withinMs: 90_000, everyMs: 200, describe }
  await until('the namespaces are gone', wait, async () => (await terminating()).length === 0)
})
