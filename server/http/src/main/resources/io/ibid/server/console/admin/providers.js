import { request } from '../api.js';
import { plural } from '../format.js';
import { useLoad, useQuery } from '../hooks.js';
import { html } from '../html.js';
import { Badge, Card, CodeBlock, Empty, ErrorNotice, JsonTree, Loaded, Notice, Page, Properties } from '../ui/index.js';

const TYPES = { webhook: 'Webhook', oidc: 'OpenID Connect', development: 'Development' };
const SOURCES = { server: 'From the server', database: 'Only this database' };

const FAILURES = "SELECT * FROM system:sync_diagnosis WHERE cause = 'provider_failing'";
const FAILURES_EVERY_MS = 5000;

const WEBHOOK_COMMAND = 'ibid providers set NAME --auth-webhook https://auth.example.com/ibid --webhook-secret-file FILE --database ID --url URL';
const OIDC_COMMAND = 'ibid providers set NAME --oidc-issuer https://id.example.com --oidc-audience AUDIENCE --oidc-permissions FILE --database ID --url URL';

function Details({ provider }) {
  const { type, requiresToken, origin, secretCount, issuer, audience, audienceClaim, userClaim, permissions } = provider;
  if (type === 'development') {
    const who = requiresToken ? 'Every device that presents the token of --dev-token' : 'Every device on the same machine, with any token,';
    return html`<${Notice} tone="warning">${who} may read and write all documents. Use a provider in production.<//>`;
  }
  const entries = [
    ['Service', origin],
    ['Requests', type === 'webhook' ? (secretCount > 0 ? `signed with ${plural(secretCount, 'secret')}` : 'not signed') : null],
    ['Issuer', issuer],
    ['Audience', audience && `${[audience].flat().join(' or ')}, in the claim ${audienceClaim}`],
    ['User id', userClaim && `the claim ${userClaim}`],
    ['Permissions', permissions && html`<${JsonTree} value=${permissions} openDepth=${4} />`],
  ];
  return html`<${Properties} entries=${entries} />`;
}

function ProviderList({ providers }) {
  if (providers.length === 0) {
    return html`<${Card} flush><${Empty} icon="user" title="No device can log in">Add one with ibid providers set.<//><//>`;
  }
  return providers.map(
    (provider) => html`
      <${Card} key=${provider.name} title=${provider.type === 'development' ? 'Development logins' : provider.name} actions=${html`<${Badge}>${SOURCES[provider.source]}<//> <${Badge}>${TYPES[provider.type]}<//>`}><${Details} provider=${provider} /><//>
    `,
  );
}

export function Providers() {
  const resource = useLoad(async (signal) => (await request('api/v5/auth/providers', { signal })).providers, []);
  const failures = useQuery(FAILURES, {}, { everyMs: FAILURES_EVERY_MS });
  return html`
    <${Page} title="Login providers" description="A provider decides who a device's user is, and which documents the device may read and write.">
      <${ErrorNotice} error=${failures.error} />
      ${failures.data?.map(({ _id, message, remedy }) => html`<${Notice} key=${_id} tone="danger" title=${message}>${remedy}<//>`)}
      <${Loaded} resource=${resource}>${(providers) => html`<${ProviderList} providers=${providers} />`}<//>
      <${Card} title="Add a provider" description="The operator adds one with these commands. A database other than the main one then no longer uses the server's providers.">
        <div class="stack">
          <div class="admin-captioned"><h3>Your own service</h3><${CodeBlock} label="Command for a webhook" text=${WEBHOOK_COMMAND} /></div>
          <div class="admin-captioned"><h3>OpenID Connect</h3><${CodeBlock} label="Command for OpenID Connect" text=${OIDC_COMMAND} /></div>
        </div>
      <//>
    <//>
  `;
}
