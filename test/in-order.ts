import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** A sequencer that starts the files whose paths end like these in this order, and then all others. */
export const inOrder = (files: readonly string[]) =>
  class extends BaseSequencer {
    override async sort(found: TestSpecification[]): Promise<TestSpecification[]> {
      const place = ({ moduleId }: TestSpecification): number => {
        const index = files.findIndex(file => moduleId.endsWith(file))
        return index < 0 ? files.length : index
      }
      return (await super.sort(found)).toSorted((a, b) => place(a) - place(b))
    }
  }
