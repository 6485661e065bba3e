import { get } from 'node:https'

const PROBE_MS = 5_000

/**
 * Resolves with true if a GET of `url` with this bearer token gets the status 200. The server's certificate is not
 * checked, because it may not have been written yet.
 */
export const answers = (url: string, token: string): Promise<boolean> =>
  new Promise(resolve => {
    const headers = { authorization: `Bearer ${token}` }
    const request = get(url, { headers, rejectUnauthorized: false, timeout: PROBE_MS, agent: false }, response => {
      response.resume()
      resolve(response.statusCode === 200)
    })
    request.on('error', () => resolve(false))
    request.on('timeout', () => request.destroy())
  })
