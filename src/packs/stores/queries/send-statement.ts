// One statement from a simulated client, on a connection of its own.
import { assert } from "../../../ports/errors.ts";
import type { NodeEnv, NodeId } from "../../../ports/node.ts";
import { SocketReader } from "../../../ports/socket-reader.ts";
import type { Login, SqlClient, SqlResult } from "../sql/client.ts";

/** Time after which a statement that still waits, as for a lock, has failed. */
const TIMEOUT_MS = 30_000;

export interface StatementTarget extends Login {
  readonly id: NodeId;
  readonly client: SqlClient;
}

/** @param onEnd  Receives an error with the SQLSTATE 08006 if there was no answer. */
export function sendStatement(
  { machine, timers }: NodeEnv,
  { sql, id, client, ...login }: StatementTarget & { readonly sql: string },
  onEnd: (result: SqlResult) => void,
): void {
  assert(machine?.connect !== undefined, "a client runs on a simulated machine");
  const socket = machine.connect(id, login.port);
  assert(typeof socket !== "string", "a client's machine has a free port");
  const session = client.createSession(login);
  const timer = timers.create("sql", () =>
    finish(`no answer within ${TIMEOUT_MS / 1_000} s; an open transaction may hold a lock`),
  );
  const finish = (reason?: string): void => {
    session.close(reason);
    timer.cancel();
    socket.close();
    onEnd(session.result);
  };
  const exchange = (bytes = ""): void => {
    session.write(bytes);
    if (session.isIdle) return finish();
    const unsent = session.read(Infinity);
    if (unsent !== "") socket.write(unsent);
  };
  session.query(sql);
  timer.arm(TIMEOUT_MS);
  new SocketReader(socket, {
    onConnect: exchange,
    onData: exchange,
    onEnd: finish,
    onFailure: (errno) => finish(`${errno} from ${id}`),
  });
}
