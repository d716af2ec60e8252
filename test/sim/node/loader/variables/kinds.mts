// One variable of each kind, and code that no reader may run.
import { bump, createCounter, Machine } from "./parts.mts";

let top = 0;
const plain = { deep: { field: 0 } };
const list: number[] = [];
const members = new Set<string>();
const machine = new Machine();
const count = createCounter();
const partitions = [0, 1, 2, 3, 4].map(createCounter.bind(undefined));

class Orphan {
  #beats = 0;
  start(): void {
    setInterval(() => this.#beats++, 100);
  }
}
new Orphan().start();

async function loop(): Promise<void> {
  let rounds = 0;
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, 100));
    rounds += 1;
    if (rounds < 0) return;
  }
}
void loop();

function trap(what: string): never {
  console.log(`ran ${what}`);
  throw new Error(what);
}
const handler = Object.fromEntries(Object.getOwnPropertyNames(Reflect).map((name) => [name, () => trap(name)]));
class Sly extends Map {
  override get size(): number {
    return trap("size");
  }
  override forEach(): void {
    trap("forEach");
  }
}
const traps = {
  proxy: new Proxy({}, handler),
  heir: Object.create(new Proxy({}, handler)) as object,
  get getter(): never {
    return trap("getter");
  },
  text: { toString: () => trap("toString"), toJSON: () => trap("toJSON") },
  sly: new Sly(),
  ring: [] as unknown[],
};
traps.ring.push(traps);

setInterval(() => {
  top++;
  plain.deep.field++;
  list.push(top);
  members.add("n1");
  machine.step();
  for (const step of [count, bump, ...partitions]) step();
  console.log(new Error("A stack keeps its columns.").stack?.split("\n")[1]);
}, 100);
