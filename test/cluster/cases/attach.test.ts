// Attaches to a plain StatefulSet of CometBFT, as docs/guides/kubernetes/attach.md does.
// @module-tag full
import { dirname } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { clients } from '../../../clients/families/presets.ts'
import { goProgram } from '../../../foundation/go-tool.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { installed } from '../chart.ts'
import { loadClient } from '../client-image.ts'
import { list } from '../cluster-api.ts'
import { untilNothingIsLeft } from '../leftovers.ts'
import { type RunningTestnet, TestNamespace } from '../testnets.ts'
import { type Shell, shellIn } from '../typed.ts'
import { notOurMachines } from '../under-test.ts'

const IMAGE = 'trellis.test/cometbft:attached'
const EXAMPLE = 'examples/attach/pods'
const NODES = ['comet-0', 'comet-1', 'comet-2', 'comet-3']
const { program, module } = clients.cometbft

const found = notOurMachines ? { missing: notOurMachines } : await goProgram(program, module, console.error)
if ('missing' in found) console.error(`attaching to pods is skipped: ${found.missing}`)

describe.skipIf('missing' in found)('pods that somebody else has made', () => {
  let space: TestNamespace
  let shell: Shell
  let testnet: RunningTestnet
  const trellis = async (line: string) => (await shell.type(`kubectl trellis ${line}`)).stdout
  const theirPods = () => list(resources.pods, space.name, 'app=comet')

  beforeAll(async () => {
    if ('missing' in found) return
    await Promise.all([installed(), loadClient(found, program, IMAGE)])
    space = await TestNamespace.create('attach')
    shell = await shellIn(space.name)
    testnet = space.running('attached')
    await shell.type(`PATH=${dirname(found.program)}:$PATH COMET_IMAGE=${IMAGE} ${EXAMPLE}/network.sh`)
    await shell.type(`kubectl label namespace ${space.name} trellis.dev/attach=allowed`)
    await testnet.until('the first pod exists', 60_000, async () => (await theirPods()).length > 0)
    await trellis(`up ${EXAMPLE}/testnet.yaml`)
  })
  afterAll(async () => {
    await shell?.remove()
    await space?.remove()
  })

  test('are shown by their own names, with their identities, logs and metrics', async () => {
    const identity = { peerId: expect.stringMatching(/^[0-9a-f]{40}$/), validator: expect.any(String), weight: 1 }
    expect.soft((await testnet.status()).members).toMatchObject(NODES.map(name => ({ name, identity })))
    expect.soft((await shell.type('kubectl get tn')).stdout).toContain('4/4')
    expect.soft(await trellis('logs attached comet-2')).toContain('module=')
    expect.soft(await trellis('env attached')).toContain(`http://${(await theirPods())[3]!.status!.podIP}:26657`)
    const metrics = `/api/v1/namespaces/${space.name}/pods/attached-validators-1:17402/proxy/metrics`
    const { stdout } = await shell.type(`kubectl get --raw ${metrics}`)
    expect(stdout).toMatch(/^trellis_node_head_height\{.*node="comet-1".*\} [1-9]/m)
  })

  test('are only detached by `down`', async () => {
    const metadata = async () =>
      (await theirPods()).map(({ metadata: { uid, labels, annotations, deletionTimestamp } }) => ({
        uid,
        labels,
        annotations,
        deletionTimestamp,
      }))
    const before = await metadata()
    expect(await trellis('down attached')).toContain('is detached')
    await untilNothingIsLeft(space.name, 'attached')
    expect(await metadata()).toEqual(before)
    expect(JSON.stringify(before)).not.toContain('trellis')
  })
})
