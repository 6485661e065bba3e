// The real definition of HTTPRoute, from the Go module of the Gateway API.
import { readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parse } from 'yaml'
import { $ } from 'zx'
import { type KubeObject, resource } from '../../operator/runtime/resource.ts'

const MODULE = 'sigs.k8s.io/gateway-api@v1.4.0'

export const definitions = resource(
  'apiextensions.k8s.io/v1',
  'CustomResourceDefinition',
  'customresourcedefinitions',
  {
    namespaced: false,
  },
)

/** @throws ProcessOutput without Go */
export async function httpRouteDefinition(): Promise<Required<KubeObject>> {
  const { Dir } = await $({ cwd: tmpdir(), quiet: true })`go mod download -json ${MODULE}`.json<{ Dir: string }>()
  return parse(await readFile(join(Dir, 'config/crd/standard/gateway.networking.k8s.io_httproutes.yaml'), 'utf8'))
}
