# A server on the internet: ibid serve --config /etc/ibid/server.yaml
# Relative paths are relative to this file.

data: /var/lib/ibid
database: shops
# The schema of your app. Without it, the app does not see the counters and lists that are written here.
schema: schema.dql

# The continuous backup. It belongs on another disk than the data, or in a bucket (s3://…).
archive: /var/archive/ibid
# To acknowledge a write only once it is archived, and to accept none while the archive is gone:
# archive-sync: true

http: 0.0.0.0:443
# The port for peers on this machine. Devices use the HTTP port.
peer: 127.0.0.1:4040

# The certificate comes from the server's own CA. Clients trust /var/lib/ibid/ca.pem.
tls-name:
  - sync.example.com
# For a certificate of your own, replace tls-name by these keys. The group ibid must be able to read both files.
# tls-cert: fullchain.pem
# tls-key: privkey.pem

# The operator key, which opens everything. Give applications keys of their own: ibid keys create
api-key-file: api-key

# Devices log in with a token that a service checks. This one is ibid-login.service; replace it by yours.
auth-webhook:
  staff: http://127.0.0.1:4090/login
webhook-secret-file: webhook-secret

log-format: json
log-level: info

parameter:
  tombstone_ttl_hours: 720
