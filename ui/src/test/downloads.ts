import { vi } from 'vitest';

/** Collects the files that `download` saves during the current test. */
export function captureDownloads() {
  const files: { name: string; blob: Blob }[] = [];
  const create = vi.spyOn(URL, 'createObjectURL').mockReturnValue('blob:file');
  vi.spyOn(HTMLAnchorElement.prototype, 'click').mockImplementation(function (
    this: HTMLAnchorElement,
  ) {
    files.push({ name: this.download, blob: create.mock.lastCall![0] as Blob });
  });
  return files;
}
