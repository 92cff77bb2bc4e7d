import { createStore, useStore } from './store.js';

const STORAGE_NAME = 'ibid.theme';
const systemIsDark = matchMedia('(prefers-color-scheme: dark)');
const systemTheme = () => (systemIsDark.matches ? 'dark' : 'light');

/** `light` or `dark`: the user's choice, or else the system's. */
export const theme = createStore(null);

function applyTheme() {
  const chosen = localStorage.getItem(STORAGE_NAME) ?? systemTheme();
  document.documentElement.dataset.theme = chosen;
  theme.set(chosen);
}

applyTheme();
systemIsDark.addEventListener('change', applyTheme);

export const useTheme = () => useStore(theme);

/** Switches to the other theme. Returning to the system's theme makes the console follow the system again. */
export function toggleTheme() {
  const next = theme.get() === 'dark' ? 'light' : 'dark';
  if (next === systemTheme()) localStorage.removeItem(STORAGE_NAME);
  else localStorage.setItem(STORAGE_NAME, next);
  applyTheme();
}

/**
 * Returns the colour of a token such as `--accent` in the current theme, for a canvas. It forces a style calculation,
 * so call it once per theme.
 */
export function color(token) {
  const probe = document.body.appendChild(document.createElement('span'));
  probe.style.color = `var(${token})`;
  const resolved = getComputedStyle(probe).color;
  probe.remove();
  return resolved;
}
