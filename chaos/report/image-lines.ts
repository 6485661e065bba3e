// The images and programs of a run, as reports name them.
import type { Verdict } from '../../api/results/verdict.ts'

const MAX_NAMED = 6

/**
 * Returns a text for each image, with its digest and where it ran. It says so where one name stood for several builds.
 */
export const imageLines = ({ images = [] }: Pick<Verdict, 'images'>): string[] =>
  images.map(({ image, digest, users }) => {
    const more = users.length > MAX_NAMED ? ` and ${users.length - MAX_NAMED} more` : ''
    const builds = images.filter(other => other.image === image).length
    const warning = builds > 1 ? `; ${builds} different builds ran under this name` : ''
    const what = image.startsWith('/') ? `Program ${image} (${digest})` : `Image ${image}@${digest}`
    return `${what} ran in ${users.slice(0, MAX_NAMED).join(', ')}${more}${warning}`
  })
