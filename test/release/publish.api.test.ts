// Runs the steps of the release workflow against real registries, and installs the package and the charts from there. It cannot
// run the signing of the provenance, or `gh release create`.
// @module-tag full
// @module-tag emulated
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { architecture } from '../../tools/images/image-archive.ts'
import { releasedImages } from '../../tools/images.ts'
import { releaseFiles, writeRelease } from '../../tools/release.ts'
import { apiTier, freePorts } from '../cluster/api-tier.ts'
import { repository } from '../readme-commands.ts'
import { buildForeignImages, otherArchitecture } from '../support/foreign-images.ts'
import {
  type RegistryPrograms,
  type RunningRegistry,
  registryAccount,
  registryPrograms,
  startNpmRegistry,
  startOciRegistry,
} from '../support/registries.ts'
import { testTool } from '../support/test-tools.ts'
import { readWorkflowSteps, runWorkflowStep } from '../support/workflow-steps.ts'

const { version } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8')) as { version: string }
const PACKAGE = '@example-owner/trellis'
const SCRIPT = 'node tools/publish/main.ts '
const steps = readWorkflowSteps('.github/workflows/release.yaml').filter(({ run }) => run?.startsWith(SCRIPT))
const stepNames = steps.map(({ run }) => run!.slice(SCRIPT.length))

const programs = await registryPrograms(console.error)
const helm = await testTool('Helm 4')
const missing = [programs, helm, inject('apiTier')].find(found => 'missing' in found && found.missing)
if (missing) console.error(`the test of publishing is skipped: ${JSON.stringify(missing)}`)

describe.skipIf(missing)('a release', () => {
  const servers: RunningRegistry[] = []
  let folder: string
  let release: string
  let registry: string
  let env: NodeJS.ProcessEnv
  let values: Record<string, string>
  let notes: string

  const run = (more: NodeJS.ProcessEnv = {}, cwd = folder) =>
    $({ cwd, quiet: true, env: { ...process.env, ...env, ...more } })
  const runStep = (name: string, more: NodeJS.ProcessEnv = {}) =>
    runWorkflowStep(steps[stepNames.indexOf(name)]!, { cwd: folder, env: { ...env, ...more }, values })
  const withoutProvenance = { NPM_CONFIG_PROVENANCE: 'false' }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'trellis-publish-'))
    release = join(folder, 'release')
    symlinkSync(join(repository, 'tools'), join(folder, 'tools'))
    const tls = { certificate: join(folder, 'tls.crt'), key: join(folder, 'tls.key') }
    const subject = ['-subj', '/CN=registry', '-addext', 'subjectAltName=IP:127.0.0.1']
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', tls.key]
    await $({ quiet: true })`openssl req -x509 ${key} ${subject} -out ${tls.certificate}`
    const oci = await startOciRegistry(programs as RegistryPrograms, folder, { tls })
    const npm = await startNpmRegistry(programs as RegistryPrograms, folder, (await freePorts(1))[0]!)
    servers.push(oci, npm)
    registry = `${oci.address}/example`
    // This registry has no trusted publishers, so npm gets a token. npm-login.test.ts has the login of the workflow.
    const npmrc = `@example-owner:registry=http://${npm.address}/\n//${npm.address}/:_authToken=${npm.token}\n`
    writeFileSync(join(folder, 'package.json'), '{ "private": true }')
    writeFileSync(join(folder, '.npmrc'), npmrc)
    env = {
      PATH: [dirname(process.execPath), dirname((helm as { program: string }).program), process.env.PATH].join(
        delimiter,
      ),
      GITHUB_REPOSITORY: 'Example-Owner/trellis',
      GITHUB_SERVER_URL: 'https://git.example.com',
      GITHUB_REF_NAME: `v${version}`,
      OCI_REGISTRY: registry,
      // Programs in Go trust this certificate, and keep their logins in the test's folder.
      SSL_CERT_FILE: tls.certificate,
      REGISTRY_AUTH_FILE: join(folder, 'skopeo.json'),
      HELM_REGISTRY_CONFIG: join(folder, 'helm.json'),
      HELM_CACHE_HOME: join(folder, 'helm-cache'),
      // Nothing may be signed, also when this test runs on GitHub.
      ACTIONS_ID_TOKEN_REQUEST_URL: '',
    }
    values = {
      'github.actor': registryAccount.username,
      'github.token': registryAccount.password,
    }
    await writeRelease(release, { images: true })
  })
  afterAll(async () => {
    await Promise.all(servers.map(server => server.kill()))
    rmSync(folder, { recursive: true, force: true })
  })

  test('is refused if its tag is not the version, or if an architecture is missing', async () => {
    expect(await runStep('check', { GITHUB_REF_NAME: 'v99.0.0' })).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(/v99.0.0, but version of package.json is .*appVersion of charts.*CHANGELOG.md/),
    })
    expect(await runStep('prepare')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining(`lacks ${releaseFiles.image('node', otherArchitecture)}`),
    })
  })

  test('is published by the steps of the workflow', async () => {
    for (const [name, { archive }] of Object.entries({
      ...(await buildForeignImages()),
      ...(await buildForeignImages('--cli')),
    }))
      copyFileSync(archive, join(release, releaseFiles.image(name, otherArchitecture)))
    expect(stepNames.slice(-2)).toEqual(['package', 'announce'])
    for (const name of stepNames.slice(0, -2)) {
      const { exitCode, stdout, stderr } = await runStep(name)
      expect(exitCode, `${name}: ${stdout}${stderr}`).toBe(0)
      if (name === 'check') notes = stdout
    }
    // npm publishes nothing if it cannot sign the provenance that the workflow asks for.
    expect(await runStep('package')).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(/error.*provenance/i) })
    const { exitCode, stderr } = await runStep('package', withoutProvenance)
    expect(exitCode, stderr).toBe(0)
    expect(await runStep('package', withoutProvenance)).toMatchObject({
      exitCode: 0,
      stdout: `${PACKAGE}@${version} is already published\n`,
    })
    // Another package of the same version must not get as far as the images.
    expect(await runStep('prepare', { GITHUB_SERVER_URL: 'https://moved.example.com' })).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('is already published with other contents'),
    })
    expect(await runStep('prepare')).toMatchObject({ exitCode: 0 })
  })

  test('has a checksum for every file', async () => {
    const checked = await run({}, release)`sha256sum --check --strict SHA256SUMS`
    expect(checked.lines()).toHaveLength(readdirSync(release).length - 1)
  })

  test.each([
    [releaseFiles.package, ['npm/commander', 'npm/%40libp2p/webrtc', 'cargo/ed25519-zebra', 'generic/musl']],
    [releaseFiles.image('node', architecture), ['generic/node', 'npm/classic-level', 'deb/debian/libc6']],
    [releaseFiles.image('operator', architecture), ['npm/%40kubernetes/client-node']],
    [releaseFiles.image('agent', architecture), ['deb/debian/nftables']],
    [releaseFiles.image('cli', architecture), ['npm/commander', 'generic/node', 'generic/musl', 'deb/debian/libc6']],
  ])('has a valid bill of materials for %s', async (file, packages) => {
    const load = createRequire(join((programs as RegistryPrograms).npmProject, 'package.json'))
    const validator = new (load('@cyclonedx/cyclonedx-library').Validation.JsonStrictValidator)('1.6')
    const text = readFileSync(join(release, releaseFiles.bomOf(file)), 'utf8')
    expect(await validator.validate(text)).toBeNull()
    expect(await validator.validate(text.replace('"library"', '"book"'))).not.toBeNull()
    expect(JSON.parse(text).metadata.component.version).toBe(version)
    for (const name of packages) expect(text).toContain(`"pkg:${name}@`)
  })

  test.each(releasedImages)('has the image of the %s for both architectures under one name', async name => {
    const image = `docker://${registry}/trellis-${name}:${version}`
    const inspect = async (wanted: string) => (await run()`skopeo --override-arch ${wanted} inspect ${image}`).json()
    for (const Architecture of [architecture, otherArchitecture])
      expect(await inspect(Architecture)).toMatchObject({
        Architecture,
        Labels: { 'org.opencontainers.image.title': `trellis-${name}` },
      })
  })

  test('is installed by the commands in its notes, and then names the published images', async () => {
    const tier = await apiTier.up()
    onTestFinished(() => tier.down())
    const prefix = join(folder, 'global')
    mkdirSync(prefix)
    const shell = run({
      KUBECONFIG: tier.kubeconfig,
      TRELLIS_HOME: join(folder, 'state'),
      npm_config_prefix: prefix,
      npm_config_prefer_offline: 'true',
      npm_config_audit: 'false',
      npm_config_ignore_scripts: 'true',
      'npm_config_@example-owner:registry': `http://${servers[1]!.address}/`,
    })
    const commands = /^```sh\n(.*?)\n```/s.exec(notes)![1]!.split('\n')
    expect(commands).toHaveLength(4)
    for (const command of commands) await shell`bash -c ${command}`

    const trellis = join(prefix, 'bin/trellis')
    const installed = join(prefix, 'lib/node_modules', PACKAGE)
    expect(JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8')).repository.url).toBe(
      'git+https://git.example.com/Example-Owner/trellis.git',
    )
    expect((await shell`${trellis} check`.nothrow()).stdout).toMatch(/powerLoss +\S ok/)
    const [experiment, testnet] = ['partition-halves', 'explore'].map(name => `${installed}/examples/${name}.yaml`)
    const verdict = await shell`${trellis} chaos run ${experiment} --on ${testnet} --simulated`.nothrow()
    expect(verdict.stdout, verdict.stderr).toContain('✔ Passed')
    const script = `console.log(typeof (await import('trellis')).start)`
    expect((await shell`node --input-type=module -e ${script}`).stdout).toBe('function\n')

    const kubectl = [join(tier.binaries, 'kubectl'), 'get', '--all-namespaces', '-o']
    expect((await shell`${kubectl} name testnets`).lines()).toEqual(['testnet.trellis.dev/demo'])
    const texts = [
      await shell`${kubectl} json deployments,configmaps`,
      await shell`helm get hooks demo`,
      await shell`helm template ${`oci://${registry}/charts/trellis`} --version ${version} --set agent.enabled=true --kube-version 1.34.0`,
    ]
    const images = texts.map(({ stdout }) => new Set(stdout.match(new RegExp(`[\\w.:/]*trellis-\\w+:${version}`, 'g'))))
    const published = (...names: string[]) => new Set(names.map(name => `${registry}/trellis-${name}:${version}`))
    expect(images[0]).toEqual(published('operator', 'node'))
    expect(images[1]).toEqual(published('operator'))
    expect([...images[2]!]).toContain(`${registry}/trellis-agent:${version}`)
    expect((await shell`${trellis} install --dry-run`).lines()).toEqual([
      expect.stringMatching(`^helm upgrade .*image.repository=${registry}/trellis-operator,`),
    ])
  })
})
