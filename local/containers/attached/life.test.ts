import { expect, test } from 'vitest'
import { afterEngineEvent, type ContainerLife } from './life.ts'

// Docker 20.10 and Podman 4.3 report the events in these orders.
test.each<[ContainerLife['engine'], string, ContainerLife['endedBy'], string, ContainerLife['expects']?]>([
  ['Docker', 'die:3 start', undefined, ''],
  ['Docker', 'die:0', undefined, ''],
  ['Docker', 'kill:1 die:2', undefined, ''],
  ['Docker', 'die:2 destroy', undefined, 'removed 2-null'],
  ['Docker', 'kill:15 kill:9 die:137 stop', 'user', 'stopped 0-null'],
  ['Docker', 'kill:15 die:0 stop start restart die:2', undefined, 'stopped 0-3'],
  ['Docker', 'oom die:137 start', 'user', 'Docker 0-2'],
  ['Docker', 'pause unpause', undefined, 'paused 0-1'],
  ['Docker', 'pause unpause pause', undefined, 'paused 2-null', 'pause'],
  ['Docker', 'kill:9 die:137 start', 'experiment', '', 'die'],
  ['Docker', 'kill:9 die:137 start die:1', undefined, '', 'die'],
  ['Podman', 'die:3 restart init start', undefined, ''],
  ['Podman', 'restart die:1 init start', 'user', 'stopped 0-3'],
  ['Podman', 'die:137 cleanup', 'user', 'Podman 0-null'],
])('in %s, "%s" is an end by %s with the interruptions "%s"', (engine, events, endedBy, interruptions, expects) => {
  let life: ContainerLife = { node: 'a', engine, phase: 'running', expects, interruptions: [] }
  for (const [at, event] of events.split(' ').entries()) {
    const [action, number] = event.split(':')
    life = afterEngineEvent(life, action!, { signal: number, exitCode: number }, at)
  }
  expect(life.endedBy).toBe(endedBy)
  expect(life.interruptions.map(it => `${it.change ?? it.by} ${it.from}-${it.to}`).join()).toBe(interruptions)
})

test('a kill under the limit of the container is one crash, and no interruption', () => {
  const running: ContainerLife = {
    node: 'a',
    engine: 'Docker',
    phase: 'running',
    memoryLimit: '1Gi',
    interruptions: [],
  }
  const life = ['oom', 'oom', 'die'].reduce(
    (before, action, at) => afterEngineEvent(before, action, { exitCode: '137' }, at),
    running,
  )
  expect(life).toMatchObject({
    endedBy: undefined,
    interruptions: [],
    memoryCrash: { at: 0, reason: 'ran out of memory under its limit of 1Gi' },
  })
})
