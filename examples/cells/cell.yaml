# What all servers of all cells have in common.
database: chain
peer: 127.0.0.1:0
kafka: 127.0.0.1:9092

# The cell copies the menu from the centre, and keeps the orders.
connect:
  - http://127.0.0.1:4080
subscribe:
  - SELECT * FROM menu
parameter:
  user_collection_sync_scopes: {orders: SmallPeersOnly}
