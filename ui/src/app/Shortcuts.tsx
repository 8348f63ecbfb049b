import { useLayoutEffect } from 'preact/hooks';
import { Checkbox, Modal } from '../components';
import { href, navigate } from '../lib';
import { readStorage, Store, useStore, writeStorage } from '../lib/store';
import { enabledSections, useSections } from './sections';

export type Overlay = 'menu' | 'palette' | 'help';

export const MODIFIER = /Mac|iPhone|iPad/.test(navigator.userAgent) ? '⌘' : 'Ctrl';

// WCAG 2.1.4 requires a way to turn off shortcuts that use no modifier.
const KEY = 'konsul.shortcuts';
const singleKeys = new Store(readStorage('localStorage', KEY) !== 'off');
const CHORD_TIMEOUT_MS = 1500;

export function useShortcuts(open: (overlay: Overlay) => void): void {
  useLayoutEffect(() => {
    let chordUntil = 0;
    function onKeyDown(event: KeyboardEvent) {
      if (event.defaultPrevented || document.querySelector('dialog[open]')) return;
      const { key, ctrlKey, metaKey, altKey } = event;
      if ((ctrlKey || metaKey) && key === 'k') {
        event.preventDefault();
        return open('palette');
      }
      const typing =
        event.target instanceof Element &&
        event.target.closest('input, textarea, select, [data-editor]');
      if (typing || ctrlKey || metaKey || altKey || !singleKeys.get()) return;

      const section =
        Date.now() < chordUntil && enabledSections().find((s) => s.key && s.key === key);
      chordUntil = key === 'g' && !section ? Date.now() + CHORD_TIMEOUT_MS : 0;
      if (section) navigate(href([section.id]));
      else if (key === '?') open('help');
      else if (key === '/') {
        const search = document.querySelector<HTMLElement>('main input[type=search]');
        if (search) search.focus();
        else open('palette');
      } else return;
      event.preventDefault();
    }
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, [open]);
}

export function ShortcutsDialog({ onClose }: { onClose: () => void }) {
  const enabled = useStore(singleKeys);
  const toggle = (on: boolean) => {
    writeStorage('localStorage', KEY, on ? null : 'off');
    singleKeys.set(on);
  };
  const shortcuts = [
    ['Go to anything', MODIFIER, 'K'],
    ['Search this page', '/'],
    ['Show this help', '?'],
    ...useSections()
      .filter(({ key }) => key)
      .map(({ label, key }) => [label, 'g', key]),
  ];
  return (
    <Modal title="Keyboard shortcuts" onClose={onClose}>
      <dl class="shortcuts">
        {shortcuts.map(([label, ...keys]) => (
          <div key={label} class="row spread">
            <dt>{label}</dt>
            <dd>
              {keys.map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dd>
          </div>
        ))}
      </dl>
      <Checkbox
        label="Enable shortcuts without a modifier key"
        checked={enabled}
        onChange={toggle}
      />
    </Modal>
  );
}
