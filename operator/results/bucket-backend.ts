// Keeps the files of the store of results in a bucket, with four requests of the S3 API: ListObjectsV2, PutObject,
// GetObject and DeleteObject.

import { AwsV4Signer } from 'aws4fetch'
import { boundedText } from '../../foundation/net/bounded-text.ts'
import { required } from '../../foundation/required.ts'
import type { ResultBackend } from './backend.ts'

/** A page lists 1,000 keys of at most 1,024 bytes. */
const MAX_PAGE_BYTES = 4 * 1024 * 1024
const ANSWER_WITHIN_MS = 30_000
const TRANSFER_WITHIN_MS = 600_000

export interface BucketAccess {
  /** The URL of the bucket, with its name in the host or in the path. */
  readonly url: string
  /** What all keys begin with. */
  readonly prefix: string
  readonly region: string
  readonly accessKeyId: string
  readonly secretAccessKey: string
}

interface BucketRequest {
  readonly body?: AsyncIterable<Uint8Array>
  readonly headers?: Record<string, string>
  readonly withinMs?: number
}

/** Returns a back end for the bucket. Its methods throw errors that name the bucket and quote its answer. */
export function bucketBackend({ url, prefix, ...credentials }: BucketAccess): ResultBackend {
  const bucket = url.replace(/\/+$/, '')
  const cache = new Map<string, ArrayBuffer>()
  /** Sends a signed request. Returns undefined if the key does not exist, and throws for any other failure. */
  async function send(method: string, path: string, { body, headers, withinMs }: BucketRequest = {}) {
    const signed = await new AwsV4Signer({ ...credentials, service: 's3', method, url: bucket + path, cache }).sign()
    const answer = await fetch(signed.url, {
      method,
      headers: { ...Object.fromEntries(signed.headers), ...headers },
      ...(body && { body, duplex: 'half' }),
      // Redirects are refused, because fetch would keep the whole body in memory to follow one.
      redirect: 'error',
      signal: AbortSignal.timeout(withinMs ?? ANSWER_WITHIN_MS),
    }).catch((error: Error) => {
      throw new Error(`the bucket ${bucket} cannot be reached: ${((error.cause ?? error) as Error).message}`)
    })
    if (answer.ok) return answer
    const text = await boundedText(answer, MAX_PAGE_BYTES)
    const [code = ''] = elements(text, 'Code')
    const [message = ''] = elements(text, 'Message')
    if (code === 'NoSuchKey') return undefined
    throw new Error(`the bucket ${bucket} answers ${method} with ${answer.status} ${code}: ${message.slice(0, 200)}`)
  }
  return {
    async *list() {
      let token: string | undefined
      do {
        const query = new URLSearchParams({ 'list-type': '2', prefix, ...(token && { 'continuation-token': token }) })
        const page = await boundedText((await send('GET', `/?${query}`)) ?? { body: null }, MAX_PAGE_BYTES)
        if (!page.includes('<ListBucketResult')) throw new Error(`${bucket} is not the URL of a bucket`)
        for (const object of elements(page, 'Contents')) {
          const [key = '', bytes, time = ''] = ['Key', 'Size', 'LastModified'].map(name => elements(object, name)[0])
          yield { key: key.slice(prefix.length), bytes: Number(bytes), writtenAt: Date.parse(time) }
        }
        token = elements(page, 'NextContinuationToken')[0]?.replaceAll('&amp;', '&')
      } while (token)
    },
    async put(key, body, bytes) {
      const request = { body, headers: { 'content-length': String(bytes) }, withinMs: TRANSFER_WITHIN_MS }
      await (await send('PUT', `/${prefix}${key}`, request))?.body?.cancel()
    },
    get: async key => (await send('GET', `/${prefix}${key}`, { withinMs: TRANSFER_WITHIN_MS }))?.body ?? undefined,
    delete: async key => await (await send('DELETE', `/${prefix}${key}`))?.body?.cancel(),
  }
}

/** Returns the content of each element with this name. Our keys have no characters that XML escapes. */
const elements = (xml: string, name: string): string[] =>
  xml
    .split(`<${name}>`)
    .slice(1)
    .map(rest => required(rest.split(`</${name}>`, 1)[0], 'the content of element', name))
