// Calls over TCP. Each connection carries one line of JSON in each direction.
import { connect, createServer } from "node:net";

const PORT = 7000;

function onLine(socket, listener) {
  let text = "";
  socket.setEncoding("utf8").on("data", (chunk) => {
    text += chunk;
    if (text.endsWith("\n")) listener(JSON.parse(text));
  });
}

/** Answers each `{ type, … }` with the result of `handlers[type]`, or with its error. */
export function serve(handlers) {
  createServer((socket) => {
    socket.on("error", () => socket.destroy());
    onLine(socket, async (request) => {
      const reply = await Promise.try(handlers[request.type], request).then(
        (result) => ({ result }),
        (error) => ({ error: error.message, definite: error.definite }),
      );
      socket.end(`${JSON.stringify(reply)}\n`);
    });
  }).listen(PORT);
}

export function call(host, request, timeoutMs) {
  const { promise, resolve, reject } = Promise.withResolvers();
  const socket = connect(PORT, host);
  const timer = setTimeout(() => reject(new Error(`${host} did not answer`)), timeoutMs);
  socket.on("error", reject).on("close", () => reject(new Error(`${host} hung up`)));
  onLine(socket, ({ result, error, definite }) => {
    if (error === undefined) resolve(result);
    else reject(Object.assign(new Error(error), { definite }));
  });
  socket.write(`${JSON.stringify(request)}\n`);
  return promise.finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}

/** The error of a request that certainly had no effect. */
export const refusal = (message) => Object.assign(new Error(message), { definite: true });
