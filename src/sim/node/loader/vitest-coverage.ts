// Makes vitest's coverage right for the files that Faultline compiles itself: `run:` files, and scenarios that are given by path.
//
// V8 counts by offsets in a script, and vitest reads all offsets of a file as those of the code that Vite makes of it. So when vitest
// takes the counts at the end of a test file, those of other scripts are moved to Vite's code. Vitest has no hook for this, so the
// inspector's answer is changed.
import { readFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import type { Session } from "node:inspector/promises";
import { SourceMap, type SourceMapPayload } from "node:module";
import { fileURLToPath } from "node:url";
import { listRanges, readCounts } from "./coverage-counts.ts";

/** The parts of the state of a worker of vitest 4 or 5 that are used. */
interface VitestWorker {
  readonly config: {
    readonly coverage?: { readonly enabled?: boolean };
    readonly experimental?: { readonly viteModuleRunner?: boolean };
  };
  readonly environment: { readonly name: string; readonly viteEnvironment?: string };
  readonly moduleExecutionInfo?: ReadonlyMap<string, { readonly startOffset: number }>;
  readonly rpc: {
    fetch(id: string, importer: undefined, environment: string): Promise<{ code?: string; tmp?: string }>;
  };
}

type Post = (this: Session, method: string, parameters?: object) => Promise<unknown>;

const IS_ADAPTED = Symbol.for("faultline.coverage");
const OWN_FOLDER = new URL("../../../", import.meta.url).href;
/** The source map after Vite's code: as JSON in the files of vitest 5, and otherwise inline. */
const MAP = /^\/\/# (?:vitestSourceMap=(?<json>.*)|sourceMappingURL=data:application\/json;base64,(?<encoded>.*))/gm;

function findWorker(): VitestWorker | undefined {
  return (globalThis as { readonly __vitest_worker__?: VitestWorker }).__vitest_worker__;
}

/** Call it before compiling a user's file. @returns true if vitest is measuring coverage. */
export function adaptVitestCoverage(): boolean {
  const config = findWorker()?.config;
  if (config?.coverage?.enabled !== true) return false;
  const prototype = process.getBuiltinModule("node:inspector/promises").Session.prototype as { post: Post };
  const { post } = prototype;
  if (IS_ADAPTED in post || config.experimental?.viteModuleRunner === false) return true;
  const adapted: Post = async function (method, parameters) {
    const answer = await post.call(this, method, parameters);
    if (method !== "Profiler.takePreciseCoverage") return answer;
    const taken = answer as Profiler.TakePreciseCoverageReturnType;
    return { ...taken, result: await translateScripts(taken.result, this) };
  };
  prototype.post = Object.assign(adapted, { [IS_ADAPTED]: true });
  return true;
}

async function translateScripts(
  scripts: readonly Profiler.ScriptCoverage[],
  session: Session,
): Promise<Profiler.ScriptCoverage[]> {
  const result: Profiler.ScriptCoverage[] = [];
  await session.post("Debugger.enable");
  for (const script of scripts) {
    const { url, scriptId } = script;
    const isOfProject = url.startsWith("file:") && !url.includes("/node_modules/") && !url.startsWith(OWN_FOLDER);
    try {
      const text = isOfProject ? (await session.post("Debugger.getScriptSource", { scriptId })).scriptSource : "";
      const isOfVite = /^.{0,80}__vite_ssr_/.test(text);
      result.push(text === "" || isOfVite ? script : await translateScript(script, text));
    } catch {
      // The file is gone, or Vite cannot compile it. No counts are better than those of other lines.
    }
  }
  await session.post("Debugger.disable");
  return result;
}

async function translateScript(script: Profiler.ScriptCoverage, text: string): Promise<Profiler.ScriptCoverage> {
  const { rpc, environment, moduleExecutionInfo } = findWorker() as VitestWorker;
  const path = fileURLToPath(script.url).replaceAll("\\", "/");
  // Vitest subtracts the length of its wrapper if the test has imported the file too.
  const shift = moduleExecutionInfo?.get(path)?.startOffset ?? 0;
  // Under a URL of their own, these counts are added to those of an import, and do not replace them.
  // Vite takes a .cts file for TypeScript only if the query says so.
  const query = `?faultline=${shift}${path.endsWith(".cts") ? "&lang.ts" : ""}`;
  const fetched = await rpc.fetch(path + query, undefined, environment.viteEnvironment ?? environment.name);
  const code = fetched.tmp === undefined ? fetched.code : readFileSync(fetched.tmp, "utf8");
  const found = code?.matchAll(MAP).toArray().at(-1);
  if (code === undefined || found === undefined) return script;
  const { encoded = "", json = Buffer.from(encoded, "base64").toString() } = found.groups ?? {};
  const map = new SourceMap(JSON.parse(json) as SourceMapPayload);
  const countAt = readCounts(readFileSync(path, "utf8"), text, script.functions);
  const body = code.slice(0, found.index);
  const ranges = listRanges(body, map, countAt).map(({ startOffset, endOffset, count }) => ({
    startOffset: startOffset + shift,
    endOffset: endOffset + shift,
    count,
  }));
  const whole = { startOffset: 0, endOffset: body.length + shift + 1, count: 1 };
  const functions = [{ functionName: "", isBlockCoverage: true, ranges: [whole, ...ranges] }];
  return { scriptId: script.scriptId, url: script.url.replace(/\?.*/, "") + query, functions };
}
