import { cleanup, configure } from '@testing-library/preact';
import { afterEach, beforeEach, vi } from 'vitest';
import { toasts } from '../components/Toast';
import { leaderless } from '../lib/follow';
import { resetPermissions } from '../lib/permissions';
import { syncRoute } from '../lib/router';
import { agentInfo, loginOpen, setToken } from '../lib/session';
import { stopSocket } from '../lib/socket';
import { lastSeen } from '../pages/migration/model';
import { fakeFetch, FakeSocket, mockApi, resetFakes } from './fakes';

configure({ asyncUtilTimeout: 10_000 });

beforeEach(() => {
  vi.stubGlobal('fetch', fakeFetch);
  vi.stubGlobal('WebSocket', FakeSocket);
  mockApi({ '/v1/secret-prefixes': [] });
  agentInfo.set({
    Node: 'server-1',
    Datacenter: 'dc1',
    PrimaryDatacenter: 'dc1',
    Server: true,
    Version: '1.0.0',
    ACLsEnabled: true,
    DashboardURLTemplates: {},
    ChaosResults: true,
  });
  history.replaceState(null, '', '/ui/dc1/overview');
  syncRoute();
});

afterEach(() => {
  cleanup();
  stopSocket();
  resetFakes();
  resetPermissions();
  setToken('');
  loginOpen.set(false);
  leaderless.set(false);
  lastSeen.set(undefined);
  toasts.set([]);
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});
