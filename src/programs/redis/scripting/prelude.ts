/** Name of scripts in errors. */
export const SCRIPT_NAME = "user_script";

/**
 * Sets up the script environment of Redis: the table `redis`, read-only globals, and errors with their location.
 * Functions of the host are `command`, `try_command`, `sha1hex`, `log`, `random` and `set_version`. It leaves the
 * handler of errors, `KEYS` and `ARGV`.
 *
 * @see redis.io, Redis Lua API reference.
 */
export const PRELUDE = `
local command, try_command, sha1hex, log, draw, set_version = command, try_command, sha1hex, log, random, set_version
local protect, is_protected, getinfo = protect, is_protected, debug.getinfo
local error, type, tostring, next, select = error, type, tostring, next, select
local getmetatable, setmetatable, floor = getmetatable, setmetatable, math.floor

-- A script that catches an error gets its text.
local catch = pcall
local function unwrap(is_ok, problem, ...)
  if not is_ok and type(problem) == "table" and problem.err then return false, problem.err end
  return is_ok, problem, ...
end
function pcall(...) return unwrap(catch(...)) end

local function reply(field, ...)
  local text = ...
  if select("#", ...) ~= 1 or type(text) ~= "string" then return { err = "ERR wrong number or type of arguments" } end
  return { [field] = text }
end

redis = {
  call = command,
  pcall = try_command,
  sha1hex = sha1hex,
  log = log,
  setresp = set_version,
  REDIS_VERSION = "7.0.15", REDIS_VERSION_NUM = 458767,
  LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
  REPL_NONE = 0, REPL_AOF = 1, REPL_SLAVE = 2, REPL_REPLICA = 2, REPL_ALL = 3,
}
function redis.status_reply(...) return reply("ok", ...) end
function redis.error_reply(...)
  local made = reply("err", ...)
  local text = made.err:gsub("^%-", "")
  return { err = text:find(" ", 1, true) and text or "ERR " .. text }
end
function redis.replicate_commands() return true end
function redis.set_repl() end
function redis.breakpoint() return false end
function redis.debug() end
function redis.acl_check_cmd() return true end

-- Numbers of the node, until a script names a seed: from then on those of rand48, as everywhere.
local high, low
function math.randomseed(seed)
  local bits = seed % 4294967296 * 65536 + 0x330E
  high, low = floor(bits / 16777216), bits % 16777216
end
local function fraction()
  if not high then return draw() end
  local product = low * 0xECE66D + 11
  high = (high * 0xECE66D + low * 0x5DE + floor(product / 16777216)) % 16777216
  low = product % 16777216
  return floor((high * 16777216 + low) / 131072) % 2147483647 / 2147483647
end
function math.random(first, last)
  if not first then return fraction() end
  if not last then first, last = 1, first end
  if first > last then error("bad argument #" .. (first == 1 and 1 or 2) .. " to 'random' (interval is empty)", 2) end
  return floor(fraction() * (last - first + 1)) + first
end

KEYS, ARGV = {}, {}

local known = {}
for name in ([[KEYS ARGV _G _VERSION assert bit cjson cmsgpack collectgarbage coroutine error gcinfo getmetatable ipairs load loadstring
  math next pairs pcall rawequal rawget rawset redis select setmetatable string struct table tonumber tostring type unpack xpcall]])
  :gmatch("%S+") do known[name] = true end
for name in next, _G do if not known[name] then _G[name] = nil end end
setmetatable(_G, {
  __index = function(_, name)
    error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
  end,
})

local function seal(given)
  if type(given) ~= "table" or given == KEYS or given == ARGV or is_protected(given) then return end
  protect(given)
  for _, value in next, given do seal(value) end
  seal(getmetatable(given))
end
seal(_G)

return function(problem)
  if type(problem) ~= "table" then problem = { err = "ERR " .. tostring(problem) } end
  for level = 2, 20 do
    local place = getinfo(level, "Sl")
    if not place then break end
    if place.source == "@${SCRIPT_NAME}" then
      problem.line = place.currentline
      break
    end
  end
  return problem
end, KEYS, ARGV
`;
