import type { NodeEnv } from "../../../ports/node.ts";
import type { Storage } from "./async-contexts.ts";
import { shortenPaths } from "./border.ts";
import { dates, readings } from "./clock/dates.ts";
import { loopLoad } from "./clock/loop-load.ts";
import { performanceObservers, performanceReadings } from "./clock/performance.ts";
import { abortSignals, timerPromises, timers } from "./clock/timers.ts";
import { blockingWaits } from "./clock/waiting.ts";
import { childProcesses } from "./child-process.ts";
import { compression } from "./codecs/compression.ts";
import { cryptoJobs, webAssembly } from "./codecs/jobs.ts";
import { passwordHashes } from "./codecs/password-hashes.ts";
import { subtleCrypto } from "./codecs/subtle-crypto.ts";
import { dgram } from "./dgram/dgram.ts";
import { dns } from "./dns.ts";
import { locale, machineFacts, processFacts, runtimeFacts, weakReferences } from "./facts.ts";
import { blobs, fetchApi } from "./fetch/fetch-api.ts";
import { files } from "./files/files-api.ts";
import { httpApi } from "./http/http-api.ts";
import { http2Api } from "./http2/http2-api.ts";
import { inspection } from "./inspection.ts";
import { net } from "./net/net.ts";
import { NodeProcess, type Outside } from "./node-process.ts";
import { keys } from "./random/key-pairs.ts";
import { randomness } from "./random/randomness.ts";
import { signatures } from "./random/signatures.ts";
import { readline } from "./readline.ts";
import type { ApiModule, Shim, Shims } from "./shim.ts";
import { stateChannels } from "./state-channels.ts";
import { subscriptions } from "./subscriptions.ts";
import { asyncWaits } from "./threads/atomics.ts";
import { messageChannels } from "./threads/channels.ts";
import { tls } from "./tls/tls-api.ts";
import { vmContexts } from "./vm.ts";
import { warnings } from "./warnings.ts";
import { webStorage } from "./web-storage.ts";

/** All simulated API modules. */
const API_MODULES: readonly ApiModule[] = [
  environment,
  asyncContexts,
  stateChannels,
  subscriptions,
  warnings,
  timers,
  timerPromises,
  abortSignals,
  blockingWaits,
  dates,
  readings,
  performanceReadings,
  performanceObservers,
  loopLoad,
  readline,
  webStorage,
  randomness,
  keys,
  signatures,
  passwordHashes,
  machineFacts,
  processFacts,
  runtimeFacts,
  weakReferences,
  locale,
  net,
  dns,
  dgram,
  httpApi,
  http2Api,
  tls,
  fetchApi,
  blobs,
  files,
  inspection,
  childProcesses,
  vmContexts,
  messageChannels,
  asyncWaits,
  // Functions that Node.js runs on other threads.
  compression,
  cryptoJobs,
  subtleCrypto,
  webAssembly,
];

/** The shims of one process. They are created on first use, because most programs need none. */
export class ProcessShims {
  readonly process: NodeProcess;
  #table: Map<string, Shim> | undefined;

  constructor(env: NodeEnv, outside?: Outside) {
    this.process = new NodeProcess(env, outside);
  }

  get run(): object | undefined {
    return this.process.run;
  }

  /** Releases real resources when the process or the run ends. */
  end(): void {
    for (const work of this.process.onEnd.splice(0)) work();
  }

  /** Clean-up after an event of the process has drained. */
  afterEvent(): void {
    for (const work of this.process.afterEvent) work();
    this.process.contexts.afterEvent?.();
    this.process.loop.afterEvent();
  }

  /** @returns `undefined` if the call is not simulated. */
  find(api: string): Shim | undefined {
    return (this.#table ?? this.#createTable()).get(api);
  }

  shortenPaths(text: string): string {
    return shortenPaths(text, this.process.cwd);
  }

  /** Adds or replaces shims. */
  add(shims: Shims): void {
    addAll(this.#table ?? this.#createTable(), shims);
  }

  #createTable(): Map<string, Shim> {
    const { process } = this;
    const table = new Map<string, Shim>();
    process.outside(() => {
      for (const module of API_MODULES) addAll(table, module(process));
    });
    return (this.#table = table);
  }
}

function addAll(table: Map<string, Shim>, shims: Shims): void {
  for (const api of Object.keys(shims)) table.set(api, shims[api] as Shim);
}

function environment(process: NodeProcess): Shims {
  return {
    "process.env": () => process.variables,
    "process.cwd": () => process.cwd,
  };
}

/** Tracks the use of `AsyncLocalStorage`, and passes the calls through. */
function asyncContexts(process: NodeProcess): Shims {
  const { contexts } = process;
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
