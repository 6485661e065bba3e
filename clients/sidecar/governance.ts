// The routes at which the runner proposes an upgrade and votes on it through a chain's governance, and changes the
// chain's validators. They spend the funds of the validators, so they must be served behind the administration token.
import { json, type Request, type RequestHandler, Router } from 'express'
import { z } from 'zod'
import { ballotSchema, planName, sentProposalSchema, upgradeRequestSchema } from '../../api/control/governance.ts'
import { type ChangeRequest, changeRequestSchema } from '../../api/experiment/validator-changes.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { Governance } from '../observer/chain-api.ts'
import { ReplacedMember } from './replaced-member.ts'

const body = json({ limit: 4_096 })
const proposalId = z.coerce.number().int().min(0)

export const governanceRoutes = (load: () => Promise<Governance>): Router =>
  Router()
    .post(
      '/v1/proposals',
      body,
      answering(load, (chain, { body }) => chain.proposeUpgrade(upgradeRequestSchema.parse(body))),
    )
    .post(
      '/v1/proposals/state',
      body,
      answering(load, (chain, { body }) => chain.proposal(sentProposalSchema.parse(body))),
    )
    .post(
      '/v1/votes/:id',
      body,
      answering(load, async (chain, { params, body }) => {
        await chain.vote(proposalId.parse(params.id), ballotSchema.parse(body))
        return {}
      }),
    )
    .get(
      '/v1/plans/:name',
      answering(load, async (chain, { params }) => ({
        height: await chain.appliedHeight(planName.parse(params.name)),
      })),
    )

/**
 * Returns the route that changes the validator set, or announces that the next wipe removes this node's identity too.
 */
export const validatorRoutes = (change: (request: ChangeRequest) => Promise<void>, dataDir: string): Router =>
  Router().post(
    '/v1/validators',
    body,
    answering(
      async () => change,
      async (send, { body }) => {
        const request = changeRequestSchema.parse(body)
        if (request.wipesAllWithinMs === undefined) await send(request)
        else new ReplacedMember(dataDir).announce(request.wipesAllWithinMs)
        return {}
      },
    ),
  )

/** Returns a handler that answers with the result, or with the words of the error, which the verdict may quote. */
const answering =
  <Chain>(load: () => Promise<Chain>, work: (chain: Chain, request: Request) => Promise<object>): RequestHandler =>
  async (request, response) => {
    try {
      response.json(await work(await load(), request))
    } catch (error) {
      if (error instanceof z.ZodError) throw new HttpError('bad-request', z.prettifyError(error))
      throw new HttpError('refused', (error as Error).message)
    }
  }
