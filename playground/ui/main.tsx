import { render } from 'preact';
import { App } from './app.tsx';

/** Shows the playground in an element. Returns a function that removes it and stops its worker. */
export function mount(host: HTMLElement): () => void {
  render(<App />, host);
  return () => render(null, host);
}
