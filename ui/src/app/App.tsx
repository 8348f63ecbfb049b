import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import {
  Card,
  ErrorBoundary,
  ErrorState,
  FeatureDisabled,
  lazy,
  Modal,
  NoNamespace,
  NotFound,
  PageHeader,
  Skeleton,
} from '../components';
import { Toasts } from '../components/Toast';
import {
  hasFeature,
  href,
  navigate,
  request,
  useDc,
  useNs,
  useRoute,
  type ApiError,
  type AgentInfo,
} from '../lib';
import { FALLBACK_POLL_MS } from '../lib/follow';
import { agentInfo, loginOpen } from '../lib/session';
import { useStore } from '../lib/store';
import { ConnectionBanner, useConnection } from './Connection';
import { LoginDialog } from './Login';
import { Brand, Navigation, Sidebar } from './Navigation';
import { Palette } from './Palette';
import { SECTIONS } from './sections';
import { takeCallback } from './sso';
import { ShortcutsDialog, useShortcuts, type Overlay } from './Shortcuts';
import { TopBar } from './TopBar';

const Callback = lazy(() => import('./Callback'));

function CurrentPage() {
  const route = useRoute();
  const dc = useDc();
  const ns = useNs();
  const atRoot = route.section === '';
  useLayoutEffect(() => {
    if (atRoot) navigate(href(['overview']), { replace: true });
  }, [atRoot, route]);
  if (atRoot) return null;
  // The API accepts `*`, but the pages would mix the namespaces' data.
  if (ns === '*') {
    return (
      <>
        <PageHeader title="Namespace not found" />
        <Card>
          <NoNamespace />
        </Card>
      </>
    );
  }
  const section = SECTIONS.find(({ id }) => id === route.section);
  if (section?.feature && !hasFeature(section.feature)) {
    return (
      <>
        <PageHeader title={section.label} />
        <FeatureDisabled name={section.feature} />
      </>
    );
  }
  const Page = section?.Page ?? NotFound;
  return (
    <ErrorBoundary resetKey={route}>
      <Page key={JSON.stringify([dc, ns])} />
    </ErrorBoundary>
  );
}

function Frame() {
  const route = useRoute();
  useNs(); // Every link contains the namespace.
  const connection = useConnection();
  const [overlay, setOverlay] = useState<Overlay>();
  const close = () => setOverlay(undefined);
  useShortcuts(setOverlay);

  // After a navigation, screen readers and the Tab key continue at the new content.
  const main = useRef<HTMLElement>(null);
  const path = JSON.stringify([route.dc, route.section, route.params]);
  const previousPath = useRef(route.section ? path : undefined);
  useLayoutEffect(() => setOverlay(undefined), [route]);
  useLayoutEffect(() => {
    if (overlay || !route.section) return;
    if (previousPath.current && previousPath.current !== path) {
      main.current?.focus({ preventScroll: true });
      scrollTo(0, 0);
    }
    previousPath.current = path;
  }, [path, overlay, route.section]);

  const skip = (event: Event) => {
    event.preventDefault();
    main.current?.focus();
  };
  return (
    <div class="frame">
      <a class="skip-link" href="#main" onClick={skip}>
        Skip to content
      </a>
      <Sidebar open={setOverlay} />
      <div class="frame-content">
        <TopBar connection={connection} open={setOverlay} />
        <main id="main" ref={main} tabIndex={-1}>
          <ConnectionBanner connection={connection} />
          <CurrentPage />
        </main>
      </div>
      {overlay === 'menu' && (
        <Modal title="Menu" class="drawer" onClose={close}>
          <Navigation open={setOverlay} />
        </Modal>
      )}
      {overlay === 'palette' && <Palette onClose={close} />}
      {overlay === 'help' && <ShortcutsDialog onClose={close} />}
      {useStore(loginOpen) && <LoginDialog onClose={() => loginOpen.set(false)} />}
      <Toasts />
    </div>
  );
}

/** Loads the agent's description, which every page needs, and then shows the frame. */
export function App() {
  const agent = useStore(agentInfo);
  const [callback, setCallback] = useState(takeCallback);
  const [error, setError] = useState<ApiError>();
  useLayoutEffect(() => {
    if (agent) return;
    // No token: an expired one must not prevent the login dialog from loading.
    const load = () =>
      request<AgentInfo>('/v1/agent/ui', { token: '', local: true }).then(
        ({ data }) => agentInfo.set(data),
        setError,
      );
    if (!error) return void load();
    const timer = setTimeout(load, FALLBACK_POLL_MS);
    return () => clearTimeout(timer);
  }, [agent, error]);

  if (agent && !callback) return <Frame />;
  return (
    <main class="boot">
      <h1>
        <Brand />
      </h1>
      {callback ? (
        <Callback {...callback} onDone={() => setCallback(undefined)} />
      ) : error ? (
        <ErrorState error={error} />
      ) : (
        <Skeleton rows={2} />
      )}
    </main>
  );
}
