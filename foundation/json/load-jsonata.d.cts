import type jsonata from 'jsonata'

export function loadJsonata(): typeof jsonata
