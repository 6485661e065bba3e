// Brings an image into the engine.
import { createInterface } from 'node:readline'
import type { ImageInspectInfo } from 'dockerode'
import { LocalError } from '../errors.ts'
import { type Engine, engineMessage, unlessMissing } from './engine.ts'
import { findLogin, registryOfImage } from './logins.ts'

const PROGRESS_EVERY_MS = 2000

/** An image in the engine. `digest` is its digest in the registry, or its id if it never was in a registry. */
export type EngineImage = ImageInspectInfo & { readonly digest: string }

/**
 * Waits for the end of a pull, an import or a build, and reports what was downloaded.
 * @throws Error with the engine's words
 */
export async function followImageJob(input: NodeJS.ReadableStream, report?: (amount: string) => void): Promise<void> {
  const layers = new Map<string, { current: number; total: number }>()
  const megabytes = (field: 'current' | 'total') =>
    Math.round(layers.values().reduce((sum, layer) => sum + layer[field], 0) / 1e6)
  let reportedAt = 0
  for await (const line of createInterface({ input })) {
    const { id, status, progressDetail, error, errorDetail } = JSON.parse(line || '{}')
    if (error || errorDetail) throw new Error(errorDetail?.message ?? error)
    if (status !== 'Downloading' || !(progressDetail?.total > 0)) continue
    layers.set(id, { current: 0, ...progressDetail })
    if (Date.now() - reportedAt < PROGRESS_EVERY_MS) continue
    reportedAt = Date.now()
    report?.(`${megabytes('current')} of ${megabytes('total')} MB`)
  }
}

/** Returns the image with this name or id, if the engine has it. */
export async function findImage({ docker }: Engine, name: string): Promise<EngineImage | undefined> {
  const image = await unlessMissing(docker.getImage(name).inspect())
  const digests = image?.RepoDigests ?? []
  const named = [name, ...digests].find(each => each.includes(`${name.replace(/[:@][^/]*$/, '')}@`)) ?? digests[0]
  return image && { ...image, digest: named?.split('@')[1] ?? image.Id }
}

/**
 * Returns the image, after a pull if the policy of a pod would demand one. `progress` gets whole lines.
 * @throws LocalError
 */
export async function ensureImage(
  engine: Engine,
  name: string,
  policy: 'Always' | 'IfNotPresent' | 'Never' = 'IfNotPresent',
  progress: (line: string) => void = () => {},
  abortSignal?: AbortSignal,
  platform = '',
): Promise<EngineImage> {
  try {
    const present = policy === 'Always' ? undefined : await findImage(engine, name)
    if (present) return present
    if (policy === 'Never') throw new Error('pod.imagePullPolicy is Never, and the engine does not have it')
    progress(`pulling ${name}`)
    // Without a tag, the engine would pull all tags.
    const fromImage = /[:@][^/]*$/.test(name) ? name : `${name}:latest`
    const options: object = { fromImage, platform, abortSignal, authconfig: await findLogin(name, engine.env) }
    await followImageJob(await engine.docker.createImage(options), amount => progress(`pulling ${name}: ${amount}`))
    const pulled = await findImage(engine, name)
    if (pulled) return pulled
    throw new Error('the engine ended the pull without the image')
  } catch (error) {
    abortSignal?.throwIfAborted()
    const login = `${engine.isPodman ? 'podman' : 'docker'} login ${registryOfImage(name)}`
    const fix = `correct the name, or build the image first; a private image needs \`${login}\``
    throw new LocalError('no-image', `the image ${name} cannot be pulled: ${engineMessage(error)}`, fix)
  }
}
