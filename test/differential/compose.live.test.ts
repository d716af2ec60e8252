// The reading of Compose files, against `docker compose config`.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readCompose, type Service } from "../../src/lab/scenario/compose/compose-file.ts";
import { findCompose } from "../../src/adopt/init/compose/find-compose.ts";
import { splitCommands } from "../../src/text/shell-words.ts";
import { PROJECTS } from "../adopt/init/compose-projects.ts";
import { writeFiles, type Files } from "../adopt/init/run-init.ts";
import { testFolder } from "../e2e/run-cli.ts";

const root = testFolder().path;
const COMPOSE = [[process.env["DOCKER_COMPOSE"] ?? "docker-compose"], ["docker", "compose"]].find(
  ([program = "", ...args]) => String(spawnSync(program, [...args, "config", "--help"]).stdout).includes("--format"),
);
const SKIPPED = "Docker Compose is not installed; DOCKER_COMPOSE names its program";

const ENV_SYNTAX = String.raw`# a comment
COLOR=a#b
PAGE=http://web/#/home
CUT=a # comment
QUOTE="say \"hi\"" # comment
HOST=db
ADDRESS=$HOST:80
  export SPACED =  wide open  
YAML: 1
LITERAL='$HOST \n it\'s'
ESCAPES="a\tb\nc\\d \$HOST \q \0101"
LINES="one
two"
OUTER=${"${FROM_DOT_ENV}"}-${"${NONE:-usual}"}-$$-$OWN
FROM_DOT_ENV
ABSENT
EMPTY=
TICKS=${"`a b`"}
dotted.name=ü
`;

const CASES: Readonly<Record<string, Files>> = {
  ...Object.fromEntries(Object.entries(PROJECTS).filter(([name]) => name !== "unbuilt")),
  "syntax of env files": {
    ".env": "BASE=x\nFROM_DOT_ENV=${BASE}y\nA: 1\nHOST=outer\n",
    "app.env": ENV_SYNTAX,
    "windows.env": '\uFEFFW1=a\r\nW2="b"\r\nW3=$COLOR\r\n',
    "raw.env": '# comment\nRAW="kept" # too $HOST\n',
    "compose.yaml": `services:
  api:
    image: a
    env_file: [app.env, windows.env, { path: raw.env, format: raw }, { path: none.env, required: false }]
    environment: { OWN: own, COLOR: $A, PAGE: , BASE: , N1: 1.10, N2: 010, N3: 0x1F, N4: 1_000, N5: True, N6: "007", N7: 1e3, N8: 1234567890123456789, N9: yes, N10: 09 }
`,
  },
  "extends across files": {
    ".env": "MODE=live\n",
    "common/.env": "MODE=other\n",
    "common/base.env": "FROM_BASE=1\n",
    "common/base.yaml": `services:
  root: { image: a, environment: [ROOT=1, MODE=root], command: [a, b], volumes: ["./x:/x", "./y:/y"] }
  base:
    extends: root
    build: { context: .., dockerfile: Dockerfile.api, args: [A=1] }
    deploy: { replicas: 3 }
    environment: { MODE: "\${MODE:-dev}" }
    env_file: base.env
    ports: ["3000"]
`,
    "compose.yaml": `services:
  db: { image: postgres }
  cache: { image: redis }
  api:
    extends: { file: common/base.yaml, service: base }
    build: { target: prod, args: { B: 2 } }
    deploy: { resources: { limits: { memory: 1G } } }
    ports: ["3000", "81:80"]
    volumes: ["./z:/y"]
    command: c "d e"
  one: { build: ., depends_on: [db] }
  two: { extends: one, depends_on: { cache: { condition: service_healthy } } }
`,
  },
  "an override": {
    "docker-compose.yml": `services:
  db: { image: postgres, ports: ["5432:5432"], environment: { A: 1, B: 2 } }
  old: { image: a }
  api: { build: ./api, environment: [A=base, B=base], ports: ["80:3000"], command: [a], depends_on: [db], entrypoint: [e] }
`,
    "compose.override.yml": `services:
  db: { ports: !reset [], environment: { A: !reset null } }
  old: !reset null
  api: { build: { target: dev }, environment: { A: override }, ports: !override ["81:3001"], command: [b] }
  added: { image: b }
`,
  },
  "include, profiles and COMPOSE_FILE": {
    ".env": "COMPOSE_FILE=a.yaml:deploy/b.yaml\nCOMPOSE_PROFILES=on\nOUTER=1\n",
    "a.yaml":
      "include: [stores/compose.yaml]\nservices:\n  api: { image: a, profiles: [on] }\n  off: { image: a, profiles: [off] }\n",
    "deploy/b.yaml": "services:\n  api: { volumes: ['./src:/src', { type: bind, source: ./t, target: /t }] }\n",
    "stores/.env": "OUTER=2\nINNER=3\n",
    "stores/compose.yaml":
      "services:\n  db: { image: postgres, environment: { X: $OUTER$INNER }, volumes: ['./sql:/sql'] }\n",
  },
};

interface Printed {
  readonly image?: string;
  readonly build?: object;
  readonly command?: readonly string[] | null;
  readonly entrypoint?: readonly string[] | null;
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly depends_on?: Readonly<Record<string, { readonly condition?: string | undefined }>>;
  readonly ports?: readonly { readonly target: number; readonly published?: string | number | undefined }[];
  readonly volumes?: readonly {
    readonly type?: string;
    readonly source?: string | undefined;
    readonly target: string;
  }[];
  readonly deploy?: { readonly replicas?: number | undefined };
}

/** The parts of a service that `init` uses. */
function select({
  image,
  build,
  command,
  entrypoint,
  environment,
  depends_on: awaited,
  ports,
  volumes,
  deploy,
}: Printed) {
  return {
    image,
    build: build && { dockerfile: "Dockerfile", ...build },
    replicas: deploy?.replicas,
    command: command ?? undefined,
    entrypoint: entrypoint ?? undefined,
    environment: Object.fromEntries(Object.entries(environment ?? {}).filter(([, value]) => value !== null)),
    awaited: Object.entries(awaited ?? {})
      .map(([name, { condition }]) => `${name} ${condition}`)
      .sort(),
    ports: (ports ?? []).map(({ published, target }) => `${published}:${target}`),
    volumes: (volumes ?? []).map(({ type, source, target }) => `${type === "volume" ? undefined : source}:${target}`),
  };
}

function toPrinted({ command, entrypoint, variables, links = [], ...service }: Service): Printed {
  const split = (given: Service["command"]) => (typeof given === "string" ? splitCommands(given).flat() : given);
  const linked = Object.fromEntries(links.map((link) => [link.split(":")[0]!, { condition: "service_started" }]));
  const parts = { command: split(command), entrypoint: split(entrypoint), environment: variables };
  return { ...service, ...parts, depends_on: { ...linked, ...service["depends_on"] } } as Printed;
}

function askCompose(folder: string) {
  const [program = "", ...args] = COMPOSE ?? [];
  const env = { PATH: process.env["PATH"], HOME: process.env["HOME"] };
  return spawnSync(program, [...args, "-p", "shop", "config", "--format", "json"], {
    cwd: folder,
    env,
    encoding: "utf8",
  });
}

it.for(Object.keys(CASES))("reads %s as Compose does", (name, context) => {
  context.skip(COMPOSE === undefined, SKIPPED);
  const files = Object.entries(CASES[name]!).map(([path, text]) => [path, String(text).replace("name: My Shop\n", "")]);
  const folder = writeFiles(join(root, name.replace(/\W+/g, "-")), Object.fromEntries(files) as Files);
  const { status, stdout, stderr } = askCompose(folder);
  expect(status, stderr).toBe(0);
  // Compose prints a file that it can read again.
  const { services } = JSON.parse(stdout.replaceAll("$$", "$")) as { services: Record<string, Printed> };
  const own = [...readCompose(findCompose(folder)!.paths).services].filter(([, { isActive }]) => isActive);
  expect(Object.fromEntries(own.map(([key, service]) => [key, select(toPrinted(service))]))).toEqual(
    Object.fromEntries(Object.entries(services).map(([key, service]) => [key, select(service)])),
  );
});

it.for(['A="open', "A B=1", "A=${B", "A!=1"])("refuses the line %s as Compose does", (line, context) => {
  context.skip(COMPOSE === undefined, SKIPPED);
  const files = { "a.env": `OK=1\n${line}\n`, "compose.yaml": "services: { a: { image: a, env_file: a.env } }" };
  const folder = writeFiles(join(root, Buffer.from(line).toString("hex")), files);
  expect(askCompose(folder).status).not.toBe(0);
  expect(() => readCompose([join(folder, "compose.yaml")])).toThrow(/a\.env:2:1 COMPOSE: Invalid line/);
});
