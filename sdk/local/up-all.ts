// Starts the Testnets of one file. Each has its own supervisor, and starts as soon as the testnets that it uses are
// ready. They stop together.

import {
  foreignUses,
  joinTestnets,
  orderTestnets,
  startsAfter,
  testnetsIn,
  type UsedProcess,
} from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'
import { savedPart } from '../../local/saved/manifest.ts'
import { rootOfStateFolders } from '../../local/state/state-folder.ts'
import { temporaryFolder } from '../../local/state/temporary.ts'
import { findTestnet, type LocalTestnet } from '../../local/state/testnets.ts'
import { stopTestnet } from '../../local/stop/stop-testnet.ts'
import { usedProcessOf } from '../../testnet/network/used-testnets.ts'
import type { StartedTestnet, StepListener, UpRequest } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { askAccess } from './access.ts'
import { type StartedHere, upOne } from './up.ts'

/** Returns the names of the testnets of a file in the order in which they start. */
const startOrder = (testnet: Testnet): string[] => orderTestnets(testnetsIn(testnet)).order

/** Starts all testnets. If one fails, the others end too. @throws LocalError, UsageError */
export async function upHere(
  request: UpRequest,
  env: NodeJS.ProcessEnv,
  progress: StepListener,
  signal: AbortSignal,
): Promise<StartedTestnet> {
  const all = testnetsIn(request.testnet)
  const privateRoot = request.lifetime === 'private' ? temporaryFolder('own') : undefined
  const root = privateRoot?.path ?? rootOfStateFolders(env)
  const hadData = all.some(({ metadata }) => findTestnet(root, metadata.name))
  const ending = new AbortController()
  const either = AbortSignal.any([signal, ending.signal])
  const started = new Map<string, StartedHere>()
  const starts = new Map<string, Promise<void>>()
  const waits = new Map<string, Promise<void>>()
  const untilReady = (name: string): Promise<void> =>
    waits.getOrInsertComputed(name, async () => {
      await starts.get(name)
      await started.get(name)?.ready()
    })
  const start = async (testnet: Testnet): Promise<void> => {
    await Promise.all(startsAfter(testnet).map(untilReady))
    // The containers of a Compose project find each other by their own names.
    const used = testnet.spec.compose ? [] : await usedBy(testnet, started)
    const ownRequest = { ...request, testnet, root, used, from: request.from && savedPart(request.from, testnet) }
    started.set(testnet.metadata.name, await upOne(ownRequest, env, progressOf(testnet, progress), either))
  }
  const stop = async (): Promise<void> => {
    try {
      for (const each of [...started.values()].reverse()) await each.stop()
    } finally {
      privateRoot?.remove()
    }
  }
  // Ends all testnets after one has failed, and rethrows. Their data stays if any of them existed before.
  const giveUp = async (error: unknown): Promise<never> => {
    ending.abort()
    await Promise.allSettled([...starts.keys()].map(untilReady))
    if (!hadData) await stop()
    else for (const name of [...started.keys()].reverse()) await stopKeepingData(findTestnet(root, name))
    throw error
  }
  for (const name of startOrder(request.testnet)) starts.set(name, start(joinTestnets(all, name)))
  await Promise.all(starts.values()).catch(giveUp)
  const locals = [...started.values()].map(({ local }) => local)
  return {
    stop,
    async ready() {
      const ready = Promise.all([...starts.keys()].map(untilReady))
      // A testnet that fails ends by itself, but does not end the others.
      await (request.testnet.others ? ready.catch(giveUp) : ready)
      return undefined
    },
    converged: async finalizing => void (await Promise.all(started.values().map(each => each.converged(finalizing)))),
    detach() {
      for (const each of started.values()) each.detach()
    },
    local: {
      ...required(started.get(request.testnet.metadata.name), 'the first testnet').local,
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

/** Puts the name of the testnet before its lines, if its file has others. */
function progressOf({ metadata: { name }, others }: Testnet, progress: StepListener): StepListener {
  if (!others) return progress
  return {
    update: text => progress.update(`${name}: ${text}`),
    line: text => progress.line(text.startsWith(name) ? text : `${name}: ${text}`),
  }
}

const stopKeepingData = async (testnet: LocalTestnet | undefined) => testnet && (await stopTestnet(testnet, () => {}))

/** Returns what the testnet uses of the others, which are ready. @throws UsageError */
async function usedBy(testnet: Testnet, started: ReadonlyMap<string, StartedHere>): Promise<UsedProcess[]> {
  const used: UsedProcess[] = []
  for (const [other, uses] of Map.groupBy(foreignUses(testnet), use => use.testnet)) {
    const { folder, record } = required(started.get(other), 'the started testnet', other).local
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
  const { record: ownRecord } = testnet
  const document = ownRecord?.testnet as Testnet | undefined
  if (!ownRecord || !document?.others) return [testnet]
  return startOrder(document)
    .reverse()
    .flatMap(name => findTestnet(root, name) ?? [])
    .filter(
      ({ record }) => record?.file === ownRecord.file && startOrder(record.testnet as Testnet).includes(testnet.name),
    )
}
