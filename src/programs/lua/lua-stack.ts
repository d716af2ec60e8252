import type { LuaExports } from "./lua-binary.ts";

export type LuaType = "nil" | "boolean" | "number" | "string" | "table" | "other";
const TYPES: readonly LuaType[] = ["nil", "boolean", "other", "number", "string", "table"];

/** Size of the scratch buffer for passing strings to Lua; longer strings are allocated. */
export const SCRATCH_BYTES = 4_096;

/** Lua's stack. Strings have one character for each byte. Indexes count from 1, or from −1 at the top. */
export class LuaStack {
  readonly lua: LuaExports;
  readonly #state: number;
  readonly #scratch: number;
  #bytes: Buffer;

  /** @param scratch  Address of {@link SCRATCH_BYTES}. */
  constructor(lua: LuaExports, state: number, scratch: number) {
    this.lua = lua;
    this.#state = state;
    this.#scratch = scratch;
    this.#bytes = Buffer.from(lua.memory.buffer);
  }

  /** The stack of another state of the same machine: each of Lua's coroutines has one. */
  ofState(state: number): LuaStack {
    return state === this.#state ? this : new LuaStack(this.lua, state, this.#scratch);
  }

  get height(): number {
    return this.lua.lua_gettop(this.#state);
  }
  set height(height: number) {
    this.lua.lua_settop(this.#state, height);
  }

  typeOf(at: number): LuaType {
    return TYPES[this.lua.lua_type(this.#state, at)] ?? "other";
  }
  boolean(at: number): boolean {
    return this.lua.lua_toboolean(this.#state, at) !== 0;
  }
  number(at: number): number {
    return this.lua.lua_tonumber(this.#state, at);
  }
  /** The string at this index; converts a number in place. */
  text(at: number): string {
    const start = this.lua.lua_tolstring(this.#state, at, this.#scratch);
    const bytes = this.memory;
    return bytes.toString("latin1", start, start + bytes.readUInt32LE(this.#scratch));
  }

  pushNil(): void {
    this.lua.lua_pushnil(this.#state);
  }
  pushBoolean(value: boolean): void {
    this.lua.lua_pushboolean(this.#state, value ? 1 : 0);
  }
  pushNumber(value: number): void {
    this.lua.lua_pushnumber(this.#state, value);
  }
  pushText(text: string): void {
    this.#lend(text, (address) => this.lua.lua_pushlstring(this.#state, address, text.length));
  }
  pushCopy(at: number): void {
    this.lua.lua_pushvalue(this.#state, at);
  }
  /** @param elements  Expected number of elements. */
  pushTable(elements = 0): void {
    this.lua.lua_createtable(this.#state, elements, 0);
  }

  /** Pushes an element of a table. */
  pushElement(table: number, index: number): void {
    this.lua.lua_rawgeti(this.#state, table, index);
  }
  /** Pushes a field of a table. @param table  Counted from 1. */
  pushField(table: number, name: string): void {
    this.pushText(name);
    this.lua.lua_rawget(this.#state, table);
  }
  /** Pops a value into the table at `table`, by default the one below it. */
  setElement(index: number, table = -2): void {
    this.lua.lua_rawseti(this.#state, table, index);
  }
  /** Pops a value into a field of the table below it. */
  setField(name: string): void {
    this.#lend(`${name}\0`, (address) => this.lua.lua_setfield(this.#state, -2, address));
  }
  /** Pops a value and its key into the table below both. */
  setEntry(): void {
    this.lua.lua_rawset(this.#state, -3);
  }
  /** `lua_next`: pops a key, and pushes the next key and value, if any. @param table  Counted from 1. */
  next(table: number): boolean {
    return this.lua.lua_next(this.#state, table) !== 0;
  }

  /** Pushes a compiled chunk, or its syntax error. */
  load(text: string, name: string): boolean {
    return this.#lend(`${name}\0${text}`, (address) => {
      const start = address + name.length + 1;
      return this.lua.luaL_loadbuffer(this.#state, start, text.length, address) === 0;
    });
  }
  /**
   * Calls the function on top, which leaves its results or an error. @param handler  Index of the error handler; 0 for
   * none.
   */
  call(handler: number, results: number): boolean {
    return this.lua.lua_pcall(this.#state, 0, results, handler) === 0;
  }

  /** Copies a string into Lua's memory for the duration of a call. */
  #lend<T>(text: string, use: (address: number) => T): T {
    if (text.length <= SCRATCH_BYTES) {
      this.memory.write(text, this.#scratch, "latin1");
      return use(this.#scratch);
    }
    const address = this.lua.malloc(text.length);
    if (address === 0) throw new RangeError(`Lua has no room for a text of ${text.length} bytes.`);
    this.memory.write(text, address, "latin1");
    const result = use(address);
    this.lua.free(address);
    return result;
  }

  /** Lua's memory; the buffer is replaced whenever it grows. */
  get memory(): Buffer {
    if (this.#bytes.byteLength === 0) this.#bytes = Buffer.from(this.lua.memory.buffer);
    return this.#bytes;
  }
}
