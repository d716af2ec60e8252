// The buttons at the right of the header, with their dialogs.
import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { copyText } from "../actions.ts";
import { describeRange } from "../draw-axis.ts";
import { formatExportCommand, saveFile, type SavedFile } from "../save.ts";
import type { Store } from "../store.ts";
import { Help } from "./help.tsx";
import { Icon, IconButton, type PaneProps } from "./parts.tsx";

const FILES: readonly (readonly [file: SavedFile, words: string, format: string])[] = [
  ["picture", "The lanes as they are shown", "PNG"],
  ["overview", "The whole run", "SVG"],
  ["records", "The events of this range", "NDJSON"],
  ["letters", "This range as text, for a comment", "Markdown"],
];

/** Formats that the command line writes, with the tool that reads each. */
const COMMANDS = [
  ["chrome-trace", "Perfetto"],
  ["shiviz", "ShiViz"],
] as const;

export function HeaderActions({ store, actions }: PaneProps): JSX.Element {
  const { dialog, notice } = store.screen;
  return (
    <>
      <button type="button" class="btn flat" onClick={actions.copyLink}>
        <Icon name="copy" /> <span class="label">Copy link</span>
      </button>
      <button type="button" class="btn flat" onClick={actions.export}>
        <Icon name="save" /> <span class="label">Export</span>
      </button>
      <button type="button" class="btn flat" onClick={actions.help}>
        <span class="phone" aria-hidden="true">
          ?
        </span>{" "}
        <span class="label">Shortcuts</span>
      </button>
      <IconButton icon="theme" label="Switch between the light and the dark theme" onClick={actions.switchTheme} />
      {dialog === "export" && (
        <Dialog store={store} id="save" title="Export">
          <Export store={store} />
        </Dialog>
      )}
      {dialog === "help" && (
        <Dialog store={store} id="help" title="Shortcuts">
          <Help isDiff={store.diff !== undefined} />
        </Dialog>
      )}
      <p id="notice" role="status">
        {notice}
      </p>
    </>
  );
}

function Dialog({
  store,
  id,
  title,
  children,
}: {
  readonly store: Store;
  readonly id: string;
  readonly title: string;
  readonly children: ComponentChildren;
}): JSX.Element {
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => element.current?.showModal(), []);
  const close = (): void => {
    // Closing the element first gives the focus back to where it was.
    element.current?.close();
    store.setScreen({ dialog: undefined });
  };
  return (
    <dialog
      id={id}
      ref={element}
      aria-labelledby={`${id}-title`}
      onCancel={close}
      onClose={close}
      onClick={({ target }) => target === element.current && close()}
    >
      <div class="bar">
        <h2 id={`${id}-title`}>{title}</h2>
        <IconButton icon="close" label="Close" onClick={close} />
      </div>
      <div class="content" tabIndex={id === "help" ? 0 : undefined}>
        {children}
      </div>
    </dialog>
  );
}

function Export({ store }: { readonly store: Store }): JSX.Element {
  const isAvailable = (file: SavedFile): boolean =>
    file === "picture"
      ? store.run.timeline !== undefined
      : file !== "overview" || store.run.model.overview !== undefined;
  return (
    <>
      <h3>
        From this page <span class="dim">{describeRange(store.window)}</span>
      </h3>
      {FILES.filter(([file]) => isAvailable(file)).map(([file, words, format]) => (
        <button type="button" key={file} class="file" data-save={file} onClick={() => saveFile(store, file)}>
          <Icon name="save" /> {words} <span class="end dim">{format}</span>
        </button>
      ))}
      {COMMANDS.map(([format, tool]) => (
        <>
          <h3>
            For {tool} <span class="dim">needs the run's trace.bin, which faultline replay writes again</span>
          </h3>
          <div class="command">
            <code id={`for-${format}`}>{formatExportCommand(store, format)}</code>
            <IconButton
              icon="copy"
              label={`Copy the command for ${tool}`}
              onClick={() => copyText(store, formatExportCommand(store, format), "command")}
            />
          </div>
        </>
      ))}
    </>
  );
}
