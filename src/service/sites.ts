// Sites: the places in the code that make calls. A greeting at start-up and a job may both send `POST /mail`, and only their stacks
// tell them apart. One line may send `POST /users/ann/mail` and `POST /users/bob/mail`, and only its stack shows that they are alike.
import type { SourceLine } from "../trace/origins.ts";
import { findGroup, findProgram } from "../lab/checkers/views/calls-view.ts";
import type { RunFacts } from "../lab/checkers/facts.ts";
import type { Sending } from "./work.ts";

/** So many kinds from one stack differ in a value, and not in their purpose. */
const VARIANTS_MIN = 3;
const SEPARATOR = /([/: ])/;

export type Stack = readonly SourceLine[];

export interface SiteCall extends Sending {
  readonly to: string;
  /** Its operation without ids and values: `POST /invoices`. */
  readonly kind: string;
  readonly isWrite: boolean;
}

export interface Site {
  /** The calling group, and its program. */
  readonly from: string;
  readonly code: string;
  readonly to: string;
  /** With `*` for each word that varies. */
  readonly kind: string;
  /** Empty if it is unknown. */
  readonly stack: Stack;
}

export interface GroupOptions<Call> {
  readonly run: RunFacts;
  readonly findStack: (call: Call) => Stack | undefined;
  /** Whether calls of different kinds may share a site. */
  readonly areAlike: (calls: readonly Call[]) => boolean;
}

export function groupBySite<Call extends SiteCall>(
  calls: readonly Call[],
  { run, findStack, areAlike }: GroupOptions<Call>,
): { readonly site: Site; readonly calls: readonly Call[] }[] {
  const names = new Map<Stack | undefined, string>();
  const namePlace = (call: Call): string => {
    const stack = findStack(call);
    const lines = names.getOrInsertComputed(stack, () => JSON.stringify(stack ?? []));
    return `${findGroup(run, call.node)} ${findGroup(run, call.to)} ${nameShape(call.kind)} ${lines}`;
  };
  return [...Map.groupBy(calls, namePlace).values()].flatMap((own) => {
    const first = own[0] as Call;
    const stack = findStack(first) ?? [];
    const place = {
      from: findGroup(run, first.node),
      code: findProgram(run, first.node),
      to: findGroup(run, first.to),
      stack,
    };
    const kinds = Map.groupBy(own, ({ kind }) => kind);
    if (stack.length > 0 && kinds.size >= VARIANTS_MIN && areAlike(own))
      return { site: { ...place, kind: [...kinds.keys()].reduce(mergeKinds) }, calls: own };
    return [...kinds].map(([kind, same]) => ({ site: { ...place, kind }, calls: same }));
  });
}

/** Finds the sites of one run to which a call of another run belongs. */
export class SiteIndex<Known extends Site> {
  readonly #run: RunFacts;
  readonly #byKind: ReadonlyMap<string, readonly Known[]>;
  readonly #patterns: ReadonlyMap<string, readonly Known[]>;
  readonly #found = new Map<Stack | undefined, Map<string, readonly Known[]>>();

  constructor(sites: readonly Known[], run: RunFacts) {
    this.#run = run;
    this.#byKind = Map.groupBy(sites, ({ to, kind }) => `${to} ${kind}`);
    const patterns = sites.filter(({ kind, stack }) => stack.length > 0 && kind.includes("*"));
    this.#patterns = Map.groupBy(patterns, ({ to, kind }) => `${to} ${nameShape(kind)}`);
  }

  /** A fault leads the code along new paths, so these are the sites of its kind that share the most inner frames with it. */
  find(call: SiteCall, stack: Stack | undefined): readonly Known[] {
    const found = this.#found.getOrInsertComputed(stack, () => new Map<string, readonly Known[]>());
    return found.getOrInsertComputed(`${call.node} ${call.to} ${call.kind}`, () => this.#search(call, stack));
  }

  #search({ node, to, kind }: SiteCall, stack: Stack | undefined): Known[] {
    const server = findGroup(this.#run, to);
    // A new kind that only passes through the same helper is another call.
    const isVariant = (site: Known): boolean =>
      site.kind !== kind &&
      mergeKinds(site.kind, kind) === site.kind &&
      (stack === undefined || countShared(site.stack, stack) === site.stack.length);
    const variants = this.#patterns.get(`${server} ${nameShape(kind)}`)?.filter(isVariant) ?? [];
    const fitting = [...(this.#byKind.get(`${server} ${kind}`) ?? []), ...variants];
    const ofGroup = fitting.filter(({ from }) => from === findGroup(this.#run, node));
    // A standby may be a group of its own, which makes no such call without faults.
    const own = ofGroup.length > 0 ? ofGroup : fitting.filter(({ code }) => code === findProgram(this.#run, node));
    const depths = own.map((site) => countShared(site.stack, stack ?? []));
    const deepest = Math.max(...depths);
    return own.filter((_, i) => depths[i] === deepest);
  }
}

/** The verb of a kind, and its separators. */
function nameShape(kind: string): string {
  return kind.replace(/(?<=[/: ])[^/: ]+/g, "");
}

function mergeKinds(one: string, other: string): string {
  const words = other.split(SEPARATOR);
  return one
    .split(SEPARATOR)
    .map((word, i) => (word === words[i] ? word : "*"))
    .join("");
}

function countShared(one: Stack, other: Stack): number {
  const index = one.findIndex(({ file, line }, i) => other[i]?.line !== line || other[i].file !== file);
  return index < 0 ? one.length : index;
}
