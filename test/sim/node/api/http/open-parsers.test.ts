import http from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { hostedWorld } from "../hosts.ts";

it("leaves nothing of a program in the parser of an open connection, which other runs may know", async () => {
  let parser: object = {};
  const world = hostedWorld({
    n1: () => {
      http
        .createServer(({ socket }) => (parser = Reflect.get(socket, "parser") as object))
        .listen(80, () => http.get("http://localhost"));
    },
  });
  await world.run(10);
  const references = (): unknown[] => Object.values(parser).filter((value) => Object(value) === value);
  expect(references()).not.toEqual([]);
  world.cluster.close();
  await nextTurn();
  expect(references()).toEqual([]);
});
