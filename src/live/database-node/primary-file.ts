import { renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { MarkerSemantics } from "../../components/settings/primary-marker.ts";
import type { Log } from "../../ports/log.ts";
import type { Timers } from "../../ports/timers.ts";

export interface PrimaryFileOptions {
  readonly mountPath: string;
  readonly semantics: MarkerSemantics;
  readonly timers: Timers;
  readonly log: Log;
  readonly node: {
    readonly id: string;
    readonly isPrimary: boolean;
    readonly epoch: number;
    readonly lagMs: number;
    primary(): string | undefined;
  };
}

/**
 * Keeps `.primary` beside the database for other programs on the machine, such as backup scripts or a second process
 * of the application.
 *
 * With `seed`, the node that may write has it. With `litefs`, it works as in LiteFS's mount: replicas have it, with
 * the name of their primary, and `.lag` distinguishes a primary from an isolated node. `PrimaryMarker` reads both.
 *
 * @remarks It is up to a tenth of a second late, and survives a killed process. It permits no writes.
 */
export class PrimaryFile {
  readonly #mountPath: string;
  readonly #log: Log;

  constructor({ mountPath, semantics, timers, log, node }: PrimaryFileOptions) {
    this.#mountPath = mountPath;
    this.#log = log;
    const keep = (name: string, look: () => string): void => {
      onChange({ timers, name, periodMs: 100, look, told: (text) => this.#write(name, text) });
    };
    keep(".primary", () => (semantics === "seed" ? ownText(node) : primaryText(node)));
    keep(".lag", () => (semantics === "seed" ? "" : lagText(node)));
  }

  /** A node that has ended is not the primary and has none. */
  remove(): void {
    for (const name of [".primary", ".lag"]) this.#write(name, "");
  }

  #write(name: string, text: string): void {
    const path = join(this.#mountPath, name);
    try {
      if (text === "") rmSync(path, { force: true });
      else {
        // The rename makes the new content visible as a whole.
        writeFileSync(`${path}.next`, text);
        renameSync(`${path}.next`, path);
      }
    } catch (error) {
      // Others are misinformed then, and no write of this node rests on it.
      this.#log("warning", `"${path}" cannot be kept.`, { error });
    }
  }
}

type Node = PrimaryFileOptions["node"];

function ownText({ id: node, isPrimary, epoch }: Node): string {
  return isPrimary ? JSON.stringify({ node, epoch }) : "";
}

function primaryText(node: Node): string {
  const primary = node.primary() ?? node.id;
  return node.isPrimary || primary === node.id ? "" : `${primary}\n`;
}

/** A sign and nine digits, as LiteFS writes it. Only a primary lags by nothing, unless `.primary` names another. */
function lagText(node: Node): string {
  const lagMs = node.isPrimary ? 0 : Math.max(1, Math.min(node.lagMs, 2_147_483_647));
  return `+${String(Math.round(lagMs)).padStart(9, "0")}\n`;
}

/**
 * Looks at something every so often, and calls `told` with what is new, from the first look on. `told` must not throw.
 *
 * @returns a function that looks at once.
 */
export function onChange<Value>(options: {
  readonly timers: Timers;
  readonly name: string;
  readonly periodMs: number;
  look(): Value;
  told(value: Value): void;
}): () => void {
  const { timers, name, periodMs } = options;
  let known: { readonly value: Value } | undefined;
  const lookNow = (): void => {
    const value = options.look();
    if (known !== undefined && known.value === value) return;
    known = { value };
    options.told(value);
  };
  const timer = timers.create(name, () => {
    timer.arm(periodMs);
    lookNow();
  });
  timer.arm(0);
  return lookNow;
}
