# A server for development on this machine: ibid serve --config server.yaml
# The keys are the options of ibid serve. Relative paths are relative to this file.

data: ditto-server/data
# The continuous backup, which ibid undo reads. In production it belongs on another disk.
archive: ditto-server/archive
database: tasks
schema: schema.dql
http: 127.0.0.1:4080
# The apps sync through the HTTP port, so any free port will do for other peers.
peer: 127.0.0.1:0

# The console is at http://127.0.0.1:4080/#key=PASTE_KEY
# api-key: PASTE_KEY

# This token logs in with every right. For real users, replace it by a provider:
# auth-webhook:
#   staff: http://127.0.0.1:4090/login
# dev-token: PASTE_TOKEN
