import { useEffect, useRef, useState } from 'preact/hooks';
import { useAction } from '../hooks.js';
import { html } from '../html.js';
import { signIn } from '../session.js';
import { Button, Checkbox, ErrorNotice, TextField } from '../ui/index.js';

/** @param {{reason?: Error}} props why the last key was dropped */
export function SignIn({ reason }) {
  const [key, setKey] = useState('');
  const [isRemembered, setRemembered] = useState(false);
  const form = useRef();
  const submit = useAction((event) => {
    event.preventDefault();
    return signIn(key.trim(), isRemembered ? localStorage : sessionStorage);
  });
  useEffect(() => {
    document.title = 'Sign in · Ibid';
    form.current.querySelector('input').focus();
  }, []);
  return html`
    <main class="centered">
      <form ref=${form} class="sign-in stack" onSubmit=${submit.run}>
        <img src="console/logo.svg" alt="" width="36" height="36" />
        <div>
          <h1>Sign in to Ibid</h1>
          <p class="muted">${location.host}${location.pathname.slice(0, -1)}</p>
        </div>
        <${TextField}
          label="API key"
          type="password"
          required
          mono
          value=${key}
          onChange=${setKey}
          hint=${html`Without <code>--api-key</code>, the server has written its key to <code>ID.operator-key</code> in its data folder. A key of another database signs in at <code>/DATABASE/</code>.`}
        />
        <${Checkbox} label="Stay signed in on this browser" value=${isRemembered} onChange=${setRemembered} />
        <${ErrorNotice} error=${submit.error ?? reason} />
        <${Button} type="submit" kind="primary" busy=${submit.isBusy}>Sign in<//>
      </form>
    </main>
  `;
}
