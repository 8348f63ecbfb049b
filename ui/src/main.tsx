import { render } from 'preact';
import './styles/tokens.css';
import './styles/base.css';
import './styles/controls.css';
import './styles/content.css';
import './styles/overlays.css';
import './styles/frame.css';
import { App } from './app/App';

render(<App />, document.getElementById('app')!);
