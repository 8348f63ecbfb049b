import { defineConfig } from 'vitest/config';
import { openapi } from './src/pages/api/openapi-plugin';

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
    minWorkers: 1,
    testTimeout: 30_000,
    // Unbundled, the icon library costs every test file more than 1,500 imports.
    deps: {
      optimizer: {
        web: { enabled: true, include: ['lucide-preact'], exclude: ['preact', 'preact/hooks'] },
      },
    },
    coverage: {
      include: ['src/**/*.{ts,tsx}'],
      exclude: ['src/**/*.test.*', 'src/**/test/**'],
      reporter: ['text-summary', 'json-summary'],
      thresholds: { lines: 80, statements: 80, functions: 80, branches: 80 },
    },
  },
});
