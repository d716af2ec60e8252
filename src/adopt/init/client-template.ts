// The client that `init` writes for a service that speaks another protocol than HTTP.
import type { StackDraft } from "./stack-draft.ts";
import type { FileTemplate } from "./templates.ts";

/** The name of its file, which lies beside the scenario. */
export function nameClient({ name }: StackDraft): string {
  return `${name}-client.mjs`;
}

export function createClient(stack: StackDraft): FileTemplate[] {
  if (stack.awaitsClient === undefined) return [];
  const { name, port } = stack.awaitsClient;
  const text = `// The load of ${name}, which does not speak HTTP. As it is, this client only opens a connection once a second.
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

async function useService() {
  // FILL IN: connect with your usual driver, send a request, and check its answer with node:assert.
  const socket = connect(${port}, ${JSON.stringify(name)});
  await once(socket, "connect");
  socket.destroy();
}

for (;;) {
  // An incident may break a request. Only a wrong answer ends the client.
  await useService().catch((error) => {
    if (error.code === "ERR_ASSERTION") throw error;
  });
  await sleep(1000);
}
`;
  return [{ path: `scenarios/${nameClient(stack)}`, text }];
}
