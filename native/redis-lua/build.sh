#!/bin/sh
# Builds vendor/redis-lua/lua.wasm from the sources of Redis: sh build.sh REDIS_SOURCE_FOLDER
# Needs, on Debian 12: apt-get install clang-14 lld-14 wasi-libc libclang-rt-14-dev-wasm32
set -eu
here=$(cd "$(dirname "$0")" && pwd)
out="$here/../../vendor/redis-lua/lua.wasm"
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cp "$1"/deps/lua/src/*.[ch] "$work"
cd "$work"

# Lua throws through the host: WebAssembly has no setjmp.
echo 'typedef int jmp_buf;' > setjmp.h
cat >> luaconf.h <<'END'
__attribute__((import_module("host"), import_name("throw"), noreturn)) void host_throw(void);
__attribute__((import_module("host"), import_name("try"))) void host_try(void (*f)(void *, void *), void *L, void *ud);
#undef LUAI_THROW
#undef LUAI_TRY
#define LUAI_THROW(L, c) host_throw()
#define LUAI_TRY(L, c, a) host_try((void (*)(void *, void *))f, L, ud);
/* Integers of 64 bits, as where Redis runs. */
#undef LUA_INTEGER
#define LUA_INTEGER long long
#undef LUA_INTFRMLEN
#define LUA_INTFRMLEN "ll"
#undef LUA_INTFRM_T
#define LUA_INTFRM_T long long
END
sed -i 's/#define BITS_32 1/#define BITS_32 0/' lua_cmsgpack.c
sed -i 's/sizeof(long)/8/; s/sizeof(size_t)/8/; s/STRUCT_INT\tlong/STRUCT_INT long long/' lua_struct.c
# Redis takes these from its scripts; without them nothing asks for files.
sed -i '/{"dofile", /d; /{"loadfile", /d; /{"print", /d' lbaselib.c
sed -i '/{"debug", db_debug}/d' ldblib.c
sed -i '/solarisfixes.h/d' lua_cjson.c

exports="malloc free host_open host_pushfunction luaL_loadbuffer lua_pcall
  lua_gettop lua_settop lua_type lua_toboolean lua_tonumber lua_tolstring lua_next lua_getfield lua_setfield
  lua_rawget lua_rawset lua_rawgeti lua_rawseti lua_pushnil lua_pushboolean lua_pushnumber lua_pushlstring lua_pushvalue lua_createtable"
sources="lapi lcode ldebug ldo ldump lfunc lgc llex lmem lobject lopcodes lparser lstate lstring ltable ltm lundump lvm lzio
  lauxlib lbaselib ldblib lmathlib lstrlib ltablib lua_cjson lua_struct lua_cmsgpack lua_bit fpconv strbuf"

# The stack stands before everything else, so that its overflow is a trap and not a broken heap.
clang-14 --target=wasm32-wasi --sysroot=/usr -Os -flto -w -DNDEBUG -DENABLE_CJSON_GLOBAL -I. \
  $(for name in $sources; do echo "$name.c"; done) "$here/host.c" \
  -nostartfiles -Wl,--no-entry,--strip-all,--stack-first,-z,stack-size=524288,--max-memory=268435456 \
  -Wl,--export=__stack_pointer,--export-table $(for name in $exports; do echo "-Wl,--export=$name"; done) \
  -o "$out"
ls -l "$out"
