// Stores a testnet's time jumps in its ConfigMap, from which every new pod gets them (ADR 19). A *jump* moves the
// clocks of all nodes ahead for good. The runner sends a jump only to the pods that exist, so the operator learns of it
// from the statuses of the nodes. Pure.

import { PORTABLE_HOST_FILES } from '../../../api/configs/host-folder.ts'
import { mergeJumps, timeJumpsSchema } from '../../../api/control/time-jumps.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'
import { testnetObject } from '../../build/names.ts'
import type { WantedObject } from '../../build/testnet-objects.ts'
import { type ConfigMap, resources } from '../../runtime/resource.ts'
import type { TestnetWorld } from '../world.ts'

const KEY = PORTABLE_HOST_FILES.timeJumps

/** Returns the testnet's ConfigMap with the jumps that it has or that a node reports, and any other object as it is. */
export function withTimeJumps({ testnet, stored, rounds }: TestnetWorld, wanted: WantedObject): WantedObject {
  const { plural } = resources.configMaps
  const name = testnetObject(testnet.metadata.name)
  if (wanted.resource.plural !== plural || wanted.object.metadata.name !== name) return wanted
  const present = stored.get(`${plural}/${name}`) as ConfigMap | undefined
  const kept = timeJumpsSchema.safeParse(tryParseJson(present?.data?.[KEY])).data
  const jumps = mergeJumps(kept, ...[...rounds.latest.values()].map(({ status }) => status?.timeJumps))
  if (jumps.length === 0) return wanted
  const object: WantedObject['object'] & ConfigMap = wanted.object
  const data = { ...object.data, [KEY]: JSON.stringify(jumps) }
  return { ...wanted, object: { ...object, data } as typeof object }
}
