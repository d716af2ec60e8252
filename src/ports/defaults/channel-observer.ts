import type { Channel } from "node:diagnostics_channel";
import { EVENT_CHANNEL, INSTANCE_CHANNEL, type ComponentEvent, type InstanceRequest } from "../events.ts";
import type { Observer } from "../observer.ts";
import type { Fields } from "../transport.ts";

function openChannel(name: string): Channel {
  return process.getBuiltinModule("node:diagnostics_channel").channel(name);
}

/** {@link Observer} that publishes states and points on the channel `faultline`. Without a subscriber it does nothing. */
export class ChannelObserver implements Observer {
  readonly #channel = openChannel(EVENT_CHANNEL);

  state(state: string, value: string, fields: Fields = {}): void {
    if (this.#channel.hasSubscribers) this.#channel.publish({ state, value, fields });
  }

  point(point: string, fields: Fields = {}): void {
    if (this.#channel.hasSubscribers) this.#channel.publish({ point, fields });
  }

  nextInstance(subject: string): number {
    const request: InstanceRequest = { subject, number: 1 };
    openChannel(INSTANCE_CHANNEL).publish(request);
    return request.number;
  }

  invoke(): number {
    return 0;
  }

  complete(): void {
    // Operations of clients are no events of a component.
  }
}

/**
 * Calls `listener` with every event of the components in this process. Subscribe before you create them, because each announces its
 * settings only once.
 *
 * @returns the function that ends the subscription.
 * @example
 * subscribeToEvents((event) => event.point === "breaker.refuse" && refusals.inc({ breaker: event.fields.name }));
 */
export function subscribeToEvents(listener: (event: ComponentEvent) => void): () => void {
  const channels = process.getBuiltinModule("node:diagnostics_channel");
  const onMessage = (message: unknown): void => listener(message as ComponentEvent);
  channels.subscribe(EVENT_CHANNEL, onMessage);
  return () => void channels.unsubscribe(EVENT_CHANNEL, onMessage);
}
