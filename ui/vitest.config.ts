import { createRequire } from 'node:module';
import { defineConfig } from 'vitest/config';
import { openapi } from './src/pages/api/openapi-plugin.ts';

export default defineConfig({
  cacheDir: '.cache/vite',
  plugins: [openapi()],
  server: { fs: { allow: ['.', '../cmd/konsulctl/portal/templates'] } },
  test: {
    include: ['src/**/*.test.{ts,tsx}'],
    environment: 'happy-dom',
    setupFiles: ['src/test/setup.ts'],
    pool: 'threads',
    maxWorkers: 2,
    testTimeout: 30_000,
    // As ES modules, the icon library costs every test file more than 1,500 imports.
    alias: { 'lucide-preact': createRequire(import.meta.url).resolve('lucide-preact') },
    coverage: {
      include: ['src/**/*.{ts,tsx}'],
      exclude: ['src/**/*.test.*', 'src/**/test/**'],
      reporter: ['text-summary', 'json-summary'],
      thresholds: { lines: 80, statements: 80, functions: 80, branches: 80 },
    },
  },
});
