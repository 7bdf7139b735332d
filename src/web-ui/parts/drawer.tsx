import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Icon } from './icon.tsx';

interface Props {
  readonly title: string;
  readonly subtitle: string;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** Details at the side. The browser keeps the focus inside, closes it with Escape, and gives the focus back. */
export function Drawer({ title, subtitle, onClose, children }: Props): VNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const body = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    // A link to another subject disappears with the old one, and would take the focus along.
    if (dialog.current?.open === true) body.current?.focus();
    else dialog.current?.showModal();
  }, [subtitle]);
  const close = (): void => dialog.current?.close();
  return (
    <dialog
      ref={dialog}
      class="drawer"
      aria-label={title}
      onClose={onClose}
      onMouseDown={({ target }) => target === dialog.current && close()}
    >
      <header>
        <div>
          <h2>{title}</h2>
          <p class="muted mono">{subtitle}</p>
        </div>
        <button type="button" class="button square" aria-label="Close" onClick={close}>
          <Icon name="close" />
        </button>
      </header>
      <div ref={body} class="body" tabIndex={0}>
        {children}
      </div>
    </dialog>
  );
}
