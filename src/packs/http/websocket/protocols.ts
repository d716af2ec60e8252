// A browser cannot add a header to a WebSocket, so clients send their credentials among its subprotocols.

/** It announces the next entry: `bearer, TOKEN`. */
const LABEL = /^[a-z_-]*(?:bearer|token|auth|authorization|jwt|key|secret)$/i;
/** A label with its value: `bearer.TOKEN`. */
const LABELLED = /(?:bearer|token|auth|authorization|jwt|key|secret)[._-](.+)/i;
/** The name of a protocol has only words and versions: `v12.stomp`, `graphql-transport-ws`. */
const RANDOM = /[A-Za-z\d]{20}|(?:\d[A-Za-z]+\d.*){2}/;

/** @param header  The value of `Sec-WebSocket-Protocol`. */
export function listProtocolSecrets(header: string): string[] {
  const entries = header.split(",").map((entry) => entry.trim());
  return entries.flatMap((entry, i) => {
    if (LABEL.test(entry)) return [];
    const isSecret = LABEL.test(entries[i - 1] ?? "") || RANDOM.test(entry);
    return [...(isSecret ? [entry] : []), ...(LABELLED.exec(entry)?.slice(1) ?? [])];
  });
}
