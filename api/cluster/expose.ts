// `expose`: how the applications of a cluster, and those outside it, reach the endpoints of a group
// (docs/guides/kubernetes/platform.md).
import { z } from 'zod'
import { annotationsSchema, objectName, subdomainName } from '../parsing/metadata.ts'
import { kubernetesObject } from './pod-options.ts'

export const MAX_EXPOSED_HOSTS = 8

const cidr = z
  .string()
  .max(43)
  .regex(/^[0-9a-fA-F.:]+\/\d{1,3}$/, 'expected an address and the length of its prefix')
  .meta({ title: 'a range of addresses', examples: ['10.0.0.0/8'] })

const peer = z.strictObject({
  podSelector: kubernetesObject
    .optional()
    .describe('A label selector of pods, in the namespace of the testnet or in those of `namespaceSelector`.'),
  namespaceSelector: kubernetesObject.optional().describe('A label selector of namespaces; `{}` selects all.'),
  ipBlock: z
    .strictObject({
      cidr: cidr.describe('The addresses that may connect.'),
      except: z.array(cidr).max(16).optional().describe('The addresses in `cidr` that may not connect.'),
    })
    .optional()
    .describe('Callers outside the cluster. Not with the selectors.'),
})

const hosts = z
  .record(z.string().max(15), subdomainName('rpc.example.com'))
  .describe(
    'The host name for each endpoint that is routed, such as `{ rpc: rpc.example.com }`. The chart must allow it in `limits.hosts`.',
  )

const ingress = z.strictObject({
  hosts,
  className: subdomainName('nginx').optional().describe("The IngressClass. Default: the cluster's default class."),
  tlsSecretName: subdomainName('rpc-tls')
    .optional()
    .describe('The Secret with a certificate for the hosts. Default: no TLS.'),
  annotations: annotationsSchema.optional().describe('Annotations of the Ingress.'),
})

const parent = z.strictObject({
  name: subdomainName('public').describe('Name of the Gateway.'),
  namespace: objectName(63, 'gateways').optional().describe('Its namespace. Default: that of the testnet.'),
  sectionName: subdomainName('https').optional().describe('One of its listeners. Default: all.'),
})

const httpRoute = z.strictObject({
  hosts,
  parentRefs: z.array(parent).min(1).max(8).describe('The Gateways that serve the routes.'),
  annotations: annotationsSchema.optional().describe('Annotations of the HTTPRoutes.'),
})

export const exposeSchema = z
  .strictObject({
    type: z
      .enum(['ClusterIP', 'NodePort', 'LoadBalancer'])
      .optional()
      .describe(
        "Type of the Service. `NodePort` and `LoadBalancer` need an `ipBlock` in `from`. The operator's chart must also allow them in `limits.serviceTypes`. Default: `ClusterIP`.",
      ),
    annotations: annotationsSchema.optional().describe('Annotations of the Service.'),
    from: z
      .array(peer)
      .min(1)
      .max(32)
      .optional()
      .describe(
        'Who may connect, as in the rule of a NetworkPolicy. The `ipBlock`s are also the source ranges of a load balancer. Default: all pods of the namespace.',
      ),
    ingress: ingress.optional().describe('An Ingress to the Service. `from` must admit the pods of its controller.'),
    httpRoute: httpRoute
      .optional()
      .describe("An HTTPRoute of the Gateway API for each host. `from` must admit the Gateway's pods."),
  })
  .describe(
    "On Kubernetes: opens the endpoints of the nodes to applications. The group gets a Service `TESTNET-GROUP`, and a Secret `TESTNET-GROUP.env` with its URLs, the chain id and funded keys. `{}` is enough for the testnet's namespace (docs/guides/kubernetes/platform.md). Default: closed.",
  )
export type Expose = z.infer<typeof exposeSchema>
