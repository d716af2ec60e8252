// The facts of a request that follow from its accesses.
import { EVERY_PLACE, type Access } from "./access.ts";
import type { CallId, CallRequest, Footprint } from "./call.ts";
import { findIds } from "./overlap.ts";

export interface Use extends Pick<CallRequest, "subject" | "assigns"> {
  readonly footprint: Footprint;
  readonly isRead: boolean;
}

/** Columns that ORMs set along with every change. */
const INCIDENTAL = /^(_?id|updated_?at)$/i;
const DERIVED = ["footprint", "subject", "assigns", "isRead"] as const;

export function deriveUse({ accesses = [], change }: Pick<CallRequest, "accesses" | "change">): Use {
  const list = (isMeant: (access: Access) => boolean): string[] => [
    ...new Set(accesses.filter(isMeant).map(({ name, place = name }) => place)),
  ];
  const reads = list(({ mode, dependsOnRows }) => dependsOnRows ?? mode !== "insert");
  const writes = list(({ mode }) => mode !== "read");
  const first = accesses.find(({ name }) => name !== EVERY_PLACE);
  const constants = Object.entries(first?.sets ?? {}).flatMap(([name, value]) =>
    value === null || INCIDENTAL.test(name) ? [] : { name, value },
  );
  return {
    footprint: { reads, writes },
    subject: first && {
      name: first.place ?? first.name,
      ids: first.ids ?? findIds(Object.values(first.where ?? {}).join(" ")),
    },
    assigns: change === "adds" ? undefined : constants[0],
    isRead: writes.length === 0,
  };
}

/** The default of {@link CallRequest.listIds}. */
export function listAccessedIds({ accesses = [] }: CallRequest): CallId[] {
  const [first] = accesses;
  const isPayload = first?.mode === "insert";
  return Object.entries(first?.where ?? {}).flatMap(([name, values]) =>
    values.map((value) => ({ name, value, isPayload })),
  );
}

/** A decoded request that works out which tables or keys it reads and changes only when that is first asked. */
export abstract class RequestWithAccesses implements Use {
  abstract readonly accesses: readonly Access[];
  abstract readonly change: CallRequest["change"];
  #use: Use | undefined;

  get footprint(): Footprint {
    return this.#derive().footprint;
  }

  get subject(): Use["subject"] {
    return this.#derive().subject;
  }

  get assigns(): Use["assigns"] {
    return this.#derive().assigns;
  }

  get isRead(): boolean {
    return this.#derive().isRead;
  }

  #derive(): Use {
    return (this.#use ??= deriveUse(this));
  }
}

/** Adds the facts that a user's decoder has left out. Its answers name this very object, so a copy would not do. */
export function addDerivedFacts(request: CallRequest): void {
  if (request instanceof RequestWithAccesses || !("accesses" in request) || !Object.isExtensible(request)) return;
  for (const key of DERIVED)
    if (!(key in request))
      Object.defineProperty(request, key, {
        // An empty list does not show that a call has no effect.
        get: () => (request.accesses?.length ? deriveUse(request)[key] : undefined),
      });
}
