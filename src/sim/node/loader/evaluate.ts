import { EsModule } from "./es-module.ts";
import { ForeignModule } from "./foreign-module.ts";

/** Progress of an ES module's evaluation, in the terms of ECMA-262 §16.2.1.6 (cyclic module records). */
interface Evaluation {
  status: "linked" | "evaluating" | "evaluating-async" | "evaluated";
  error: { readonly reason: unknown } | undefined;
  dfsIndex: number;
  dfsAncestorIndex: number;
  cycleRoot: EsModule | undefined;
  /** [[AsyncEvaluationOrder]]; `undefined` unless it evaluates asynchronously. */
  asyncOrder: number | undefined;
  pendingDependencies: number;
  readonly asyncParents: EsModule[];
  /** Set on the root of a cycle while a caller waits for it. */
  promise: PromiseWithResolvers<void> | undefined;
}

/** A program may replace the global with a library that lacks `withResolvers`. */
const NativePromise = Promise;

/**
 * Evaluates the ES modules of one process in the specified order, including top-level await.
 *
 * @see https://tc39.es/ecma262/#sec-moduleevaluation
 */
export class Evaluator {
  readonly #evaluations = new WeakMap<EsModule, Evaluation>();
  #asyncModules = 0;

  /** @returns a promise if evaluation is asynchronous. @throws the error of a module's code. */
  evaluate(module: EsModule): Promise<void> | undefined {
    const before = this.#of(module);
    const root =
      before.status === "evaluating-async" || before.status === "evaluated" ? (before.cycleRoot ?? module) : module;
    const state = this.#of(root);
    if (state.promise !== undefined) return state.promise.promise;
    const stack: EsModule[] = [];
    try {
      this.#visit(root, stack, 0);
    } catch (reason) {
      for (const one of stack) Object.assign(this.#of(one), { status: "evaluated", error: { reason }, cycleRoot: one });
      throw reason;
    }
    if (state.asyncOrder === undefined) return undefined;
    state.promise = NativePromise.withResolvers();
    return state.promise.promise;
  }

  #of(module: EsModule): Evaluation {
    let state = this.#evaluations.get(module);
    if (state === undefined) {
      state = {
        status: "linked",
        error: undefined,
        dfsIndex: 0,
        dfsAncestorIndex: 0,
        cycleRoot: undefined,
        asyncOrder: undefined,
        pendingDependencies: 0,
        asyncParents: [],
        promise: undefined,
      };
      this.#evaluations.set(module, state);
    }
    return state;
  }

  /** InnerModuleEvaluation. @returns the next index. */
  #visit(module: EsModule | ForeignModule, stack: EsModule[], at: number): number {
    if (module instanceof ForeignModule) {
      module.evaluate();
      return at;
    }
    const state = this.#of(module);
    if (state.status !== "linked") {
      if (state.error !== undefined) throw state.error.reason;
      return at;
    }
    Object.assign(state, { status: "evaluating", dfsIndex: at, dfsAncestorIndex: at });
    let index = at + 1;
    stack.push(module);
    for (const required of module.requests) {
      index = this.#visit(required, stack, index);
      if (required instanceof EsModule) this.#waitFor(required, module, state);
    }
    if (state.pendingDependencies > 0 || module.code.isAsync) {
      state.asyncOrder = this.#asyncModules++;
      if (state.pendingDependencies === 0) this.#executeAsync(module);
    } else void module.execute();
    if (state.dfsAncestorIndex === state.dfsIndex) this.#close(module, stack);
    return index;
  }

  #waitFor(required: EsModule, module: EsModule, state: Evaluation): void {
    let other = this.#of(required);
    if (other.status === "evaluating")
      state.dfsAncestorIndex = Math.min(state.dfsAncestorIndex, other.dfsAncestorIndex);
    else {
      other = this.#of(other.cycleRoot ?? required);
      if (other.error !== undefined) throw other.error.reason;
    }
    if (other.asyncOrder === undefined) return;
    state.pendingDependencies++;
    other.asyncParents.push(module);
  }

  /** Completes a strongly connected component. Importers of its modules wait for its root. */
  #close(root: EsModule, stack: EsModule[]): void {
    for (const one of stack.splice(stack.indexOf(root))) {
      const state = this.#of(one);
      state.status = state.asyncOrder === undefined ? "evaluated" : "evaluating-async";
      state.cycleRoot = root;
    }
  }

  #executeAsync(module: EsModule): void {
    (module.execute() as Promise<unknown>).then(
      () => {
        this.#fulfilled(module);
      },
      (reason: unknown) => {
        this.#rejected(module, reason);
      },
    );
  }

  #fulfilled(module: EsModule): void {
    const state = this.#of(module);
    if (state.status === "evaluated") return;
    this.#finish(state);
    const ready = this.#readyParents(module, []).sort(
      (a, b) => (this.#of(a).asyncOrder ?? 0) - (this.#of(b).asyncOrder ?? 0),
    );
    for (const one of ready) {
      const next = this.#of(one);
      if (next.status === "evaluated") continue;
      if (one.code.isAsync) {
        this.#executeAsync(one);
        continue;
      }
      try {
        void one.execute();
        this.#finish(next);
      } catch (reason) {
        this.#rejected(one, reason);
      }
    }
  }

  #finish(state: Evaluation): void {
    state.asyncOrder = undefined;
    state.status = "evaluated";
    state.promise?.resolve();
  }

  /** GatherAvailableAncestors: modules that waited for nothing else. */
  #readyParents(module: EsModule, ready: EsModule[]): EsModule[] {
    for (const parent of this.#of(module).asyncParents) {
      const state = this.#of(parent);
      if (ready.includes(parent) || this.#of(state.cycleRoot ?? parent).error !== undefined) continue;
      if (--state.pendingDependencies > 0) continue;
      ready.push(parent);
      if (!parent.code.isAsync) this.#readyParents(parent, ready);
    }
    return ready;
  }

  #rejected(module: EsModule, reason: unknown): void {
    const state = this.#of(module);
    if (state.status === "evaluated") return;
    Object.assign(state, { status: "evaluated", error: { reason }, asyncOrder: undefined });
    for (const parent of state.asyncParents) this.#rejected(parent, reason);
    state.promise?.reject(reason);
  }
}
