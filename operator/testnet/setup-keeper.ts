// Keeps the result of a testnet's *setup*, the step that makes files such as the genesis once for all nodes. The
// testnet then has one genesis whatever happens to its pods. The operator stores the first files that a node offers in
// a Secret. It also sends them to the pods that already run, because a kubelet may need a minute to update a mounted
// Secret.
import pLimit from 'p-limit'
import { isService } from '../../api/testnet/roles.ts'
import { MAX_STORED_SETUP_CHARS, SETUP_ROUTE, storedSetup } from '../../clients/setup/stored.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { requestText } from '../../foundation/net/http-request.ts'
import { ports, ROLE_LABEL } from '../build/names.ts'
import { hasSetup, setupObject, setupSecret } from '../build/setup.ts'
import { typed } from '../build/testnet-objects.ts'
import { controlledBy } from '../runtime/owner.ts'
import { type KubeObject, type ObjectName, type Pod, resources, type Secret } from '../runtime/resource.ts'
import type { Writer } from '../runtime/writer.ts'
import { isReady, isUp, ordinalOf, podIpOf } from './observing/pods.ts'
import { testnets } from './stored-testnet.ts'
import type { TestnetWorld } from './world.ts'

const ANSWER_WITHIN_MS = 3_000
const MAX_CONCURRENT = 16
/** At most this many pods get the files in one reconciliation, because other testnets may be waiting for the worker. */
const MAX_PER_STEP = 64
const MAX_REMEMBERED_SETUPS = 16
const MAX_REMEMBERED_PODS = 20_000

export class SetupKeeper {
  readonly #writer: Writer
  readonly #read: (name: ObjectName, signal: AbortSignal) => Promise<KubeObject | undefined>
  /** The stored files, by the uid of their testnet. */
  readonly #files = new RecentMap<string, string>(MAX_REMEMBERED_SETUPS)
  /** The uids of the pods that have the files. */
  readonly #served = new RecentMap<string, true>(MAX_REMEMBERED_PODS)

  /** `read` resolves with a Secret, or with undefined when there is none. */
  constructor(writer: Writer, read: (name: ObjectName, signal: AbortSignal) => Promise<KubeObject | undefined>) {
    this.#writer = writer
    this.#read = read
  }

  /**
   * Stores the files if necessary, and sends them to the pods that wait for them. A pod that does not answer is tried
   * again in the next reconciliation. @throws The errors of `Writer`.
   */
  async keep(world: TestnetWorld, signal: AbortSignal): Promise<void> {
    const { metadata, spec } = world.testnet
    if (!hasSetup(spec)) return
    const owner = controlledBy({ apiVersion: testnets.apiVersion, kind: testnets.kind, metadata })
    const pods = world.pods.filter(pod => isUp(pod) && !isService({ role: pod.metadata.labels?.[ROLE_LABEL] }))
    const call = (pod: Pod, body?: string) =>
      requestText(
        { host: podIpOf(pod), port: ports.admin, path: SETUP_ROUTE },
        {
          method: body === undefined ? 'GET' : 'PUT',
          headers: { authorization: `Bearer ${world.adminToken}`, 'content-type': 'text/plain' },
          body,
          agent: false,
          signal,
          withinMs: ANSWER_WITHIN_MS,
          maxBytes: MAX_STORED_SETUP_CHARS,
        },
      ).catch(() => undefined)
    const waiting = pods.filter(pod => !isReady(pod) && !this.#served.get(pod.metadata.uid ?? ''))
    if (waiting.length === 0) return
    const { namespace = '' } = metadata
    const storeOffer = async (): Promise<KubeObject | undefined> => {
      // The setup runs in the first pod of a group. Ready pods are asked first, so that the files in use win if
      // somebody has deleted the Secret.
      const asked = [...pods.filter(isReady).slice(0, MAX_CONCURRENT), ...pods.filter(pod => ordinalOf(pod) === 0)]
      const offer = (await pLimit(MAX_CONCURRENT).map(asked, pod => call(pod))).find(
        it => it?.status === 200 && it.text,
      )
      if (!offer) return undefined
      // It is created and not applied, so that a second offer fails.
      const { object } = typed(resources.secrets, setupSecret(owner, namespace, offer.text))
      return await this.#writer.create(resources.secrets, object, signal)
    }
    let files = this.#files.get(owner.uid)
    if (files === undefined) {
      const stored = (await this.#read({ namespace, name: setupObject(owner) }, signal)) ?? (await storeOffer())
      files = (stored as Secret | undefined)?.data?.[storedSetup.key]
      if (files === undefined) return
      this.#files.set(owner.uid, files)
    }
    await pLimit(MAX_CONCURRENT).map(waiting.slice(0, MAX_PER_STEP), async pod => {
      if ((await call(pod, files))?.status === 204) this.#served.set(pod.metadata.uid ?? '', true)
    })
  }
}
