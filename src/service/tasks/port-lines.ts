// The lines of code behind the messages and states of programs that run on ports. `origin-log.ts` does this for Node.js programs.
import { readFileSync } from "node:fs";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { RunHooks } from "../../lab/run/extension.ts";
import { captureFrames, toPath } from "../../sim/node/loader/caller-file.ts";
import { ORIGINS_VERSION, type SourceLine } from "../../trace/origins.ts";
import type { RecordId, TraceRecord } from "../../trace/record.ts";

/** Frames that are searched. Those of the simulator and of a component come first. */
const FRAMES_MAX = 30;
const OWN_FOLDERS = ["dist", "src"].map((name) => fileURLToPath(new URL(`../../../${name}/`, import.meta.url)));

/** Notes in `trace.origins` the innermost line of the project that was running at each message and state. */
export function notePortLines(): RunHooks {
  const lines = new Map<
    string,
    { readonly place: SourceLine; readonly sent: RecordId[]; readonly states: RecordId[] }
  >();
  const on = (record: TraceRecord): void => {
    if (record.kind === "state" && record.origin === "world") return;
    const frame = captureFrames(on, FRAMES_MAX).find((site) => !site.isAsync() && isOfProject(site.getFileName()));
    if (frame === undefined) return;
    const place = { file: frame.getFileName() ?? "", line: frame.getLineNumber() ?? 1 };
    const { sent, states } = lines.getOrInsertComputed(`${place.line} ${place.file}`, () => ({
      place,
      sent: [],
      states: [],
    }));
    (record.kind === "sent" ? sent : states).push(record.id);
  };
  return {
    connect: ({ cluster }) => cluster.trace.listen({ triggers: ["sent", "state"], on }),
    annotate(trace, { digest }) {
      const sources: Record<string, string> = {};
      const found = [...lines.values()].flatMap(({ place, sent, states }) => {
        const file = relative(".", toPath(place.file)).replaceAll("\\", "/");
        const text = sources[file] ?? readSource(file);
        if (text === undefined) return [];
        sources[file] = text;
        return [{ stack: [{ file, line: place.line }], sent, states }];
      });
      if (found.length === 0) return;
      const messages = found.map(({ stack, sent }) => ({ stack, records: sent }));
      const points = found.flatMap(({ stack, states }) => states.map((record) => ({ stack, record })));
      trace.origins = { schema: ORIGINS_VERSION, digest, tasks: [], calls: [], points, faults: [], messages, sources };
    },
  };
}

function isOfProject(name: string | null | undefined): boolean {
  if (name === undefined || name === null || /^node:|^evalmachine|^$|[\\/]node_modules[\\/]/.test(name)) return false;
  const path = toPath(name);
  return !OWN_FOLDERS.some((folder) => path.startsWith(folder));
}

/** Code may have no file, as when it was evaluated from a string. */
function readSource(file: string): string | undefined {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return undefined;
  }
}
