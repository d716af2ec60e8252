// Adds *probes* to a file: functions through which the simulator reads what only the file's own code can reach.
//
//   function createStore() {        function createStore() {;PROBE.scope(3, (i) => { switch (i) { case 0: return copy; } });
//     let copy;                       let copy;
//     return () => (copy = load());   return () => (copy = load());
//
// For a page or an explanation, `step-probes.ts` adds its own.
import type { AnyNode, BlockStatement, Class, Function as FunctionNode, Identifier, Program } from "acorn";
import { basename } from "node:path";
import type { CodeSite, StepSite } from "../../api/variable-watcher.ts";
import { scan } from "../scan.ts";
import { Insertions, Order } from "./insertions.ts";
import { SourceLocator } from "./source-locator.ts";
import { StepProber } from "./step-probes.ts";
import { findBodyPlace, isCode, isLoop, listBound, listChildren, listWritten, type Name } from "./syntax.ts";

const PROBE = "$fsee";
/** The text of a function may be compiled again elsewhere, as in a worker. */
const GUARD = `typeof ${PROBE}=="object"&&${PROBE}`;
const LINE_END = /[ \t]*(?:\/\/.*)?(?:\r?\n|$)/y;
const CODE_MAX = 160;

export interface Variable {
  readonly name: string;
  /** True if it is never assigned again. */
  readonly isConstant: boolean;
  readonly declaration: CodeSite;
}

/** A module, a function or a block with its variables, the instances of a class, or the private or static fields of a class. */
export interface ScopeSite {
  /** Start of the paths of its variables: `createStore`. Empty for a module. */
  readonly name: string;
  /** Name of the source file without its extension. */
  readonly file: string;
  readonly line: number;
  readonly variables: readonly Variable[];
}

export interface ProbedFile {
  readonly text: string;
  readonly scopes: readonly ScopeSite[];
  readonly steps: readonly StepSite[];
  readonly insertions: Insertions;
  /** Its literal texts and numbers. */
  readonly literals: ReadonlySet<string>;
}

export interface ProbeOptions {
  readonly path: string;
  readonly type: "module" | "script";
  readonly hasSteps: boolean;
}

interface Declaration {
  readonly id: Pick<Identifier, "name" | "start">;
  readonly kind: string;
  isCaptured: boolean;
  isAssigned: boolean;
  /** Set if it has a probe. */
  variable?: Variable;
}

interface Scope {
  readonly name: string;
  /** Number of the functions around it. */
  readonly depth: number;
  readonly declared: Map<string, Declaration>;
  /** True for an async function with a loop, whose variables outlive an event without any closure. */
  readonly isLongLived: boolean;
}

/** The surroundings of a node in the tree. */
interface Context {
  /** The name that a function or class at this place gets. */
  readonly hint?: string;
  readonly isInLoop?: boolean;
}

/** @returns `undefined` if the parser rejects the file. Node.js then reports the syntax error. */
export function addProbes(text: string, options: ProbeOptions): ProbedFile | undefined {
  let program: Program;
  try {
    ({ program } = scan(text, options.type));
  } catch {
    return undefined;
  }
  return new Prober(text, options).run(program);
}

class Prober {
  readonly #text: string;
  readonly #options: ProbeOptions;
  readonly #locator: SourceLocator;
  readonly #insertions: Insertions;
  readonly #scopes: ScopeSite[] = [];
  /** The scope in which each use of a name finds it. */
  readonly #homes = new Map<Identifier, Scope>();
  readonly #functionNames = new Map<AnyNode, string>();
  readonly #literals = new Set<string>();
  readonly #open: Scope[] = [];

  constructor(text: string, options: ProbeOptions) {
    this.#text = text;
    this.#options = options;
    this.#insertions = new Insertions(text);
    this.#locator = new SourceLocator(options.path, text);
  }

  run(program: Program): ProbedFile {
    const scope = this.#enter(program.body, { name: "", depth: 0, isLongLived: false });
    // In compiled CommonJS, `export let` has become a field of `exports`.
    if (this.#options.type === "script" && /\bexports\.\w+\s*(?:\+\+|--|[-+]?=(?!=))/.test(this.#text))
      this.#declare(scope, { name: "exports", start: 0 }, "const");
    for (const statement of program.body) this.#visit(statement, {});
    this.#addProbe(this.#findModulePlace(program), this.#createScopeProbe(scope, true));
    const steps = this.#options.hasSteps ? this.#addStepProbes(program) : [];
    const insertions = this.#insertions;
    return { text: insertions.apply(), scopes: this.#scopes, steps, insertions, literals: this.#literals };
  }

  #addStepProbes(program: Program): StepSite[] {
    const prober = new StepProber({
      text: this.#text,
      insertions: this.#insertions,
      top: `${PROBE}.top`,
      findVariable: (id) => {
        const { declared, depth = 0 } = this.#homes.get(id) ?? {};
        const variable = declared?.get(id.name)?.variable;
        return variable?.isConstant === false ? { declaration: variable.declaration, depth } : undefined;
      },
      nameFunction: (node) => this.#functionNames.get(node) ?? "",
      locate: (at, owner) => (this.#locator.locate(at).isForeign ? undefined : { ...this.#locate(at), owner }),
    });
    prober.run(program);
    return prober.sites;
  }

  get #scope(): Scope {
    return this.#open.at(-1) as Scope;
  }

  #visit(node: AnyNode, context: Context): void {
    const { hint = "", isInLoop = false } = context;
    let inner: Context = { isInLoop: isInLoop || isLoop(node) };
    if (node.type === "Identifier") return this.#use(node);
    if (node.type === "Literal" && !("regex" in node)) this.#literals.add(String(node.value));
    else if (node.type === "TemplateElement") this.#literals.add(node.value.raw);
    else if (/^(Arrow)?Function(Declaration|Expression)$/.test(node.type))
      return this.#visitFunction(node as FunctionNode, hint);
    else if (node.type === "ClassDeclaration" || node.type === "ClassExpression") return this.#visitClass(node, hint);
    else if (node.type === "BlockStatement") return this.#visitBlock(node, isInLoop);
    else if (node.type === "VariableDeclarator") inner = { ...inner, hint: this.#name(node.id) };
    else if (node.type === "AssignmentExpression") inner = { ...inner, hint: this.#name(node.left) };
    else if ("key" in node && "computed" in node && !node.computed) inner = { ...inner, hint: this.#name(node.key) };
    const bound = listOwnNames(node);
    const scope = bound.length === 0 ? undefined : this.#enter([], this.#scope);
    for (const id of bound) this.#declare(scope as Scope, id, "local");
    for (const child of listChildren(node)) this.#visit(child, inner);
    if (scope !== undefined) this.#open.pop();
    this.#noteWrite(node);
  }

  #visitFunction(node: FunctionNode, hint: string): void {
    const name = (node.id ? this.#name(node.id) : hint) || this.#scope.name || "closure";
    this.#functionNames.set(node as AnyNode, name);
    const statements = node.body.type === "BlockStatement" ? node.body.body : undefined;
    const isLongLived = node.async && statements?.some(isLoop) === true;
    const scope = this.#enter(statements ?? [], { name, depth: this.#scope.depth + 1, isLongLived });
    for (const id of node.params.flatMap(listBound)) this.#declare(scope, id, "parameter");
    for (const child of [...node.params, ...(statements ?? [node.body])]) this.#visit(child, {});
    this.#open.pop();
    if (node.body.type !== "BlockStatement") return;
    // Before classes, a function with a capital letter was a constructor.
    const isConstructor = node.type !== "ArrowFunctionExpression" && /^[A-Z]/.test(name);
    const ofInstance = isConstructor ? `;new.target&&${this.#createInstanceProbe(name, node.start)};` : "";
    this.#addProbe(findBodyPlace(node.body), this.#createScopeProbe(scope, false) + ofInstance);
  }

  #visitBlock(node: BlockStatement, isInLoop: boolean): void {
    const scope = this.#enter(node.body, { ...this.#scope, isLongLived: false });
    for (const statement of node.body) this.#visit(statement, { isInLoop });
    this.#open.pop();
    // Each round of a loop has variables of its own.
    if (!isInLoop) this.#addProbe(node.start + 1, this.#createScopeProbe(scope, false));
  }

  /** A static block registers the readers of the private fields, and the constructor each instance. Neither shows in reflection. */
  #visitClass(node: Class, hint: string): void {
    for (const child of listChildren(node as AnyNode)) this.#visit(child, {});
    if (this.#locator.locate(node.start).isForeign) return;
    const name = (node.id ? this.#name(node.id) : hint) || "class";
    const members = node.body.body;
    const fields = members.flatMap((member) =>
      member.type === "PropertyDefinition" && !member.computed && member.key.type.endsWith("Identifier")
        ? { key: member.key as Name, isStatic: member.static }
        : [],
    );
    const privates = fields.filter(({ key, isStatic }) => !isStatic && key.type === "PrivateIdentifier");
    const statics = fields.filter(({ isStatic }) => isStatic);
    const addSite = (own: typeof fields): number =>
      this.#addSite(
        name,
        node.start,
        own.map(({ key }) => ({ name: this.#name(key), isConstant: false, declaration: this.#locate(key.start) })),
      );
    const readStatic = ({ key }: (typeof fields)[number]): string =>
      key.type === "PrivateIdentifier" ? `this.#${key.name}` : `${PROBE}.field(this,"${key.name}")`;
    const ofPrivates = `${GUARD}.define(${addSite(privates)},this,($fi,$fo)=>${createSwitch(privates.map(({ key }) => `$fo.#${key.name}`))});`;
    const staticSite = addSite(statics);
    const ofStatics = `${GUARD}.wants(${staticSite})&&${PROBE}.scope(${staticSite},$fi=>${createSwitch(statics.map(readStatic))},this);`;
    const ofInstance = `;${this.#createInstanceProbe(name, node.start)};`;
    const written = members.find((member) => member.type === "MethodDefinition" && member.kind === "constructor");
    if (written?.type === "MethodDefinition") this.#addProbe(findBodyPlace(written.value.body), ofInstance);
    // A library may read the parameters of a constructor from the text of its class, so no class gets one.
    // A parent's constructor may return one object twice, which a private field forbids.
    const needsField = written === undefined && (!node.superClass || fields.some(({ isStatic }) => !isStatic));
    const added = needsField ? `#$fc=${this.#createInstanceProbe(name, node.start, "null")};` : "";
    this.#addProbe(node.body.end - 1, `;${added}static{${ofPrivates}${ofStatics}}`);
  }

  #enter(statements: readonly AnyNode[], facts: Omit<Scope, "declared">): Scope {
    const scope = { ...facts, declared: new Map<string, Declaration>() };
    for (const statement of statements) {
      const node = statement.type === "ExportNamedDeclaration" ? statement.declaration : statement;
      if (node?.type !== "VariableDeclaration") continue;
      for (const { id, init } of node.declarations)
        for (const bound of listBound(id)) this.#declare(scope, bound, isCode(init) ? "code" : node.kind);
    }
    this.#open.push(scope);
    return scope;
  }

  #declare({ declared }: Scope, id: Declaration["id"], kind: string): void {
    if (!declared.has(id.name)) declared.set(id.name, { id, kind, isCaptured: false, isAssigned: false });
  }

  #findScope(name: string): Scope | undefined {
    return this.#open.findLast(({ declared }) => declared.has(name));
  }

  #use(id: Identifier): void {
    const scope = this.#findScope(id.name);
    if (scope === undefined) return;
    this.#homes.set(id, scope);
    if (scope.depth < this.#scope.depth) (scope.declared.get(id.name) as Declaration).isCaptured = true;
  }

  #noteWrite(node: AnyNode): void {
    for (const { name } of node.type === "CallExpression" ? [] : listWritten(node).flatMap(listBound)) {
      const declaration = this.#findScope(name)?.declared.get(name);
      if (declaration !== undefined) declaration.isAssigned = true;
    }
  }

  #createScopeProbe({ name, declared, isLongLived }: Scope, isModule: boolean): string {
    const chosen = [...declared.values()].filter(
      ({ id, kind, isCaptured, isAssigned }) =>
        kind !== "code" &&
        (isModule || isCaptured || (isLongLived && isAssigned)) &&
        (kind !== "parameter" || isAssigned) &&
        !this.#locator.locate(id.start).isForeign,
    );
    // A bundle has the top levels of many files in one scope.
    const findFile = ({ id }: Declaration): string => this.#locator.locate(id.start).file;
    const probes = [...new Set(chosen.map(findFile))].map((file) => {
      const own = chosen.filter((declaration) => findFile(declaration) === file);
      const variables = own.map((one) => (one.variable = this.#describe(one)));
      const site = this.#addSite(name, own[0]?.id.start ?? 0, variables);
      return `;${GUARD}.wants(${site})&&${PROBE}.scope(${site},$fi=>${createSwitch(own.map(({ id }) => id.name))});`;
    });
    return probes.join("");
  }

  #describe({ id, kind, isAssigned }: Declaration): Variable {
    return {
      name: (id.start === 0 ? undefined : this.#locator.locate(id.start).name) ?? id.name,
      isConstant: kind !== "var" && !isAssigned,
      declaration: this.#locate(id.start),
    };
  }

  /** It reads `this` only later, since that does not exist before the call of `super`. */
  #createInstanceProbe(name: string, at: number, constructor = "new.target"): string {
    const site = this.#addSite(name, at, []);
    return `${GUARD}.wants(${site})&&${PROBE}.instance(${site},${constructor},()=>this)`;
  }

  #addSite(name: string, at: number, variables: readonly Variable[]): number {
    const { file, line } = this.#locator.locate(at);
    return this.#scopes.push({ name, file: basename(file).replace(/\.\w+$/, ""), line, variables }) - 1;
  }

  #addProbe(at: number, code: string): void {
    this.#insertions.add(at, Order.statement, code);
  }

  /** The first end of a line between two statements, unless an `await` before it may never end. */
  #findModulePlace({ body }: Program): number {
    const directives = body.filter((statement) => "directive" in statement);
    const rest = body.slice(Math.max(0, directives.length - 1));
    for (const { start, end } of rest) {
      if (this.#options.type === "module" && /\bawait\b/.test(this.#text.slice(start, end))) break;
      LINE_END.lastIndex = end;
      if (LINE_END.test(this.#text)) return end;
    }
    return directives.at(-1)?.end ?? body[0]?.start ?? 0;
  }

  #name(node: AnyNode): string {
    if (node.type === "MemberExpression") return node.computed ? "" : this.#name(node.property);
    if (node.type !== "Identifier" && node.type !== "PrivateIdentifier") return "";
    const name = this.#locator.locate(node.start).name ?? node.name;
    return node.type === "Identifier" ? name : name.replace(/^#?/, "#");
  }

  #locate(at: number): CodeSite {
    const { file, line } = this.#locator.locate(at);
    const code = this.#locator.readLine(file, line).trim();
    // A minified line says nothing, and may hold anything.
    return { file, line, owner: this.#scope.name, code: code.length > CODE_MAX ? "" : code };
  }
}

function createSwitch(expressions: readonly string[]): string {
  return `{switch($fi){${expressions.map((expression, index) => `case ${index}:return ${expression};`).join("")}}}`;
}

/** The names that the head of a loop or of a `catch` declares. */
function listOwnNames(node: AnyNode): Identifier[] {
  if (node.type === "CatchClause") return node.param ? listBound(node.param) : [];
  const head = node.type === "ForStatement" ? node.init : isLoop(node) && "left" in node ? node.left : undefined;
  return head?.type === "VariableDeclaration" ? head.declarations.flatMap(({ id }) => listBound(id)) : [];
}
