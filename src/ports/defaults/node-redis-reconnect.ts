// node-redis keeps two kinds of connection on which a lock cannot work. One has gone silent, and stays until TCP gives up, which takes
// some 15 minutes; `socketTimeout` does not help, because every write starts that time again. The other leads to a primary that has
// become a replica, and stays for good.
//
// The application's own commands on a replaced connection fail, as after any lost connection. So a second connection first has to show
// that a new one would be better.

/** Time for which a silent connection is kept if a blocking command may be the cause, but the server does not tell. */
const BLOCKED_MS_MAX = 30_000;

/** Part of a client from `createClient`. Version 5 renamed `disconnect` to `destroy`. */
export interface ReconnectableClient {
  readonly isOpen: boolean;
  readonly isReady?: boolean;
  readonly options?: { readonly socket?: object };
  duplicate(overrides: object): ReconnectableClient;
  connect(): Promise<unknown>;
  destroy?(): void;
  disconnect(): Promise<unknown>;
  on(event: "error", listener: () => void): unknown;
  sendCommand(args: string[]): Promise<unknown>;
}

export interface Silence {
  /** Time since the first command without an answer. */
  readonly lastedMs: number;
  /** False once the client has had an answer. */
  readonly lasts: () => boolean;
}

/** Replaces the connection of a client if it stays silent while the server answers on a new one, and no blocking command explains that. */
export async function reconnectIfDead(client: ReconnectableClient, timeoutMs: number, silence: Silence): Promise<void> {
  const isSuspect = (): boolean => isConnected(client) && silence.lasts();
  const isDead = async (probe: ReconnectableClient): Promise<boolean> => {
    // TIME is among the commands that the user of a lock must be allowed.
    await probe.sendCommand(["TIME"]);
    return !((await isAnyHeldUp(probe)) ?? silence.lastedMs < BLOCKED_MS_MAX);
  };
  if (!isSuspect() || !(await askNewConnection(client, timeoutMs, isDead))) return;
  // A server that has just resumed answers both connections, in any order.
  await wait(timeoutMs);
  if (isSuspect()) await reconnect(client, timeoutMs);
}

/** Replaces the connection of a client that has reached a replica, unless a new one leads to a replica too. */
export async function reconnectIfDemoted(client: ReconnectableClient, timeoutMs: number): Promise<void> {
  // Every user may send HELLO. A server before Redis 6.2 refuses it, and then a new connection is worth a try.
  const isPrimary = async (probe: ReconnectableClient): Promise<boolean> =>
    !/"role"[,:]"replica"/.test(JSON.stringify(await probe.sendCommand(["HELLO"]).catch(() => null)));
  if ((await askNewConnection(client, timeoutMs, isPrimary)) && isConnected(client)) await reconnect(client, timeoutMs);
  // While the address leads to a replica, not every refused command should cost a connection.
  else await wait(timeoutMs);
}

/** Whether the server has a client whose commands wait behind a blocking one; `undefined` if this user cannot find that out. */
async function isAnyHeldUp(probe: ReconnectableClient): Promise<boolean | undefined> {
  const ask = (...words: string[]): Promise<string | undefined> =>
    probe.sendCommand(words).then(String, () => undefined);
  if (/^blocked_clients:0\s/m.test((await ask("INFO", "clients")) ?? "")) return false;
  // The worker of a queue is always blocked, but has sent nothing after that command.
  return (await ask("CLIENT", "LIST"))?.split("\n").some((line) => / flags=\S*b.* qbuf=[1-9]/.test(line));
}

/** @returns false if the new connection fails, or gives no answer in time. */
async function askNewConnection(
  client: ReconnectableClient,
  timeoutMs: number,
  ask: (probe: ReconnectableClient) => Promise<boolean>,
): Promise<boolean> {
  const reconnectStrategy = (): Error => new Error("A probe connects only once.");
  const probe = client.duplicate({
    socket: { ...client.options?.socket, connectTimeout: timeoutMs, reconnectStrategy },
  });
  probe.on("error", () => undefined);
  const answer = probe.connect().then(() => ask(probe));
  try {
    return await Promise.race([answer, wait(2 * timeoutMs).then(() => false)]);
  } catch {
    return false;
  } finally {
    if (probe.isOpen) void close(probe);
  }
}

async function reconnect(client: ReconnectableClient, timeoutMs: number): Promise<void> {
  // Version 4 must finish closing first, but waits for isolated commands, which may hang too.
  await Promise.race([close(client), wait(timeoutMs)]);
  // The client selects its database again by itself.
  await client.connect();
}

function isConnected(client: ReconnectableClient): boolean {
  return client.isOpen && client.isReady !== false;
}

async function close(client: ReconnectableClient): Promise<void> {
  try {
    if (client.destroy === undefined) await client.disconnect();
    else client.destroy();
  } catch {
    // It was closed already.
  }
}

/** Does not keep the process alive. */
function wait(ms: number): Promise<void> {
  return new Promise((resolve) => void setTimeout(resolve, ms).unref());
}
