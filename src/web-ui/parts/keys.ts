/** Activates the element whose `data-key` is the pressed key. */
export function followShortcut(event: KeyboardEvent): void {
  const isTyping = event.target instanceof Element && event.target.closest('input, select, dialog') !== null;
  if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
  const target = [...document.querySelectorAll<HTMLElement>('[data-key]')].find(
    ({ dataset }) => dataset['key'] === event.key,
  );
  if (target === undefined) return;
  event.preventDefault();
  target.focus();
  target.click();
}
