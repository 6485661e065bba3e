// The routes at which a runner asks about the code of a client: what has run, and whether it has a function.
import { Router } from 'express'
import type { ProcessHost } from '../../runtime/host/process-host.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { onlyQuery, textQuery } from '../../runtime/http/input.ts'

export const codeRoutes = (code: NonNullable<ProcessHost['code']>): Router =>
  Router()
    .get('/v1/coverage', async (request, response) => {
      onlyQuery(request, 'since')
      const since = Number(textQuery(request, 'since'))
      if (!Number.isInteger(since))
        throw new HttpError('bad-request', 'since: expected milliseconds since the epoch', 'since')
      const coverage = await code.coverage(since)
      if (!coverage) throw new HttpError('not-found', 'this node was started without `chaos.coverage: true`')
      response.json(coverage)
    })
    .get('/v1/functions', async (request, response) => {
      onlyQuery(request, 'name')
      const problem = await code.whyNoFunction(textQuery(request, 'name') ?? '').catch((error: Error) => error.message)
      response.json({ problem })
    })
