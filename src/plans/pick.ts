import type { RngStream } from "../sim/kernel/rng.ts";

export function pick<Item>(random: RngStream, items: readonly Item[]): Item {
  return items[random.integer(0, items.length - 1)] as Item;
}
