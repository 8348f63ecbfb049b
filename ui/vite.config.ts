import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { defineConfig, type Plugin } from 'vite';
import { openapi } from './src/pages/api/openapi-plugin.ts';

// The policy that the agent sends with the UI.
const CSP =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; " +
  "font-src 'self'; connect-src 'self'; base-uri 'self'; form-action 'none'; frame-ancestors 'none'";

const agent = process.env.KONSUL_HTTP_ADDR ?? '127.0.0.1:8500';
// The Host header is passed on unchanged, so it matches Origin in the agent's WebSocket check.
const proxy = { '/v1': { target: agent.includes('://') ? agent : `http://${agent}`, ws: true } };

/** Adds a render-blocking script, so that the first paint has the stored theme. */
function themeScript(): Plugin {
  const source = readFileSync(new URL('src/app/theme-init.js', import.meta.url), 'utf8');
  const hash = createHash('sha256').update(source).digest('hex').slice(0, 8);
  const fileName = `assets/theme-${hash}.js`;
  return {
    name: 'theme-script',
    apply: 'build',
    buildStart() {
      this.emitFile({ type: 'asset', fileName, source });
    },
    transformIndexHtml: () => [
      { tag: 'script', attrs: { src: `./${fileName}` }, injectTo: 'head' },
    ],
  };
}

export default defineConfig(({ command }) => ({
  base: command === 'build' ? './' : '/ui/',
  cacheDir: '.cache/vite',
  plugins: [themeScript(), openapi()],
  build: {
    target: 'es2022',
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
  },
  server: { proxy, fs: { allow: ['.', '../cmd/konsulctl/portal/templates'] } },
  preview: { proxy, headers: { 'Content-Security-Policy': CSP } },
}));
