import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { drawing, findGeneratedKind, listGeneratedKinds } from "../../src/plans/generated-kinds.ts";
import type { FaultInput } from "../../src/lab/scenario/model.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";
import { FAULT_KINDS } from "../sim/faults/built-in.ts";
import { BUILT_IN_FAULTS } from "../../src/catalog/all-packs.ts";
import { createCatalog } from "../../src/catalog/catalog.ts";

const namesOf = (kinds: readonly { readonly kind: string }[]): string[] => kinds.map(({ kind }) => kind);

describe("kinds of faults that plans draw", () => {
  it("are all but those that say why not", () => {
    const others = FAULT_KINDS.filter(({ kind }) => findGeneratedKind(kind, BUILT_IN_FAULTS) === undefined);
    expect(others.map(({ kind, draws }) => [kind, draws])).toEqual([
      ["release", "It only ends a hold, as the end of the hold does."],
      ["order", "What an operator can order is a matter of the program."],
      ["redis-loading", "A real server loads its data only after a start. The incidents of a Redis include it."],
      ...["postgres-demote", "mysql-demote", "mariadb-demote"].map((kind) => [
        kind,
        "A client must be written to handle it. The incidents of a service include it.",
      ]),
      ["abandon", "Only the clients of an `http` workload can do it. The incidents of a service include it."],
      ["cut-short", "It waits for a write. The incidents of a service include it."],
      ["damage", "no program promises to keep what its only disk has lost"],
      ["disk-write-back", "it harms nothing"],
      ["exec", "Only the scenario knows which commands its program has."],
      ["half-open", "A search tries it on long-lived connections, which alone stay half open for long."],
      ["idle-drop", "The idle time that matters depends on the program's pools and keepalives."],
      ["join", "It needs the group's own command, so the search of a cluster makes it."],
      ["leave", "It needs the group's own command, so the search of a cluster makes it."],
      ["lull", "It breaks nothing by itself. Recipes use it while a timeout runs out."],
      ["no-answer", "Only a client with a timeout survives it. The incidents of a service include it."],
      ["rare-path", "Storms take its names from the programs."],
      ["reads-only", "It breaks nothing by itself, and only goes with a partition."],
      ["refuse", "Only programs with TCP connections are affected. The incidents of a service include it."],
      ["surge", "It needs a group with `surge: true`. The incidents of a service include it."],
      [
        "suspend",
        "It breaks the assumption of every lease that clocks run. A search tries it on the clients of long-lived connections.",
      ],
      ["write-burst", "Only the clients of a workload with a generator can send it."],
    ]);
  });

  const all = FAULT_KINDS.flatMap(({ kind, endsItself, program }) => {
    const drawn = findGeneratedKind(kind, BUILT_IN_FAULTS);
    return drawn === undefined ? [] : [{ kind, endsItself, drawn, program }];
  });
  it.each(all)("give a valid fault for $kind", async ({ kind, endsItself, drawn, program }) => {
    const watched = [
      { program: "redis-server", name: "watched" },
      { program, name: "own", config: { monitor: "watched" } },
    ];
    const own = program === undefined ? [] : program === "redis-sentinel" ? watched : [{ program, name: "own" }];
    await fc.assert(
      fc.property(drawn.effect(drawing), (effect) => {
        const fault = { id: "drawn", kind, ...effect, at: "5s", ...(drawn.isMoment ? {} : { for: "3s" }) };
        const checked = checkScenario(
          {
            name: "around",
            nodes: [
              { program: "ha-node", count: 5 },
              { program: "redis", prefix: "redis" },
              { program: "ofd", prefix: "ofd" },
              ...own,
            ],
            faults: [fault as unknown as FaultInput],
            duration: "60s",
          },
          createCatalog(),
        );
        expect(checked.problems).toEqual([]);
        if (!endsItself) return;
        // What ends itself takes no `for`, and a plan must know how long it takes when it takes any time.
        expect(drawn.isMoment).toBe(true);
        if ("down" in effect) expect(drawn.lasts?.(effect, 5)).toBeGreaterThan(0);
      }),
      { numRuns: 60 },
    );
  });

  it("are drawn for a cluster that has what they break, and unasked only where a right program survives", () => {
    const plain = namesOf(listGeneratedKinds(new Set(["ha-node"]), BUILT_IN_FAULTS));
    expect(plain).toContain("crash");
    expect(plain).not.toContain("redis-down");
    expect(plain).not.toContain("wipe");
    const pos = namesOf(listGeneratedKinds(new Set(["pos-adapter", "redis", "ofd"]), BUILT_IN_FAULTS));
    expect(pos.filter((kind) => !plain.includes(kind))).toEqual([
      "redis-down",
      "redis-slow",
      "redis-failover",
      "ofd-fails",
      "ofd-timeout-after-accept",
      "ofd-slow",
      "ofd-duplicate-delivery",
    ]);
  });

  it("know how long a rolling restart takes", () => {
    expect(
      findGeneratedKind("rolling-restart", BUILT_IN_FAULTS)?.lasts?.({ nodes: ["all"], down: "2s", gap: "500ms" }, 4),
    ).toBe(10_000_000);
  });
});
