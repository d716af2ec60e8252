// Orders go through a breaker with opossum's defaults. It publishes no events, and stays open for 30 s.
import CircuitBreaker from "opossum";
import * as store from "./store.mjs";

const breaker = new CircuitBreaker(store.order);

export const order = (series, count) => breaker.fire(series, count);
