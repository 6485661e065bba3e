// The process of the store of results: `node results.js CONFIG`, where CONFIG is JSON. Logs JSON lines on stdout. Exit
// codes: 0 after SIGTERM or SIGINT, 3 when it cannot start.
import { Log } from '../../runtime/observe/log.ts'
import { Api } from '../runtime/api.ts'
import { credentials } from '../runtime/credentials.ts'
import type { ResultBackend } from './backend.ts'
import { bucketBackend } from './bucket-backend.ts'
import { type ResultStoreConfig, resultStoreConfigSchema } from './config.ts'
import { folderBackend } from './folder-backend.ts'
import { whyNotLasting } from './protocol.ts'
import { serveResults } from './server.ts'

const log = new Log({ write: line => process.stdout.write(line) })

async function backendOf({ bucket, folder }: ResultStoreConfig): Promise<ResultBackend> {
  if (!bucket) return await folderBackend(folder)
  const { AWS_ACCESS_KEY_ID: accessKeyId = '', AWS_SECRET_ACCESS_KEY: secretAccessKey = '' } = process.env
  return bucketBackend({ ...bucket, accessKeyId: accessKeyId.trim(), secretAccessKey: secretAccessKey.trim() })
}

// It is safe to exit immediately, because a blob is replaced in one step and its writer repeats the upload.
for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit(0))
try {
  const config = resultStoreConfigSchema.parse(JSON.parse(process.argv[2] ?? '{}'))
  const api = new Api(credentials(), { userAgent: 'trellis-results' })
  await serveResults({ config, backend: await backendOf(config), api, log, signal: new AbortController().signal })
  log.info('started', { keptIn: config.keptIn, warning: whyNotLasting(config) })
} catch (error) {
  log.error('cannot run', { error: (error as Error).message })
  process.exit(3)
}
