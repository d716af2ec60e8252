// A mail server for services that send mail.
//
// An example. A client signs up, and then waits for the mail, to take the token from its link:
//
//   nodes:
//     - { name: mail, program: smtp-stub, aliases: [smtp.example.com] }
//     - { name: api, run: ./sign-up.js }
//   workload:
//     - kind: http
//       target: http://api:3000
//       steps:
//         - { request: POST /users }
//         - { request: "GET http://mail:8025/latest?to=ann@example.com", until: 200, keep: { token: json.link.query.token } }
//
// A *session* is one SMTP connection. Each mail in it is one *call*, so faults can aim at it, and rules see one that is sent twice. The
// *inbox* keeps the mails, and serves them over HTTP.
import type { Pack } from "../../lab/pack/pack.ts";
import type { ProgramDefinition } from "../../lab/pack/program.ts";
import { smtpConfig } from "./config.ts";
import { smtpDecoder } from "./decoder.ts";
import type { RunningMailServer } from "./server.ts";

const smtpStub: ProgramDefinition = {
  name: "smtp-stub",
  isServer: true,
  config: smtpConfig,
  isRaw: true,
  states: {},
  atEnd: () => "is-outside",
  openStore: (running) => (running as RunningMailServer).openStore(),
  load: async () => (await import("./server.ts")).mailServer,
};

/** Mail that services send: a server that keeps it, and its calls. */
export const smtp: Pack = { name: "smtp", programs: [smtpStub], decoders: [smtpDecoder] };
