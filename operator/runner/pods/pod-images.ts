// Collects the images and digests that the containers of pods have run, for the record of a run. Pure.
import { mergeRanImages, type RanImage } from '../../../api/results/ran-images.ts'
import type { Pod } from '../../runtime/resource.ts'
import { containersOf } from '../../testnet/observing/pods.ts'

export class PodImages {
  readonly #seen = new Map<string, RanImage>()

  get all(): RanImage[] {
    return mergeRanImages([...this.#seen.values()])
  }

  /**
   * Records the images in the pod of a node, a service or a command. Only the status counts, because the spec may
   * already name the next image.
   */
  note(user: string, pod: Pod): void {
    for (const { image, imageID } of containersOf(pod)) {
      // A container that was never created has no image id.
      if (!imageID) continue
      const digest = imageID.replace(/^.*[@/]/, '')
      this.#seen.set(`${user} ${image} ${digest}`, { image: image.replace(/@.*/, ''), digest, users: [user] })
    }
  }
}
