// A kubelet pulls an image for two architectures, as a release has it, from a registry that demands a login.
// @module-tag full

import { mkdtempSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { resources } from '../../../operator/runtime/resource.ts'
import { architecture, writeImage, writeImageIndex } from '../../../tools/images/image-archive.ts'
import { buildImage } from '../../../tools/images.ts'
import { otherArchitecture } from '../../support/foreign-images.ts'
import { registryAccount, registryPrograms, startOciRegistry } from '../../support/registries.ts'
import { installed } from '../chart.ts'
import { create } from '../cluster-api.ts'
import { inNetworkOf, nodePid } from '../cluster-nodes.ts'
import { relabelImage } from '../image-root.ts'
import { miners, TestNamespace } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'

/** containerd accepts plain HTTP from its own machine, so each machine has a registry there. */
const port = 5000
const HOST = `127.0.0.1:${port}`
const image = `${HOST}/trellis-node:private`

test.skipIf(notOurMachines)('nodes start from a private registry once the testnet names a pull secret', async () => {
  const programs = await registryPrograms(console.error)
  if ('missing' in programs) throw new Error(programs.missing)
  await using work = await mkdtempDisposable(join(tmpdir(), 'trellis-registry-'))
  await using layout = await mkdtempDisposable(join(tmpdir(), 'trellis-index-'))
  const machines = given.machines!
  const prefixes = await Promise.all(machines.nodes.map(async ({ name }) => inNetworkOf(await nodePid(machines, name))))
  for (const prefix of prefixes) {
    const registry = await startOciRegistry(programs, work.path, { port, prefix })
    onTestFinished(() => registry.kill())
  }
  // With another digest, the machines do not have it yet.
  const own = await relabelImage((await buildImage('node')).archive, 'trellis-node:private', work.path)
  const foreign = join(work.path, 'foreign.tar')
  // It has no files, so a machine that pulls the wrong one cannot start it.
  const folder = mkdtempSync(join(work.path, 'empty-'))
  await writeImage({ reference: 'foreign:1', folder, entrypoint: [], architecture: otherArchitecture }, foreign)
  await writeImageIndex({ [otherArchitecture]: foreign, [architecture]: own }, layout.path)
  const login = ['--dest-tls-verify=false', '--dest-creds', `${registryAccount.username}:${registryAccount.password}`]
  await $({ quiet: true })`${prefixes[0]} skopeo copy --all ${login} ${`oci:${layout.path}`} ${`docker://${image}`}`

  await installed()
  const space = await TestNamespace.create('registry')
  onTestFinished(() => space.remove())
  const testnet = await space.testnet('private', [miners(1)], { image })
  const { message } = await testnet.untilCondition('Ready', 'False', 60_000, 'ImagePull')
  expect(message).toMatch(/401 Unauthorized.*pod\.imagePullSecrets/s)

  await create(resources.secrets, {
    metadata: { name: 'registry', namespace: space.name },
    type: 'kubernetes.io/dockerconfigjson',
    stringData: { '.dockerconfigjson': JSON.stringify({ auths: { [HOST]: registryAccount } }) },
  })
  await testnet.change({ defaults: { pod: { imagePullSecrets: [{ name: 'registry' }] } } })
  await testnet.untilReady(90_000)
})
