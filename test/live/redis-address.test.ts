import { describe, expect, it } from "vitest";
import { addressText, redisAddresses } from "../../src/live/redis-connection.ts";

const LOCAL = { host: "localhost", port: 6379, db: 0 };

describe("the address of a Redis", () => {
  it.each([
    ["localhost", [LOCAL]],
    [" 10.0.0.7:6380 ", [{ ...LOCAL, host: "10.0.0.7", port: 6380 }]],
    ["redis://[::1]:6379/3", [{ ...LOCAL, host: "::1", db: 3 }]],
    ["REDIS://localhost?family=6", [LOCAL]],
    [
      "rediss://ops:se%3Acret@redis.example/",
      [{ ...LOCAL, host: "redis.example", username: "ops", password: "se:cret", tls: {} }],
    ],
    // As people type passwords, without encoding them.
    ["redis://:p@s/s#w?%,d@localhost", [{ ...LOCAL, password: "p@s/s#w?%,d" }]],
    [
      "redis://:a,b@one:1,two:2",
      [
        { ...LOCAL, host: "one", port: 1, password: "a,b" },
        { ...LOCAL, host: "two", port: 2 },
      ],
    ],
    [
      ["redis://one", "redis://two"],
      [
        { ...LOCAL, host: "one" },
        { ...LOCAL, host: "two" },
      ],
    ],
  ])("%j", (given, expected) => {
    expect(redisAddresses(given)).toEqual(expected);
  });

  it.each(["", "http://localhost", "redis://", "localhost:port", "redis://localhost/users", "redis://h?tls=true", []])(
    "%j is refused",
    (given) => {
      expect(() => redisAddresses(given)).toThrow(
        "of a Redis server; expected redis://user:password@host:port/database",
      );
    },
  );

  it("is told without users and passwords", () => {
    const secret = "redis://ops:secret@localhost";
    expect(addressText(redisAddresses([secret, "[::1]:7"]))).toBe("localhost:6379, [::1]:7");
    expect(() => redisAddresses(`${secret}/x`)).toThrow('Invalid address "redis://…@localhost/x"');
  });
});
