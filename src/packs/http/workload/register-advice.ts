// Steps without `as` check no data. If they look like a write and a read of one key, this file finds the `as` that would mark them.
import type { Plain } from "../../../data/plain.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import { listPlaceholders, toText } from "../values.ts";
import { isReadStep } from "./operations.ts";
import type { KeptNames } from "./session.ts";
import type { StepEnd } from "./step-runner.ts";
import type { Step } from "./steps.ts";

const UNIQUE_NAME = "n";
const DEPTH_MAX = 4;

/** Watches the rounds of one client, until a read has returned the value that its round has written. */
export class RegisterAdvice {
  readonly #env: NodeEnv;
  readonly #write: Step | undefined;
  #read: Step | undefined;

  constructor(env: NodeEnv, steps: readonly Step[]) {
    const uses = (step: Step, name: string): boolean => listPlaceholders(step as Plain).includes(name);
    const ofKeys = steps.some(({ as }) => as !== undefined) ? [] : steps.filter((step) => uses(step, "key"));
    const [write, ...otherWrites] = ofKeys.filter((step) => !isReadStep(step));
    this.#env = env;
    this.#write = write !== undefined && otherWrites.length === 0 && sendsBareNumber(write) ? write : undefined;
    this.#read = this.#write && ofKeys.find(isReadStep);
  }

  onEnd(step: Step, end: StepEnd, names: KeptNames): void {
    const { answer, node } = end.exchange?.result ?? {};
    // Only a host with several nodes can lose an acknowledged write to a partition.
    if (step !== this.#read || end.type !== "succeeded" || answer === undefined || node === undefined) return;
    const value = toText(names.get(UNIQUE_NAME) ?? null);
    const path = answer.text.trim() === value ? "body" : findPath(answer.json, value, "json");
    if (path === undefined) return;
    this.#read = undefined;
    const text = `the steps look like a write and a read of a key. These lines let the rules find lost writes and stale reads:
  to ${this.#write?.request ?? ""}  as: { write: "{key}", value: "{${UNIQUE_NAME}}" }
  to ${step.request}  as: { read: "{key}", value: ${path} }`;
    this.#env.machine?.noteAside?.({ type: "advice", text });
  }
}

/** A value such as `v{n}` never comes back as the number, so a field that equals the number would be another one. */
function sendsBareNumber({ json, body, form }: Step): boolean {
  return JSON.stringify([json, body, form]).includes(`"{${UNIQUE_NAME}}"`);
}

function findPath(json: Plain | undefined, value: string, path: string): string | undefined {
  if (typeof json !== "object" || json === null) return String(json) === value ? path : undefined;
  if (path.split(".").length > DEPTH_MAX) return undefined;
  const fields = Object.entries(json as Readonly<Record<string, Plain>>).filter(([name]) => /^[a-z_]\w*$/i.test(name));
  const paths = fields.flatMap(([name, part]) => findPath(part, value, `${path}.${name}`) ?? []);
  // A version or a counter may happen to equal the value.
  return paths.length === 1 ? paths[0] : undefined;
}
