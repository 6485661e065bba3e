import type { Testnet } from '../../../api/testnet.ts'
import type { NodeSite, SiteOptions } from '../../site.ts'
import { EngineSession } from '../engine-session.ts'
import { engineFailure } from '../testnet-engine.ts'
import { AttachedContainer } from './node.ts'

/** Returns the site of containers that already run. Its `close` ends all faults, and leaves the containers. */
export function attachedSite(options: SiteOptions): NodeSite {
  const session = new EngineSession(options)
  const { groups } = (options.record.testnet as Testnet).spec
  const nodes: AttachedContainer[] = []
  return {
    async open() {
      await session.open().catch(engineFailure('start the agent of Trellis'))
      await Promise.all(nodes.map(node => node.open())).catch(engineFailure('attach to the containers'))
    },
    attach(node) {
      nodes.push(new AttachedContainer(node, session, groups.find(({ name }) => name === node.record.group)!))
      return nodes.at(-1)!
    },
    handle() {
      throw new Error('an attached container has no supervisor')
    },
    links: session.links,
    markReady() {},
    close: () => session.close(),
  }
}
