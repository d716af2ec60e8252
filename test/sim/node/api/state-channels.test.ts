import { channel } from "node:diagnostics_channel";
import diagnostics from "node:diagnostics_channel";
import { expect, it } from "vitest";
import { hostedWorld } from "./hosts.ts";

it("records as a node's state what it publishes on faultline:STATE", async () => {
  const world = hostedWorld({
    n1: () => {
      const role = diagnostics.channel("faultline:role");
      role.publish("follower");
      setTimeout(() => role.publish({ value: "leader", term: 3, votes: ["n1"] }), 5);
    },
    n2: () => {
      diagnostics.channel("faultline:ready").publish(true);
      diagnostics.channel("faultline:ready").publish(undefined);
      diagnostics.channel("undici:request").publish("no state");
    },
  });
  await world.run(10);
  const states = world.records("state").filter(({ origin }) => origin === "program");
  expect(states.map(({ time, node, key, value, fields }) => [time, node, key, value, fields])).toEqual([
    [0, "n1", "role", "follower", {}],
    [0, "n2", "ready", "true", {}],
    [5_000, "n1", "role", "leader", { term: 3 }],
  ]);
  expect(channel("faultline:role").hasSubscribers).toBe(false);
});

it("tells the program's own listeners", async () => {
  const heard: unknown[] = [];
  await hostedWorld({
    n1: () => {
      const role = diagnostics.channel("faultline:role");
      const listener = (...message: unknown[]): void => void heard.push(message);
      diagnostics.subscribe(role.name, listener);
      role.publish("leader");
      diagnostics.unsubscribe(role.name, listener);
      role.publish("follower");
    },
  }).run(10);
  expect(heard).toEqual([["leader", "faultline:role"]]);
});
