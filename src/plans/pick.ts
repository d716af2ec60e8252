import type { RngStream } from "../sim/kernel/rng.ts";

export function pick<Item>(random: RngStream, items: readonly Item[]): Item {
  return items[random.integer(0, items.length - 1)] as Item;
}

export function shuffle<Item>(random: RngStream, items: readonly Item[]): Item[] {
  const left = [...items];
  return items.flatMap(() => left.splice(random.integer(0, left.length - 1), 1));
}

/** The item at an index that wraps around. */
export function cycle<Item>(items: readonly Item[], index: number): Item {
  return items[index % items.length] as Item;
}

/** An item of a deck, and the number of its earlier turns. */
export interface Card<Item> {
  readonly item: Item;
  readonly turn: number;
}

/**
 * Lists each item as often as its weight, and spreads its turns evenly.
 *
 * @param findPhase  With 0, the default, an item has its first turn at once. With 0.5 that comes later for a lighter item.
 */
export function buildDeck<Item>(
  items: readonly Item[],
  findWeight: (item: Item) => number,
  findPhase: (item: Item) => number = () => 0,
): Item[] {
  const turns = items.flatMap((item) => {
    const weight = findWeight(item);
    return Array.from({ length: weight }, (_, turn) => ({ item, place: (turn + findPhase(item)) / weight }));
  });
  return turns.sort((a, b) => a.place - b.place).map(({ item }) => item);
}

/** The card at an index from 0 of a deck that repeats for ever. */
export function deal<Item>(deck: readonly Item[], index: number): Card<Item> {
  const item = cycle(deck, index);
  const count = (cards: readonly Item[]): number => cards.filter((other) => other === item).length;
  return { item, turn: Math.floor(index / deck.length) * count(deck) + count(deck.slice(0, index % deck.length)) };
}
