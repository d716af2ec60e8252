export class Machine {
  static total = 0;
  phase = "idle";
  readonly #peers = new Map<string, number>();

  step(): void {
    this.phase = this.phase === "idle" ? "busy" : "idle";
    this.#peers.set("n1", ++Machine.total);
  }
}

export function createCounter(): () => number {
  let calls = 0;
  return () => calls++;
}

export let exported = 0;
export function bump(): void {
  exported++;
}
