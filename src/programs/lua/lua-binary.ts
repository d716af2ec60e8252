import { readFileSync } from "node:fs";

/** Redis's own Lua, built by `native/redis-lua/build.sh`. Read when this file is loaded, since a program that runs may read no files. */
const BYTES = readFileSync(new URL("../../../vendor/redis-lua/lua.wasm", import.meta.url));

/** The part of Node's `WebAssembly` that is used here: its types come with those of browsers only. */
interface WebAssemblyApi {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: object };
}
const { WebAssembly } = globalThis as unknown as { readonly WebAssembly: WebAssemblyApi };

/** Exports of `lua.wasm`: Lua's C API. Numbers are addresses or stack indexes. */
export interface LuaExports {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): void };
  readonly __indirect_function_table: { get(index: number): unknown };
  readonly __stack_pointer: { value: number };
  malloc(bytes: number): number;
  free(address: number): void;
  host_open(): number;
  host_pushfunction(state: number, number: number): void;
  luaL_loadbuffer(state: number, text: number, bytes: number, name: number): number;
  lua_pcall(state: number, args: number, results: number, handler: number): number;
  lua_gettop(state: number): number;
  lua_settop(state: number, top: number): void;
  lua_type(state: number, at: number): number;
  lua_toboolean(state: number, at: number): number;
  lua_tonumber(state: number, at: number): number;
  lua_tolstring(state: number, at: number, length: number): number;
  lua_next(state: number, table: number): number;
  lua_getfield(state: number, table: number, name: number): void;
  lua_setfield(state: number, table: number, name: number): void;
  lua_rawget(state: number, table: number): void;
  lua_rawset(state: number, table: number): void;
  lua_rawgeti(state: number, table: number, index: number): void;
  lua_rawseti(state: number, table: number, index: number): void;
  lua_pushnil(state: number): void;
  lua_pushboolean(state: number, value: number): void;
  lua_pushnumber(state: number, value: number): void;
  lua_pushlstring(state: number, text: number, length: number): void;
  lua_pushvalue(state: number, at: number): void;
  lua_createtable(state: number, elements: number, fields: number): void;
}

/** Thrown in place of `longjmp`; the status is in Lua's memory. */
const JUMP = new Error("Lua jumps");
// This module loads during the first run with Redis. The frames of a stack trace would keep that whole run in memory.
JUMP.stack = JUMP.message;

let compiled: object | undefined;

/** A fresh Lua. @param call  Runs a function of the host by its number. */
export function instantiate(call: (state: number, number: number) => number): LuaExports {
  compiled ??= new WebAssembly.Module(BYTES);
  const host = {
    call,
    throw(): never {
      throw JUMP;
    },
    /** Lua's `setjmp`: catches the jump, whose status Lua has stored. */
    try(code: number, state: number, data: number): void {
      const stack = lua.__stack_pointer.value;
      try {
        (lua.__indirect_function_table.get(code) as (state: number, data: number) => void)(state, data);
      } catch (error) {
        if (error !== JUMP) throw error;
        lua.__stack_pointer.value = stack;
      }
    },
  };
  const lua = new WebAssembly.Instance(compiled, { host, wasi_snapshot_preview1: NO_SYSTEM }).exports as LuaExports;
  return lua;
}

const refuse = (): never => {
  throw new Error("Lua asked for the operating system.");
};

/** Lua has no access to the operating system. The C library requires these for streams that are never opened. */
const NO_SYSTEM = { fd_close: refuse, fd_read: refuse, fd_seek: refuse, fd_write: refuse, proc_exit: refuse };
