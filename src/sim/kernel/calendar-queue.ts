import type { Micros } from "../../trace/record.ts";
import type { EventQueue } from "./event-queue.ts";

/** A day is 2^8 µs, an era 2^12 days (1.05 s); the ring holds two eras. */
const DAY_US = 256;
const DAYS = 8192;
const DAY_MASK = DAYS - 1;
const ERA_US = 1_048_576;
const DAYS_PER_ERA = 4096;

/** Index of the lowest set bit. */
function lowestBit(word: number): number {
  return 31 - Math.clz32(word & -word);
}

/**
 * The same number, held as an integer where it is one. A number from a Float64Array is a double for the runtime, and
 * so is every field that it ever reaches: each record and deadline would keep its time in an object of its own.
 */
function small(value: number): number {
  const integer = value | 0;
  return integer === value ? integer : value;
}

/** An event has 32 bytes: three doubles, then two integers, for which there is a second view of the same memory. */
const DOUBLES = 4;
// Places in them, to be added to a number that was shifted: a product would be checked for being too large.
const A = 1;
const B = 2;
const HANDLER = 6;
const NEXT = 7;
/** Events that a new one passes at most on its way to its place in a day. */
const PASSED_MAX = 4;

/**
 * Pending events in three tiers, every operation O(1) on the near two: a ring of 256-µs days for this era and the next, 1-µs
 * slots for the current day, and a heap for what is further away.
 *
 * A day is a list. While it is short, a new event is put in its place in order of time, and the day is read off. A long day keeps
 * the order of insertion and is spread over its slots by one stable pass when it becomes current. So the order is (time, sequence
 * of insertion) and no sequence number is stored for near events. The heap holds sequence numbers, because what enters the ring
 * from it was inserted before anything that is later put into the same day directly: an era enters the ring before events of it
 * can be pushed there.
 */
export class RingQueue implements EventQueue {
  time: Micros = 0;
  handler = 0;
  a = 0;
  b = 0;
  payload: unknown = undefined;

  // Events by number: their time, `a` and `b`; their handler, and the next event of the same list, −1 for none.
  #capacity = 0;
  #doubles = new Float64Array(0);
  #words = new Int32Array(0);
  readonly #payloads: unknown[] = [];
  /** Numbers without an event, of which the last is used next: its memory was used lately, too. */
  #free = new Int32Array(0);
  #inFree = 0;

  // The ring: a list, a bit, and "not in order of time" for each day.
  readonly #dayHead = new Int32Array(DAYS).fill(-1);
  readonly #dayTail = new Int32Array(DAYS).fill(-1);
  readonly #dayBits = new Int32Array(DAYS / 32);
  readonly #daySummary = new Int32Array(DAYS / 1024);
  readonly #isUnsorted = new Uint8Array(DAYS);
  #inDays = 0;
  /** Number of the current day, and of its era. No event is earlier. */
  #day = 0;
  #era = 0;
  /** Place of the current day in the ring, and the time at which the ring ends. */
  #index = 0;
  #ringEnd = 2 * ERA_US;

  // The current day's slots.
  readonly #slotHead = new Int32Array(DAY_US).fill(-1);
  readonly #slotTail = new Int32Array(DAY_US).fill(-1);
  readonly #slotBits = new Int32Array(DAY_US / 32);
  /** A bit for each word of {@link #slotBits} that has one. */
  #slotSummary = 0;
  #usesSlots = false;

  // The heap, keys in heap order.
  #farCapacity = 64;
  #farTime = new Float64Array(this.#farCapacity);
  #farSequence = new Float64Array(this.#farCapacity);
  #farEvent = new Int32Array(this.#farCapacity);
  #inFar = 0;
  #sequence = 0;

  get size(): number {
    return this.#capacity - this.#inFree;
  }

  push(time: Micros, handler: number, a: number, b: number, payload: unknown): void {
    if (this.#inFree === 0) this.#grow();
    const event = this.#free[--this.#inFree] as number;
    const doubles = this.#doubles;
    const words = this.#words;
    doubles[event << 2] = time;
    doubles[(event << 2) | A] = a;
    doubles[(event << 2) | B] = b;
    words[(event << 3) | HANDLER] = handler;
    if (payload !== undefined) this.#payloads[event] = payload;
    if (time < this.#ringEnd) this.#pushDay(event, time);
    else this.#pushFar(event, time);
  }

  pop(until: Micros): boolean {
    for (;;) {
      if (this.#usesSlots) {
        if (this.#slotSummary !== 0) return this.#popSlot(until);
        this.#usesSlots = false;
      }
      const index = this.#index;
      const event = this.#dayHead[index] as number;
      if (event < 0) {
        if (!this.#findDay(until)) return false;
      } else if (this.#isUnsorted[index] !== 0) {
        this.#spread(index);
      } else {
        if ((this.#doubles[event << 2] as number) > until) return false;
        const next = this.#words[(event << 3) | NEXT] as number;
        this.#dayHead[index] = next;
        if (next < 0) this.#clearDay(index);
        this.#inDays--;
        this.#deliver(event);
        return true;
      }
    }
  }

  #popSlot(until: Micros): boolean {
    const word = lowestBit(this.#slotSummary);
    const bits = this.#slotBits[word] as number;
    const slot = (word << 5) + lowestBit(bits);
    const event = this.#slotHead[slot] as number;
    if ((this.#doubles[event << 2] as number) > until) return false;
    const next = this.#words[(event << 3) | NEXT] as number;
    this.#slotHead[slot] = next;
    if (next < 0) {
      const left = bits & ~(1 << (slot & 31));
      this.#slotBits[word] = left;
      if (left === 0) this.#slotSummary &= ~(1 << word);
    }
    this.#deliver(event);
    return true;
  }

  #deliver(event: number): void {
    const doubles = this.#doubles;
    this.time = small(doubles[event << 2] as number);
    this.a = small(doubles[(event << 2) | A] as number);
    this.b = small(doubles[(event << 2) | B] as number);
    this.handler = this.#words[(event << 3) | HANDLER] as number;
    this.#free[this.#inFree++] = event;
    const payload = this.#payloads[event];
    this.payload = payload;
    if (payload !== undefined) this.#payloads[event] = undefined;
  }

  #pushDay(event: number, time: Micros): void {
    // The ring is as long as the days that it holds, so a day's place in it tells it from all others.
    const index = (time / DAY_US) & DAY_MASK;
    const words = this.#words;
    if (this.#usesSlots && index === this.#index) {
      this.#pushSlot(event, time);
      return;
    }
    this.#inDays++;
    words[(event << 3) | NEXT] = -1;
    const head = this.#dayHead[index] as number;
    if (head < 0) {
      this.#dayHead[index] = event;
      this.#dayTail[index] = event;
      const word = index >> 5;
      (this.#dayBits[word] as number) |= 1 << (index & 31);
      (this.#daySummary[word >> 5] as number) |= 1 << (word & 31);
      return;
    }
    const tail = this.#dayTail[index] as number;
    if ((this.#doubles[tail << 2] as number) > time) {
      if (this.#isUnsorted[index] === 0 && this.#insert(index, event, time)) return;
      this.#isUnsorted[index] = 1;
    }
    words[(tail << 3) | NEXT] = event;
    this.#dayTail[index] = event;
  }

  /** Puts an event, which is earlier than its day's last, in its place in order of time. @returns false when that is too far. */
  #insert(index: number, event: number, time: Micros): boolean {
    const doubles = this.#doubles;
    const words = this.#words;
    let before = -1;
    let after = this.#dayHead[index] as number;
    for (let passed = 0; passed <= PASSED_MAX; passed++) {
      if ((doubles[after << 2] as number) > time) {
        words[(event << 3) | NEXT] = after;
        if (before < 0) this.#dayHead[index] = event;
        else words[(before << 3) | NEXT] = event;
        return true;
      }
      before = after;
      after = words[(after << 3) | NEXT] as number;
    }
    return false;
  }

  #pushSlot(event: number, time: Micros): void {
    const slot = time & (DAY_US - 1);
    this.#words[(event << 3) | NEXT] = -1;
    if ((this.#slotHead[slot] as number) < 0) {
      this.#slotHead[slot] = event;
      (this.#slotBits[slot >> 5] as number) |= 1 << (slot & 31);
      this.#slotSummary |= 1 << (slot >> 5);
    } else {
      this.#words[((this.#slotTail[slot] as number) << 3) | NEXT] = event;
    }
    this.#slotTail[slot] = event;
  }

  /** Spreads the current day over its slots; the pass is stable, so equal times keep their order. */
  #spread(index: number): void {
    this.#usesSlots = true;
    let event = this.#dayHead[index] as number;
    while (event >= 0) {
      const next = this.#words[(event << 3) | NEXT] as number;
      this.#pushSlot(event, this.#doubles[event << 2] as number);
      this.#inDays--;
      event = next;
    }
    this.#dayHead[index] = -1;
    this.#isUnsorted[index] = 0;
    this.#clearDay(index);
  }

  #clearDay(index: number): void {
    const word = index >> 5;
    const bits = (this.#dayBits[word] as number) & ~(1 << (index & 31));
    this.#dayBits[word] = bits;
    if (bits === 0) (this.#daySummary[word >> 5] as number) &= ~(1 << (word & 31));
  }

  /**
   * Makes the next day that has an event current, or the era of the first far event.
   *
   * @returns false when there is none up to `until`. Nothing is committed beyond it: later pushes may still be earlier.
   */
  #findDay(until: Micros): boolean {
    if (this.#inDays === 0) {
      if (this.#inFar === 0) return false;
      const first = this.#farTime[0] as number;
      if (first > until) return false;
      this.#setDay(Math.floor(first / DAY_US));
      this.#enterEra(Math.floor(first / ERA_US));
      return true;
    }
    const day = this.#nextDay();
    if (day * DAY_US > until) return false;
    this.#setDay(day);
    const era = Math.floor(day / DAYS_PER_ERA);
    if (era !== this.#era) this.#enterEra(era);
    return true;
  }

  #setDay(day: number): void {
    this.#day = day;
    this.#index = day & DAY_MASK;
  }

  /** The first day from the current one on that has an event; there is one. */
  #nextDay(): number {
    const index = this.#index;
    let word = index >> 5;
    let bits = (this.#dayBits[word] as number) & (-1 << (index & 31));
    if (bits === 0) {
      let group = word >> 5;
      let words = (word & 31) === 31 ? 0 : (this.#daySummary[group] as number) & (-1 << ((word & 31) + 1));
      while (words === 0) {
        group = (group + 1) & 7;
        words = this.#daySummary[group] as number;
      }
      word = (group << 5) + lowestBit(words);
      bits = this.#dayBits[word] as number;
    }
    const found = (word << 5) + lowestBit(bits);
    return this.#day + ((found - index) & DAY_MASK);
  }

  /** Makes `era` current and takes in, in their order, the far events of it and of the next. */
  #enterEra(era: number): void {
    this.#era = era;
    this.#ringEnd = (era + 2) * ERA_US;
    while (this.#inFar > 0 && (this.#farTime[0] as number) < this.#ringEnd) {
      const event = this.#popFar();
      this.#pushDay(event, this.#doubles[event << 2] as number);
    }
  }

  #pushFar(event: number, time: Micros): void {
    if (this.#inFar === this.#farCapacity) this.#growFar();
    const times = this.#farTime;
    let i = this.#inFar++;
    while (i > 0) {
      const parent = (i - 1) >> 1;
      if ((times[parent] as number) <= time) break;
      this.#moveFar(parent, i);
      i = parent;
    }
    times[i] = time;
    this.#farSequence[i] = this.#sequence++;
    this.#farEvent[i] = event;
  }

  #popFar(): number {
    const times = this.#farTime;
    const sequences = this.#farSequence;
    const first = this.#farEvent[0] as number;
    const size = --this.#inFar;
    if (size === 0) return first;
    const time = times[size] as number;
    const sequence = sequences[size] as number;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= size) break;
      if (child + 1 < size && this.#isFarBefore(child + 1, times[child] as number, sequences[child] as number)) child++;
      if (!this.#isFarBefore(child, time, sequence)) break;
      this.#moveFar(child, i);
      i = child;
    }
    this.#moveFar(size, i);
    return first;
  }

  #isFarBefore(i: number, time: Micros, sequence: number): boolean {
    const t = this.#farTime[i] as number;
    return t < time || (t === time && (this.#farSequence[i] as number) < sequence);
  }

  #moveFar(from: number, to: number): void {
    this.#farTime[to] = this.#farTime[from] as number;
    this.#farSequence[to] = this.#farSequence[from] as number;
    this.#farEvent[to] = this.#farEvent[from] as number;
  }

  /** Doubles the memory, of which nothing is free. */
  #grow(): void {
    const old = this.#capacity;
    const capacity = Math.max(2 * old, 1_024);
    const doubles = copyOf(new Float64Array(capacity * DOUBLES), this.#doubles);
    this.#doubles = doubles;
    this.#words = new Int32Array(doubles.buffer);
    this.#free = new Int32Array(capacity);
    for (let event = capacity - 1; event >= old; event--) {
      this.#free[this.#inFree++] = event;
      this.#payloads.push(undefined);
    }
    this.#capacity = capacity;
  }

  #growFar(): void {
    const capacity = this.#farCapacity * 2;
    this.#farTime = copyOf(new Float64Array(capacity), this.#farTime);
    this.#farSequence = copyOf(new Float64Array(capacity), this.#farSequence);
    this.#farEvent = copyOf(new Int32Array(capacity), this.#farEvent);
    this.#farCapacity = capacity;
  }
}

function copyOf<T extends Float64Array | Int32Array>(larger: T, old: T): T {
  larger.set(old);
  return larger;
}
