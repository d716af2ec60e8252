// Adds the probes that report a file's *steps*: its calls, conditions, reads and writes. Each returns what it gets, and no await is added.
//
//   function store(change) {           function store(change) {;const $f1=TOP.enter(3,[change]);
//     if (change.at < newest) return;    if ($f1.test(4,$f1.begin(),(change.at < $f1.get(5,TOP,newest)))) return;
//     state.at = change.at;              $f1.wrote(6,($f1.target(6,(state)).at = change.at));
//
// `running-call.ts` receives them. They keep the lines, and `Insertions` maps the columns back.
import type {
  AnyNode,
  CallExpression,
  CatchClause,
  Function as FunctionNode,
  Identifier,
  MemberExpression,
  Program,
} from "acorn";
import type { CodeSite, StepSite } from "../../api/variable-watcher.ts";
import { Order, type Insertions } from "./insertions.ts";
import { findBodyPlace, hasOptionalLink, isBoolean, listBound, listChildren, listWritten } from "./syntax.ts";

/** What the scopes of a file say about it. */
export interface FileFacts {
  readonly text: string;
  readonly insertions: Insertions;
  /** The expression for the code outside all functions. */
  readonly top: string;
  /** For a variable that outlives its event: its declaration, and the number of functions around that. */
  findVariable(id: Identifier): { readonly declaration: CodeSite; readonly depth: number } | undefined;
  nameFunction(node: AnyNode): string;
  /** `undefined` for the code of a package in a bundle. */
  locate(at: number, owner: string): CodeSite | undefined;
}

/** The methods of a Map or a Set whose first argument is a key. */
const KEYED = /^(get|has|set|add|delete)$/;
const COLLECTION_READERS =
  /^(get|has|at|keys|values|entries|includes|indexOf|find\w*|some|every|filter|map|slice|reduce|toSorted)$/;
/** Without a message, these quote their own source. */
const QUOTING = /^(?:[\w$]*assert[\w$]*(?:\.default|\.strict)?(?:\.ok)?|ok|strict)$/i;
const TEXT_MAX = 80;

export class StepProber {
  readonly sites: StepSite[] = [];
  readonly #file: FileFacts;
  /** For each open function: its name, and the expression for its running call. An arrow without a block has that of its parent. */
  readonly #open: { readonly name: string; readonly ownName?: string; readonly call: string }[];

  constructor(file: FileFacts) {
    this.#file = file;
    this.#open = [{ name: "", call: file.top }];
  }

  run(program: Program): void {
    this.#visitChildren(program);
  }

  get #call(): string {
    return this.#open.at(-1)?.call as string;
  }

  #visitChildren(node: AnyNode): void {
    for (const child of listChildren(node).sort((a, b) => a.start - b.start)) this.#visit(child, node);
  }

  #visit(node: AnyNode, parent: AnyNode): void {
    if (/^(Import\w+|Export(All)?Specifier|MetaProperty|TaggedTemplateExpression|\w+Pattern)$/.test(node.type)) return;
    if (isTarget(node, parent) || (parent.type === "NewExpression" && parent.callee === node)) return;
    if (/^(Arrow)?Function(Declaration|Expression)$/.test(node.type)) return this.#visitFunction(node as FunctionNode);
    const isTest = ("test" in parent && parent.test === node && parent.type !== "SwitchCase") || isOpen(node, parent);
    const isResult =
      parent.type === "ReturnStatement" || (parent.type === "ArrowFunctionExpression" && parent.body === node);
    const isPassed = "arguments" in parent && parent.arguments.includes(node as never) && mayHoldData(node);
    if (isTest && node.type !== "Literal")
      this.#wrap(
        node,
        (site) => [`test(${site},${this.#call}.begin(),`],
        () => this.#visitValue(node, parent),
        {
          ...(parent.type === "IfStatement" && { lastLine: this.#findLastLine(parent) }),
        },
      );
    else if (isResult && mayHoldData(node))
      this.#wrap(
        node,
        (site) => [`give(${site},`],
        () => this.#visitValue(node, parent),
        { name: this.#open.at(-1)?.ownName ?? "" },
      );
    else if (isPassed)
      this.#wrap(
        node,
        (site) => [`pass(${site},`],
        () => this.#visitValue(node, parent),
        {
          about: parent,
          name: this.#quote((parent as CallExpression).callee),
        },
      );
    else this.#visitValue(node, parent);
  }

  #visitValue(node: AnyNode, parent: AnyNode): void {
    const [target] = listWritten(node);
    // The next line must not continue a probe.
    if (node.type === "ExpressionStatement" && this.#file.text[node.end - 1] !== ";")
      this.#file.insertions.add(node.end, Order.statement, ";");
    if (node.type === "Identifier") this.#visitIdentifier(node, parent);
    else if (node.type === "CatchClause") this.#visitCatch(node);
    else if (node.type === "CallExpression") this.#visitCall(node, parent, target);
    else if (target?.type === "MemberExpression") this.#visitChange(node, target);
    else if (target !== undefined) this.#visitAssignment(node, listBound(target));
    else if (node.type === "MemberExpression" && !isCallee(node, parent)) this.#visitMember(node, { how: "of" });
    else this.#visitChildren(node);
  }

  #visitFunction(node: FunctionNode): void {
    const name = this.#file.nameFunction(node as AnyNode);
    const ownName = isCallback(name, this.#open.at(-1)?.name) ? "" : name;
    const site =
      node.body.type === "BlockStatement" ? this.#addSite(node as AnyNode, { owner: name, name: ownName }) : undefined;
    const call = site === undefined ? this.#call : `$f${this.#open.length}`;
    if (site !== undefined && node.body.type === "BlockStatement") {
      const values = node.params.flatMap(listBound).map((id) => id.name);
      const code = `;const ${call}=${this.#call}.enter(${site},[${values.join()}]);`;
      this.#file.insertions.add(findBodyPlace(node.body), Order.statement, code);
    }
    this.#open.push({ name, ownName, call });
    this.#visit(node.body, node as AnyNode);
    this.#open.pop();
  }

  #visitCatch(node: CatchClause): void {
    const site = this.#addSite(node);
    const error = node.param?.type === "Identifier" ? node.param.name : "";
    if (site !== undefined)
      this.#file.insertions.add(node.body.start + 1, Order.statement, `${this.#call}.caught(${site},${error});`);
    this.#visitChildren(node.body);
  }

  #visitIdentifier(id: Identifier, parent: AnyNode): void {
    const { declaration, depth = 0 } = this.#file.findVariable(id) ?? {};
    const isName = isCallee(id, parent) || (parent.type === "Property" && parent.shorthand) || "label" in parent;
    if (declaration === undefined || isName || /^(Class|Export)/.test(parent.type)) return;
    this.#wrap(id, (site) => [`get(${site},${this.#open[depth]?.call},`], undefined, { declaration });
  }

  /** Each variable is read before and after the whole expression, which so keeps the name that it gives a function. */
  #visitAssignment(node: AnyNode, [id, ...others]: readonly Identifier[]): void {
    if (id === undefined) return this.#visitChildren(node);
    const { declaration, depth = 0 } = this.#file.findVariable(id) ?? {};
    const visit = (): void => this.#visitAssignment(node, others);
    if (declaration === undefined) return visit();
    this.#wrap(node, (site) => [`set(${site},${this.#open[depth]?.call},${id.name},`, `,${id.name}`], visit, {
      declaration,
      name: id.name,
    });
  }

  #visitCall(node: CallExpression, parent: AnyNode, target: AnyNode | undefined): void {
    const { callee, arguments: values } = node;
    if (values.length === 1 && QUOTING.test(this.#quote(callee))) return this.#visitQuoted(node);
    // Parentheses inside `a?.b().c` would change its meaning.
    const isWhole = !hasOptionalLink(node) || parent.type === "ChainExpression";
    if (callee.type !== "MemberExpression" || callee.computed || !isWhole) return this.#visitChildren(node);
    const method = this.#quote(callee.property);
    const [first] = values;
    const hasKey = KEYED.test(method) && first !== undefined && first.type !== "SpreadElement";
    if (target === first && first !== undefined && first.type !== "SpreadElement") {
      const visit = (site: number | undefined): void => {
        this.#wrapAt(first, site, [`target(${site},`], () => this.#visitValue(first, node));
        for (const value of values.slice(1)) this.#visit(value, node);
      };
      return this.#wrap(node, (site) => [`changed(${site},`], visit, { name: this.#quote(first), method });
    }
    const how = target === undefined ? "of" : "target";
    if (how === "of" && !COLLECTION_READERS.test(method)) return this.#visitChildren(node);
    const facts = { name: this.#quote(callee.object), method, hasKey };
    const visit = (site: number | undefined): void => {
      this.#visitMember(callee, { how, site });
      for (const value of values)
        if (hasKey && value === first) this.#wrapAt(value, site, [`key(${site},`], () => this.#visitValue(value, node));
        else if (how === "target") {
          const own = value.type === "SpreadElement" ? value.argument : value;
          this.#wrapAt(own, site, [`put(${site},`], () => this.#visit(own, callee));
        } else this.#visit(value, node);
    };
    if (how === "of") visit(this.#addSite(node, facts));
    else this.#wrap(node, (site) => [`changed(${site},`], visit, facts);
  }

  /** Its text stays as it is, so its plain variables and fields are read once more before it. */
  #visitQuoted(call: CallExpression): void {
    const listReads = (node: AnyNode): string[] => {
      if (node.type === "Identifier") {
        const { declaration, depth = 0 } = this.#file.findVariable(node) ?? {};
        const site = declaration && this.#addSite(node, { declaration });
        return site === undefined ? [] : [`${this.#call}.get(${site},${this.#open[depth]?.call},${node.name})`];
      }
      if (node.type !== "MemberExpression")
        return /Function/.test(node.type) ? [] : listChildren(node).flatMap(listReads);
      if (node.computed || !/^(Identifier|ThisExpression)$/.test(node.object.type)) return listReads(node.object);
      const site = this.#addSite(node, this.#describeKey(node));
      return site === undefined ? [] : [`${this.#call}.of(${site},${this.#quote(node.object)})`];
    };
    const reads = call.arguments.flatMap(listReads);
    if (reads.length > 0) this.#wrap(call, () => [`after(${this.#call}.peek(()=>[${reads.join()}]),`]);
  }

  #visitChange(node: AnyNode, target: MemberExpression): void {
    const visit = (site: number | undefined): void => {
      this.#visitMember(target, { how: "target", site });
      if (node.type === "AssignmentExpression") this.#visit(node.right, node);
    };
    this.#wrap(node, (site) => [`wrote(${site},`], visit, {
      ...this.#describeKey(target),
      name: this.#quote(target).replace(/\.length$/, ""),
    });
  }

  /** Hands the object to the probe, and then a computed key. */
  #visitMember(node: MemberExpression, options: { readonly how: string; readonly site?: number | undefined }): void {
    const { object, property, computed } = node;
    const isReadable = object.type !== "Super" && !hasOptionalLink(object);
    const given = "site" in options ? options.site : this.#addSite(node, this.#describeKey(node));
    const site = isReadable ? given : undefined;
    this.#wrapAt(object, site, [`${options.how}(${site},`], () => this.#visitValue(object, node));
    if (computed) this.#wrapAt(property, site, [`key(${site},`], () => this.#visitValue(property, node));
  }

  #describeKey({ computed, property }: MemberExpression): Partial<StepSite> {
    return computed ? { hasKey: true } : { field: this.#quote(property) };
  }

  /** @param createEnds  Gives the text before the node's own, and any further arguments. */
  #wrap(
    node: AnyNode,
    createEnds: (site: number) => readonly [string, string?],
    visit?: (site: number | undefined) => void,
    { about = node, ...facts }: Partial<StepSite> & { readonly about?: AnyNode } = {},
  ): void {
    const site = this.#addSite(about, facts);
    this.#wrapAt(node, site, createEnds(site ?? 0), () => visit?.(site));
  }

  #wrapAt(
    node: AnyNode,
    site: number | undefined,
    [head, tail = ""]: readonly [string, string?],
    visit: () => void,
  ): void {
    if (site === undefined) return visit();
    this.#file.insertions.add(node.start, Order.open, ` ${this.#call}.${head}(`);
    visit();
    this.#file.insertions.add(node.end, Order.close, `)${tail})`);
  }

  #addSite(node: AnyNode, facts: Partial<StepSite> = {}): number | undefined {
    const place = this.#file.locate(node.start, facts.owner ?? (this.#open.at(-1)?.name as string));
    if (place === undefined) return undefined;
    const text = this.#quote(node);
    return this.sites.push({ ...place, lastLine: this.#findLastLine(node), text, name: text, ...facts }) - 1;
  }

  #findLastLine({ end }: AnyNode): number {
    return this.#file.locate(end - 1, "")?.line ?? 0;
  }

  #quote({ start, end }: AnyNode): string {
    const text = this.#file.text.slice(start, Math.min(end, start + 4 * TEXT_MAX)).replace(/\s+/g, " ");
    return text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX - 1)}…` : text;
  }
}

/** True for what a declaration, an assignment or the head of a loop sets. */
function isTarget(node: AnyNode, parent: AnyNode): boolean {
  if (parent.type === "VariableDeclarator") return parent.id === node;
  if (parent.type === "ForInStatement" || parent.type === "ForOfStatement") return parent.left === node;
  return parent.type !== "CallExpression" && listWritten(parent).includes(node);
}

/** True for a condition that is no test of a statement: the first half of `a && b()`, or one that is kept, passed or returned. */
function isOpen(node: AnyNode, parent: AnyNode): boolean {
  if (parent.type === "LogicalExpression")
    return parent.left === node && parent.operator !== "??" && !isBoolean(parent);
  return isBoolean(node) && !isBoolean(parent) && parent.type !== "ExpressionStatement";
}

/** A function without a name has that of the one around it. */
function isCallback(name: string, outer: string | undefined): boolean {
  return name === outer || name === "closure";
}

function isCallee(node: AnyNode, parent: AnyNode): boolean {
  return parent.type === "CallExpression" && parent.callee === node;
}

function mayHoldData({ type }: AnyNode): boolean {
  return !/^(Literal|SpreadElement|BlockStatement|(Arrow)?FunctionExpression|ClassExpression)$/.test(type);
}
