// Validates headers for the scheduler: the chain's rules, then the signatures.
import type { Chain, SignatureJob } from '../chain/index.ts'
import type { SyncEffect, SyncEvent } from '../sync/events.ts'

type CheckEffect = Extract<SyncEffect, { kind: 'check-headers' }>

/** Runs the effect check-headers and returns its event. It never rejects because of what the headers contain. */
export async function checkHeaders(
  chain: Chain,
  verify: (jobs: readonly SignatureJob[]) => Promise<boolean>,
  { request, headers, after }: CheckEffect,
  now: () => number,
): Promise<Extract<SyncEvent, { kind: 'checked' }>> {
  const tail = after ?? undefined
  let verdict = chain.checkHeaders(headers, now(), tail)
  let valid: number = headers.length
  let problem: 'early' | null = null
  if (verdict.kind === 'early') {
    // A producer's clock may run ahead of ours: the headers before that one may still be valid.
    valid = verdict.index
    problem = 'early'
    if (valid === 0) return { kind: 'checked', request, valid, problem }
    verdict = chain.checkHeaders(headers.slice(0, valid), now(), tail)
  }
  if (verdict.kind === 'invalid') return { kind: 'checked', request, valid: 0, problem: verdict.code }
  // The parent was pruned after the headers had arrived: the peer is not to blame.
  if (verdict.kind !== 'ok') return { kind: 'checked', request, valid: 0, problem: 'early' }
  if (!(await verify(verdict.jobs))) return { kind: 'checked', request, valid: 0, problem: 'bad-signature' }
  return { kind: 'checked', request, valid, problem }
}
