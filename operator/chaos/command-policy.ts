// Decides whether the author of an experiment was allowed to write its privileged fields. Only the API server knows the
// author, and it checks them with the chart's admission policy. So the operator accepts such fields only in experiments
// that are younger than the policy (ADR 31).
import { privilegedPlaces } from '../../chaos/experiment/privileges.ts'
import { PRIVILEGED_SCRIPT_ANNOTATION } from '../../chaos/experiment/script.ts'
import type { Api } from '../runtime/api.ts'
import { ApiError } from '../runtime/api-error.ts'
import { type KubeObject, resource } from '../runtime/resource.ts'
import type { ValidExperiment } from './stored-experiment.ts'

/**
 * A policy counts as enforced this long after its creation. An API server needs about a second to apply it, and
 * creation times have only whole seconds.
 */
const POLICY_DELAY_MS = 5_000

interface PolicyBinding extends KubeObject {
  readonly spec?: { readonly validationActions?: readonly string[] }
}
const API_VERSION = 'admissionregistration.k8s.io/v1'
const clusterWide = { namespaced: false }
const policies = resource(API_VERSION, 'ValidatingAdmissionPolicy', 'validatingadmissionpolicies', clusterWide)
export const policyBindings = resource<PolicyBinding>(
  API_VERSION,
  'ValidatingAdmissionPolicyBinding',
  'validatingadmissionpolicybindings',
  clusterWide,
)

/**
 * Returns since when the policy is enforced, in milliseconds since the epoch; undefined when it is not, or may not
 * be read.
 */
export async function enforcedSince(api: Api, name: string, signal: AbortSignal): Promise<number | undefined> {
  try {
    const both = await Promise.all([api.get(policies, { name }, signal), api.get(policyBindings, { name }, signal)])
    if (!both[1].spec?.validationActions?.includes('Deny')) return undefined
    return Math.max(...both.map(createdAt)) + POLICY_DELAY_MS
  } catch (error) {
    if (error instanceof ApiError && [403, 404].includes(error.status)) return undefined
    throw error
  }
}

/**
 * Returns why the privileged fields of the experiment must not run, or undefined if they may or there are none.
 * `images` lists the images that everyone may use, and `since` is the result of `enforcedSince`.
 */
export function whyNoCommands(
  experiment: ValidExperiment,
  images: readonly string[],
  since: number | undefined,
): string | undefined {
  const [place] = privilegedPlaces(experiment.spec, images)
  if (place === undefined) return undefined
  if (since === undefined)
    return `${place} needs the admission policy that checks its author: install the operator's chart with \`rbac.commands: true\`, and create the experiment again`
  return createdAt(experiment) >= since
    ? undefined
    : `it was created before the admission policy that checks the author of ${place} was in force: delete it, and create it again`
}

export const hasPrivilegedScript = ({ metadata }: KubeObject): boolean =>
  metadata.annotations?.[PRIVILEGED_SCRIPT_ANNOTATION] !== undefined

/**
 * Returns whether the experiment's script may use privileged fields, because the policy has checked all its authors.
 */
export const isScriptTrusted = (experiment: KubeObject, since: number | undefined): boolean =>
  hasPrivilegedScript(experiment) && since !== undefined && createdAt(experiment) >= since

const createdAt = ({ metadata }: KubeObject): number => Date.parse(metadata.creationTimestamp ?? '')
