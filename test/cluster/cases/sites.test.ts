// The two sites of a cluster, side by side and with net agents (test/sites/).
// @module-tag full

import { once } from 'node:events'
import { dirname } from 'node:path'
import { afterAll, beforeAll, describe } from 'vitest'
import { $ } from 'zx'
import { clients } from '../../../clients/families/presets.ts'
import { goProgram } from '../../../foundation/programs/go-tool.ts'
import { podName, ports, testnetObject } from '../../../operator/build/names.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { requireFound } from '../../containers/images.ts'
import { exampleOf } from '../../guide-examples.ts'
import { commandLine } from '../../local/command-line.ts'
import { siteContract } from '../../sites/contract.ts'
import { attachedChain, smallTestnet } from '../../sites/site.ts'
import { installed, setAgents } from '../chart.ts'
import { loadClient } from '../client-image.ts'
import { get } from '../cluster-api.ts'
import { TestNamespace } from '../testnets.ts'
import { shellIn } from '../typed.ts'
import { given, notOurMachines } from '../under-test.ts'

const IMAGE = 'trellis.test/cometbft:site'
const OTHER_IMAGE = 'trellis.test/cometbft:other'
const { program, module } = clients.cometbft

const found = notOurMachines ? { missing: notOurMachines } : await goProgram(program, module, console.error)
if ('missing' in found) console.error(`the sites of a cluster are skipped: ${found.missing}`)

async function inNamespace(name: string, cleanUp: AsyncDisposableStack) {
  const space = cleanUp.adopt(await TestNamespace.create(name), made => made.remove())

  /** Reaches the administration port of the node's pod, as a runner does. */
  async function endpointOf(node: string) {
    const kubectl = [given.kubectl, '--kubeconfig', given.kubeconfig, '-n', space.name]
    const forward = $({
      quiet: true,
      nothrow: true,
    })`exec ${kubectl} port-forward ${podName('net', node)} :${ports.admin}`
    cleanUp.defer(() => void forward.child?.kill())
    const address = /127\S+/.exec(String(await once(forward.stdout, 'data')))
    const secret = await get(resources.secrets, { namespace: space.name, name: testnetObject('net') })
    const adminToken = atob(secret?.data?.adminToken ?? '')
    return { name: node, statusUrl: '', adminUrl: `http://${address}`, adminToken }
  }

  return {
    endpointOf,
    namespace: space.name,
    cli: commandLine(),
    flags: ['--kubeconfig', given.kubeconfig, '--namespace', space.name],
    step: { image: given.nodeImage, program: '/usr/local/bin/node' },
  }
}

describe.skipIf('missing' in found)('in a cluster', () => {
  beforeAll(async () => {
    await installed()
    await Promise.all([setAgents(true), loadClient(found, program, IMAGE), loadClient(found, program, OTHER_IMAGE)])
  })
  afterAll(() => setAgents(false))

  describe.concurrent('pods of the operator', () => {
    siteContract('pod', async cleanUp => ({
      ...(await inNamespace('own-pods', cleanUp)),
      ...smallTestnet({ protocol: 'cometbft' }, { image: IMAGE }),
      otherBuild: { image: OTHER_IMAGE },
      spareFile: 'data/*.db/LOG',
    }))
  })

  describe.concurrent('pods that somebody else has made', () => {
    siteContract('attachedPod', async cleanUp => {
      const place = await inNamespace('their-pods', cleanUp)
      const shell = cleanUp.adopt(await shellIn(place.namespace), made => made.remove())
      await shell.type(
        `PATH=${dirname(requireFound(found).program)}:$PATH COMET_IMAGE=${IMAGE} examples/attach/pods/network.sh`,
      )
      await shell.type(`kubectl label namespace ${place.namespace} trellis.dev/attach=allowed`)
      await shell.type('kubectl rollout status statefulset comet')
      const { spec } = exampleOf('docs/guides/kubernetes/attach.md').yaml()
      return { ...place, spec: { ...spec, chain: attachedChain }, victims: ['comet-3'] }
    })
  })
})
