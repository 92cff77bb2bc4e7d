# A server on the internet: ibid serve --config /etc/ibid/server.yaml
# Relative paths are relative to this file.

data: /var/lib/ibid
database: shops

http: 0.0.0.0:443
tls-cert: fullchain.pem
tls-key: privkey.pem

# The operator key, which opens everything. Give applications keys of their own: ibid keys create
api-key-file: api-key

# Devices log in with a token that your service checks.
auth-webhook:
  staff: https://login.example.com/ibid
webhook-secret-file: webhook-secret

log-format: json
log-level: info

parameter:
  tombstone_ttl_hours: 720
