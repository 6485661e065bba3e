import { expect, test } from 'vitest'
import { stringify } from 'yaml'
import { experiment, iso, runner, T0 } from '../../test/fixtures/operator/chaos-worlds.ts'
import { runnerObjects } from './runner-objects.ts'
import { checkStoredExperiment } from './stored-experiment.ts'

test('the objects of a run', async () => {
  const { valid } = checkStoredExperiment(experiment('halves'))
  const plan = { seed: 'halves', endsBy: iso(T0 + 300_000), timetable: [] }
  const objects = runnerObjects({
    experiment: valid!,
    plan,
    runner: { ...runner, results: 'http://trellis-results.trellis-system.svc:8083' },
    pod: {},
    now: T0,
  })
  const yaml = objects.map(({ object }) => stringify(object, { lineWidth: 0, aliasDuplicateObjects: false }))
  await expect(yaml.join('---\n')).toMatchFileSnapshot('golden/runner.yaml')
})

test("a runner is placed as its options say, and gets its rights through the chart's account", () => {
  const { valid } = checkStoredExperiment(experiment('halves'))
  const plan = { seed: 'halves', endsBy: iso(T0 + 300_000), timetable: [] }
  const pod = { labels: { team: 'a' }, nodeSelector: { pool: 'b' }, tolerations: [{ operator: 'Exists' as const }] }
  const ofChart = { ...runner, pod: { serviceAccountName: 'runners' } }
  const objects = runnerObjects({ experiment: valid!, plan, runner: ofChart, pod, now: T0 })
  const tolerations = [{ tolerationSeconds: 10 }, { tolerationSeconds: 10 }, ...pod.tolerations]
  const spec = { serviceAccountName: 'runners', nodeSelector: pod.nodeSelector, tolerations }
  expect(objects.map(({ object }) => object)).toMatchObject([
    { kind: 'NetworkPolicy' },
    { kind: 'RoleBinding', subjects: [{ name: 'runners' }] },
    { kind: 'Job', spec: { template: { metadata: { labels: pod.labels }, spec } } },
  ])
})
