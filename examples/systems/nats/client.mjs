// A set as the messages of one stream with three replicas.
import { connect } from "nats";

let connection;

export async function open(node) {
  connection = await connect({ servers: node, reconnect: false, ignoreClusterUpdates: true });
}
export const close = () => connection.close();

export async function setup() {
  const { streams } = await connection.jetstreamManager();
  await streams.add({ name: "elements", subjects: ["elements"], num_replicas: 3 });
}

// A server also forwards a message to a former leader, which may store it much later. The id keeps it from being stored twice.
export const add = (element) => connection.jetstream().publish("elements", String(element), { msgID: String(element) });

export async function read() {
  const consumer = await connection.jetstream().consumers.get("elements");
  const { num_pending: count } = await consumer.info();
  if (count === 0) return [];
  const elements = [];
  for await (const message of await consumer.fetch({ max_messages: count })) elements.push(message.string());
  // A fetch also ends when its time is over, and a part of the set must not pass for the whole.
  if (elements.length < count) throw new Error(`received ${elements.length} of ${count} messages`);
  return elements;
}
