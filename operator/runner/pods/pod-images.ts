// Collects the images that the containers of pods have run. Pure.
import { mergeRanImages, type RanImage } from '../../../api/results/ran-images.ts'
import type { Pod } from '../../runtime/resource.ts'
import { containersOf } from '../../testnet/observing/pods.ts'

export class PodImages {
  readonly #seen = new Map<string, RanImage>()

  get all(): RanImage[] {
    return mergeRanImages([...this.#seen.values()])
  }

  /** Takes a state of the pod of a node, a service or a command. Its spec may already name the next image, so only the status counts. */
  note(user: string, pod: Pod): void {
    for (const { image, imageID } of containersOf(pod)) {
      // A container that was never created has none.
      if (!imageID) continue
      const digest = imageID.replace(/^.*[@/]/, '')
      this.#seen.set(`${user} ${image} ${digest}`, { image: image.replace(/@.*/, ''), digest, users: [user] })
    }
  }
}
