// Two runners of one experiment at the same time: the newer one continues, and the older one notices before it acts.
import { randomBytes } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, inject, test } from 'vitest'
import { type ResumeState, resumeStateOf } from '../../chaos/runner/resume-state.ts'
import { resumeStateObject } from '../../operator/chaos/names.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { SupersededError } from '../../operator/runner/claim.ts'
import { reasonToLeave } from '../../operator/runner/claim-watch.ts'
import { RUNNER_FIELD_MANAGER } from '../../operator/runner/run-experiment.ts'
import { RunStorage } from '../../operator/runner/run-storage.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import { healthyRun } from '../fixtures/chaos/recorded-runs.ts'
import { alwaysLeader, never, openTestNamespace, type TestNamespace } from '../support/api-server.ts'

const tier = inject('apiTier')
let space: TestNamespace
beforeEach(async () => {
  if (tier.address) space = await openTestNamespace(tier.address)
})
afterEach(() => space?.close())

function runner(holder: string, { uid = 'u-cut', proxied = false } = {}): RunStorage {
  const api = proxied ? space.api : space.direct
  const owner: StoredExperiment = { metadata: { name: 'cut', namespace: space.namespace, uid }, spec: {} }
  return new RunStorage(api, new Writer(api, alwaysLeader, RUNNER_FIELD_MANAGER), owner, holder)
}
const noted = (note: string): ResumeState => ({ ...resumeStateOf(healthyRun()), notes: [note] })
const name = () => ({ namespace: space.namespace, name: resumeStateObject('cut') })

describe.skipIf(tier.missing !== undefined)('a runner', () => {
  test('continues from the resume state of the previous one, which then stops', async () => {
    const [old, next] = [runner('old'), runner('next')]
    expect(await old.takeOver(never)).toBeUndefined()
    await old.saveResumeState(noted('of old'), never)
    const end = new AbortController()
    const letGo = reasonToLeave(old, end.signal, end.signal)
    expect(await next.takeOver(never)).toEqual(noted('of old'))
    // Before a kill the runner saves a resume state, so the old one can no longer repeat a kill.
    await expect(old.saveResumeState(noted('too late'), never)).rejects.toThrow(SupersededError)
    expect(await letGo).toBe('next has taken over the run')
    await next.saveResumeState(noted('of next'), never)
    expect(await runner('third').takeOver(never)).toEqual(noted('of next'))
    end.abort()
  })

  test('is the only one that can save a resume state after two take over at the same time', async () => {
    await runner('before').takeOver(never)
    const both = [runner('a'), runner('b')]
    await Promise.all(both.map(each => each.takeOver(never)))
    const saved = await Promise.allSettled(both.map(each => each.saveResumeState(noted('x'), never)))
    expect(saved.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected'])
    const [loser] = saved.filter(each => each.status === 'rejected')
    expect(loser!.reason).toBeInstanceOf(SupersededError)
  })

  test('keeps its claim through lost answers, edits and a deleted resume state', async () => {
    const one = runner('one', { proxied: true })
    await one.takeOver(never)
    const writes = { match: ({ method }: { method: string }) => method === 'PATCH', times: 1 }
    space.proxy.inject({ ...writes, fault: { kind: 'cut', server: 'served' } })
    await one.saveResumeState(noted('first'), never)
    await space.writer.apply(
      resources.configMaps,
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...name(), labels: { team: 'net' } } },
      never,
    )
    await one.saveResumeState(noted('second'), never)
    await space.remove(resumeStateObject('cut'))
    await one.saveResumeState(noted('third'), never)
    await one.check(never)
    expect(await runner('two').takeOver(never)).toEqual(noted('third'))
  })

  test('hands over a resume state that is larger than a ConfigMap, and then a smaller one', async () => {
    const large = (): ResumeState => ({
      ...noted(''),
      notes: Array.from({ length: 800 }, () => randomBytes(3_000).toString('base64')),
    })
    const one = runner('one', { proxied: true })
    await one.takeOver(never)
    const stored = large()
    for (const state of [large(), stored]) await one.saveResumeState(state, never)
    // The further pieces of the next one are written, and its first is not.
    const match = ({ method, path }: { method: string; path: string }) =>
      method === 'PATCH' && path.endsWith(name().name)
    space.proxy.inject({ match, times: 1, fault: { kind: 'fail', status: 403 } })
    await expect(one.saveResumeState(large(), never)).rejects.toThrow()
    const two = runner('two')
    expect(await two.takeOver(never)).toEqual(stored)
    await two.saveResumeState(noted('small'), never)
    expect(await runner('third').takeOver(never)).toEqual(noted('small'))
  })

  test('leaves its verdict to a successor, which does not run again', async () => {
    const [one, two] = [runner('one'), runner('two')]
    await one.takeOver(never)
    await one.saveResumeState(noted('running'), never)
    const outcome = { phase: 'Failed', reason: 'ExpectationsNotMet', message: 'two heads' } as const
    await one.saveOutcome(outcome, never)
    expect([await two.takeOver(never), two.earlierOutcome]).toEqual([undefined, outcome])
  })

  test('ignores the resume state of a deleted experiment of the same name', async () => {
    const gone = runner('gone', { uid: 'u-before' })
    await gone.takeOver(never)
    await gone.saveResumeState(noted('of another'), never)
    const next = runner('next')
    expect(await next.takeOver(never)).toBeUndefined()
    await next.saveResumeState(noted('ours'), never)
    expect(await runner('third').takeOver(never)).toEqual(noted('ours'))
  })
})
