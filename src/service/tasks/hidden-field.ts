/** Like a `WeakMap`, but each key is set only once. */
export interface HiddenField<Value> {
  add(owner: object, value: Value): void;
  get(owner: object): Value | undefined;
}

/** A subclass adds its fields to whatever its base constructor returns. */
const Existing = function (owner: object) {
  return owner;
} as unknown as new (owner: object) => object;

/** A private field on foreign objects, which no program can see. A `WeakMap` of all promises would slow down each garbage collection. */
export function createHiddenField<Value>(): HiddenField<Value> {
  return class Field extends Existing {
    #value: Value | undefined;

    static add(owner: object, value: Value): void {
      new Field(owner).#value = value;
    }

    static get(owner: object): Value | undefined {
      return #value in owner ? owner.#value : undefined;
    }
  };
}
