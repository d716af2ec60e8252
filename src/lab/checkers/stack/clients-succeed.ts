import { describeEnd, isCleanExit, isOwnEnd, isProcessRecord } from "../../../trace/process-ends.ts";
import type { StateRecord, TraceRecord } from "../../../trace/record.ts";
import { formatSeconds } from "../../../trace/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../checker.ts";
import { textOf } from "../views/fields.ts";
import { AFTERMATH, FAULTS, isAllowed, OUTPUT } from "./views.ts";

export const clientsSucceed = defineChecker("clients-succeed", {
  title: "Clients get what they expect",
  headline: "A client failed, or got a wrong answer",
  rule: "Each script exits with code 0, and each answer meets the expectation of its client.",
  triggers: ["state:process", "point:client.expected", "point:client.violation", "state:undecided>*"],
  isAsked: true,
  create: (context) => new ClientsSucceed(context),
});

class ClientsSucceed implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #faults;
  readonly #output;
  readonly #scripts: ReadonlySet<string>;
  /** Reasons why the run proves less than it should, by their subject. A later violation still counts. */
  readonly #doubts = new Map<string, string>();
  /** The last value of each state `undecided>NAME`, by client. */
  readonly #reported = new Map<string, Map<string, string>>();

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#faults = context.views.of(FAULTS);
    this.#output = context.views.of(OUTPUT);
    this.#scripts = new Set(context.run.stack?.scripts);
  }

  on(record: TraceRecord): void {
    if (isProcessRecord(record)) {
      if (this.#scripts.has(record.node)) this.#onScript(record);
    } else if (record.kind === "state") {
      const { key, node, value } = record;
      if (key.startsWith("undecided>"))
        this.#reported.set(key, (this.#reported.get(key) ?? new Map<string, string>()).set(node, value));
    } else if (record.kind === "point") {
      this.#context.judged();
      if (record.name === "client.expected") return;
      const { message, expected, observed } = record.fields;
      this.#violated(record, textOf(message), textOf(expected) || "the expected answer", textOf(observed ?? message));
    }
  }

  end(): void {
    // One client without a doubt settles it for all.
    const reported = [...this.#reported.values()].map((byClient) => [...byClient.values()]);
    const shared = reported.flatMap((reasons) => (reasons.includes("") ? [] : reasons));
    const reason = [...this.#doubts.values(), ...shared].find((one) => one !== "");
    if (reason !== undefined) this.#context.inconclusive(reason);
  }

  #onScript(record: StateRecord): void {
    const { node, time, fields } = record;
    if (record.value !== "down") {
      this.#doubts.set(
        node,
        `the script of ${node} had not ended when the run did; close its connections, or set until`,
      );
      return;
    }
    const ending = `${node} ${describeEnd(record)} at ${formatSeconds(time)}`;
    // Its `until` stops it; any other end from outside cuts its assertions short.
    this.#doubts.set(node, isOwnEnd(record) || fields["reason"] === "stop" ? "" : `the script of ${ending}`);
    if (!isOwnEnd(record)) return;
    const error = textOf(fields["error"]);
    const isDisturbed = this.#faults.lastActive + AFTERMATH >= time;
    const mayGiveUp = error !== "" && !/^AssertionError\b/.test(error);
    if (mayGiveUp && (isDisturbed || isAllowed(this.#context.run, error))) {
      this.#doubts.set(node, `a script gave up: ${ending}`);
      return;
    }
    this.#context.judged();
    if (!isCleanExit(record))
      this.#violated(
        record,
        `The script of ${ending}. ${this.#output.quote(node)}`,
        "exit code 0",
        describeEnd(record),
      );
  }

  #violated({ id, time, node }: TraceRecord, message: string, expected: string, observed: string): void {
    this.#context.violated({ record: id, time, nodes: [node], message, expected, observed });
  }
}
