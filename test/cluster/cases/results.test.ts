// The morning after a scheduled run, for users who have Kubernetes' own roles `edit` and `view` in one namespace only.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { installed } from '../chart.ts'
import { Experiments } from '../experiments.ts'
import { boot, miners, TestNamespace } from '../testnets.ts'
import { type Shell, shellIn } from '../typed.ts'
import { notInstallable } from '../under-test.ts'

const nightly = (seconds: number, suspend: boolean) => `<<'EOF'
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: nightly }
spec:
  testnet: net
  schedule: { cron: '* * * * *' }
  suspend: ${suspend}
  steadyState: { within: 2m }
  faults:
    - { name: halves, duration: ${seconds}s, partition: { shape: halves } }
EOF`

describe.skipIf(notInstallable)('users of one namespace', () => {
  let space: TestNamespace
  let shell: Shell
  const as = (role: 'edit' | 'view', line: string) => shell.type(`export KUBECONFIG=$PWD/${role}.yaml; ${line}`)
  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('results')
    const testnet = await space.testnet('net', [boot, miners(2)], { chain: { blockInterval: '1s' } })
    shell = await shellIn(space.name)
    for (const role of ['edit', 'view'])
      await shell.type(`set -e
        kubectl create serviceaccount ${role}
        kubectl create rolebinding ${role} --clusterrole=${role} --serviceaccount=${space.name}:${role}
        token=$(kubectl create token ${role})
        cp "$KUBECONFIG" ${role}.yaml
        kubectl --kubeconfig ${role}.yaml config set-credentials ${role} --token="$token"
        kubectl --kubeconfig ${role}.yaml config set-context --current --user=${role}`)
    await testnet.untilReady(180_000)
  })
  afterAll(async () => {
    await shell?.remove()
    await space?.remove()
  })

  test('see the heights of their nodes with `edit`, and what is missing with `view`', async () => {
    const heights = await space.running('net').until('every node has a height', 60_000, async () => {
      const { stdout, stderr } = await as('edit', 'kubectl trellis nodes -o json')
      expect(stderr).toContain('requires permission to `get` services/proxy')
      return (JSON.parse(stdout) as { height: number | null }[]).every(({ height }) => height !== null) && stderr
    })
    expect(heights).toContain('this list comes from the nodes themselves')
    expect((await as('view', 'kubectl trellis nodes')).stderr).toMatch(/the pods alone: .*pods\/portforward/)
  })

  test('change and suspend a schedule, and fetch the report of its last run', async () => {
    const runs = new Experiments(space.running('net'))
    await as('edit', `kubectl apply -f - ${nightly(8, false)}`)
    await runs.untilInForce('nightly-1', 240_000)
    await as('edit', `kubectl apply -f - ${nightly(6, true)}`)
    const first = await runs.untilOver('nightly-1')
    expect(first.message).not.toContain('by the kernel')
    expect((await runs.record('nightly-1')).experiment.faults).toMatchObject([{ durationMs: 8_000 }])

    const report = await as('view', 'kubectl trellis chaos report nightly && head -c 15 nightly-1.html')
    expect(report.stdout).toMatch(/nightly-1 on net.*<!doctype html>$/s)
    expect((await as('view', 'kubectl trellis chaos replay nightly --event fault')).stdout).toContain('halves begins')
    expect(await runs.status('nightly')).toMatchObject({ reason: 'Suspended', runs: { made: 1 } })

    await as('edit', `kubectl patch chaos nightly --type merge -p '{"spec": {"suspend": false}}'`)
    await runs.untilInForce('nightly-2', 240_000)
    const { stdout } = await as('view', 'kubectl trellis chaos list nightly')
    expect(stdout).toMatch(new RegExp(`^nightly-1 .* ${first.phase} .*\\nnightly-2 .*spec changed$`, 'm'))
    console.log(`${report.stderr}${report.stdout}\n${stdout}`)
  })
})
