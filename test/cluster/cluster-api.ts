// The functions with which the cases read and change objects in the cluster. They use plain objects, and share one
// connection.
import { setTimeout as delay } from 'node:timers/promises'
import { KubeConfig } from '@kubernetes/client-node/dist/config.js'
import { Api } from '../../operator/runtime/api.ts'
import { ApiError, isNotFound } from '../../operator/runtime/api-error.ts'
import {
  type ApiResource,
  collectionPath,
  type KubeObject,
  type ObjectName,
  objectPath,
} from '../../operator/runtime/resource.ts'
import { given } from './under-test.ts'

/** A list is requested at most this often while the server is not ready to give it. */
const MAX_TRIES = 20
const signal = new AbortController().signal
let connection: Api | undefined

function api(): Api {
  if (!connection) {
    const config = new KubeConfig()
    config.loadFromFile(given.kubeconfig)
    connection = new Api(config, { userAgent: 'trellis-cluster-tests' })
  }
  return connection
}

export interface Changes {
  readonly [field: string]: unknown
}

/** Returns the object, or undefined if it does not exist. */
export async function get<T extends KubeObject>(kind: ApiResource<T>, name: ObjectName): Promise<T | undefined> {
  return await api()
    .get(kind, name, signal)
    .catch(error => {
      if (isNotFound(error)) return undefined
      throw error
    })
}

export async function list<T extends KubeObject>(
  kind: ApiResource<T>,
  namespace?: string,
  labelSelector?: string,
): Promise<T[]> {
  for (let attempt = 1; ; attempt++) {
    try {
      return (await api().page(kind, { namespace, labelSelector }, 5_000, undefined, signal)).items
    } catch (error) {
      // Just after a kind was defined, the server answers "storage is (re)initializing".
      const busy = error instanceof ApiError && error.status === 429
      if (!busy || attempt === MAX_TRIES) throw error
      await delay(error.retryAfterMs ?? 1_000)
    }
  }
}

/** @throws ApiError with what the server refused */
export async function create<T extends KubeObject>(kind: ApiResource<T>, body: T): Promise<T> {
  const path = collectionPath(kind, body.metadata.namespace)
  return (await api().send({ method: 'POST', path, body, signal })) as unknown as T
}

/** Applies a merge patch. @throws ApiError if the server refuses it */
export async function change<T extends KubeObject>(kind: ApiResource<T>, name: ObjectName, body: Changes): Promise<T> {
  const contentType = 'application/merge-patch+json'
  return (await api().send({
    method: 'PATCH',
    path: objectPath(kind, name),
    contentType,
    body,
    signal,
  })) as unknown as T
}

/** Requests the deletion of the object. Does nothing if it does not exist. */
export async function remove(kind: ApiResource, name: ObjectName, options: Changes = {}): Promise<void> {
  const body = { apiVersion: 'v1', kind: 'DeleteOptions', propagationPolicy: 'Background', ...options }
  await api()
    .send({ method: 'DELETE', path: objectPath(kind, name), body, signal })
    .catch(error => {
      if (!isNotFound(error)) throw error
    })
}

/**
 * Returns the JSON at a path of the API server. It has a deadline, because a request that is forwarded to a deleted pod
 * is never answered.
 */
export async function ask<T>(path: string, withinMs = 5_000): Promise<T> {
  return (await api().send({ method: 'GET', path, deadlineMs: withinMs, signal })) as T
}

/** Evicts a pod as `kubectl drain` does. @throws ApiError 429 if a disruption budget forbids it */
export async function evict({ namespace, name }: { namespace: string; name: string }): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction`
  const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { namespace, name } }
  await api().send({ method: 'POST', path, body, signal })
}
