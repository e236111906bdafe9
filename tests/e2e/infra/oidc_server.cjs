// Runs oidc-provider, a certified OpenID Connect server, with one client. Its access tokens are RS256 JWTs for the role "admin".
// Usage: node oidc_server.cjs SETTINGS_JSON
const crypto = require('node:crypto');
const fs = require('node:fs');
const https = require('node:https');

const settings = JSON.parse(process.argv[2]);

import(require.resolve('oidc-provider', { paths: [settings.packages] })).then(({ default: Provider }) => {
  const provider = new Provider(`https://127.0.0.1:${settings.port}`, {
    jwks: { keys: [crypto.createPrivateKey(fs.readFileSync(settings.signingKey)).export({ format: 'jwk' })] },
    clients: [{
      client_id: 'admin', client_secret: settings.secret, token_endpoint_auth_method: 'client_secret_post',
      grant_types: ['client_credentials'], redirect_uris: [], response_types: [],
    }],
    ttl: { ClientCredentials: settings.lifetime },
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: {
        defaultResource: () => 'urn:pulsar',
        getResourceServerInfo: (context) => ({ scope: '', audience: context.oidc.body.audience, accessTokenFormat: 'jwt' }),
      },
    },
  });
  provider.on('grant.success', (context) => console.log(`issued ${context.body.access_token}`));
  https.createServer({ cert: fs.readFileSync(settings.cert), key: fs.readFileSync(settings.key) }, provider.callback())
    .listen(settings.port, '127.0.0.1', () => console.log('listening'));
});
