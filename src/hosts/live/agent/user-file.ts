// Runs a user's file in a real process, as `node FILE` would, and reports what it publishes on Faultline's channels.
import channels from "node:diagnostics_channel";
import { readFileSync } from "node:fs";
import { createRequire, Module, syncBuiltinESMExports } from "node:module";
import { pathToFileURL } from "node:url";
import { isOwnChannel, PublishedEvents } from "../../../sim/node/api/published.ts";
import { EVENT_CHANNEL, INSTANCE_CHANNEL } from "../../../ports/events.ts";
import { toErrorFacts } from "../protocol.ts";
import { throwUncaught, type Agent, type PreparedTask } from "./agent.ts";
import { createObserver } from "./observer.ts";

const TYPESCRIPT = /\.[cm]?tsx?$/;

export async function prepareFile(
  { file, args }: { file: string; args: readonly string[] },
  agent: Agent,
): Promise<PreparedTask> {
  const load = TYPESCRIPT.test(file) ? await createLoader(file) : undefined;
  followChannels(agent);
  process.on("uncaughtExceptionMonitor", (error, origin) => {
    const isHandled = process.listenerCount("uncaughtException") > 0 || process.hasUncaughtExceptionCaptureCallback();
    if (!isHandled)
      agent.report({ type: "uncaught", error: toErrorFacts(error), isRejection: origin === "unhandledRejection" });
  });
  return {
    start() {
      process.argv = [process.execPath, file, ...args];
      agent.allowExit();
      if (load === undefined) setImmediate(() => Module.runMain(file));
      else load().catch(throwUncaught);
    },
  };
}

/** @returns a function that evaluates the file, with new variables at each call. The files that it imports load only once. */
export async function createLoader(file: string): Promise<() => Promise<object>> {
  const { cache } = createRequire(file);
  let loads = 0;
  let load = (): Promise<object> => import(`${pathToFileURL(file).href}?instance=${++loads}`) as Promise<object>;
  if (TYPESCRIPT.test(file)) {
    const jiti = (await import("jiti")).createJiti(file, { fsCache: false, tsconfigPaths: true });
    // The first use loads Babel, which takes longer than most programs need to start.
    jiti.transform({ source: readFileSync(file, "utf8"), filename: file, ts: true, async: true });
    load = () => jiti.import(file);
  }
  return () => {
    Reflect.deleteProperty(cache, file);
    return load();
  };
}

/** Any name may be the channel of a state, so each is subscribed to when the program asks for it. */
function followChannels(agent: Agent): void {
  const events = new PublishedEvents(createObserver(agent));
  const open = channels.channel;
  const followed = new Map<string, channels.Channel>();
  const follow = (name: string | symbol): channels.Channel => {
    const channel = open(name);
    if (isOwnChannel(name) && !followed.has(name)) {
      followed.set(name, channel);
      channels.subscribe(name, (message) => events.record(name, message));
    }
    return channel;
  };
  follow(EVENT_CHANNEL);
  follow(INSTANCE_CHANNEL);
  Object.assign(channels, { channel: follow });
  syncBuiltinESMExports();
}
