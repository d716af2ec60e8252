import { instantiate, type LuaExports } from "./lua-binary.ts";
import { LuaStack, SCRATCH_BYTES } from "./lua-stack.ts";

/** A function of the host that Lua may call: takes its arguments from the stack and gives the number of its results there, or {@link RAISE}. */
export type HostFunction = (stack: LuaStack) => number;
/** Return value that raises the top of the stack as an error. */
export const RAISE = -1;

/** A compiled script: the memory of a machine that is about to run it. */
export interface LuaScript {
  /** The used bytes, from the start of Lua's data. */
  readonly used: Uint8Array;
  /** Size of the machine's whole memory, bytes. */
  readonly size: number;
}

const GLOBALS = -10_002;
const ALL_RESULTS = -1;
/** Memory that a script may use before the machine has to grow. */
const ROOM_BYTES = 1 << 20;
const PAGE_BYTES = 65_536;

/**
 * Lua 5.1 as in Redis, for scripts without lasting state. Before each script, the memory is reset to its state after
 * compilation. Every script therefore finds the same addresses and the same order of keys, and one machine serves all
 * nodes and runs of a process. An error in the middle of a script leaves no damage.
 */
export class LuaMachine {
  readonly #prelude: string;
  readonly #functions: readonly (readonly [name: string, run: HostFunction])[];
  /** A machine that has run the prelude and nothing else. */
  #fresh: LuaScript | undefined;
  #stack: LuaStack | undefined;
  /** Start of Lua's data. Below it is the C stack, which is empty between calls. */
  #start = 0;

  /**
   * @param prelude    Runs once. Its results are on the stack when a script runs.
   * @param functions  Globals of the prelude.
   */
  constructor(prelude: string, functions: Readonly<Record<string, HostFunction>>) {
    this.#prelude = prelude;
    this.#functions = Object.entries(functions);
  }

  /** @param name  Name in errors. @returns the error for an invalid script. */
  compile(text: string, name: string): LuaScript | string {
    const stack = this.#restore();
    if (!stack.load(text, `@${name}`)) return stack.text(-1);
    return keep(stack.lua, this.#start, text.length);
  }

  /** @param work  Gets the stack: the prelude's results, and the script on top. */
  run<T>(script: LuaScript, work: (stack: LuaStack) => T): T {
    return work(this.#restore(script));
  }

  #restore(script?: LuaScript): LuaStack {
    let stack = this.#stack ?? this.#boot();
    this.#fresh ??= keep(stack.lua, this.#start, 0);
    const { used, size } = script ?? this.#fresh;
    // WebAssembly memory cannot shrink.
    if (stack.lua.memory.buffer.byteLength > size) stack = this.#boot();
    const { lua } = stack;
    if (lua.memory.buffer.byteLength < size) lua.memory.grow((size - lua.memory.buffer.byteLength) / PAGE_BYTES);
    stack.memory.set(used, this.#start);
    lua.__stack_pointer.value = this.#start;
    return stack;
  }

  /** Creates a machine that has run the prelude; its memory is always the same. */
  #boot(): LuaStack {
    const lua = this.#instantiate();
    this.#start = lua.__stack_pointer.value;
    const scratch = lua.malloc(SCRATCH_BYTES);
    const state = lua.host_open();
    const stack = (this.#stack = new LuaStack(lua, state, scratch));
    this.#functions.forEach(([name], number) => {
      stack.pushCopy(GLOBALS);
      lua.host_pushfunction(state, number);
      stack.setField(name);
    });
    stack.height = 0;
    if (!stack.load(this.#prelude, "@prelude") || !stack.call(0, ALL_RESULTS)) throw new Error(stack.text(-1));
    lua.free(lua.malloc(ROOM_BYTES));
    return stack;
  }

  #instantiate(): LuaExports {
    return instantiate((state, number) => {
      const run = this.#functions[number]?.[1];
      if (run === undefined || this.#stack === undefined) throw new RangeError(`Lua calls function ${number}.`);
      return run(this.#stack.ofState(state));
    });
  }
}

/** Used part of a machine's memory. It lies below the free space, unless a large text left a gap. */
function keep(lua: LuaExports, start: number, textBytes: number): LuaScript {
  const before = lua.memory.buffer.byteLength;
  const room = lua.malloc(ROOM_BYTES / 2);
  lua.free(room);
  const size = lua.memory.buffer.byteLength;
  const end = size === before && textBytes < ROOM_BYTES / 4 ? room + 16 : size;
  return { used: new Uint8Array(lua.memory.buffer).slice(start, end), size };
}
