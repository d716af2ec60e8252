import { resolve } from "node:path";
import type { NodeEnv } from "../../../system/ports/node.ts";
import type { Storage } from "./async-contexts.ts";
import { dates, readings } from "./clock/dates.ts";
import { performanceObservers, performanceReadings } from "./clock/performance.ts";
import { abortSignals, timerPromises, timers } from "./clock/timers.ts";
import { compression } from "./codecs/compression.ts";
import { cryptoJobs, webAssembly } from "./codecs/jobs.ts";
import { subtleCrypto } from "./codecs/subtle-crypto.ts";
import { dgram } from "./dgram/dgram.ts";
import { dns } from "./dns.ts";
import { locale, machineFacts, processFacts, runtimeFacts, weakReferences } from "./facts.ts";
import { blobs, fetchArea } from "./fetch/fetch-api.ts";
import { files } from "./files/files-api.ts";
import { httpArea } from "./http/http-api.ts";
import { net } from "./net/net.ts";
import { NodeProcess, type Outside } from "./node-process.ts";
import { keys } from "./random/key-pairs.ts";
import { randomness } from "./random/randomness.ts";
import { signatures } from "./random/signatures.ts";
import type { Area, StandIn, StandIns } from "./shim.ts";
import { stateChannels } from "./state-channels.ts";
import { tls } from "./tls/tls-api.ts";

/** Every area of the runtime's API that a program finds on its node. */
const AREAS: readonly Area[] = [
  ...[environment, asyncContexts, stateChannels],
  ...[timers, timerPromises, abortSignals, dates, readings, performanceReadings, performanceObservers],
  ...[randomness, keys, signatures],
  ...[machineFacts, processFacts, runtimeFacts, weakReferences, locale],
  ...[net, dns, dgram, httpArea, tls, fetchArea, blobs, files],
  // Functions that the runtime runs on other threads.
  ...[compression, cryptoJobs, subtleCrypto, webAssembly],
];

/** The stand-ins of one process; they are made when the first is looked for, since most programs need none. */
export class ProcessStandIns {
  readonly process: NodeProcess;
  #table: ReadonlyMap<string, StandIn> | undefined;

  constructor(env: NodeEnv, outside?: Outside) {
    this.process = new NodeProcess(env, outside);
  }

  /** To be called when the process has ended, or the simulation. */
  end(): void {
    for (const work of this.process.onEnd.splice(0)) work();
  }

  /** To be called when an event of the process has come to rest. */
  get afterEvent(): (() => void) | undefined {
    return this.process.contexts.afterEvent;
  }

  /** @returns nothing for a call that has none, and leaves the simulation. */
  find(api: string): StandIn | undefined {
    this.#table ??= this.process.outside(() => new Map(AREAS.flatMap((area) => Object.entries(area(this.process)))));
    return this.#table.get(api);
  }
}

function environment(process: NodeProcess): StandIns {
  return {
    "process.env": () => process.variables,
    "process.cwd": () => process.cwd,
    "process.chdir": ([directory]) => {
      process.cwd = resolve(process.cwd, String(directory));
    },
  };
}

/** Notices contexts of `AsyncLocalStorage`, and leaves the rest to the runtime. */
function asyncContexts({ contexts }: NodeProcess): StandIns {
  return {
    "node:async_hooks.AsyncLocalStorage.run": (args, original, self) => {
      contexts.enter();
      return Reflect.apply(original, self, args);
    },
    "node:async_hooks.AsyncLocalStorage.enterWith": (args, original, self) => {
      contexts.change(self as Storage);
      return Reflect.apply(original, self, args);
    },
  };
}
