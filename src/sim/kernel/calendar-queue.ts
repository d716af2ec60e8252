import type { Micros } from "../../trace/record.ts";
import type { EventQueue } from "./event-queue.ts";

/** A bucket spans 2^8 µs and a rotation 2^12 buckets (1.05 s). The ring holds two rotations. */
const BUCKET_US = 256;
const BUCKETS = 8192;
const BUCKET_MASK = BUCKETS - 1;
const ROTATION_US = 1_048_576;
const BUCKETS_PER_ROTATION = 4096;

/** Index of the lowest set bit. */
function lowestBit(word: number): number {
  return 31 - Math.clz32(word & -word);
}

/**
 * Converts to a V8 small integer where possible. A value read from a Float64Array is a double, and so becomes every
 * field that it reaches. Each record and deadline would then box its time.
 */
function toSmi(value: number): number {
  const integer = value | 0;
  return integer === value ? integer : value;
}

/** An event takes 32 bytes: three doubles, then two integers that are read through a second view. */
const DOUBLES = 4;
// Field offsets within an event. They are combined with a shift, because a product needs an overflow check.
const A = 1;
const B = 2;
const HANDLER = 6;
const NEXT = 7;
/** Limit of the insertion sort within a bucket, in events. */
const SCAN_MAX = 4;

/**
 * Calendar queue (Brown 1988) in three tiers. A ring of 256-µs buckets covers this rotation and the next, 1-µs slots
 * cover the current bucket, and a heap holds later events. Operations on the first two tiers are O(1).
 *
 * A bucket is a linked list. A short one is kept sorted by time. A long one keeps the order of insertion, and one
 * stable pass spreads it over the slots when it becomes current. The order is therefore (time, sequence of insertion)
 * without a stored sequence number. Only the heap stores one. Its events enter the ring before any event can be pushed
 * directly into their bucket.
 */
export class CalendarQueue implements EventQueue {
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
  /** Stack of free event numbers. The top is reused first, because its memory is still cached. */
  #free = new Int32Array(0);
  #freeCount = 0;

  // The ring: for each bucket a list, an occupancy bit and an unsorted flag.
  readonly #bucketHead = new Int32Array(BUCKETS).fill(-1);
  readonly #bucketTail = new Int32Array(BUCKETS).fill(-1);
  readonly #bucketBits = new Int32Array(BUCKETS / 32);
  readonly #bucketSummary = new Int32Array(BUCKETS / 1024);
  readonly #isUnsorted = new Uint8Array(BUCKETS);
  #ringCount = 0;
  /** Numbers of the current bucket and rotation. No event is earlier. */
  #bucket = 0;
  #rotation = 0;
  /** Ring index of the current bucket, and the time at which the ring ends. */
  #index = 0;
  #ringEnd = 2 * ROTATION_US;

  // Slots of the current bucket.
  readonly #slotHead = new Int32Array(BUCKET_US).fill(-1);
  readonly #slotTail = new Int32Array(BUCKET_US).fill(-1);
  readonly #slotBits = new Int32Array(BUCKET_US / 32);
  /** One bit for each non-zero word of {@link #slotBits}. */
  #slotSummary = 0;
  #usesSlots = false;

  // The heap, keys in heap order.
  #heapCapacity = 64;
  #heapTime = new Float64Array(this.#heapCapacity);
  #heapSequence = new Float64Array(this.#heapCapacity);
  #heapEvent = new Int32Array(this.#heapCapacity);
  #heapSize = 0;
  #sequence = 0;

  get size(): number {
    return this.#capacity - this.#freeCount;
  }

  push(time: Micros, handler: number, a: number, b: number, payload: unknown): void {
    if (this.#freeCount === 0) this.#grow();
    const event = this.#free[--this.#freeCount] as number;
    const doubles = this.#doubles;
    const words = this.#words;
    doubles[event << 2] = time;
    doubles[(event << 2) | A] = a;
    doubles[(event << 2) | B] = b;
    words[(event << 3) | HANDLER] = handler;
    if (payload !== undefined) this.#payloads[event] = payload;
    if (time < this.#ringEnd) this.#pushBucket(event, time);
    else this.#pushHeap(event, time);
  }

  has(time: Micros): boolean {
    // A free place keeps the time of an event that has passed.
    for (let event = 0; event < this.#capacity; event++) if (this.#doubles[event << 2] === time) return true;
    return false;
  }

  pop(until: Micros): boolean {
    for (;;) {
      if (this.#usesSlots) {
        if (this.#slotSummary !== 0) return this.#popSlot(until);
        this.#usesSlots = false;
      }
      const index = this.#index;
      const event = this.#bucketHead[index] as number;
      if (event < 0) {
        if (!this.#findBucket(until)) return false;
      } else if (this.#isUnsorted[index] !== 0) {
        this.#spread(index);
      } else {
        if ((this.#doubles[event << 2] as number) > until) return false;
        const next = this.#words[(event << 3) | NEXT] as number;
        this.#bucketHead[index] = next;
        if (next < 0) this.#clearBucket(index);
        this.#ringCount--;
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
    this.time = toSmi(doubles[event << 2] as number);
    this.a = toSmi(doubles[(event << 2) | A] as number);
    this.b = toSmi(doubles[(event << 2) | B] as number);
    this.handler = this.#words[(event << 3) | HANDLER] as number;
    this.#free[this.#freeCount++] = event;
    const payload = this.#payloads[event];
    this.payload = payload;
    if (payload !== undefined) this.#payloads[event] = undefined;
  }

  #pushBucket(event: number, time: Micros): void {
    // The ring covers all of its buckets without overlap, so the index identifies the bucket.
    const index = (time / BUCKET_US) & BUCKET_MASK;
    const words = this.#words;
    if (this.#usesSlots && index === this.#index) {
      this.#pushSlot(event, time);
      return;
    }
    this.#ringCount++;
    words[(event << 3) | NEXT] = -1;
    const head = this.#bucketHead[index] as number;
    if (head < 0) {
      this.#bucketHead[index] = event;
      this.#bucketTail[index] = event;
      const word = index >> 5;
      (this.#bucketBits[word] as number) |= 1 << (index & 31);
      (this.#bucketSummary[word >> 5] as number) |= 1 << (word & 31);
      return;
    }
    const tail = this.#bucketTail[index] as number;
    if ((this.#doubles[tail << 2] as number) > time) {
      if (this.#isUnsorted[index] === 0 && this.#insert(index, event, time)) return;
      this.#isUnsorted[index] = 1;
    }
    words[(tail << 3) | NEXT] = event;
    this.#bucketTail[index] = event;
  }

  /** Inserts an event into a sorted bucket before its tail. @returns false if the position is beyond the scan limit. */
  #insert(index: number, event: number, time: Micros): boolean {
    const doubles = this.#doubles;
    const words = this.#words;
    let before = -1;
    let after = this.#bucketHead[index] as number;
    for (let passed = 0; passed <= SCAN_MAX; passed++) {
      if ((doubles[after << 2] as number) > time) {
        words[(event << 3) | NEXT] = after;
        if (before < 0) this.#bucketHead[index] = event;
        else words[(before << 3) | NEXT] = event;
        return true;
      }
      before = after;
      after = words[(after << 3) | NEXT] as number;
    }
    return false;
  }

  #pushSlot(event: number, time: Micros): void {
    const slot = time & (BUCKET_US - 1);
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

  /** Spreads the current bucket over the slots. The pass is stable, so equal times keep their order. */
  #spread(index: number): void {
    this.#usesSlots = true;
    let event = this.#bucketHead[index] as number;
    while (event >= 0) {
      const next = this.#words[(event << 3) | NEXT] as number;
      this.#pushSlot(event, this.#doubles[event << 2] as number);
      this.#ringCount--;
      event = next;
    }
    this.#bucketHead[index] = -1;
    this.#isUnsorted[index] = 0;
    this.#clearBucket(index);
  }

  #clearBucket(index: number): void {
    const word = index >> 5;
    const bits = (this.#bucketBits[word] as number) & ~(1 << (index & 31));
    this.#bucketBits[word] = bits;
    if (bits === 0) (this.#bucketSummary[word >> 5] as number) &= ~(1 << (word & 31));
  }

  /**
   * Advances to the next non-empty bucket, or to the rotation of the heap's first event.
   *
   * @returns false if there is none up to `until`. The queue never advances beyond it, because later pushes may be
   * earlier.
   */
  #findBucket(until: Micros): boolean {
    if (this.#ringCount === 0) {
      if (this.#heapSize === 0) return false;
      const first = this.#heapTime[0] as number;
      if (first > until) return false;
      this.#setBucket(Math.floor(first / BUCKET_US));
      this.#enterRotation(Math.floor(first / ROTATION_US));
      return true;
    }
    const bucket = this.#nextBucket();
    if (bucket * BUCKET_US > until) return false;
    this.#setBucket(bucket);
    const rotation = Math.floor(bucket / BUCKETS_PER_ROTATION);
    if (rotation !== this.#rotation) this.#enterRotation(rotation);
    return true;
  }

  #setBucket(bucket: number): void {
    this.#bucket = bucket;
    this.#index = bucket & BUCKET_MASK;
  }

  /** The first non-empty bucket from the current one on; requires that one exists. */
  #nextBucket(): number {
    const index = this.#index;
    let word = index >> 5;
    let bits = (this.#bucketBits[word] as number) & (-1 << (index & 31));
    if (bits === 0) {
      let group = word >> 5;
      let words = (word & 31) === 31 ? 0 : (this.#bucketSummary[group] as number) & (-1 << ((word & 31) + 1));
      while (words === 0) {
        group = (group + 1) & 7;
        words = this.#bucketSummary[group] as number;
      }
      word = (group << 5) + lowestBit(words);
      bits = this.#bucketBits[word] as number;
    }
    const found = (word << 5) + lowestBit(bits);
    return this.#bucket + ((found - index) & BUCKET_MASK);
  }

  /** Makes `rotation` current, and moves the heap's events of it and of the next one into the ring. */
  #enterRotation(rotation: number): void {
    this.#rotation = rotation;
    this.#ringEnd = (rotation + 2) * ROTATION_US;
    while (this.#heapSize > 0 && (this.#heapTime[0] as number) < this.#ringEnd) {
      const event = this.#popHeap();
      this.#pushBucket(event, this.#doubles[event << 2] as number);
    }
  }

  #pushHeap(event: number, time: Micros): void {
    if (this.#heapSize === this.#heapCapacity) this.#growHeap();
    const times = this.#heapTime;
    let i = this.#heapSize++;
    while (i > 0) {
      const parent = (i - 1) >> 1;
      if ((times[parent] as number) <= time) break;
      this.#moveHeapEntry(parent, i);
      i = parent;
    }
    times[i] = time;
    this.#heapSequence[i] = this.#sequence++;
    this.#heapEvent[i] = event;
  }

  #popHeap(): number {
    const times = this.#heapTime;
    const sequences = this.#heapSequence;
    const first = this.#heapEvent[0] as number;
    const size = --this.#heapSize;
    if (size === 0) return first;
    const time = times[size] as number;
    const sequence = sequences[size] as number;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= size) break;
      if (child + 1 < size && this.#isHeapEntryBefore(child + 1, times[child] as number, sequences[child] as number))
        child++;
      if (!this.#isHeapEntryBefore(child, time, sequence)) break;
      this.#moveHeapEntry(child, i);
      i = child;
    }
    this.#moveHeapEntry(size, i);
    return first;
  }

  #isHeapEntryBefore(i: number, time: Micros, sequence: number): boolean {
    const t = this.#heapTime[i] as number;
    return t < time || (t === time && (this.#heapSequence[i] as number) < sequence);
  }

  #moveHeapEntry(from: number, to: number): void {
    this.#heapTime[to] = this.#heapTime[from] as number;
    this.#heapSequence[to] = this.#heapSequence[from] as number;
    this.#heapEvent[to] = this.#heapEvent[from] as number;
  }

  /** Doubles the capacity; requires an empty free list. */
  #grow(): void {
    const old = this.#capacity;
    const capacity = Math.max(2 * old, 1_024);
    const doubles = copyInto(new Float64Array(capacity * DOUBLES), this.#doubles);
    this.#doubles = doubles;
    this.#words = new Int32Array(doubles.buffer);
    this.#free = new Int32Array(capacity);
    for (let event = capacity - 1; event >= old; event--) {
      this.#free[this.#freeCount++] = event;
      this.#payloads.push(undefined);
    }
    this.#capacity = capacity;
  }

  #growHeap(): void {
    const capacity = this.#heapCapacity * 2;
    this.#heapTime = copyInto(new Float64Array(capacity), this.#heapTime);
    this.#heapSequence = copyInto(new Float64Array(capacity), this.#heapSequence);
    this.#heapEvent = copyInto(new Int32Array(capacity), this.#heapEvent);
    this.#heapCapacity = capacity;
  }
}

function copyInto<T extends Float64Array | Int32Array>(larger: T, old: T): T {
  larger.set(old);
  return larger;
}
