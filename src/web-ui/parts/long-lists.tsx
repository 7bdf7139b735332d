import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Icon } from './icon.tsx';

const MORE = 100;

/**
 * The start of a list, and a button for more. The page stays quick with thousands of entries,
 * because it draws only these.
 */
export function useFirst<T>(
  all: readonly T[],
  first: number,
): { readonly shown: readonly T[]; readonly more: VNode | null } {
  const [most, setMost] = useState(first);
  const rest = all.length - most;
  // The button stays after the last part, because it has the focus.
  const more = (
    <footer class="more">
      <span class="muted">
        {Math.min(most, all.length).toLocaleString('en')} of {all.length.toLocaleString('en')}
      </span>
      <button type="button" class="button" onClick={() => setMost(rest > 0 ? most + MORE : first)}>
        {rest > 0 ? `Show ${Math.min(rest, MORE)} more` : 'Show fewer'}
      </button>
    </footer>
  );
  return { shown: all.slice(0, most), more: all.length > first ? more : null };
}

/** A field for words, and a test whether texts contain all of them. `hasKey`: whether the key `/` leads to it. */
export function useFilter(
  label: string,
  { hasKey = true } = {},
): { readonly field: VNode; readonly matches: (texts: readonly string[]) => boolean } {
  const [text, setText] = useState('');
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  const field = (
    <label class="filter">
      <Icon name="search" />
      <input
        type="search"
        aria-label={label}
        placeholder={label}
        {...(hasKey && { 'aria-keyshortcuts': '/', 'data-key': '/' })}
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      {hasKey && <kbd aria-hidden="true">/</kbd>}
    </label>
  );
  return { field, matches: (texts) => words.every((word) => texts.some((each) => each.toLowerCase().includes(word))) };
}
