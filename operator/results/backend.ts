// Where the store keeps its bytes: a folder or a bucket.

interface StoredBlob {
  /** Names of safe characters, separated by slashes. */
  readonly key: string
  readonly bytes: number
  /** Milliseconds since the epoch. */
  readonly writtenAt: number
}

export interface ResultBackend {
  /** Yields all blobs, also those of other programs. */
  list(): AsyncIterable<StoredBlob>
  /** Replaces the blob in one step. When `body` throws, the earlier one stays. */
  put(key: string, body: AsyncIterable<Uint8Array>, bytes: number): Promise<void>
  /** Resolves with undefined when there is none. */
  get(key: string): Promise<AsyncIterable<Uint8Array> | undefined>
  /** Does nothing when there is none. */
  delete(key: string): Promise<void>
}
