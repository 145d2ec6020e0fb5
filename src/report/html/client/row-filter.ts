import { element } from './dom.ts';

/** Filters table rows by words. The words are part of the URL, so that a view can be shared. */
export function startRowFilter(place: HTMLElement): void {
  const rows = [...document.querySelectorAll<HTMLElement>('tr[data-filter]')];
  const input = element('input', {
    attributes: { type: 'search', placeholder: 'system, guarantee …' },
  });
  const found = element('output', { class: 'quiet' });
  const apply = (): void => {
    const wanted = input.value.toLowerCase().split(/\s+/).filter(Boolean);
    for (const row of rows) {
      const text = `${row.dataset['filter'] ?? ''} ${row.textContent ?? ''}`.toLowerCase();
      row.hidden = !wanted.every((word) => text.includes(word));
    }
    found.textContent = wanted.length === 0 ? '' : `${rows.filter((row) => !row.hidden).length} of ${rows.length} rows`;
  };
  const follow = (): void => {
    const words = new URLSearchParams(location.hash.slice(1)).get('filter');
    if (words === null) return;
    input.value = words;
    apply();
  };
  input.addEventListener('input', () => {
    apply();
    history.replaceState(
      null,
      '',
      input.value === '' ? location.pathname : `#filter=${encodeURIComponent(input.value)}`,
    );
  });
  addEventListener('hashchange', follow);
  // After Back, the browser restores the text without an event.
  addEventListener('pageshow', () => setTimeout(apply));
  place.append(element('label', {}, element('span', {}, 'Filter the tables below '), input), found);
  follow();
}
