# An edge server in a shop: ibid peer --config /etc/ibid/edge.yaml
# It holds the shop's documents, relays them between the shop's devices and the server, and answers HTTP while the internet is down.
# Relative paths are relative to this file.

data: /var/lib/ibid
database: shops
device-name: north-back-office
# The same schema as the server's, for the statements that arrive over HTTP.
schema: schema.dql

# The file holds PROVIDER:TOKEN. Without a server, use shared-key: group.pem instead.
connect:
  - https://sync.example.com
login-file: login
# If the server has a certificate from its own CA:
# ca: ca.pem

listen:
  - 0.0.0.0:4040

subscribe:
  - SELECT * FROM menu
  - query: SELECT * FROM orders WHERE _id.shop = :shop
    args: {shop: north}
fetch-attachments: true

# The certificate comes from this peer's own CA. Clients trust /var/lib/ibid/ca.pem.
http: 0.0.0.0:4080
tls-name:
  - edge.north.example.com
api-key-file: api-key

log-format: json
