import { runInThisContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { LuaMachine, type LuaScript } from "../../../src/programs/lua/lua-machine.ts";

const machine = new LuaMachine("local say = tostring; return function(problem) return say(problem) end", {
  twice: (stack) => {
    stack.pushNumber(stack.number(1) * 2);
    return 1;
  },
});

function compiled(text: string): LuaScript {
  const script = machine.compile(text, "test");
  if (typeof script === "string") throw new Error(script);
  return script;
}

const run = (script: LuaScript): string =>
  machine.run(script, (stack) => {
    stack.call(1, 1);
    return stack.text(-1);
  });

describe("the Lua machine", () => {
  it("runs a script on the same memory each time, whatever ran before it", () => {
    const script = compiled("seen = (seen or 0) + 1; return seen .. tostring({}) .. collectgarbage('count')");
    const first = run(script);
    run(compiled("seen = 5; string.rep = nil; local t = {} for i = 1, 1e5 do t[i] = {} end return #t"));
    expect(run(script)).toBe(first);
    expect(first).toMatch(/^1table: 0x/);
  });

  it("calls the host, also from a coroutine", () => {
    expect(run(compiled("return coroutine.wrap(function() return twice(21) end)()"))).toBe("42");
  });

  it("says what is wrong with a text, and where a script failed", () => {
    expect(machine.compile("x ==", "test")).toBe("test:1: '=' expected near '=='");
    expect(run(compiled("\nerror('no')"))).toBe("test:2: no");
    expect(run(compiled("local function f() return f() + 1 end return f()"))).toBe("test:1: stack overflow");
  });

  it("ends a script that asks for too much memory, and goes on", () => {
    expect(run(compiled("local s = 'x' while true do s = s .. s end"))).toBe("not enough memory");
    expect(run(compiled("return 1"))).toBe("1");
  });

  it("takes texts longer than its own room", () => {
    const text = "y".repeat(3_000_000);
    const script = compiled(`return #"${text}"`);
    expect([run(script), run(compiled("return 1")), run(script)]).toEqual(["3000000", "1", "3000000"]);
  });

  it("can be stopped in a loop without an end", () => {
    const script = compiled("while true do end");
    const world = globalThis as { loop?: () => string };
    world.loop = () => run(script);
    expect(() => runInThisContext("loop()", { timeout: 100 }) as string).toThrow("Script execution timed out");
    delete world.loop;
    expect(run(compiled("return 1"))).toBe("1");
  });
});
