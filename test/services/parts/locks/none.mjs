// The service has one replica, so it only has to keep its own tasks apart.
const held = new Set();

export async function withLock(key, work) {
  if (held.has(key)) return "busy";
  held.add(key);
  try {
    await work({ signal: new AbortController().signal, isHeld: () => true });
    return "done";
  } finally {
    held.delete(key);
  }
}
