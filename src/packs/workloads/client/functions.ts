// Finds a client's functions in the forms that modules have: named exports, a default object or class, or the result of `open`.
import { nearest } from "../../../text/nearest.ts";
import { listWords, plural } from "../../../text/words.ts";
import { formatSignature, type Kind, type Signature } from "../kind.ts";
import { ClientError } from "../results.ts";

type AnyFunction = (...parameters: unknown[]) => unknown;

/** A function of the client, bound to its object. */
export interface ClientFunction {
  readonly call: AnyFunction;
  /** Without the key, if it takes one. */
  readonly parameterCount: number;
  /** True if its first parameter is the key of a set, counter, queue or lock. */
  readonly takesKey?: boolean;
}

export type Functions = ReadonlyMap<string, ClientFunction>;

/** The parts of a kind of workload that say which functions its client has. */
export type ClientShape = Pick<Kind, "functions" | "keys">;

/** One use of a module, in this process or in that of a live client. */
export type Instance = Pick<ClientInstance, "open" | "listLifecycle" | "listOperations">;

const OPEN: Signature = { name: "open", aliases: ["connect"], parameters: ["node"] };
const LIFECYCLE: readonly Signature[] = [
  { name: "close", aliases: ["disconnect"], parameters: [] },
  { name: "setup", parameters: [] },
  { name: "isDefinite", parameters: ["error"] },
];

/** `open(node), write(key, value) and read(key)`. */
export function describeExports({ functions }: ClientShape): string {
  return listWords([OPEN, ...functions.filter(({ isOptional }) => isOptional !== true)].map(formatSignature));
}

/** One use of a module, from `open` to `close`. */
export class ClientInstance {
  readonly #kind: ClientShape;
  /** The objects that may have functions, the innermost last. */
  readonly #owners: unknown[];

  constructor(kind: ClientShape, namespace: object) {
    this.#kind = kind;
    // An ES module that was compiled to CommonJS has its default export one level further down.
    const main = readMember(namespace, "default");
    this.#owners = [namespace, main, readMember(main, "default")];
  }

  /** @returns false for a client that has no `open`, and so chooses its servers itself. */
  async open(...parameters: unknown[]): Promise<boolean> {
    const main = this.#owners.findLast((owner) => typeof owner === "function") as AnyFunction | undefined;
    const isClass = main !== undefined && /^class\b/.test(Function.prototype.toString.call(main));
    if (isClass) this.#owners.push(Reflect.construct(main, parameters));
    const isFactory = main !== undefined && !this.#owners.some((owner) => this.#hasOperations(owner));
    const open = this.find(OPEN)?.call ?? (isFactory ? main : undefined);
    const opened = await open?.(...parameters);
    // An `open` that is one assignment returns the driver's own object, whose methods are not the client's.
    if (!this.#owners.some((owner) => this.#hasOperations(owner))) this.#owners.push(opened);
    return isClass || open !== undefined;
  }

  find(signature: Signature): ClientFunction | undefined {
    return this.#owners.map((owner) => findFunction(owner, signature)).findLast((found) => found !== undefined);
  }

  /** `close`, `setup` and `isDefinite`, as far as the client has them. They are there even if `open` has failed. */
  listLifecycle(): Functions {
    return this.#list(LIFECYCLE);
  }

  /** @throws {ClientError} if a function is missing, or declares other parameters than it will receive. */
  listOperations(): Functions {
    const { functions: signatures, keys } = this.#kind;
    const found = this.#list(signatures);
    const missing = signatures.find(({ name, isOptional }) => isOptional !== true && !found.has(name));
    if (missing !== undefined) throw new ClientError(this.#describeMissing(missing));
    const [first] = signatures;
    const takesKey = keys === undefined && found.get(first.name)?.parameterCount === first.parameters.length + 1;
    const operations = new Map<string, ClientFunction>();
    for (const signature of signatures) {
      const one = found.get(signature.name);
      if (one === undefined) continue;
      const operation = takesKey ? withKey(one) : one;
      checkParameters(signature, operation);
      operations.set(signature.name, operation);
    }
    return operations;
  }

  #list(signatures: readonly Signature[]): Functions {
    const found = signatures.map((signature) => [signature.name, this.find(signature)] as const);
    return new Map(found.flatMap(([name, one]) => (one === undefined ? [] : [[name, one]])));
  }

  #hasOperations(owner: unknown): boolean {
    return findFunction(owner, this.#kind.functions[0]) !== undefined;
  }

  #describeMissing(missing: Signature): string {
    const names = this.#owners.slice(0, 2).flatMap((owner) => {
      const keys = typeof owner === "object" && owner !== null ? Object.keys(owner) : [];
      return keys.filter((key) => key !== "default" && typeof readMember(owner, key) === "function");
    });
    const near = nearest(missing.name, names);
    const has = names.length === 0 ? "It exports no function" : `It exports ${listWords([...new Set(names)])}`;
    const hint = near === undefined ? "" : `. Did you mean "${missing.name}" for "${near}"?`;
    return `it has no function ${formatSignature(missing)}. ${has}; expected ${describeExports(this.#kind)}${hint}`;
  }
}

/** True if an error proves that its operation had no effect. */
export function meansFailure(instance: Instance | undefined, error: unknown): boolean {
  if ((error as { readonly definite?: unknown } | null | undefined)?.definite === true) return true;
  try {
    return instance?.listLifecycle().get("isDefinite")?.call(error) === true;
  } catch {
    return false;
  }
}

function readMember(owner: unknown, name: string): unknown {
  const hasMembers = typeof owner === "function" || (typeof owner === "object" && owner !== null);
  return hasMembers ? Reflect.get(owner, name) : undefined;
}

function findFunction(owner: unknown, { name, aliases = [] }: Signature): ClientFunction | undefined {
  const found = [name, ...aliases].map((one) => readMember(owner, one)).find((one) => typeof one === "function");
  return found && { call: (found as AnyFunction).bind(owner), parameterCount: found.length };
}

function withKey({ call, parameterCount }: ClientFunction): ClientFunction {
  return { call, parameterCount: Math.max(0, parameterCount - 1), takesKey: true };
}

/** A function with other parameters would run, and make a correct system look broken. One with a rest parameter declares none. */
function checkParameters(signature: Signature, { parameterCount }: ClientFunction): void {
  const expected = signature.parameters.length;
  if (parameterCount === 0 || parameterCount === expected) return;
  const advice = parameterCount > expected ? ". Keep the connection in a variable that open(node) sets" : "";
  throw new ClientError(
    `${signature.name} has ${plural(parameterCount, "parameter")}; expected ${formatSignature(signature)}${advice}`,
  );
}
