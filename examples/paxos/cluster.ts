// Connects the core to the ports, and lets the nodes compete for one slot after another.
import { defineProgram, defineScenario, every } from "faultline";
import { agree, sometimes } from "faultline/components";
import { Paxos, type Message } from "./paxos.ts";

const node = defineProgram("paxos", ({ id, peers, timers, transport, random }) => {
  const slots = new Map<number, Paxos>();
  const paxosOf = (slot: number) => slots.getOrInsertComputed(slot, () => new Paxos());
  let ballot = Number(id.slice(1));
  let next = 0;

  function broadcast(slot: number, message: Message): void {
    for (const peer of peers) transport.send(peer, { ...message, slot });
    receive(id, slot, message);
  }

  function receive(from: string, slot: number, message: Message): void {
    const paxos = paxosOf(slot);
    const answer = paxos.receive(from, message);
    if (paxos.chosen !== undefined) agree(`slot ${slot}`, paxos.chosen);
    if (answer !== undefined) broadcast(slot, answer);
  }

  transport.subscribe((from, message) => receive(from, Number(message.slot), message as unknown as Message));
  every(timers, { name: "propose", periodMs: 50 }, () => {
    ballot += 3;
    while (paxosOf(next).chosen !== undefined) next++;
    sometimes(next >= 20, "20 values are chosen");
    if (random.integer(1, 2) === 1) broadcast(next, paxosOf(next).propose(ballot, id));
  });
});

export default defineScenario({
  name: "paxos",
  nodes: [{ program: node, count: 3 }],
  plan: { kinds: ["partition", "loss", "delay", "reorder", "duplicate"] },
  duration: "10s",
});
