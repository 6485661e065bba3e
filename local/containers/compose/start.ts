// Starts a private copy of a Compose project, with fresh data or with those that an earlier start has left.

import { randomBytes } from 'node:crypto'
import { required } from '../../../foundation/required.ts'
import { Redactor, redactError } from '../../../foundation/secrets/redaction.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { LocalError } from '../../errors.ts'
import { secretsOfProject } from '../../secrets/containers.ts'
import { EngineAgent } from '../agent.ts'
import { connectEngine, type Engine } from '../engine.ts'
import { OWNER_LABEL, ownedLabels } from '../labels.ts'
import { lastPrintedLines } from '../logs.ts'
import { ensureImage, findImage } from '../pull.ts'
import { engineFailure } from '../testnet-engine.ts'
import { toolkitImage } from '../toolkit.ts'
import { TestnetVolumes } from '../volumes.ts'
import { type ComposeFiles, type ComposeProject, OUTSIDE_ADVICE, readComposeProject, SHOWN_LINES } from './command.ts'
import { bindSourceAt, composeMachine, createData } from './data.ts'
import { deriveBuilds, deriveProject, type RunPlace } from './derive.ts'
import { isolationProblems } from './isolation.ts'
import { type ComposeMember, type ComposeModel, composeMembers, fixedSubnets, imageBuilders } from './model.ts'
import { type DataLayout, dataLayoutOf, movedData, planMounts } from './mounts.ts'
import { refuseProject } from './problems.ts'

export const PROJECT_LABEL = 'com.docker.compose.project'
export const SERVICE_LABEL = 'com.docker.compose.service'

interface StartTerms {
  readonly signal: AbortSignal
  readonly progress: (line: string) => void
}

export interface PreparedProject {
  readonly images: Record<string, Awaited<ReturnType<typeof ensureImage>>>
  readonly place: RunPlace
  /** The id of the helper container through which the state volume is written. */
  readonly writer: string
}

const planWith = (model: ComposeModel, members: readonly ComposeMember[], images: PreparedProject['images']) =>
  planMounts(model, members, bindSourceAt, ({ image }) =>
    Object.keys(required(images[image], 'image', image).Config.Volumes ?? {}),
  )

/**
 * Builds and pulls the images that `compose up` would, and creates the volumes. `kept` is the layout of the data that
 * an earlier start has left. The engine agent must already run, because it removes what this function creates.
 */
export async function prepareProject(
  engine: Engine,
  { model, dropped, run }: ComposeProject,
  members: readonly ComposeMember[],
  { labels, connectOutside, signal, progress }: StartTerms & Pick<RunPlace, 'labels' | 'connectOutside'>,
  kept?: DataLayout,
): Promise<PreparedProject> {
  const { env } = engine
  for (const setting of dropped) progress(`the private copy drops ${setting}`)
  const byImage = Map.groupBy(members, ({ image }) => image)
  const pull = ({ image, written: { pull_policy, platform } }: Pick<ComposeMember, 'image' | 'written'>) => {
    const policy = ({ always: 'Always', never: 'Never' } as const)[`${pull_policy}`]
    return ensureImage(engine, image, policy, progress, signal, platform)
  }
  const builders = imageBuilders(model)
  const unbuilt: string[] = []
  for (const member of byImage.keys().flatMap(image => builders.filter(it => it.image === image).slice(0, 1))) {
    const { service, image, written } = member
    // Compose builds an image with a name only if it cannot pull it.
    const find = () => (written.image ? pull(member).catch(() => undefined) : findImage(engine, image))
    if (written.pull_policy === 'build' || !(await find())) unbuilt.push(service)
  }
  if (unbuilt.length > 0) {
    progress(`building ${unbuilt.join(', ')}`)
    await run(['build', ...unbuilt], { derived: deriveBuilds(model), env, signal })
  }
  const pulled = byImage.entries().map(async ([image, all]) => {
    const found = builders.some(it => it.image === image)
      ? ensureImage(engine, image, 'Never')
      : pull(required(all[0], 'a member with the image', image))
    return [image, await found] as const
  })
  const images = Object.fromEntries(await Promise.all(pulled))
  // Compose replaces containers by the name of their project, so no other project may have this one.
  const project = `trellis-${labels[OWNER_LABEL]}`
  const plan = planWith(model, members, images)
  const moved = kept ? movedData(kept, dataLayoutOf(plan)) : []
  if (moved.length > 0)
    throw new LocalError(
      'other-spec',
      `the earlier data do not fit the mounts of the Compose project, which differ in ${listed(moved)}`,
      'undo that change, or delete the kept data with `trellis down` and start a new chain without --from',
    )
  const wanted = kept ? plan.volumes.map(({ key }) => ({ key })) : plan.volumes
  const { volumes, writer } = await createData(engine, new TestnetVolumes(engine, labels), wanted, { signal, progress })
  const setupStandIn = kept && (await toolkitImage(engine))
  return { images, writer, place: { project, labels, volumes, connectOutside, setupStandIn } }
}

/**
 * Returns the functions that start and list the containers of a project. Another process may have prepared the project.
 */
export function openProject(
  engine: Engine,
  { model, run }: ComposeProject,
  members: readonly ComposeMember[],
  { images, place }: PreparedProject,
  signal: AbortSignal,
) {
  const { docker, env } = engine
  const label = [`${PROJECT_LABEL}=${place.project}`, `${OWNER_LABEL}=${place.labels[OWNER_LABEL]}`]
  const list = () => docker.listContainers({ all: true, filters: { label } })
  async function ids(): Promise<Map<string, string>> {
    const byService = new Map<string, string>()
    for (const { Id, Labels } of await list()) {
      // A container that Compose did not create may have the label of the project, but no service.
      const service = Labels[SERVICE_LABEL]
      if (service !== undefined) byService.set(service, Id)
    }
    return byService
  }

  /** Rethrows a failure of `compose up` with a better fix, and with the output of the container that failed. */
  async function explain(error: unknown): Promise<never> {
    if (!(error instanceof LocalError)) throw error
    if (/overlaps|subnet .* already used/.test(error.message)) {
      const message = `another network has the fixed addresses of the project (${fixedSubnets(model).join(', ')})`
      throw new LocalError('no-network', message, 'end the other run, or your own copy with `docker compose down`')
    }
    const failed = (await list()).find(
      ({ Names, Labels }) =>
        error.message.includes(required(Names[0], 'the name of a container').slice(1)) ||
        error.message.includes(`"${Labels[SERVICE_LABEL]}"`),
    )
    const printed = failed ? await lastPrintedLines(engine, failed.Id, SHOWN_LINES) : []
    throw new LocalError('node-failed', error.message, `${error.fix}; ${OUTSIDE_ADVICE}`, printed)
  }

  /** Runs `compose up`, and returns the ids of all containers by the keys of their members. @throws LocalError */
  async function up(derived: ComposeModel, args: readonly string[]): Promise<Map<string, string>> {
    await run(['up', ...args], { derived, env, signal }).catch(explain)
    return await ids()
  }
  return { plan: planWith(model, members, images), up, ids }
}

/**
 * Starts a private copy of a project without node supervisors, and lets the engine agent track all containers except
 * the setup services.
 * @throws LocalError
 */
export async function tryProject(files: ComposeFiles, terms: StartTerms & { readonly env?: NodeJS.ProcessEnv }) {
  const { env = process.env, progress } = terms
  const project = await readComposeProject(files, env)
  refuseProject(isolationProblems(project.model, composeMachine(env)))
  const members = composeMembers(project.model)
  const engine = await connectEngine(env)
  const owner = randomBytes(6).toString('hex')
  const testnet = project.model.name
  const agent = await EngineAgent.start(engine, { owner, testnet, progress, onLost: progress })
  try {
    const prepared = await prepareProject(engine, project, members, {
      ...terms,
      labels: ownedLabels(owner, testnet),
      connectOutside: files.connectOutside,
    })
    const { plan, up } = openProject(engine, project, members, prepared, terms.signal)
    const ids = await up(deriveProject(project.model, plan, prepared.place), ['--detach'])
    const containers = members
      .filter(({ isSetup }) => !isSetup)
      .map(({ name, service, key, image, namespace, written: { ports = [] } }) => ({
        name,
        service,
        image,
        id: required(ids.get(key), 'the container of', key),
        hasOwnNetwork: namespace === key,
        ports: ports.map(({ target }) => target),
      }))
    await Promise.all(containers.map(({ name, id }) => agent.track(name, id)))
    return {
      engine,
      agent,
      containers,
      model: project.model,
      labels: prepared.place.labels,
      close: () => agent.close(),
    }
  } catch (error) {
    await agent.close()
    // The error may quote a build or a container.
    const redactor = new Redactor(secretsOfProject(project.model, env, () => false))
    return engineFailure(`start ${testnet}`)(redactError(error, text => redactor.text(text)))
  }
}
