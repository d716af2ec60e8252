import {
  defineChecker,
  defineFault,
  definePack,
  defineProgram,
  orderNodes,
  SocketReader,
  type CallReader,
  type CallRequest,
  type Message,
  type NodeEnv,
} from "faultline";

// A server that answers each line "NEXT" with "TICKET <number>".
const server = defineProgram("ticket-server", ({ machine, observer }: NodeEnv) => {
  let last = 0;
  let isStuck = false;
  const listener = machine?.listen({
    port: 7000,
    backlog: 16,
    onReady() {
      const connection = listener?.accept();
      if (connection === undefined) return;
      new SocketReader(connection, {
        onData(bytes) {
          for (const _ of bytes.matchAll(/NEXT\n/g)) {
            if (!isStuck) last++;
            observer.point("ticket.issue", { number: last });
            connection.write(`TICKET ${last}\n`);
          }
        },
        onEnd: () => connection.close(),
      });
    },
  });
  return { control: (order: Message) => void (isStuck = order["stuck"] === true) };
});

const counterStuck = defineFault({
  kind: "counter-stuck",
  family: "services",
  about: "Stops the counter of a ticket server.",
  touches: "A ticket issued meanwhile.",
  on: { program: "ticket-server" },
  begins: ({ who }) => `The counter of ${who} is stuck.`,
  start: (fault) =>
    orderNodes(fault, {
      order: { type: "counter", stuck: true },
      normal: { type: "counter", stuck: false },
      point: "ticket.issue",
    }),
});

const uniqueTickets = defineChecker("unique-tickets", {
  title: "No ticket is issued twice",
  rule: "Each ticket has a number of its own.",
  needs: ["point:ticket.issue"],
  triggers: ["point:ticket.issue"],
  create(context) {
    const issued = new Set<unknown>();
    return {
      on(record) {
        if (record.kind !== "point") return;
        const { id, time, node, fields } = record;
        const observed = `ticket ${String(fields["number"])} again`;
        const message = `${node} issued ${observed}`;
        context.judged();
        if (issued.has(fields["number"]))
          context.violated({ record: id, time, nodes: [node], message, expected: "a new number", observed });
        issued.add(fields["number"]);
      },
    };
  },
});

// Each line is a request or an answer. Data arrives in pieces of any size.
function readTickets(): CallReader {
  const waiting: CallRequest[] = [];
  const rest = { requests: "", answers: "" };
  const takeLines = (stream: keyof typeof rest, data: string): string[] => {
    const lines = (rest[stream] + data).split("\n");
    rest[stream] = lines.pop() ?? "";
    return lines;
  };
  return {
    readRequests(data) {
      const requests = takeLines("requests", data).map((line) => ({ operation: line, kind: line }));
      waiting.push(...requests);
      return requests;
    },
    readAnswers: (data) =>
      takeLines("answers", data).flatMap((text) =>
        waiting.splice(0, 1).map((request) => ({ request, text, outcome: "ok" })),
      ),
  };
}

export default definePack({
  name: "tickets",
  programs: [server],
  faults: [counterStuck],
  checkers: [uniqueTickets],
  decoders: [
    {
      protocol: "tickets",
      readCalls: (_opening, port) => (port === 7000 ? readTickets() : undefined),
      describe(data) {
        if (data === "NEXT\n") return { kind: "next", text: "next ticket", isReply: false };
        const number = /^TICKET (\d+)\n/.exec(data)?.[1];
        return number === undefined ? undefined : { kind: "ticket", text: `→ ticket ${number}`, isReply: true };
      },
    },
  ],
});
