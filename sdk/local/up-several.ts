// Starts the Testnets of one file, each under its own supervisor and as soon as those that it uses are ready. They stop together.

import {
  foreignUses,
  joinTestnets,
  orderTestnets,
  startsAfter,
  testnetsIn,
  type UsedProcess,
} from '../../api/several-testnets.ts'
import type { Testnet } from '../../api/testnet.ts'
import { savedPart } from '../../local/saved/manifest.ts'
import { stopTestnet } from '../../local/stop-testnet.ts'
import { findTestnet, type LocalTestnet } from '../../local/testnets.ts'
import { usedProcessOf } from '../../testnet/used-testnets.ts'
import type { StartedTestnet, StepListener, UpRequest } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { askAccess } from './access.ts'
import { stateRootFor, upHere } from './up.ts'

/** Returns the names of the testnets of a file in the order in which they start. */
const startOrder = (testnet: Testnet): string[] => orderTestnets(testnetsIn(testnet)).order

/** Resolves when all testnets are ready. If one fails, the others end too. @throws LocalError, UsageError */
export async function upSeveral(
  request: UpRequest,
  env: NodeJS.ProcessEnv,
  progress: StepListener,
  signal: AbortSignal,
): ReturnType<typeof upHere> {
  const all = testnetsIn(request.testnet)
  const { root, removeRoot } = stateRootFor(request, env)
  const hadData = all.some(({ metadata }) => findTestnet(root, metadata.name))
  const ending = new AbortController()
  const started = new Map<string, StartedTestnet>()
  const starts = new Map<string, Promise<void>>()
  const start = async (testnet: Testnet): Promise<void> => {
    const { name } = testnet.metadata
    await Promise.all(startsAfter(testnet).map(other => starts.get(other)))
    // The containers of a Compose project find each other by their own names.
    const used = testnet.spec.compose ? [] : await usedBy(testnet, started)
    const own = { ...request, testnet, root, used, from: request.from && savedPart(request.from, name) }
    const named = {
      update: (text: string) => progress.update(`${name}: ${text}`),
      line: (text: string) => progress.line(text.startsWith(name) ? text : `${name}: ${text}`),
    }
    started.set(name, await upHere(own, env, named, AbortSignal.any([signal, ending.signal])))
    await started.get(name)!.ready()
  }
  const stop = async (): Promise<void> => {
    for (const each of [...started.values()].reverse()) await each.stop()
    removeRoot()
  }
  for (const name of startOrder(request.testnet)) starts.set(name, start(joinTestnets(all, name)))
  try {
    await Promise.all(starts.values())
  } catch (error) {
    ending.abort()
    await Promise.allSettled(starts.values())
    if (!hadData) await stop()
    else for (const name of [...started.keys()].reverse()) await stopKeepingData(findTestnet(root, name))
    throw error
  }
  const locals = [...started.values()].map(({ local }) => local!)
  return {
    root,
    stop,
    ready: async () => undefined,
    converged: async finalizing => void (await Promise.all(started.values().map(each => each.converged!(finalizing)))),
    detach() {
      for (const each of started.values()) each.detach!()
    },
    local: {
      ...started.get(request.testnet.metadata.name)!.local!,
      ended() {
        const ends = locals.map(({ ended }) => ended())
        return Promise.race(ends).finally(() => {
          ending.abort()
          return Promise.allSettled(ends)
        })
      },
    },
  }
}

const stopKeepingData = async (testnet: LocalTestnet | undefined) => testnet && (await stopTestnet(testnet, () => {}))

/** Returns what the testnet uses of the others, which are ready. @throws UsageError */
async function usedBy(testnet: Testnet, started: ReadonlyMap<string, StartedTestnet>): Promise<UsedProcess[]> {
  const used: UsedProcess[] = []
  for (const [other, uses] of Map.groupBy(foreignUses(testnet), use => use.testnet)) {
    const { folder, record } = started.get(other)!.local!
    const access = await askAccess(folder, record())
    for (const name of new Set(uses.map(use => use.name))) {
      const node = access.nodes.find(each => each.name === name)
      if (node?.state !== 'ready')
        throw new UsageError(
          `${testnet.metadata.name} uses ${other}/${name}, which ${node ? 'is not ready' : 'does not exist'}`,
          `${other} has ${access.nodes.map(each => `${each.name} (${each.state})`).join(', ')}`,
        )
      used.push(usedProcessOf(access, node))
    }
  }
  return used
}

/** Returns the testnet and those that were started with it, in the order in which they stop. */
export function startedWith(root: string, testnet: LocalTestnet): LocalTestnet[] {
  const document = testnet.record?.testnet as Testnet | undefined
  if (!document?.others) return [testnet]
  return startOrder(document)
    .reverse()
    .flatMap(name => findTestnet(root, name) ?? [])
    .filter(({ record }) => record?.file === testnet.record!.file)
    .filter(({ record }) => startOrder(record!.testnet as Testnet).includes(testnet.name))
}
