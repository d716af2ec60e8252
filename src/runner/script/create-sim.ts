// The object that a script receives. Its members need no `this`, so a script can destructure it.
import type { ExecResult } from "../../sim/process/exec.ts";
import { formatDuration } from "../../text/units.ts";
import { requireOptions, toMicros, toTargets } from "./arguments.ts";
import { Requests } from "./requests.ts";
import { CallSite, ScriptError } from "./script-error.ts";
import type { OpenFault } from "./script-writer.ts";
import type { Call, SimParts } from "./sim-parts.ts";
import type { FaultHandle, Sim } from "./sim.ts";
import { describeCondition, waitForCondition } from "./until.ts";
import { waitForNormal } from "./wait-for-normal.ts";
import { waitForLine, waitForMessage, waitForReady } from "./wait-for.ts";
import { workMeter } from "../../service/units/work-meter.ts";
import { outageMeter } from "../../service/outages/meter.ts";
import type { Measurement } from "../../results/metrics.ts";

/** Members of `Sim`, each of which takes its call before its arguments. */
type Members<Keys extends keyof Sim> = {
  [Key in Keys]: Sim[Key] extends (...args: infer Args) => infer Result ? (call: Call, ...args: Args) => Result : never;
};

export function createSim(parts: SimParts): Sim {
  const { world, scenario, seed, turns, states, output, messages } = parts;
  /** Reads of what changes without any state: the time, lines and messages. */
  let clockReads = 0;
  const reads: Members<"leader" | "state" | "states" | "output" | "messages"> = {
    leader: (_, cluster) => states.leader(cluster),
    state: ({ findSite }, node, key) => states.state(node, key, findSite),
    states: (_, node) => states.states(node),
    output({ name }, node) {
      states.requireNode(name, node);
      clockReads++;
      return output.list(node).map(({ text }) => text);
    },
    messages({ name }, pattern) {
      const { arrivals } = messages;
      clockReads++;
      return (pattern === undefined ? arrivals : arrivals.filter(messages.createMatcher(name, pattern))).map(
        ({ shown }) => shown,
      );
    },
  };
  const members = {
    ...bind({ ...reads, ...createFaults(parts), ...createGrouping(parts) }, ({ name }, work) => {
      turns.requireTurn(name);
      return work();
    }),
    ...bind(
      createSteps(parts, () => clockReads),
      ({ name, findSite }, work) => turns.step(name, findSite(), work as () => Promise<unknown>),
    ),
  };
  return {
    ...(members as unknown as Sim),
    seed,
    nodes: Object.freeze([...scenario.nodeList.memberIds]),
    get now() {
      turns.requireTurn("sim.now");
      clockReads++;
      return world.kernel.now / 1_000;
    },
  };
}

/** Passes each call through `around`, and makes the error of a wrong call begin at the script's line, which test runners show. */
function bind(
  members: Readonly<Record<string, (call: Call, ...args: never[]) => unknown>>,
  around: (call: Call, work: () => unknown) => unknown,
): Record<string, unknown> {
  const entries = Object.entries(members).map(([key, member]) => {
    const bound = (...args: never[]): unknown => {
      let site: CallSite | undefined;
      const call = { name: `sim.${key}()`, findSite: () => (site ??= new CallSite(bound)) };
      try {
        return around(call, () => member(call, ...args));
      } catch (error) {
        throw error instanceof ScriptError ? call.findSite().blame(error) : error;
      }
    };
    return [key, bound] as const;
  });
  return Object.fromEntries(entries);
}

function createGrouping({ namedSteps }: SimParts): Members<"step"> {
  return {
    step({ name, findSite }, title, body) {
      if (typeof (title as unknown) !== "string" || title.trim() === "" || typeof (body as unknown) !== "function") {
        const message = `${name} needs a name and a function, as in sim.step("fail over", async () => { … }).`;
        throw new ScriptError("SCRIPT_ARGUMENT", message);
      }
      return namedSteps.run(title, findSite(), body);
    },
  };
}

type StepMember =
  | "ready"
  | "sleep"
  | "until"
  | "waitForLine"
  | "waitForMessage"
  | "waitForNormal"
  | "metrics"
  | "fetch"
  | "exec";

function createSteps(parts: SimParts, countClockReads: () => number): Members<StepMember> {
  const { world, turns, writer, states } = parts;
  const requests = new Requests(parts);
  const onExecEnd = new Map<string, (result: ExecResult) => void>();
  world.onExecEnd = (fault, result) => onExecEnd.get(fault)?.(result);
  return {
    ready: (call, options = {}) => waitForReady(parts, call, options),
    sleep({ name }, time) {
      const length = toMicros(name, time);
      writer.addStep({ text: `The script sleeps for ${length === 0 ? "0s" : formatDuration(length)}.` });
      return turns.waitUntil(Math.max(writer.actedAt, world.kernel.now + length));
    },
    until({ name, findSite }, condition, options = {}) {
      if (typeof (condition as unknown) !== "function")
        throw new ScriptError("SCRIPT_ARGUMENT", `${name} needs a function, as in sim.until(() => sim.leader()).`);
      requireOptions(name, options, ["within"]);
      const within = toMicros(name, options.within ?? "10s");
      writer.addStep({ text: `The script waits until ${describeCondition(condition)}` });
      const waiting = { world, turns, states, countClockReads, site: findSite(), from: writer.actedAt, within };
      return waitForCondition(condition, waiting);
    },
    waitForLine: (call, node, pattern, options = {}) => waitForLine(parts, call, { node, pattern, options }),
    waitForMessage: (call, pattern, options = {}) => waitForMessage(parts, call, { pattern, options }),
    waitForNormal: (call, options = {}) => waitForNormal(parts, call, options),
    async metrics() {
      await turns.waitUntil(Math.max(writer.actedAt, world.kernel.now));
      await turns.holdTime(async () => {
        await parts.readView(outageMeter).consult(parts.createOtherRuns());
        await parts.readView(workMeter).learn(parts.createOtherRuns());
      });
      const { now } = world.kernel;
      const metrics = { ...parts.readView(outageMeter).read(now)(), ...parts.readView(workMeter).read(now)().metrics };
      const measured = Object.entries(metrics) as [string, Measurement][];
      return Object.fromEntries(
        measured.map(([name, { value, unit }]) => [name, unit === "us" ? value / 1_000 : value]),
      );
    },
    fetch: ({ findSite }, url, init = {}) => requests.fetch(url, init, findSite()),
    exec({ name, findSite }, node, words, options = {}) {
      states.requireNode(name, node);
      requireOptions(name, options, ["timeout", "env"]);
      const command = typeof words === "string" ? ["sh", "-c", words] : words;
      const { id } = writer.addFault(name, { kind: "exec", node, command, ...options }).written;
      return turns
        .wait<ExecResult>((done) => onExecEnd.set(id, done))
        .then(({ outcome, code, stdout, stderr, description }) => {
          onExecEnd.delete(id);
          if (outcome === "exited") return { code, stdout: stdout.join("\n"), stderr: stderr.join("\n") };
          throw findSite().blame(new ScriptError("SCRIPT_EXEC", `${name}: the command on ${node} ${description}`));
        });
    },
  };
}

type FaultMember = "isolate" | "partition" | "flap" | "crash" | "pause" | "skew" | "restart" | "fault" | "heal";

function createFaults({ turns, writer }: SimParts): Members<FaultMember> {
  const start = (name: string, fields: object): FaultHandle => {
    const fault = writer.addFault(name, { ...fields });
    return {
      heal() {
        turns.requireTurn("heal()");
        writer.heal(fault);
      },
      get hasStarted() {
        return fault.hasStarted;
      },
    };
  };
  const on = (name: string, targets: unknown): object => {
    const nodes = toTargets(name, targets);
    return nodes.length === 1 ? { node: nodes[0] } : { nodes };
  };
  return {
    isolate: ({ name }, nodes) => start(name, { kind: "partition", shape: "isolate", ...on(name, nodes) }),
    partition({ name }, ...sides) {
      const groups = sides.map((side) => toTargets(name, side));
      return start(name, {
        kind: "partition",
        shape: "split",
        groups: groups.length === 1 ? [...groups, ["rest"]] : groups,
      });
    },
    flap({ name }, nodes, options = {}) {
      requireOptions(name, options, ["down", "up"]);
      const { down = "500ms", up = "500ms" } = options;
      return start(name, { kind: "flap", shape: { shape: "isolate", ...on(name, nodes) }, down, up });
    },
    crash: ({ name }, nodes) => start(name, { kind: "crash", ...on(name, nodes) }),
    pause: ({ name }, nodes) => start(name, { kind: "pause", ...on(name, nodes) }),
    skew: ({ name }, nodes, offset) => start(name, { kind: "skew", ...on(name, nodes), offset }),
    restart({ name }, node, options = {}) {
      requireOptions(name, options, ["down", "how"]);
      const { how = "crash", down = "100ms" } = options;
      const outage = writer.openFaults.find((fault) => isOutageOf(node, fault));
      if (outage === undefined) start(name, { kind: "restart", ...on(name, node), how, down });
      else writer.heal(outage);
    },
    fault: ({ name }, fault) => start(name, fault),
    heal() {
      for (const fault of writer.openFaults) writer.heal(fault);
    },
  };
}

function isOutageOf(node: string, { written, until }: OpenFault): boolean {
  const isOutage = written.kind === "crash" || written.kind === "kill" || written.kind === "stop";
  return isOutage && written.node === node && until === undefined;
}
