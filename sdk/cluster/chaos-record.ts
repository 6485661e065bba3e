// Reads the recorded run of an experiment from its ConfigMap.
import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import { MAX_RUN_BYTES, parseRunRecord, type RunRecord } from '../../chaos/record.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { RECORD_KEY } from '../../operator/runner/run-storage.ts'
import { ApiError } from '../../operator/runtime/api-error.ts'
import { resources } from '../../operator/runtime/resource.ts'
import type { Cluster } from './connect.ts'

const unpack = promisify<Buffer, { maxOutputLength: number }, Buffer>(gunzip)

/** Returns the record, or why there is none, to follow "no recorded run:". @throws ConnectionError, ApiError */
export async function fetchRecord(
  { api }: Cluster,
  { metadata, status }: StoredExperiment,
  signal: AbortSignal,
): Promise<{ readonly record: RunRecord } | { readonly none: string; readonly isForbidden?: boolean }> {
  const name = status?.record
  if (name === undefined) return { none: 'the runner stored none' }
  let packed: string | undefined
  try {
    const map = await api.get(resources.configMaps, { namespace: metadata.namespace, name }, signal)
    if (!map.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid))
      return { none: `ConfigMap ${name} belongs to another experiment` }
    packed = map.binaryData?.[RECORD_KEY]
  } catch (error) {
    if (!(error instanceof ApiError) || (error.status !== 404 && error.status !== 403)) throw error
    return error.status === 404 ? { none: `ConfigMap ${name} was deleted` } : { none: error.message, isForbidden: true }
  }
  if (packed === undefined) return { none: `ConfigMap ${name} has no ${RECORD_KEY}` }
  try {
    const json = await unpack(Buffer.from(packed, 'base64'), { maxOutputLength: MAX_RUN_BYTES })
    return { record: parseRunRecord(json.toString('utf8')) }
  } catch (error) {
    return { none: `the data in ConfigMap ${name} cannot be read: ${(error as Error).message}` }
  }
}
