export * from './api';
export * from './base64';
export * from './csv';
export * from './download';
export * from './duration';
export * from './format';
export * from './hooks';
export { need, useCan, useDecisions, useDenial, type Need, type Needs } from './permissions';
export * from './router';
export {
  DEFAULT_NS,
  hasFeature,
  openLogin,
  setToken,
  useAgent,
  useToken,
  type AgentInfo,
} from './session';
export { cssToken, useTheme } from './theme';
