import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import { isSameSignature } from "../../../src/examine/failure/stored-names.ts";
import { restoreScenario } from "../../../src/lab/secrets/restore-scenario.ts";
import { findScenarioSecrets, maskScenario } from "../../../src/lab/secrets/scenario-secrets.ts";
import { Statement } from "../../../src/packs/stores/postgres/protocol/statement.ts";
import { RespCallReader } from "../../../src/packs/stores/redis/call-reader.ts";
import { Secrets } from "../../../src/text/secrets/secrets.ts";
import { isSecretName, isSecretVariable } from "../../../src/text/secrets/names.ts";
import { findFileSecrets, findVariableSecrets } from "../../../src/text/secrets/variables.ts";

const maskWith = (env: object, text: string): string =>
  findScenarioSecrets({ name: "ticket-shop", nodes: [{ name: "api", env }] }).maskValues(text);

describe("the secrets of a variable", () => {
  it.each([
    ["MAIL_KEY", "abcdefg", "abcdefg"],
    ["PGPASSWORD", "12345678", "12345678"],
    ["REDIS_AUTH", "open sesame", "open sesame"],
    ["API_KEYS", "first1Key,second2Key", "second2Key"],
    ["DATABASE_URL", "postgres://app:p%40ss%2Fw@db/app", "p@ss/w"],
    ["SENTRY_DSN", "https://abc123def456@sentry/7", "abc123def456"],
    ["HOOK", "https://chat/api/7/made0up1made2up3made4up5", "made0up1made2up3made4up5"],
    ["MAPS", "https://maps/find?q=a&key=abc-def", "abc-def"],
    ["STRIPE", "sk_test_madeup", "sk_test_madeup"],
  ])("include that of %s=%s", (name, value, secret) => expect(findVariableSecrets(name, value)).toContain(secret));

  it.each([
    ["TOKEN_TTL", "900000"],
    ["MAX_TOKENS_PER_USER", "100000"],
    ["LOCK_KEY", "lock:report"],
    ["BYPASS", "checkout"],
    ["PWD", "/srv/tickets"],
    ["WEBHOOK_URL", "http://api:3000/webhooks/stripe"],
    ["TOKEN_URL", "http://auth/oauth2/token"],
    ["QUEUE", "customer_orders_v2_replica_1"],
  ])("are none in %s=%s", (name, value) => expect(findVariableSecrets(name, value).join("")).toBe(""));
});

describe("the secrets of a variable of an envFile", () => {
  it.each([
    ["LICENSE", "madeUp-05-4a7d", "madeUp-05-4a7d"],
    ["PHRASE", "correct-horse-battery", "correct-horse-battery"],
    ["BOT", "123456:madeUp-06", "madeUp-06"],
    ["STORAGE", "AccountName=shop;Sas=madeUp-02+abc/def==", "madeUp-02+abc/def=="],
    ["SLACK_URL", "https://hooks.example/services/T0/B0/madeUp-07", "madeUp-07"],
    ["MAPS_URL", "https://maps.example/find?k=madeUp-08", "madeUp-08"],
    ["ACCOUNT", '{"id":"madeUp-09"}', "madeUp-09"],
    ["BLOB", "/wJalrXUtnFEMI/K7MDENG", "/wJalrXUtnFEMI/K7MDENG"],
    ["CARD", "4111111111111111", "4111111111111111"],
  ])("include that of %s=%s", (name, value, secret) => expect(findFileSecrets(name, value)).toContain(secret));

  it.each([
    ["PORT", "3000"],
    ["TIMEOUT", "2500ms"],
    ["NODE_ENV", "production"],
    ["CACHE", "cache.internal:6379"],
    ["BROKERS", "10.0.0.1:9092,kafka-2:9092"],
    ["DB_HOST", "postgres-1"],
    ["UPLOADS", "/var/lib/shop/uploads"],
    ["API_URL", "http://api:3000/v2/customer_orders?format=json"],
  ])("are none in %s=%s", (name, value) => expect(findFileSecrets(name, value).join("")).toBe(""));
});

describe("the name of a secret", () => {
  it.each(["pw", "sig", "hmac", "creds", "accountKey", "otp"])(
    "counts in a variable, a field and a query: %s",
    (name) => {
      const secrets = new Secrets();
      expect(isSecretVariable(name.toUpperCase())).toBe(true);
      expect(secrets.maskData({ [name]: "madeUp-10" })).toEqual({ [name]: "•••" });
      expect(secrets.mask(`{"${name}":"madeUp-10"}`)).toBe(`{"${name}":"•••"}`);
      expect(secrets.mask(`GET /maps?q=1&${name}=madeUp-10`)).toBe(`GET /maps?q=1&${name}=•••`);
    },
  );

  it("hides no plain word under a name that has other meanings too", () => {
    const secrets = new Secrets();
    secrets.learn("stopping { sig: 'SIGTERM' }");
    expect(secrets.mask("{ sig: 'SIGTERM' }: got SIGTERM")).toBe("{ sig: 'SIGTERM' }: got SIGTERM");
  });

  it("is `key` only where that does not name an entry of a store", () => {
    const secrets = new Secrets();
    expect(secrets.mask("GET /maps?key=madeUp-08")).toBe("GET /maps?key=•••");
    expect(secrets.mask("GET /kv?key=user12")).toBe("GET /kv?key=user12");
    expect(isSecretName("key")).toBe(false);
  });
});

describe("a known secret", () => {
  const secret = "Tq7/x+\"z' é&<9\\Lm2Vb8Rw";
  const json = (text: string): string => JSON.stringify(text).slice(1, -1);
  const encode = (text: string, as: BufferEncoding): string => Buffer.from(text).toString(as);

  it.each<[string, string]>([
    ["a URL", encodeURIComponent(secret)],
    ["a path", encodeURI(secret).replace(/%../g, (escape) => escape.toLowerCase())],
    ["a form", new URLSearchParams({ a: secret }).toString().slice(2)],
    ["JSON", json(secret).replace("é", "\\u00e9").replace("/", "\\/")],
    ["JSON in JSON", json(json(secret))],
    ["JSON in a URL", encodeURIComponent(json(secret))],
    ["HTML", secret.replace(/[&<"']/g, (one) => `&#${one.charCodeAt(0)};`)],
    ["SQL", secret.replace("'", "''")],
    ["bytes", encode(secret, "latin1")],
    ["the output of inspect", inspect(secret).slice(1, -1)],
    ["hex", encode(secret, "hex")],
    ["capital hex", encode(secret, "hex").toUpperCase()],
    ...["", "a:", "me:", "app:"].map((user): [string, string] => [
      `base64 of ${user}`,
      encode(user + secret, "base64"),
    ]),
    ["base64url", encode(secret, "base64url")],
    ["a text that a program cut", secret.slice(0, 14)],
    ["its last characters", secret.slice(-13)],
  ])("is masked in %s", (_, text) => expect(maskWith({ A_SECRET: secret }, `(${text})`)).toBe("(•••)"));

  it("is masked wherever a limit cuts it", () => {
    for (const text of [secret, encodeURIComponent(secret), encode(secret, "hex")])
      for (let length = 14; length < text.length; length++)
        expect(maskWith({ A_SECRET: secret }, `${text.slice(0, length)}…`)).toMatch(/^•••.{0,6}…$/);
    expect(maskWith({ A_SECRET: "swordfish" }, "swordf… swordfi")).toBe("•••… swordfi");
  });

  it("is masked beside the placeholders of a node", () => {
    const env = { A_KEY: "first1Key-{id}", PEERS: { eachPeer: "http://me:second2Key@{id}" } };
    expect(maskWith(env, "first1Key-api1 second2Key")).toBe("•••api1 •••");
  });

  it("is masked where it overlaps another", () => {
    expect(maskWith({ A_KEY: "first1shared", B_KEY: "shared2second" }, "first1shared2second")).toBe("•••");
  });
});

describe("ordinary text", () => {
  it.each([
    [{ POSTGRES_PASSWORD: "postgres" }, "1 × postgres, postgres://db"],
    [{ JWT_SECRET: "not-a-secret", PASSWORD: "test" }, "not-a-secret: a test failed"],
    [{ DB_PASSWORD: "ticket" }, "ticket-shop sold a ticket"],
    [{ DATABASE_URL: "postgres://orders:orders@db/orders" }, "INSERT INTO orders"],
    [{ PASSWORD: "pay" }, "POST /pay"],
    [{ PASSWORD: "charge" }, "POST /charges recharge"],
    [{ PIN: "123456" }, "at 91234567 µs"],
  ])("stays with %j", (env, text) => expect(maskWith(env, text)).toBe(text));

  it("loses a short secret only after a name", () => {
    expect(maskWith({ MAIL_KEY: "pay" }, "pay MAIL_KEY=pay password=pay ://a:pay@b")).toBe(
      "pay MAIL_KEY=••• password=••• ://a:•••@b",
    );
  });

  it("teaches no secrets", () => {
    const secrets = new Secrets();
    secrets.learn('password: incorrect {"token_type":"opaque","passwordChangedAt":"2024-01-01"}');
    expect(secrets.isEmpty).toBe(true);
  });
});

it("learns the secrets that a text names", () => {
  const secrets = new Secrets();
  secrets.learn(`redis://:p%40ssword1@cache postgres://a:postgres@db\nauthorization: Basic ${btoa("me:swordfish")}`);
  expect(secrets.mask("xp@ssword1x swordfish postgres")).toBe("x•••x ••• postgres");
});

describe("nested data", () => {
  const show = (data: unknown): unknown => {
    const secrets = new Secrets();
    secrets.learnData(data);
    return secrets.maskData(data);
  };

  it.each([
    [{ a: [{ b: { password: "x" } }] }, { a: [{ b: { password: "•••" } }] }],
    [
      { apiKey: 123456, hasPassword: true },
      { apiKey: "•••", hasPassword: true },
    ],
    [
      { credentials: { user: "alice" }, by: "alice" },
      { credentials: { user: "•••" }, by: "alice" },
    ],
    [
      { accessToken: "12345678", note: "sent 12345678" },
      { accessToken: "•••", note: "sent •••" },
    ],
    [{ body: '{"pwd":"x1"}' }, { body: '{"pwd":"•••"}' }],
    [
      { token: "first1Token", seen: { first1Token: 1 } },
      { token: "•••", seen: { "•••": 1 } },
    ],
  ])("loses the secrets of %j", (data, masked) => expect(show(data)).toEqual(masked));

  it.each([
    { token: 17, epoch: 3, fencing: "9007199254740993" },
    { token: "1.8", largestToken: "18446744073709551615", fencingToken: "term-3/index-70" },
    { operation: "lock.acquire", key: "jobs", token: "0123456789abcdef0123456789abcdef" },
    { tokenTtl: "30 seconds", tokens: 5, pass: 2, PWD: "/srv/tickets" },
  ])("keeps %j", (data) => expect(show(data)).toBe(data));
});

it.each([
  'db.createUser({ user: "audit", pwd: "planted-1", roles: [] })',
  'db.changeUserPassword("audit", "planted-1")',
  "CREATE ROLE audit LOGIN PASSWORD 'pla1'",
  "SET PASSWORD FOR audit = 'planted-1'",
  "INSERT INTO users (name, password) VALUES ('audit', crypt('planted-1', gen_salt('bf'))), ('a,b', 'planted-2');",
  "ACL SETUSER audit on >planted-1 ~*",
])("masks and restores the password of the script %s", (init) => {
  const scenario = { nodes: [{ config: { init } }] };
  const masked = maskScenario(scenario);
  expect(masked.nodes[0]?.config.init).toBe(init.replace(/planted-\d|pla1/g, "•••"));
  expect(restoreScenario(masked, scenario)).toEqual(scenario);
});

describe("a decoder", () => {
  it("of PostgreSQL names each value by its column", () => {
    const sql = `insert into t (a, at, "b") values ('x, y', now(), crypt($1)), ($2, 1, 'it''s') on conflict (a) do update set c = $2`;
    const found = new Statement(sql, ["one", "two"]).findSecrets({ details: { columns: ["d"], rows: [["three"]] } });
    expect(found.map(({ name, value }) => `${name}=${value}`)).toEqual(
      "a=x, y|b=one|a=two|b=it's|c=two|d=three".split("|"),
    );
  });

  it.each([
    ["AUTH app s", [{ value: "s" }]],
    ["HELLO 3 AUTH app s SETNAME a", [{ value: "s" }]],
    ["ACL SETUSER app on >s ~*", [{ value: "s" }]],
    ["CONFIG SET requirepass s", [{ name: "requirepass", value: "s" }]],
    ["HSET user:1 password s", [{ name: "password", value: "s" }]],
    ["SET a b", []],
  ])("of Redis reads %s", (line, found) => {
    expect(new RespCallReader().readRequests(`${line}\r\n`)[0]?.findSecrets?.()).toEqual(found);
  });
});

describe("a scenario", () => {
  const client = (token: string): object => ({
    steps: [{ request: `GET /${token.length}`, headers: { Authorization: `Bearer ${token}` } }],
  });
  const original = {
    nodes: [
      { env: { PIN: 1234, A_KEY: "first1Key", B_KEY: "second2Key", PORT: 3000 } },
      { env: ["C_TOKEN=abc", "POSTGRES_PASSWORD=postgres"] },
      { config: { password: "xy", routes: { "GET /first1Key": 1, "GET /second2Key": 2 } } },
    ],
    workload: [client("client1Token"), client("other2ClientToken")],
  };

  it("is masked, and restored from its file", () => {
    const masked = maskScenario(original);
    expect(JSON.stringify(masked)).not.toMatch(/1234|\dKey|abc|xy|\d\w*Token/);
    expect(JSON.stringify(masked)).toContain("POSTGRES_PASSWORD=postgres");
    expect(restoreScenario(masked, original)).toEqual(original);
  });

  it("is restored after a shrink", () => {
    const shrunk = { ...original, workload: [{ ...original.workload[1], clients: 1 }], faults: [{ kind: "crash" }] };
    expect(restoreScenario(maskScenario(shrunk), original)).toEqual(shrunk);
  });

  it("keeps the names of values that a client reads from a response", () => {
    const steps = [{ keep: { token: "json.token" } }, { headers: { Authorization: "Bearer {token}" } }];
    expect(findScenarioSecrets({ workload: [{ steps }] }).isEmpty).toBe(true);
  });
});

it("recognises a kept failure whose signature was stored with its secret", () => {
  expect(isSameSignature("expect:key=first1Key", "expect:key=•••")).toBe(true);
  expect(isSameSignature("expect:other=first1Key", "expect:key=•••")).toBe(false);
});
