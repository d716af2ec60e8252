/**
 * A few words for a partition that does more than divide its nodes, such as `n1 cannot send`.
 *
 * @param shape  The fault's field. A flap has the shape of its partition as an object.
 * @param groups  The names of its groups.
 */
export function describeCut(shape: unknown, [first = "", second = ""]: readonly string[]): string | undefined {
  switch (typeof shape === "object" && shape !== null && "shape" in shape ? shape.shape : shape) {
    case "isolate":
      return `${first} isolated`;
    case "deaf":
      return `${first} cannot receive`;
    case "mute":
      return `${first} cannot send`;
    case "one-way":
      return `${first} → ${second} cut`;
    default:
      return undefined;
  }
}
