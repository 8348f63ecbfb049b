// Runs before the first paint. lib/theme.ts takes over when the application has loaded.
{
  let theme = null;
  try {
    theme = localStorage.getItem('konsul.theme');
  } catch {
    // Storage is blocked: follow the system.
  }
  if (theme !== 'light' && theme !== 'dark') {
    theme = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  }
  document.documentElement.dataset.theme = theme;
}
