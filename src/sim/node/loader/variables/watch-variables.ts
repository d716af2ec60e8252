// Start here. A process gets probes if `observe` names one of its variables, or if the run records all of them for a page.
//
// 1. `probes.ts` rewrites each file of the project as it loads, and `roots.ts` collects what those probes make reachable.
// 2. After each event, `named-states.ts` records the named variables as states, and `sampler.ts` reports the changes of all.
import { editDistance } from "../../../../text/nearest.ts";
import type { NodeProcess } from "../../api/node-process.ts";
import { formatPath, type PathStep, type VariableSource } from "../../api/variable-watcher.ts";
import { listNamedVariables, type Observe } from "../observe.ts";
import { NamedStates } from "./named-states.ts";
import { Roots } from "./roots.ts";
import { Sampler } from "./sampler.ts";

const NEAREST_MAX = 3;

export function watchVariables(process: NodeProcess, observe: Observe): void {
  const { id } = process.env;
  const named = listNamedVariables(observe);
  const hasSteps = process.variableWatchers.some((watcher) => watcher.follows?.(id) === true);
  if (named.length === 0 && !hasSteps) return;
  const roots = new Roots({ packages: named.flatMap(([, source]) => source.package ?? []), hasSteps });
  const states = named.length === 0 ? undefined : new NamedStates(process, roots, named);
  const samplers: Sampler[] = [];
  const source: VariableSource = {
    literals: roots.literals,
    loadedPackages: roots.loadedPackages,
    follow(listener, steps) {
      samplers.push(new Sampler(roots, listener));
      roots.listener = steps;
    },
    findMissing(name) {
      const path = states?.missing.get(name);
      return path === undefined ? undefined : { path, nearest: listNearest(path, roots) };
    },
  };
  for (const watcher of process.variableWatchers) watcher.onProcess(id, source);
  process.probes = roots;
  process.afterEvent.push(() => {
    states?.update();
    for (const sampler of samplers) sampler.sample();
    roots.listener?.onEventEnd((write) => samplers[0]?.findPath(write));
    roots.endEvent();
  });
}

/** Keys of collections may be secrets, so only paths of variables and fields are offered. */
function listNearest(wanted: string, roots: Roots): string[] {
  const paths = new Set(roots.all.filter(({ instances }) => !instances.isTransient).map(({ path }) => path));
  const isPlain = ({ parent, type, name }: PathStep): boolean =>
    parent === undefined || (type === "field" && /^#?[A-Za-z_$]{1,30}$/.test(name) && isPlain(parent));
  new Sampler(roots, (step) => isPlain(step) && paths.add(formatPath(step))).sample();
  const lastName = (path: string): string => path.replace(/.*[.>:]#?/, "").toLowerCase();
  const measure = (path: string): number => {
    const own = lastName(path);
    const other = lastName(wanted);
    return editDistance(own, other) / Math.max(own.length, other.length) + editDistance(path, wanted) / 100;
  };
  return [...paths].sort((a, b) => measure(a) - measure(b)).slice(0, NEAREST_MAX);
}
