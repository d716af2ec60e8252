// Gives each assertion of a run one name, which the table of properties, its violation and the accepted results share.
//
// The name is its message. The numbers in that are data, and become `#`, unless the source has the message as it is. Where messages cannot
// tell two assertions apart, their lines do.
import { statSync } from "node:fs";
import { hashLine } from "../../data/source-hash.ts";
import { countAsOneRun, sumProperties, type Property } from "../../results/properties.ts";
import type { AssertionSite } from "../../sim/process/assertion-log.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { maskVariableWords } from "../../text/variable-words.ts";
import { isDependencyLine } from "../../trace/origins.ts";
import { findCallerLine } from "./caller-line.ts";
import { readDeclarations, type Declarations } from "./declared-properties.ts";
import type { EndedRun } from "./extension.ts";

const CODE_FILE = /\.[cm]?[jt]sx?$/;

export interface NamedAssertions {
  /** With those that never ran. */
  readonly properties: readonly Property[];
  /** By the `site` of their records. */
  readonly broken: ReadonlyMap<string, { readonly site: string; readonly property: Property }>;
  /** The states for which the sources have a channel. */
  readonly states: readonly string[];
}

export function nameAssertions({ cluster, files, mask }: EndedRun): NamedAssertions {
  const sites = cluster.assertions.sites.map((site) => ({ site, place: findPlace(site) }));
  const sources = readSources(
    files,
    sites.flatMap(({ place }) => place ?? []),
  );
  const declared = [...sources.values()].flatMap(({ properties }) => properties);
  const literals = new Set(declared.map(({ name }) => name));
  const isLiteral = (name: string): boolean =>
    literals.has(name) || [...sources.values()].some(({ source }) => source.includes(name));

  const seen = sites.map(({ site, place }) => {
    const { kind, isGenerated, isVarying, cases, written } = site;
    const message = maskSecrets(mask?.(site.name) ?? site.name);
    const isCase = (cases?.size ?? 0) > 1;
    const isWhole =
      isCase || written?.isConstant === true || kind === "faultPoint" || kind === "rarely" || !/\d/.test(message);
    const isConstant = isWhole || (!isVarying && isLiteral(site.name));
    const name = isGenerated === true || !isConstant ? maskVariableWords(message) : message;
    const isUndeclared = written !== undefined && written.isDeclaration !== true && !sources.has(findFile(place));
    return { site, property: { ...toProperty(site, name, place), ...(isUndeclared && { isUndeclared }) } };
  });

  // Calls with one message are one property, which has the line of the first that ran.
  const ran = new Set(seen.map(({ property: { kind, name } }) => `${kind} ${name}`));
  const unseen = declared.filter(({ kind, name }) => !ran.has(`${kind} ${name}`));
  const broken = seen.flatMap(({ site, property }) => {
    if (site.id === undefined) return [];
    const own = site.isGenerated === true ? nameByLine(property, sources) : nameByMessage(property, declared);
    return [[site.id, { site: own, property }] as const];
  });
  return {
    properties: countAsOneRun(sumProperties([unseen, seen.map(({ property }) => property)])),
    broken: new Map(broken),
    states: [...sources.values()].flatMap(({ states }) => states),
  };
}

/** `undefined` for the line of a package or of a component. */
function findPlace({ stack, written }: AssertionSite): string | undefined {
  if (written !== undefined) return /(?:^|\/)node_modules\//.test(written.place) ? undefined : written.place;
  const line = findCallerLine(stack);
  return line === undefined || isDependencyLine(line) ? undefined : `${line.file}:${line.line}`;
}

function findFile(place = ""): string {
  return place.replace(/:\d+$/, "");
}

function toProperty(site: AssertionSite, name: string, place: string | undefined): Property {
  const { kind, trueAt, nodes, isBroken = false, isUnreadable, written } = site;
  const isReached = kind === "sometimes" || kind === "rarely" ? trueAt !== undefined : nodes.size > 0;
  return {
    kind,
    name,
    // Only an entry of the scenario has no place.
    ...(place === undefined ? { isForeign: true } : { place: place || "a command" }),
    reached: Number(isReached),
    broken: Number(isBroken),
    ...(isUnreadable && { unreadable: 1 }),
    ...(written?.isOptional === true && kind === "always" && { isOptional: true }),
  };
}

/** The loader has not seen the files of programs on ports, nor the sources of a bundle. The lines of their assertions lead to them. */
function readSources(loaded: EndedRun["files"], places: readonly string[]): Map<string, Declarations> {
  const versions = new Map(Object.entries(loaded).filter(([file]) => !isDependencyLine({ file, line: 0 })));
  for (const file of new Set(places.map(findFile)))
    versions.getOrInsertComputed(file, () => String(statSync(file, { throwIfNoEntry: false })?.mtimeMs));
  const code = [...versions].filter(([file]) => CODE_FILE.test(file));
  return new Map(code.map(([file, version]) => [file, readDeclarations(file, version)]));
}

/** The message that Node.js generates has the values, and is the same for every line. */
function nameByLine({ name, place = "" }: Property, sources: ReadonlyMap<string, Declarations>): string {
  const number = Number(place.slice(place.lastIndexOf(":") + 1));
  const text = sources.get(findFile(place))?.source.split("\n")[number - 1] ?? place;
  const words = /^(?:Expected|The|Values|Missing|Got) [a-z -]+/.exec(name)?.[0].trim() ?? "An assertion fails";
  return `${words} #${hashLine(text)}`;
}

/** The second line with the same message gets a 2. */
function nameByMessage({ kind, name, place }: Property, declared: readonly Property[]): string {
  const copies = declared.filter((one) => one.kind === kind && one.name === name);
  const index = sumProperties([copies]).findIndex((one) => one.place === place);
  return index > 0 ? `${name} (${index + 1})` : name;
}
