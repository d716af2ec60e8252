import { describe, expect, it } from "vitest";
import { RunScale } from "../../src/report/page/axis.ts";
import { maskSecrets, maskSource } from "../../src/text/secrets/masks.ts";
import { respDecoder } from "../../src/packs/stores/redis/decoder.ts";

describe("masks by name", () => {
  it.each([
    ["Authorization: Digest a=b, c=d\r\nHost: x", "Authorization: •••\r\nHost: x"],
    ["no-stale-token: w1 sent x-auth-token: abcdefghij", "no-stale-token: w1 sent x-auth-token: •••"],
    ["X-OTP-Token: 123456\r\nx-fencing-token: 7", "X-OTP-Token: •••\r\nx-fencing-token: 7"],
    ["set-cookie: a=b; Path=/", "set-cookie: •••"],
    ['{"password":"a\\"b","n":1}', '{"password":"•••","n":1}'],
    ['{"msg":"{\\"apiKey\\":\\"k\\"}"}', '{"msg":"{\\"apiKey\\":\\"•••\\"}"}'],
    ["{ user: 'a', password: 'b c' }", "{ user: 'a', password: '•••' }"],
    ["user=a&password=b&c=d", "user=a&password=•••&c=d"],
    ["postgres://app:p@ss@db:5432/x", "postgres://app:•••@db:5432/x"],
    ["ALTER ROLE app PASSWORD 'it''s'", "ALTER ROLE app PASSWORD '•••'"],
    ["CONFIG SET requirepass abc", "CONFIG SET requirepass •••"],
  ])("masks %j", (text, masked) => {
    expect(maskSecrets(text)).toBe(masked);
    expect(maskSecrets(masked)).toBe(masked);
  });

  it.each([
    "lock.acquired token=17",
    '{"fencingToken":12}',
    "http://api:3000/a",
    "Basic authentication failed",
    "WHERE token = $1",
  ])("leaves %j alone", (text) => expect(maskSecrets(text)).toBe(text));

  it("masks only the literals of source code", () => {
    expect(maskSource('get("http://a/?api_key=abc&b=1")')).toBe('get("http://a/?api_key=•••&b=1")');
    expect(maskSource("const password = `abc`;")).toBe("const password = `•••`;");
    expect(maskSource('const token = sign(user, { secret: "abc" });')).toBe(
      'const token = sign(user, { secret: "•••" });',
    );
  });

  it.each([[["auth", "a"]], [["AUTH", "user", "a"]], [["hello", "3", "auth", "user", "a"]]])(
    "labels %j without its password",
    (words) => {
      const data = `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;
      expect(respDecoder.describe(data)?.text).toMatch(/auth •••$/i);
    },
  );
});

it("gives a lull a tenth of the whole run's width", () => {
  const scale = new RunScale({ endTime: 31e6, lull: { from: 1e6, to: 30e6 } });
  expect((scale.x(30e6) - scale.x(1e6)) / (scale.x(31e6) - scale.x(0))).toBeCloseTo(0.1);
  for (const time of [0, 5e5, 7e6, 305e5]) expect(scale.time(scale.x(time))).toBeCloseTo(time);
});
