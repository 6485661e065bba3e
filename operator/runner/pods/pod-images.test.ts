import { expect, test } from 'vitest'
import { imageLines } from '../../../chaos/report/image-lines.ts'
import type { Pod } from '../../runtime/resource.ts'
import { PodImages } from './pod-images.ts'

const running = (image: string, imageID: string) => ({ status: { containerStatuses: [{ image, imageID }] } }) as Pod

test('keeps each image that a pod has run, and reports a name with two builds', () => {
  const images = new PodImages()
  images.note('a-0', running('r.io/c:dev', 'r.io/c@sha256:01'))
  images.note('a-0', running('r.io/c:next', ''))
  images.note('a-0', running('r.io/c:next', 'docker-pullable://r.io/c@sha256:02'))
  images.note('a-1', running('r.io/c:dev', 'r.io/c@sha256:01'))
  images.note('a-2', running('r.io/c:dev', 'sha256:03'))
  expect(imageLines({ images: images.all })).toEqual([
    'Image r.io/c:dev@sha256:01 ran in a-0, a-1; 2 different builds ran under this name',
    'Image r.io/c:next@sha256:02 ran in a-0',
    'Image r.io/c:dev@sha256:03 ran in a-2; 2 different builds ran under this name',
  ])
})
