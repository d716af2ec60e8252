// The tables of docs/reference/options.md, from the types and comments of the components.
import { join } from "node:path";
import ts from "typescript";
import { shareRows, table } from "./schema-tables.mjs";

/** The page describes these once, for all components. */
const PORTS = new Set(["clock", "timers", "random", "observer", "caches"]);

/** By entry point: a class for its constructor, `Class.method` for the last parameter of a method, or an interface. */
const LISTED = {
  "circuit-breaker": ["CircuitBreaker", "SlidingWindow"],
  hlc: ["HlcClock", "HlcClock.open"],
  lock: [
    "RedisLock",
    "PostgresLock",
    "Redlock",
    "RaftLock",
    "RedisLock.acquire",
    "LockElection",
    "FencingGuard",
    "SqlFencingGuard",
    "SqlEpochBook",
    "DiskEpochBook.open",
  ],
  "split-brain": ["WriteFence", "SplitBrainDetector", "SplitBrainDetector.watch", "Election", "SplitBrainCoordinator"],
  "failure-detector": ["PingFailureDetector"],
  raft: ["RaftNode", "RaftConfig"],
  failover: ["FailoverCoordinator"],
};

/** The sections of the page. @throws {Error} if an option has no comment. */
export function formatComponentOptions(root) {
  const fileOf = (entry) => join(root, "src/components", entry, "index.ts");
  const { options } = ts.parseJsonConfigFileContent(
    ts.readConfigFile(join(root, "tsconfig.json"), ts.sys.readFile).config,
    { ...ts.sys, readDirectory: () => [] },
    root,
  );
  const program = ts.createProgram(Object.keys(LISTED).map(fileOf), options);
  const checker = program.getTypeChecker();
  const missing = [];
  const owners = new Map();
  const sections = Object.entries(LISTED).flatMap(([entry, names]) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(fileOf(entry)));
    const tables = names.flatMap((name) => {
      const rows = listOptions(checker, findOptionsType(checker, module, name), name === "RaftConfig");
      missing.push(...rows.filter((row) => row.at(-1) === "").map(([option]) => `${name}: ${option}`));
      return [`### \`${name}\``, table(["option", "meaning"], shareRows(rows, { name, owners, refer: referTo }))];
    });
    return [`## \`faultline/components/${entry}\``, ...tables];
  });
  if (missing.length > 0) throw new Error(`These options need a comment:\n${missing.join("\n")}`);
  return sections;
}

function referTo(owner) {
  return [`As for [\`${owner}\`](#${owner.toLowerCase().replace(".", "")}).`];
}

function findOptionsType(checker, module, name) {
  const [owner, method] = name.split(".");
  const exported = checker.tryGetMemberInModuleExports(owner, module);
  if (exported === undefined) throw new Error(`${module.name} does not export ${owner}`);
  const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const instance = checker.getDeclaredTypeOfSymbol(symbol);
  if (!(symbol.flags & ts.SymbolFlags.Class)) return instance;
  const statics = checker.getTypeOfSymbol(symbol);
  if (method === undefined) return checker.getTypeOfSymbol(statics.getConstructSignatures()[0].parameters[0]);
  const member = checker.getTypeOfSymbol(statics.getProperty(method) ?? instance.getProperty(method));
  return checker.getTypeOfSymbol(member.getCallSignatures()[0].parameters.at(-1));
}

/** @param isPartial  The component takes any subset of this type. */
function listOptions(checker, type, isPartial) {
  const options = checker.getNonNullableType(type);
  const variants = options.isUnion() ? options.types : [options];
  const byName = new Map(variants.flatMap((variant) => variant.getProperties()).map((one) => [one.name, one]));
  const isRequired = ({ name }) =>
    !isPartial && variants.every((variant) => !((variant.getProperty(name)?.flags ?? -1) & ts.SymbolFlags.Optional));
  return [...byName.values()]
    .filter(({ name }) => !PORTS.has(name))
    .map((option) => [`\`${option.name}\`${isRequired(option) ? " (required)" : ""}`, describe(checker, option)]);
}

function describe(checker, option) {
  return ts
    .displayPartsToString(option.getDocumentationComment(checker))
    .replace(/\{@link (\S+?) ?\}/g, "`$1`")
    .replace(/(?<=\d)_(?=\d)/g, ",")
    .replace(/\s+/g, " ");
}
