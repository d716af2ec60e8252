import { matcher } from "../commands/pattern.ts";
import { Push, type Reply } from "../resp/reply.ts";

export interface Subscriber {
  push(message: Push): void;
}

/** Subscriptions to channels, and to patterns of their names. */
export class Channels {
  readonly names = new Map<string, Set<Subscriber>>();
  readonly patterns = new Map<string, { readonly matches: (name: string) => boolean; readonly who: Set<Subscriber> }>();

  subscribe(who: Subscriber, name: string): void {
    const all = this.names.get(name);
    if (all === undefined) this.names.set(name, new Set([who]));
    else all.add(who);
  }
  unsubscribe(who: Subscriber, name: string): void {
    const all = this.names.get(name);
    if (all?.delete(who) === true && all.size === 0) this.names.delete(name);
  }
  subscribePattern(who: Subscriber, pattern: string): void {
    const known = this.patterns.get(pattern);
    if (known === undefined) this.patterns.set(pattern, { matches: matcher(pattern), who: new Set([who]) });
    else known.who.add(who);
  }
  unsubscribePattern(who: Subscriber, pattern: string): void {
    const known = this.patterns.get(pattern);
    if (known?.who.delete(who) === true && known.who.size === 0) this.patterns.delete(pattern);
  }

  /** @returns the number of receivers. */
  publish(name: string, text: string): number {
    let told = 0;
    const tell = (listeners: Iterable<Subscriber>, ...elements: readonly Reply[]): void => {
      for (const one of listeners) {
        one.push(new Push(elements));
        told++;
      }
    };
    tell(this.names.get(name) ?? [], "message", name, text);
    for (const [pattern, { matches, who }] of this.patterns)
      if (matches(name)) tell(who, "pmessage", pattern, name, text);
    return told;
  }
}
