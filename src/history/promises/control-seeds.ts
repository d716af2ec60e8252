// The seeds of the control runs that teach a cluster's promises. `run --seed` repeats such a run like a timing of an incident.
const CONTROL_SEED = /^control\.(calm|slow|stalled|restart)$/;

export function nameControlSeed(control: string): string {
  return `control.${control}`;
}

/** @returns the name of the control; `undefined` for any other seed. */
export function parseControlSeed(seed: string): string | undefined {
  return CONTROL_SEED.exec(seed)?.[1];
}
