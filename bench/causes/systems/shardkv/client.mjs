// The client of the workloads `register` and `counter`.
let home;

async function send(method, key, value) {
  const body = value === undefined ? undefined : JSON.stringify({ value });
  const response = await fetch(`http://${home}:8000/kv/${key}`, { method, body });
  const answer = await response.json();
  if (!response.ok) throw new Error(answer.error);
  return answer.value;
}

export const open = (node) => void (home = node);
export const read = (key) => send("GET", key);
export const write = (key, value) => send("PUT", key, value);
export const remove = (key) => send("DELETE", key);
export const add = (key, amount) => send("POST", key, amount);
