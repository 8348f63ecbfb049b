import { readStorage, Store, useStore, writeStorage } from './store';

export type ThemeChoice = 'light' | 'dark' | 'system';

const KEY = 'konsul.theme';
const systemDark = matchMedia('(prefers-color-scheme: dark)');
const stored = readStorage('localStorage', KEY);

export const themeChoice = new Store<ThemeChoice>(
  stored === 'light' || stored === 'dark' ? stored : 'system',
);
const applied = new Store<'light' | 'dark'>('light');

function apply() {
  const choice = themeChoice.get();
  const theme = choice !== 'system' ? choice : systemDark.matches ? 'dark' : 'light';
  document.documentElement.dataset.theme = theme;
  applied.set(theme);
}
systemDark.addEventListener('change', apply);
apply();

export function setTheme(choice: ThemeChoice): void {
  writeStorage('localStorage', KEY, choice === 'system' ? null : choice);
  themeChoice.set(choice);
  apply();
}

/** The theme in effect, for code that paints on a canvas. */
export const useTheme = () => useStore(applied);

/** The current value of a token from styles/tokens.css, such as `--chart-1`. */
export const cssToken = (name: string) =>
  getComputedStyle(document.documentElement).getPropertyValue(name).trim();
