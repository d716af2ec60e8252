// Draws small programs, each with one setting that decides how long an outage lasts.
import { join } from "node:path";
import seedrandom from "seedrandom";
import { writeScenario } from "../peers/generate.mjs";

/** `shift` makes a harmless change, and `factor` multiplies the setting. */
export interface Variant {
  readonly shift: number;
  readonly factor: number;
}

/** For each family: the rows in which its setting matters. */
export const FAMILIES = {
  "regular-job": ["store is down", "store restarts"],
  "random-job": ["store is down", "store restarts"],
  api: ["store is down", "store restarts"],
  timeout: ["store never answers some calls", "connections to store go silent"],
  lease: ["worker is killed", "worker is paused"],
  components: ["worker is killed", "store restarts"],
  cluster: ["the leader of n is killed", "the leader of n is isolated"],
};

const findProgram = (name: string) => join(import.meta.dirname, "../programs", `${name}.mjs`);

/** Any text names a set of programs, and `index` one of them. */
export function draw(set: string, index: number) {
  const random = seedrandom(`${set}/${index}`);
  const pick = <Item>(list: Item[]) => list[Math.floor(random() * list.length)] as Item;
  const family = Object.keys(FAMILIES)[index % Object.keys(FAMILIES).length] as keyof typeof FAMILIES;
  const value = Math.round(4_000 * 4 ** random());
  const gap = pick([1_000, 2_000]);
  const keepAlive = random() < 0.6;
  const form = { ELECTION: pick(["votes", "lease", "bully"]), STANDBY: pick(["refuse", "forward"]), TELL: "role" };

  function write({ shift, factor }: Variant): object {
    if (family === "cluster") {
      const cluster = writeScenario({ ...form, SCALE: String(3 * factor), SHIFT: String(shift) });
      return { ...cluster, duration: "30s", incidents: { skip: ["storms"] } };
    }
    const setting = { timeout: "timeout", lease: "ttl", components: "ttl" }[family as string] ?? "rest";
    const arrival = family === "random-job" ? "random" : "regular";
    const usual = { hosts: ["store"], gap, arrival, isSerial: true, keepAlive, timeout: 2_000, rest: 0 };
    const env = { CONFIG: JSON.stringify({ ...usual, [setting]: value * factor }), SHIFT: String(shift) };
    const hasLock = setting === "ttl";
    const name = family === "api" ? "api" : "worker";
    const main = { name, run: findProgram(hasLock ? family : name), env, after: "store", count: hasLock ? 2 : 1 };
    const steps = [{ request: "POST /orders" }];
    return {
      name: family,
      nodes: [
        { name: "store", run: findProgram("store"), env: { TELLS_WRITES: "1" } },
        ...(hasLock ? [{ name: "redis", program: "redis" }] : []),
        main,
      ],
      ...(family === "api" && { workload: [{ kind: "http", target: "http://api", clients: 1, rate: "1/s", steps }] }),
      duration: "30s",
      incidents: { skip: ["storms"] },
    };
  }
  return { family, write, rows: FAMILIES[family] };
}
