// All writes of the operator except that of the Lease: server-side apply with one field manager, create and delete.

import type { Api } from './api.ts'
import { ifFound } from './api-error.ts'
import { type ApiResource, collectionPath, type KubeObject, type ObjectName, objectPath } from './resource.ts'

/** The operator applies its fields under this field manager. */
const FIELD_MANAGER = 'trellis-operator'

export interface WriteGuard {
  /** Returns the signal that aborts a write. @throws when this process may not write */
  check(): AbortSignal
}

/** An object to apply. Fields that a later intent omits are removed unless they have another owner. */
export type Intent<T extends KubeObject> = Omit<T, 'status'> & { readonly apiVersion: string; readonly kind: string }

/** A status to apply. */
export interface StatusIntent {
  /**
   * With a uid, the write is refused (409) if another object has the name. With a version, it is refused if the object
   * has changed since.
   */
  readonly metadata: {
    readonly name: string
    readonly namespace?: string | undefined
    readonly uid?: string | undefined
    readonly resourceVersion?: string | undefined
  }
  readonly status: unknown
}

export class Writer {
  readonly #api: Api
  readonly #guard: WriteGuard
  readonly #fieldManager: string

  /** `fieldManager` owns the applied fields. */
  constructor(api: Api, guard: WriteGuard, fieldManager = FIELD_MANAGER) {
    this.#api = api
    this.#guard = guard
    this.#fieldManager = fieldManager
  }

  /** Creates or changes the object so that it has the given fields. Resolves with the stored object. */
  async apply<T extends KubeObject>(kind: ApiResource<T>, intent: Intent<T>, signal: AbortSignal): Promise<T> {
    return await this.#apply(objectPath(kind, intent.metadata), intent, signal)
  }

  /** Applies the status subresource. @throws ApiError 404 when the object does not exist */
  async applyStatus<T extends KubeObject>(
    { apiVersion, kind, ...rest }: ApiResource<T>,
    { metadata: { name, namespace, uid, resourceVersion }, status }: StatusIntent,
    signal: AbortSignal,
  ): Promise<T> {
    const path = objectPath({ apiVersion, kind, ...rest }, { name, namespace }, 'status')
    return await this.#apply(
      path,
      { apiVersion, kind, metadata: { name, namespace, uid, resourceVersion }, status },
      signal,
    )
  }

  /** Creates an object; fails when the name is taken. */
  async create<T extends KubeObject>(kind: ApiResource<T>, object: Intent<T>, signal: AbortSignal): Promise<T> {
    const path = collectionPath(kind, object.metadata.namespace)
    const query = { fieldManager: this.#fieldManager, fieldValidation: 'Strict' }
    return (await this.#send({ method: 'POST', path, query, body: object, signal })) as unknown as T
  }

  /** Sends the dry run of a patch that changes nothing, and resolves with the stored object. */
  async tryEmptyPatch<T extends KubeObject>(kind: ApiResource<T>, name: ObjectName, signal: AbortSignal): Promise<T> {
    const request = {
      path: objectPath(kind, name),
      query: { dryRun: 'All' },
      contentType: 'application/merge-patch+json',
    }
    return (await this.#send({ method: 'PATCH', ...request, body: {}, signal })) as unknown as T
  }

  /** Deletes the object with the name, and with the uid if one is given. Returns false if there was none. */
  async delete(
    kind: ApiResource,
    name: ObjectName,
    {
      uid,
      propagation = 'Background',
    }: { uid?: string | undefined; propagation?: 'Background' | 'Foreground' | 'Orphan' },
    signal: AbortSignal,
  ): Promise<boolean> {
    const body = {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      propagationPolicy: propagation,
      ...(uid && { preconditions: { uid } }),
    }
    return (await ifFound(this.#send({ method: 'DELETE', path: objectPath(kind, name), body, signal }))) !== undefined
  }

  async #apply<T>(path: string, body: unknown, signal: AbortSignal): Promise<T> {
    // With `force`, manual changes to these fields are overwritten instead of causing a conflict.
    const query = { fieldManager: this.#fieldManager, force: 'true', fieldValidation: 'Strict' }
    const contentType = 'application/apply-patch+yaml'
    return (await this.#send({ method: 'PATCH', path, query, contentType, body, signal })) as T
  }

  async #send(request: Parameters<Api['send']>[0]): Promise<Record<string, unknown>> {
    const term = this.#guard.check()
    // The guard is checked again when the request is sent, because the process may be paused (SIGSTOP) in between.
    const check = () => this.#guard.check()
    return await this.#api.send({ ...request, signal: AbortSignal.any([request.signal, term]), check })
  }
}
