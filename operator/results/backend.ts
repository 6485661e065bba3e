// The interface through which the store of results keeps its files, in a folder or in an S3 bucket.

interface StoredBlob {
  /** The key consists of names of safe characters, separated by slashes. */
  readonly key: string
  readonly bytes: number
  /** The time of the last write, in milliseconds since the epoch. */
  readonly writtenAt: number
}

export interface ResultBackend {
  /** Yields all blobs, also those of other programs. */
  list(): AsyncIterable<StoredBlob>
  /** Replaces the blob in one step. If `body` throws, the earlier blob stays. */
  put(key: string, body: AsyncIterable<Uint8Array>, bytes: number): Promise<void>
  /** Resolves with the bytes of the blob, or with undefined if there is none. */
  get(key: string): Promise<AsyncIterable<Uint8Array> | undefined>
  /** Deletes the blob. It does nothing if there is none. */
  delete(key: string): Promise<void>
}
