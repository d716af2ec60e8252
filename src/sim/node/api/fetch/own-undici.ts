// Node's own undici, loaded again for one process, so that its timers, pools and parser belong to that process.
// It serves HTTP/2 and proxies. Plain HTTP/1.1 has a client of its own here, because a run of such requests takes a quarter
// more CPU time with undici.

import { compileFunction } from "node:vm";
import { mainProcess } from "../../patches/main-realm.ts";
import { sandbox } from "../../patches/sandbox.ts";

export interface UndiciDispatcher {
  dispatch(options: object, handler: object): boolean;
}

export interface Undici {
  /** The only dispatcher that Node.js exports. Without a proxy it is a plain `Agent`. */
  readonly EnvHttpProxyAgent: new (options: object) => UndiciDispatcher;
}

type Factory = (module: { exports: object }, exports: object, require: (name: string) => unknown) => void;

const NAME = "internal/deps/undici/undici";

function compileUndici(): Factory {
  const { binding } = mainProcess as unknown as { binding: (name: string) => Readonly<Record<string, string>> };
  const source = binding("natives")[NAME] as string;
  return compileFunction(source, ["module", "exports", "require"], { filename: `node:${NAME}` }) as Factory;
}

/** Call it in the process that will use the result. */
export function loadUndici(): Undici {
  const module = { exports: {} };
  sandbox.cached(compileUndici)(module, module.exports, (name) => mainProcess.getBuiltinModule(name));
  return module.exports as Undici;
}
