// What a pair builds its scenario from. Each function applies those changes of a combination that only the pair can place.
import { basename, dirname, join } from "node:path";

/** Times before `at(0)`, ms: the start of the nodes, and with an earlier fault also that fault and the recovery from it. */
const START_UP_MS = 1_200;
export const EARLIER_FAULT_AT_MS = 1_200;
/** `no-false-alarm` waits for twelve election timeouts after a fault. */
const RECOVERED_MS = 6_000;
/** The default `date` of a scenario. */
const EPOCH_MS = Date.UTC(2026, 0);

export class Setting {
  /** @type {boolean} */
  isBroken;
  /** The package with the switches of the bugs: `faultline`, its components and its programs. */
  api;
  #changes;

  constructor({ changes, isBroken, api }) {
    this.#changes = changes;
    this.isBroken = isBroken;
    this.api = api;
  }

  /** The name of a node or a group. Its other name also sorts differently. */
  node(name) {
    return this.#changes.nodeNames ? `${mirror(name)}-x` : name;
  }

  /** A program on ports: the name of a built-in one, or a definition. */
  program(program) {
    return this.#changes.programNames ? this.api.renameProgram(program) : program;
  }

  /** The keys of a node that runs this Node.js file, relative to the folder `test`. A command gets `siblings` with it. */
  file(path, env = {}, siblings = []) {
    const file = join(import.meta.dirname, "../..", path);
    const shared = { DELAY_MS: this.#changes.slowServer ? 20 : 0, SCALE: this.scale, STORY_AT: this.wallMs(0) };
    const endsAtMs = this.#changes.sequel?.endsAtMs;
    const keys = { env: { ...shared, ...(endsAtMs !== undefined && { ENDS_AT: EPOCH_MS + endsAtMs }), ...env } };
    if (this.#changes.command) {
      const main = this.#changes.programNames ? `other-${basename(file)}` : basename(file);
      const files = Object.fromEntries(siblings.map((name) => [name, join(dirname(file), name)]));
      return { ...keys, command: [process.execPath, main], files: { ...files, [main]: file } };
    }
    return { ...keys, run: this.#changes.programNames ? this.api.renameFile(file) : file };
  }

  get isCommand() {
    return this.#changes.command === true;
  }

  /** False if the client must lack its optional functions. */
  get hasOptionalFunctions() {
    return !this.#changes.fewerFunctions;
  }

  /** The variables by which a worker changes its loop. */
  get loop() {
    const { pace = 1, extraChecks, pool, secondLock } = this.#changes;
    const flag = (isOn) => (isOn ? "yes" : "");
    return { PACE: pace, EXTRA_CHECKS: flag(extraChecks), POOL: flag(pool), SECOND_LOCK: flag(secondLock) };
  }

  /** The factor of all timeouts, intervals and times. */
  get scale() {
    return this.#changes.timeouts ?? 1;
  }

  /** A timeout or another duration. */
  ms(ms) {
    return `${ms * this.scale}ms`;
  }

  rate(perSecond) {
    return `${Math.ceil(perSecond / this.scale)}/s`;
  }

  /** A time of the pair's own story, which begins when the nodes are up and an earlier fault has healed. */
  at(ms) {
    return `${this.atMs(ms)}ms`;
  }

  /** The same time as a correct wall clock shows it. */
  wallMs(ms) {
    return EPOCH_MS + this.atMs(ms);
  }

  atMs(ms) {
    return ((this.#changes.earlierFault ? RECOVERED_MS : START_UP_MS) + ms) * this.scale;
  }
}

/** Turns a into z, b into y, and so on. */
export function mirror(name) {
  return name.replace(/[a-z]/g, (letter) => String.fromCharCode(219 - letter.charCodeAt(0)));
}
