// The site of a testnet that attaches to containers that somebody else has started.
// A *site* (`NodeSite`) is what the testnet supervisor needs to reach and control the nodes in one kind of place.

import type { Testnet } from '../../../api/testnet/testnet.ts'
import { required } from '../../../foundation/required.ts'
import { findSettings } from '../../../testnet/secrets.ts'
import { downAdvice } from '../../advice.ts'
import { LocalError } from '../../errors.ts'
import { secretsOfContainers } from '../../secrets/containers.ts'
import { noteSecrets } from '../../secrets/known.ts'
import type { NodeSite, SiteOptions } from '../../site.ts'
import { EngineSession } from '../engine-session.ts'
import { readSmallFile } from '../files.ts'
import { OWNER_LABEL, TESTNET_OF_OWNER_LABEL } from '../labels.ts'
import { engineFailure } from '../testnet-engine.ts'
import { AttachedContainer } from './node.ts'

const ATTACHED_LABEL = 'trellis.dev/attached'

/**
 * Refuses containers to which another testnet is attached, because the two would replace each other's link rules. Our
 * own engine agent already runs and has the label, so two testnets that start together cannot both miss the other.
 */
async function refuseShared({ engine, labels }: EngineSession, sources: readonly string[]): Promise<void> {
  for (const { Labels } of await engine.docker.listContainers({ filters: { label: [ATTACHED_LABEL] } })) {
    const shared = required(Labels[ATTACHED_LABEL], 'the label', ATTACHED_LABEL)
      .split(' ')
      .find(name => sources.includes(name))
    if (!shared || Labels[OWNER_LABEL] === labels[OWNER_LABEL]) continue
    const other = required(Labels[TESTNET_OF_OWNER_LABEL], 'the label', TESTNET_OF_OWNER_LABEL)
    const fix = `use that testnet; ${downAdvice(other, true)}`
    throw new LocalError('refused', `the testnet ${other} is already attached to the container ${shared}`, fix)
  }
}

/** Returns the site of containers that already run. Its `close` ends all faults, and leaves the containers. */
export function attachedSite(options: SiteOptions): NodeSite {
  const testnet = options.record.testnet as Testnet
  const { groups } = testnet.spec
  const sources = groups.flatMap(({ nodes = [] }) =>
    nodes.map(({ name, source }) => required(source, 'the container of node', name)),
  )
  const session = new EngineSession(options, { claims: { [ATTACHED_LABEL]: sources.join(' ') } })
  const nodes: AttachedContainer[] = []
  return {
    async open() {
      await session.open().catch(engineFailure('start the agent of Trellis'))
      await refuseShared(session, sources).catch(engineFailure('list its containers'))
      const launches = await Promise.all(nodes.map(node => node.open())).catch(
        engineFailure('attach to the containers'),
      )
      noteSecrets(session.folder, secretsOfContainers(launches, findSettings(testnet)))
    },
    readFile: (id, path) => readSmallFile(session.engine, id, path),
    attach(node) {
      const group = groups.find(({ name }) => name === node.record.group)
      const container = new AttachedContainer(node, session, required(group, 'group', node.record.group))
      nodes.push(container)
      return container
    },
    handle() {
      throw new Error('an attached container has no supervisor')
    },
    links: session.links,
    markReady() {},
    close: () => session.close(),
  }
}
