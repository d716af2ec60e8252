// The program `smtp-stub`: a mail server that keeps each mail. A mail takes effect when its last line arrives.
import type { Store } from "../../lab/pack/store.ts";
import type { NodeEnv, Program, RunningProgram } from "../../ports/node.ts";
import { serveHttp } from "../http/server-connection.ts";
import { openTcp } from "../http/wire.ts";
import { HTTP_PORT, SMTP_PORTS, TLS_PORT, type SmtpConfig } from "./config.ts";
import { answerInbox } from "./inbox.ts";
import type { Mail } from "./mail.ts";
import { Session } from "./session.ts";
import { openMails, openMailStore } from "./store.ts";

export interface RunningMailServer extends RunningProgram {
  openStore(): Store;
}

const BACKLOG = 4_096;

export const mailServer: Program<SmtpConfig> = {
  name: "smtp-stub",
  ambient: "refuse",
  start(env, config) {
    const mails = openMails(env, config);
    for (const port of new Set([config.port ?? SMTP_PORTS].flat()))
      serveSmtp(env, { port, offersAuth: config.auth ?? true }, mails);
    serveHttp(env, [config.httpPort ?? HTTP_PORT], (request, connection) =>
      connection.respond(answerInbox(mails, request)),
    );
    const running: RunningMailServer = { openStore: () => openMailStore(mails) };
    return running;
  },
};

function serveSmtp(
  env: NodeEnv,
  { port, offersAuth }: { readonly port: number; readonly offersAuth: boolean },
  mails: Mail[],
): void {
  const onAuthDeclined = (): void =>
    env.machine?.noteAside?.({
      type: "difference",
      text: `A client hung up after the stub ${env.id} had offered a login. If your mail server offers none, give ${env.id} config: { auth: false }.`,
    });
  const onReady = (): void => {
    const socket = typeof listener === "string" ? undefined : listener.accept();
    if (socket === undefined) return;
    const onMail = (mail: Mail): void => {
      mails.push(mail);
      // The point belongs to the first call without an answer, so earlier answers must have left.
      socket.flush();
      env.observer.point("call.effect", { peer: socket.peer, port: socket.peerPort });
    };
    new Session(socket, { name: env.id, beginsWithTls: port === TLS_PORT, offersAuth, onMail, onAuthDeclined });
  };
  const listener = openTcp(env).listen({ port, backlog: BACKLOG, onReady });
}
