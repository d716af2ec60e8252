// Four bytes as five characters, where base64 needs a fifteenth more. Every page carries its script, which is too short to need a native decoder.

/** The 85 characters from `%` to `z`, without `<`, which could end the element. */
const DIGITS = Array.from({ length: 86 }, (_, i) => String.fromCharCode(37 + i))
  .join("")
  .replace("<", "");

/** A last group of n bytes has n + 1 characters. */
export function encodeBase85(bytes: Uint8Array): string {
  let text = "";
  for (let start = 0; start < bytes.length; start += 4) {
    let value = 0;
    for (let i = 0; i < 4; i++) value = value * 256 + (bytes[start + i] ?? 0);
    let group = "";
    for (let i = 0; i < 5; i++, value = Math.floor(value / 85)) group = DIGITS.charAt(value % 85) + group;
    text += group.slice(0, bytes.length - start + 1);
  }
  return text;
}

export function decodeBase85(text: string): Uint8Array<ArrayBuffer> {
  const groups = Math.ceil(text.length / 5);
  const view = new DataView(new ArrayBuffer(4 * groups));
  // The highest digit makes up for those that the last group has lost.
  const padded = text.padEnd(5 * groups, DIGITS.charAt(84));
  for (let group = 0; group < groups; group++) {
    let value = 0;
    for (let i = 0; i < 5; i++) value = value * 85 + DIGITS.indexOf(padded.charAt(5 * group + i));
    view.setUint32(4 * group, value);
  }
  return new Uint8Array(view.buffer, 0, text.length - groups);
}
