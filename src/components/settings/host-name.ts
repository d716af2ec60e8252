/** A host's name without what people write around it: spaces, a port, the dot at its end. */
export function hostText(text: string): string {
  const name = text.trim();
  const isPlain = name.indexOf(":") === name.lastIndexOf(":");
  return (isPlain ? name.replace(/:\d*$/, "") : name).replace(/\.$/, "");
}

/** True if two names mean the same host: host names ignore case. */
export function isSameHost(a: string, b: string): boolean {
  return hostText(a).toLowerCase() === hostText(b).toLowerCase();
}

/** True if one name may be the short form of the other, such as `node-0` of `node-0.example.org`. */
export function mayBeSameHost(a: string, b: string): boolean {
  const [first = "", second = ""] = [a, b].map((one) => hostText(one).toLowerCase().split(".")[0]);
  return first !== "" && first === second;
}
