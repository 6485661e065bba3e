// The volumes and mounts that a pod needs to upload the files of one run to the store of results. Pure.
import { resultAudience, resultsMounts } from './protocol.ts'

/** The kubelet replaces the token before it expires. */
const TOKEN_SECONDS = 3_600

export const resultWriterMounts = [
  { name: 'results-token', mountPath: resultsMounts.token, readOnly: true },
  { name: 'scratch', mountPath: resultsMounts.scratch },
]

/** Returns the volumes for `resultWriterMounts`: a token for this one result, and a scratch folder. */
export const resultWriterVolumes = (id: string) => [
  {
    name: 'results-token',
    projected: {
      sources: [
        { serviceAccountToken: { path: 'token', audience: resultAudience(id), expirationSeconds: TOKEN_SECONDS } },
      ],
    },
  },
  { name: 'scratch', emptyDir: {} },
]
