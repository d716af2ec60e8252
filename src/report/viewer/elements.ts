/** Sets the text of an element of the page, if it is there. */
export function write(id: string, text: string): void {
  const element = document.getElementById(id);
  if (element !== null) element.textContent = text;
}

/** Copies where it can: a browser that takes a file for an insecure place has no clipboard. */
export function copy(text: string, done: () => void): void {
  const clipboard = navigator.clipboard as Clipboard | undefined;
  clipboard?.writeText(text).then(done, () => undefined);
}
