// The leases that nodes announce: the states of our locks, fences and elections, and those that adapters publish.
import { intOf, textOf } from "../../lab/checkers/views/fields.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../trace/record.ts";
import type { LeaseEvent, LeaseSource, LeaseStep, LeaseTerms } from "../../trace/tasks/lease.ts";

const STATES = ["lock>*", "fence", "fence>*", "role", "role>*", "process"];
/** A holder counts in whole milliseconds. */
const ROUNDING: Micros = 1_000;

interface Announced {
  readonly step: LeaseStep;
  readonly terms: LeaseTerms;
  /** The random value of a lock, by which its server's records name it. */
  readonly value: string;
  /** When its holder stops counting on it. */
  deadline: Micros;
}

export class AnnouncedLeases implements LeaseSource {
  readonly triggers = [
    ...STATES.map((key) => `state:${key}`),
    "point:lock.unavailable",
    "point:lock.expire",
    "point:election.config",
  ];
  /** By node and owner. */
  readonly #current = new Map<string, Map<string, Announced>>();
  /** The node and key of each election. Its lock belongs to the whole process. */
  readonly #elections = new Set<string>();

  onRecord(record: TraceRecord): readonly LeaseEvent[] {
    if (record.kind === "point") return this.#onPoint(record);
    if (record.kind !== "state") return [];
    if (record.key !== "process") return this.#onState(record);
    if (record.value === "down") this.#current.delete(record.node);
    return [];
  }

  #onPoint({ node, name, fields, time, id }: PointRecord): LeaseEvent[] {
    const at = { time, record: id };
    if (name === "election.config") this.#elections.add(`${node} ${textOf(fields["key"])}`);
    if (name === "lock.unavailable")
      return [{ type: "denied", reason: "unavailable", server: "", key: textOf(fields["key"]), owner: node, node, at }];
    if (name !== "lock.expire") return [];
    return [...this.#current.values()]
      .flatMap((own) => [...own.values()].filter(({ value }) => value === fields["token"]))
      .map(({ step }) => ({ ...step, at, type: "ended", reason: "expired" }));
  }

  #onState(record: StateRecord): LeaseEvent[] {
    const { node, fields, time, id } = record;
    const [, component = "", name = ""] = /^([^>]*)>?(.*)$/s.exec(record.key) ?? [];
    const key = component === "role" ? textOf(fields["election"]) : name;
    const owner = `${node} ${record.key} ${intOf(fields["client"])}`;
    const step = { server: "", key, owner, node, at: { time, record: id } };
    const current = this.#current.getOrInsertComputed(node, () => new Map<string, Announced>());
    const old = current.get(owner);
    const terms = readTerms(component, record);
    const deadline = time + Number(fields["leftMs"] ?? Infinity) * 1_000;
    // A lock is recorded again at each extension.
    if (old !== undefined && terms !== undefined && old.terms.token === terms.token) {
      old.deadline = deadline;
      return [{ ...step, type: "renewed", ttl: terms.ttl }];
    }

    const events = old === undefined ? [] : listEndEvents(old, record);
    current.delete(owner);
    if (terms !== undefined) {
      current.set(owner, { step, terms, value: textOf(fields["token"]), deadline });
      events.push({
        ...step,
        ...terms,
        scope: this.#elections.has(`${node} ${key}`) ? "process" : terms.scope,
        type: "granted",
      });
    } else if (component === "lock" && fields["reason"] === "not granted")
      events.push({ ...step, type: "denied", reason: "busy" });
    return events;
  }
}

function readTerms(component: string, { value, fields }: StateRecord): LeaseTerms | undefined {
  const evidence = "announced";
  if (component === "lock" && value === "held") {
    const ttlMs = intOf(fields["ttlMs"]);
    const token = String(fields["fencing"] ?? "") || undefined;
    return { kind: "lock", evidence, scope: "task", token, ttl: ttlMs > 0 ? ttlMs * 1_000 : undefined };
  }
  if (component === "fence" && value === "open" && Number(fields["epoch"]) > 0)
    return { kind: "fence", evidence, scope: "process", token: String(fields["epoch"]) };
  return component === "role" && value === "leader" ? { kind: "leader", evidence, scope: "process" } : undefined;
}

function listEndEvents(old: Announced, { value, fields, time, id }: StateRecord): LeaseEvent[] {
  const step = { ...old.step, at: { time, record: id } };
  // An adapter gives no reason, and neither does a lock for which another task of the process waits.
  const detail = textOf(fields["reason"]) || (time >= old.deadline - ROUNDING ? "expired" : value);
  if (old.terms.kind === "lock" && ["released", "offered", "free", "waiting"].includes(detail))
    return [{ ...step, type: "released" }];
  return [
    { ...step, type: "ended", reason: detail === "expired" ? "expired" : "taken" },
    { ...step, type: "noticed", detail },
  ];
}
