# Served as JSON at /openapi.json. OpenApiTest compares this file with the route table, and sends its examples to a server in the order
# in which they stand here. `&name` labels a node, `*name` repeats it, and `<<: *name` copies its members.
# RoutesReferenceTest generates the table of routes in docs/reference/http.md from this file.
openapi: 3.0.3
info:
  title: Ibid HTTP API
  version: '5'
  license: {name: Apache-2.0, url: 'https://www.apache.org/licenses/LICENSE-2.0.txt'}
  description: |
    The API of `ibid serve` and `ibid peer --http`. Each operation names the least role that may call it in `x-role`:
    `none`, `read`, `write`, `admin` or `operator`. A peer refuses the operations that have `x-server-only`.
    Those with `x-demo-only` exist only on the server of `ibid demo`. `x-manual` names the page of the manual that explains an operation.

    Every GET also serves HEAD. A JSON body may be sent as `application/cbor` instead, and with `Content-Encoding: gzip`, except in a login.
    Later versions may add fields to a response.
servers:
  - {url: /, description: 'The database that the host name names, or else the main one.'}
  - {url: '/{database}', description: Any database of the server., variables: {database: {default: demo}}}
security: [{key: []}]
tags:
  - {name: store, description: DQL statements.}
  - {name: attachments, description: The contents that attachment tokens refer to.}
  - {name: legacy, description: The routes that came before DQL.}
  - {name: devices, description: 'Logins, sync and connected peers. An application that embeds a listener without sync has no logins.'}
  - {name: keys, description: The API keys of a database.}
  - {name: feeds, description: The change feeds of a database.}
  - {name: connectors, description: The PostgreSQL connectors of a database.}
  - {name: databases, description: The databases of a server.}
  - {name: operations, description: 'Probes, metrics, backups and the audit log.'}
  - {name: demo, description: 'The links and peers of `ibid demo`.'}
  - {name: aliases, description: Further paths of the operations above.}

paths:

  # ---- store

  /api/v5/store/execute:
    post: &execute
      operationId: execute
      tags: [store]
      summary: Run one DQL statement as one transaction
      x-manual: reference/http.md#statements
      description: A mutation needs the role `write`, and an administrative statement `admin`.
      x-role: read
      parameters: [{$ref: '#/components/parameters/TransactionId'}, {$ref: '#/components/parameters/RequestId'}]
      requestBody:
        required: true
        content:
          application/json: &statement
            schema: {$ref: '#/components/schemas/Statement'}
            examples:
              insert:
                value:
                  statement: INSERT INTO cars DOCUMENTS (:car) ON ID CONFLICT DO UPDATE
                  args: {car: {_id: c1, color: blue, kw: 90, owner: null}}
              select:
                value: {statement: 'SELECT * FROM cars WHERE kw > :kw', args: {kw: 80}}
          application/cbor: *statement
      responses:
        '200':
          description: The statement has run, and its writes are durable.
          headers: &commit {X-DITTO-TXN-ID: {$ref: '#/components/headers/TransactionId'}}
          content:
            application/json: &result
              schema: {$ref: '#/components/schemas/Result'}
              example:
                {transactionId: 1, queryType: select, items: [{_id: c1, color: blue}], mutatedDocumentIds: [], error: {}, warnings: [], totalWarningsCount: 0}
            application/cbor: *result
        <<: &statementErrors
          '404': {$ref: '#/components/responses/NotFound'}
          '408': {$ref: '#/components/responses/TimedOut'}
          '507': {$ref: '#/components/responses/QuotaExceeded'}
          <<: &bodyErrors
            '400': {$ref: '#/components/responses/Invalid'}
            '413': {$ref: '#/components/responses/TooLarge'}
            '415': {$ref: '#/components/responses/UnsupportedMediaType'}
            <<: &errors
              '401': {$ref: '#/components/responses/Unauthorized'}
              '429': {$ref: '#/components/responses/TooManyRequests'}
              '503': {$ref: '#/components/responses/Unavailable'}
              default: {$ref: '#/components/responses/Failed'}

  /api/v5/store/observe:
    post: &observe
      operationId: observe
      tags: [store]
      summary: Stream the results of a SELECT as they change
      x-manual: reference/http.md#live-queries
      x-role: read
      parameters: &afterCommit [{$ref: '#/components/parameters/TransactionId'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Statement'}
            example: {statement: SELECT * FROM cars}
      responses:
        '200':
          description: >-
            Server-sent events. The `data` of each is a whole `Result`: first the current one, then one after each change.
            An event with an `error` is the last.
          content:
            text/event-stream: {schema: {type: string}, x-event-schema: {$ref: '#/components/schemas/Result'}}
        <<: *statementErrors

  /api/v5/import:
    post:
      operationId: importFile
      tags: [store]
      summary: Import a file of JSON, JSON lines, CSV or TSV, or an archive
      x-manual: reference/http.md#import-and-export
      description: The whole file is validated, and then written in batches. The parameters are the options of `ibid import`.
      x-role: write
      parameters:
        - {name: collection, in: query, description: An archive needs none., schema: {type: string}, example: imported}
        - {name: name, in: query, description: 'The name of the file, for messages and for its extension.', schema: {type: string}}
        - {name: on-conflict, in: query, schema: {type: string, enum: [fail, nothing, update], default: fail}}
        - {name: declare, in: query, description: 'The types of fields, such as `stock COUNTER, size REGISTER`.', schema: {type: string}}
        - {name: dates, in: query, description: 'The columns whose dates become ISO 8601, such as `ordered, delivered:dmy, seen@UTC`.', schema: {type: string}}
        - {name: dry-run, in: query, description: 'Report what was detected, and write nothing.', schema: {type: boolean}}
        - {name: encoding, in: query, schema: {type: string}}
        - {name: replace-invalid, in: query, description: 'Replace the bytes that are invalid in the encoding by U+FFFD.', schema: {type: boolean}}
        - {name: types, in: query, description: 'CSV: read numbers, booleans and JSON in cells.', schema: {type: boolean}}
        - {name: separator, in: query, description: 'CSV: one character, or `tab`.', schema: {type: string}}
        - {name: header-line, in: query, description: 'CSV: the line that names the fields.', schema: {type: integer, minimum: 1}}
        - {name: decimal, in: query, description: 'CSV: the decimal mark.', schema: {type: string, enum: [point, comma]}}
        - {name: records, in: query, description: 'JSON: the path of the records.', schema: {type: string}}
        - {name: keep-wrappers, in: query, description: 'JSON: leave the wrappers of MongoDB as objects.', schema: {type: boolean}}
        - {name: id, in: query, description: 'The column or field whose value becomes the `_id`.', schema: {type: string}}
      requestBody:
        required: true
        content:
          application/octet-stream: {schema: {type: string, format: binary}, example: '{"_id": "c9"}'}
      responses:
        '200':
          description: >-
            The file is imported. With `Accept: text/event-stream`, events with `progress` come first, and the last event is this
            object or has an `error`.
          content:
            application/json:
              schema:
                type: object
                required: [report, warnings]
                properties:
                  report: {type: array, description: 'What was done, or what a dry run has found.', items: {type: string}}
                  warnings: {type: array, items: {type: string}}
        <<: *bodyErrors

  /api/v5/export:
    get:
      operationId: exportFile
      tags: [store]
      summary: Export a collection, or the whole database as an archive
      x-manual: reference/http.md#import-and-export
      description: The parameters are the options of `ibid export`.
      x-role: read
      parameters:
        - {name: collection, in: query, description: 'Without it, all collections.', schema: {type: string}, example: imported}
        - {name: where, in: query, description: A DQL condition., schema: {type: string}}
        - {name: format, in: query, description: 'By default `jsonl`, or `ibid` without a collection.', schema: {type: string, enum: [json, jsonl, csv, tsv, ibid]}}
      responses:
        '200':
          description: >-
            The file. With `Accept: text/event-stream`, events with `progress`, then `size`, then each `chunk` in base64, and last
            `warnings`, with an `error` if the export has failed.
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        '400': {$ref: '#/components/responses/Invalid'}
        <<: *errors

  # ---- attachments

  /api/v5/attachments/upload:
    post: &upload
      operationId: uploadAttachment
      tags: [attachments]
      summary: Store the content of an attachment
      x-manual: reference/http.md#attachments
      description: 'The credential needs a write rule. Afterwards, put the token `{"id": …, "len": …, "metadata": {}}` into a document.'
      x-role: write
      requestBody:
        required: true
        content:
          multipart/form-data:
            schema: {type: object, required: [file], properties: {file: {type: string, format: binary}}}
            example: {file: hello}
          application/octet-stream: {schema: &bytes {type: string, format: binary}, example: hello}
      responses:
        '200': {description: The content is durable., content: {application/json: {schema: {$ref: '#/components/schemas/Attachment'}}}}
        <<: *bodyErrors

  /api/v5/attachments/{id}:
    get: &download
      operationId: downloadAttachment
      tags: [attachments]
      summary: Download an attachment, or a range of it
      x-manual: reference/http.md#attachments
      x-role: read
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, example: RUFdAkMfKkaMhMzamyWW5aoiLUw27PNfri8qI7FFu6c5lw}
        - {name: Range, in: header, description: 'One range, such as `bytes=0-99`. Several give the whole content.', schema: {type: string}}
        - {name: If-Range, in: header, description: '`Range` applies only if this is the `ETag`.', schema: {type: string}}
        - {name: If-None-Match, in: header, description: An `ETag`., schema: {type: string}}
      responses:
        '200':
          description: The whole content.
          headers: &etag {ETag: {description: The id in quotes., required: true, schema: {type: string}}}
          content: {application/octet-stream: {schema: *bytes}}
        '206':
          description: The range.
          headers: {<<: *etag, Content-Range: {required: true, schema: {type: string}}}
          content: {application/octet-stream: {schema: *bytes}}
        '304': {description: '`If-None-Match` names this content.', headers: *etag}
        '404':
          description: '`store/attachment-not-found`: the content has not arrived here, or no document that the key may read refers to it.'
          content: &failure
            application/json: {schema: {$ref: '#/components/schemas/Failure'}}
            application/cbor: {schema: {$ref: '#/components/schemas/Failure'}}
        '416': {description: '`http/range-not-satisfiable`: the range begins after the end.', content: *failure}
        <<: *errors
    delete: &erase
      operationId: eraseAttachment
      tags: [attachments]
      summary: Erase an attachment that no document refers to
      x-manual: operations/import-export.md#erase-documents-and-attachments
      x-role: admin
      parameters: [{name: id, in: path, required: true, schema: {type: string}, example: RUFdAkMfKkaMhMzamyWW5aoiLUw27PNfri8qI7FFu6c5lw}]
      responses:
        '200':
          description: The content is not served any more. Its bytes leave the files of all servers and the object store in the background.
          content: {application/json: {schema: {type: object, required: [id, len], properties: {id: {type: string}, len: {type: integer, format: int64}}}}}
        '404': {description: '`store/attachment-not-found`: the server has no such content.', content: *failure}
        '409': {description: '`http/conflict`: a document refers to it, or a transfer or a backup needs it for now.', content: *failure}
        <<: *errors

  /api/v5/unreferenced-attachments:
    get:
      operationId: listUnreferencedAttachments
      tags: [attachments]
      summary: List the attachments that no document refers to
      x-manual: operations/import-export.md#erase-documents-and-attachments
      x-role: admin
      parameters: [{name: after, in: query, description: The `next` of the page before., schema: {type: string}}]
      responses:
        '200':
          description: Up to 1,000 of them.
          content:
            application/json:
              schema:
                type: object
                required: [attachments, next]
                properties:
                  attachments:
                    type: array
                    items:
                      type: object
                      required: [id, len, since]
                      properties:
                        id: {type: string}
                        len: {type: integer, format: int64}
                        since: {type: string, nullable: true, description: 'When its grace period began, or null if the server has not searched since.'}
                  next: {type: string, nullable: true}
        '400': {$ref: '#/components/responses/Invalid'}
        <<: *errors
    delete:
      operationId: eraseUnreferencedAttachments
      tags: [attachments]
      summary: Erase all attachments that no document refers to
      x-manual: operations/import-export.md#erase-documents-and-attachments
      description: It keeps those that are being transferred, and uploads of the last hour that still await their document.
      x-role: admin
      responses:
        '200':
          description: How many were erased, their size, and how many were kept.
          content:
            application/json:
              schema:
                type: object
                required: [erased, bytes, kept]
                properties: {erased: {type: integer, format: int64}, bytes: {type: integer, format: int64}, kept: {type: integer, format: int64}}
        '409': {description: '`http/conflict`: a backup is running.', content: *failure}
        <<: *errors

  # ---- legacy

  /api/v4/store/write:
    post: &write
      operationId: write
      tags: [legacy]
      summary: Upsert, update and remove documents in one transaction
      x-manual: reference/http.md#legacy-routes
      x-role: write
      parameters: *afterCommit
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/WriteRequest'}
            example:
              commands:
                - {method: upsert, collection: cars, id: c2, value: {color: red, sold: 0}, valueTypeOverrides: {sold: counter}}
                - {method: update, collection: cars, query: _id == $args.id, args: {id: c2}, commands: [{method: increment, path: sold, value: 1}]}
                - {method: remove, collection: cars, query: "color == 'green'"}
      responses:
        '200':
          description: All commands have run.
          headers: *commit
          content:
            application/json: &written {schema: {$ref: '#/components/schemas/WriteResponse'}}
            application/cbor: *written
        '403':
          description: The credential is valid, but may not write this.
          content: &legacyFailure
            application/json: {schema: {$ref: '#/components/schemas/LegacyFailure'}}
            application/cbor: {schema: {$ref: '#/components/schemas/LegacyFailure'}}
        <<: &legacyErrors
          '400': {description: The body or its query is invalid., content: *legacyFailure}
          '401': {description: The credential is missing or invalid., content: *legacyFailure}
          default: {description: 'Any other failure, with the statuses of `execute`.', content: *legacyFailure}

  /api/v4/store/find:
    post: &find
      operationId: find
      tags: [legacy]
      summary: List the documents that match a query
      x-manual: reference/http.md#legacy-routes
      x-role: read
      parameters: *afterCommit
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/FindRequest'}
            example: {collection: cars, query: color == $args.color, args: {color: red}, sort: [{property: sold, direction: desc}], limit: 10}
      responses:
        '200':
          description: The documents.
          headers: *commit
          content:
            application/json: &found {schema: {$ref: '#/components/schemas/FindResponse'}}
            application/cbor: *found
        <<: *legacyErrors

  /api/v4/store/findbyid:
    post: &findById
      operationId: findById
      tags: [legacy]
      summary: Read one document
      x-manual: reference/http.md#legacy-routes
      x-role: read
      parameters: *afterCommit
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/FindByIdRequest'}
            examples:
              withTypes: {value: {collection: cars, id: c2, serializedAs: latestValuesAndTypes}}
              absent: {value: {collection: cars, id: {shop: north, number: 17}}}
      responses:
        '200':
          description: The document, whether or not it exists.
          headers: *commit
          content:
            application/json: &foundById {schema: {$ref: '#/components/schemas/FindByIdResponse'}}
            application/cbor: *foundById
        <<: *legacyErrors

  /api/v4/store/count:
    post: &count
      operationId: count
      tags: [legacy]
      summary: Count the documents that match a query
      x-manual: reference/http.md#legacy-routes
      x-role: read
      parameters: *afterCommit
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CountRequest'}
            example: {collection: cars, query: 'true'}
      responses:
        '200':
          description: The count.
          headers: *commit
          content:
            application/json: &counted {schema: {$ref: '#/components/schemas/CountResponse'}}
            application/cbor: *counted
        <<: *legacyErrors

  # ---- devices

  /_ditto/auth/cert:
    get:
      operationId: getChallenge
      tags: [devices]
      summary: Get the challenge for a login
      x-manual: reference/http.md#logging-in-and-syncing
      x-role: none
      security: []
      responses:
        '200': {description: The challenge., content: {application/json: {schema: {$ref: '#/components/schemas/Challenge'}}}}
        default: &loginFailed
          description: Any other failure.
          content: &loginFailure {application/json: {schema: {$ref: '#/components/schemas/LoginFailure'}}}

  /_ditto/auth/login:
    post:
      operationId: logIn
      tags: [devices]
      summary: Exchange a user's token for the credentials of a device
      x-manual: reference/http.md#logging-in-and-syncing
      x-role: none
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LoginRequest'}
            example: {databaseID: demo, provider: __playgroundProvider, token: secret, challenge: CHALLENGE, signature: SIGNATURE, peerKey: PEER_KEY}
      responses:
        '200': {description: The credentials., content: {application/json: {schema: {$ref: '#/components/schemas/LoginResponse'}}}}
        '400': {description: 'The body is not a JSON object, or too long.', content: *loginFailure}
        '401': {description: 'The token, the challenge or the signature is rejected, or there is no such database.', content: *loginFailure}
        '404': {description: The URL names another database than the body., content: *loginFailure}
        '503': {description: 'The provider could not decide, or a set could not be evaluated. Try again.', content: *loginFailure}
        default: *loginFailed

  /_ditto:
    get:
      operationId: sync
      tags: [devices]
      summary: Open the WebSocket of the sync protocol
      x-manual: reference/http.md#logging-in-and-syncing
      description: The device presents the `jwt` of its login in its first message.
      x-role: none
      security: []
      responses:
        '101': {description: The WebSocket is open.}
        '404': {description: 'The request is no WebSocket upgrade, or there is no such database.', content: *failure}

  /presence:
    get:
      operationId: getPresence
      tags: [devices]
      summary: List the devices that a server reaches, or the mesh of a peer
      x-manual: reference/http.md#the-mesh
      description: The credential must be allowed to read all documents.
      x-role: read
      responses:
        '200': {description: The presence graph., content: {application/json: {schema: {$ref: '#/components/schemas/Presence'}}}}
        <<: *errors

  /api/v5/mesh:
    get:
      operationId: getMesh
      tags: [devices]
      summary: Describe all known peers and the links between them
      x-manual: reference/http.md#the-mesh
      description: The credential must be allowed to read all documents.
      x-role: read
      responses:
        '200': {description: The mesh as this server or peer sees it., content: {application/json: {schema: {$ref: '#/components/schemas/Mesh'}}}}
        <<: *errors

  /api/v5/mesh/{peerKey}:
    delete:
      operationId: forgetDevice
      tags: [devices]
      summary: Forget a peer that is not connected
      x-manual: reference/http.md#the-mesh
      description: Drops its sync state and its last report, if there are any. If it returns, the two peers compare their documents.
      x-role: admin
      parameters: [{name: peerKey, in: path, required: true, schema: {type: string}, example: pkA2sX0fLhLEJH-Lzm5WOkQPJ3A32BLeszoPShOUXYmMKW}]
      responses:
        '200':
          description: The peer is not known any more.
          content: {application/json: {schema: {type: object, required: [peerKey], properties: {peerKey: {type: string}}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '409': {description: '`http/conflict`: the peer is connected.', content: *failure}
        <<: *errors

  /api/v5/refused:
    get:
      operationId: listRefusedWork
      tags: [devices]
      summary: List the oldest changes that the server has refused
      x-manual: operations/monitoring.md#review-refused-work
      x-role: admin
      parameters: [{name: user, in: query, description: Lists only the rows of this user., schema: {type: string}}]
      responses:
        '200':
          description: Up to 100 rows of `system:refused`, and the number of all.
          content:
            application/json:
              schema:
                type: object
                required: [refused, total]
                properties: {refused: {type: array, items: {type: object, additionalProperties: true}}, total: {type: integer}}
        <<: *errors

  /api/v5/refused/{id}/accept:
    post:
      operationId: acceptRefusedWork
      tags: [devices]
      summary: Merge a refused change
      x-manual: operations/monitoring.md#review-refused-work
      x-role: admin
      parameters: &refusedId [{name: id, in: path, required: true, schema: {type: string}, example: 5d41402abc4b2a76b9719d911017c592}]
      responses:
        '200':
          description: The change is stored, and syncs like any other.
          content: &reviewedWork {application/json: {schema: {type: object, required: [id], properties: {id: {type: string}}}}}
        '404': {description: The row is not listed., content: *failure}
        '409': {description: '`http/conflict`: the change cannot be merged.', content: *failure}
        <<: *errors

  /api/v5/refused/{id}:
    delete:
      operationId: dismissRefusedWork
      tags: [devices]
      summary: Dismiss a refused change
      x-manual: operations/monitoring.md#review-refused-work
      x-role: admin
      parameters: *refusedId
      responses:
        '200': {description: The server has dropped the change. The device keeps it., content: *reviewedWork}
        '404': {description: The row is not listed., content: *failure}
        <<: *errors

  /api/v5/sync/remote_execute:
    post: &remoteExecute
      operationId: remoteExecute
      tags: [devices]
      summary: Run a SELECT on devices, also through relays
      x-manual: reference/http.md#asking-devices
      description: Needs the role `admin`, or the permissions `remoteQuery` and `read.everything`. Each device checks the credential of this server or peer.
      x-role: read
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Statement'}
            example: {statement: 'SYNC CONTEXT (PEERS WHERE isDittoServer = false) SELECT COUNT(*) AS n FROM cars'}
      responses:
        '200':
          description: Every selected device has responded or failed.
          content: &remoteResult {application/json: {schema: {$ref: '#/components/schemas/RemoteResult'}}}
        '400': {description: The body or its statement is invalid., content: *remoteResult}
        '401': {description: 'The credential is missing or invalid, or lacks the permissions.', content: *remoteResult}
        default: {description: 'Any other failure, such as 503 while four remote queries are running.', content: *remoteResult}

  /api/v5/auth/providers:
    get:
      operationId: listProviders
      tags: [devices]
      summary: List the identity providers that are in effect for the database
      x-manual: operations/security.md
      x-role: admin
      responses:
        '200': {description: 'The providers, without secrets.', content: {application/json: {schema: {$ref: '#/components/schemas/ProviderList'}}}}
        <<: *errors
    post:
      operationId: setProvider
      tags: [devices]
      summary: Give the database a provider of its own, or replace that of the same name
      x-manual: reference/logins.md#providers-of-one-database
      description: "A database other than the main one uses the server's providers only while it has none of its own."
      x-role: operator
      x-server-only: true
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ProviderRequest'}
            example: {type: development, token: a-long-random-token}
      responses:
        '200': {description: 'The change is durable. The list has the providers that are now in effect.', content: &providerList {application/json: {schema: {$ref: '#/components/schemas/ProviderList'}}}}
        '409': {description: '`http/conflict`: the database has 16 providers of its own.', content: *failure}
        <<: *bodyErrors

  /api/v5/auth/providers/{name}:
    delete:
      operationId: deleteProvider
      tags: [devices]
      summary: Delete a provider of the database's own
      x-manual: reference/logins.md#providers-of-one-database
      x-role: operator
      x-server-only: true
      parameters: [{name: name, in: path, required: true, schema: {type: string}, example: __playgroundProvider}]
      responses:
        '200': {description: 'The providers that are now in effect. Only development logins end by this.', content: *providerList}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *errors

  /api/v5/auth/authority:
    get:
      operationId: showAuthority
      tags: [devices]
      summary: Show the CA and the state of its rotation
      x-manual: operations/security.md#rotate-the-ca-and-the-signing-key
      x-role: admin
      x-server-only: true
      responses:
        '200': {description: The state., content: &authority {application/json: {schema: {$ref: '#/components/schemas/Authority'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        <<: *errors

  /api/v5/auth/authority/rotate:
    post:
      operationId: rotateAuthority
      tags: [devices]
      summary: Create a new CA and signing key, and keep trusting the previous ones
      x-manual: operations/security.md#rotate-the-ca-and-the-signing-key
      x-role: operator
      x-server-only: true
      responses:
        '200': {description: The overlap has begun., content: *authority}
        '400': {$ref: '#/components/responses/Invalid'}
        '409': {$ref: '#/components/responses/Failed'}
        <<: *errors

  /api/v5/auth/authority/retire:
    post:
      operationId: retireAuthority
      tags: [devices]
      summary: Stop trusting the previous CA and signing key
      x-manual: operations/security.md#rotate-the-ca-and-the-signing-key
      x-role: operator
      x-server-only: true
      responses:
        '200': {description: The overlap has ended., content: *authority}
        '400': {$ref: '#/components/responses/Invalid'}
        '409': {$ref: '#/components/responses/Failed'}
        <<: *errors

  /api/v5/auth/permissions:
    get:
      operationId: getUserPermissions
      tags: [devices]
      summary: Show a user's sets and rules, and whether they cover a document
      x-manual: reference/logins.md#over-http
      x-role: admin
      x-server-only: true
      parameters:
        - {name: user, in: query, required: true, schema: {type: string}, example: development}
        - {name: collection, in: query, description: Only the rules of this collection., schema: {type: string}, example: cars}
        - {name: id, in: query, description: 'With `collection`: the `_id` to check, as JSON or as a plain string.', schema: {type: string}, example: a}
        - {name: provider, in: query, description: Only the logins by this provider., schema: {type: string}}
        - {name: peerKey, in: query, description: Only the login of this device., schema: {type: string}}
        - {name: claims, in: query, description: A JSON object. Shows what a new login by OpenID Connect would get with these claims., schema: {type: string}}
      responses:
        '200':
          description: If the server cannot know the permissions, `logins` is empty, and `warnings` says why.
          content: {application/json: {schema: {$ref: '#/components/schemas/UserPermissions'}}}
        '400': {$ref: '#/components/responses/Invalid'}
        <<: *errors

  /api/v5/auth/hold:
    get:
      operationId: showLoginHold
      tags: [devices]
      summary: Show the feeds, connectors, keys and logins that are held after a restore
      x-manual: operations/backup.md#3-start-and-check-the-server
      x-role: admin
      responses:
        '200': {description: What a release brings back., content: &restoreHold {application/json: {schema: {$ref: '#/components/schemas/LoginHold'}}}}
        <<: *errors
    delete:
      operationId: releaseLogins
      tags: [devices]
      summary: Release what is held after a restore
      x-manual: operations/backup.md#3-start-and-check-the-server
      x-role: admin
      parameters:
        - {name: only, in: query, description: Releases only the feeds and connectors., schema: {type: string, enum: [destinations]}}
      responses:
        '200': {description: What is still held., content: *restoreHold}
        '400': {$ref: '#/components/responses/Invalid'}
        <<: *errors

  /api/v5/auth/revocations:
    post: &revokeLogins
      operationId: revokeLogins
      tags: [devices]
      summary: Revoke the earlier logins that match a filter
      x-manual: operations/security.md#revoke-a-users-logins
      x-role: admin
      x-server-only: true
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RevocationRequest'}
            example: {filter: 'userID = :user', args: {user: ann}, reason: lost tablet}
      responses:
        '200':
          description: The revocation is durable. It cannot be deleted. It has been in effect since the request arrived.
          content: {application/json: {schema: {$ref: '#/components/schemas/Revocation'}}}
        <<: *bodyErrors
    get: &listRevocations
      operationId: listRevocations
      tags: [devices]
      summary: List the revocations
      x-manual: operations/security.md#revoke-a-users-logins
      x-role: admin
      responses:
        '200': {description: The oldest comes first., content: {application/json: {schema: {$ref: '#/components/schemas/RevocationList'}}}}
        <<: *errors

  # ---- keys

  /api/v5/whoami:
    get:
      operationId: whoAmI
      tags: [keys]
      summary: Read the name, the role and the database of this request's credential
      x-manual: operations/security.md#api-keys
      x-role: read
      responses:
        '200': {description: The credential is valid., content: {application/json: {schema: {$ref: '#/components/schemas/Identity'}}}}
        <<: *errors

  /api/v5/keys:
    post:
      operationId: createKey
      tags: [keys]
      summary: Create an API key
      x-manual: operations/security.md#api-keys
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/KeyRequest'}
            examples:
              reports: {value: {name: reports, role: read, expires: 90d}}
              restricted:
                value: {name: north, role: write, expires: never, permissions: {read: {queriesByCollection: {orders: ["_id.shop == 'north'"]}}}}
      responses:
        '201': {description: Only this response has `key`., content: &apiKey {application/json: {schema: {$ref: '#/components/schemas/ApiKey'}}}}
        '409': {description: '`http/conflict`: the name is taken, or the database has too many keys.', content: *failure}
        <<: *bodyErrors
    get:
      operationId: listKeys
      tags: [keys]
      summary: List the API keys
      x-manual: operations/security.md#api-keys
      x-role: admin
      responses:
        '200': {description: 'The keys, expired ones too.', content: {application/json: {schema: {$ref: '#/components/schemas/ApiKeyList'}}}}
        <<: *errors

  /api/v5/keys/{name}:
    delete:
      operationId: revokeKey
      tags: [keys]
      summary: Revoke an API key
      x-manual: operations/security.md#api-keys
      x-role: admin
      parameters: [{name: name, in: path, required: true, description: 'The name of the key, or the key itself.', schema: {type: string}, example: reports}]
      responses:
        '200': {description: The revoked key. The keys that were created with it are revoked too., content: *apiKey}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *errors

  # ---- feeds

  /api/v5/feeds:
    post:
      operationId: createFeed
      tags: [feeds]
      summary: Create a change feed
      x-manual: operations/import-export.md#send-changes-to-a-webhook-or-kafka
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/FeedRequest'}
            example: {name: billing, collection: invoices, condition: "state = 'paid'", sink: {type: webhook, url: 'https://billing.invalid/hook'}}
      responses:
        '201': {description: The feed records every later commit., content: &feed {application/json: {schema: {$ref: '#/components/schemas/Feed'}}}}
        '409': {description: '`http/conflict`: the name is taken.', content: *failure}
        <<: *bodyErrors
    get:
      operationId: listFeeds
      tags: [feeds]
      summary: List the change feeds, with their lag and their errors
      x-manual: operations/import-export.md#send-changes-to-a-webhook-or-kafka
      x-role: admin
      responses:
        '200': {description: The feeds by name., content: {application/json: {schema: {$ref: '#/components/schemas/FeedList'}}}}
        <<: *errors

  /api/v5/feeds/{name}/sink:
    post:
      operationId: updateFeedSink
      tags: [feeds]
      summary: Change where a feed's events go
      x-manual: operations/import-export.md#send-changes-to-a-webhook-or-kafka
      description: Pending events are kept. Unless the type changes, so are the fields that the body leaves out; null resets one.
      x-role: admin
      parameters: &feedName [{name: name, in: path, required: true, schema: {type: string}, example: billing}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/SinkRequest'}, example: {concurrency: 8}}
      responses:
        '200': {description: The changed feed., content: *feed}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *bodyErrors

  /api/v5/feeds/{name}/skip:
    post:
      operationId: skipFeedEvent
      tags: [feeds]
      summary: Give up the one event at which a feed fails
      x-manual: operations/import-export.md#send-changes-to-a-webhook-or-kafka
      description: Later events are kept. Name the event, so that a repeated request cannot skip another one.
      x-role: admin
      parameters: *feedName
      requestBody:
        content:
          application/json:
            schema: {type: object, additionalProperties: false, properties: {sequence: {type: integer, format: int64}, txnId: {type: integer, format: int64}}}
            example: {sequence: 1}
      responses:
        '200': {description: 'The feed, with `skippedEvent`.', content: *feed}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {description: '`http/conflict`: the feed does not fail at such an event.', content: *failure}
        <<: *bodyErrors

  /api/v5/feed-hosts:
    post:
      operationId: setFeedHosts
      tags: [feeds]
      summary: Limit the hosts to which the feeds of a database send
      x-manual: reference/feeds.md#limiting-the-hosts
      description: A feed to another host fails from now on, and keeps its events.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/FeedHosts'}, example: {hosts: ['billing.invalid:443', '127.0.0.1']}}
      responses:
        '200': {description: The new list., content: &feedHosts {application/json: {schema: {$ref: '#/components/schemas/FeedHosts'}}}}
        <<: *bodyErrors
    get:
      operationId: getFeedHosts
      tags: [feeds]
      summary: List the hosts to which feeds may send
      x-manual: operations/import-export.md#send-changes-to-a-webhook-or-kafka
      x-role: admin
      responses:
        '200': {description: The list., content: *feedHosts}
        <<: *errors

  /api/v5/feeds/{name}:
    get:
      operationId: getFeed
      tags: [feeds]
      summary: Show a change feed
      x-manual: operations/import-export.md#send-changes-to-a-webhook-or-kafka
      x-role: admin
      parameters: *feedName
      responses:
        '200': {description: The feed., content: *feed}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *errors
    delete:
      operationId: deleteFeed
      tags: [feeds]
      summary: Delete a change feed and its pending events
      x-manual: operations/import-export.md#send-changes-to-a-webhook-or-kafka
      x-role: admin
      parameters: *feedName
      responses:
        '200': {description: The feed as it was., content: *feed}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *errors

  # ---- connectors

  /api/v5/connectors:
    post:
      operationId: createConnector
      tags: [connectors]
      summary: Connect tables of PostgreSQL to collections
      x-manual: operations/postgres.md
      description: The server first checks PostgreSQL. An error names the SQL that fixes it.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ConnectorRequest'}
            example: {name: shop, postgres: 'postgresql://ibid@db.invalid/shop', password: secret, tables: [orders, stock], counters: [stock.shelf]}
      responses:
        '201': {description: The first copy has begun., content: &connector {application/json: {schema: {$ref: '#/components/schemas/Connector'}}}}
        '409': {description: '`http/conflict`: the name is taken.', content: *failure}
        <<: *bodyErrors
    get:
      operationId: listConnectors
      tags: [connectors]
      summary: List the connectors, with their state and their lag
      x-manual: operations/postgres.md
      x-role: admin
      responses:
        '200': {description: The connectors by name., content: {application/json: {schema: {$ref: '#/components/schemas/ConnectorList'}}}}
        <<: *errors

  /api/v5/connectors/{name}/connection:
    post:
      operationId: updateConnectorConnection
      tags: [connectors]
      summary: Change the address, the credentials, the retention or the tables of a connector
      x-manual: operations/postgres.md
      description: >-
        Each given field replaces the stored one, and `tables` with options also replaces `readOnly` and `counters`. Only the tables that are new or
        have new options are read. A removed table keeps its documents, and its waiting writes become rejections. A new address or CA needs the password.
      x-role: admin
      parameters: &connectorName [&connectorInPath {name: name, in: path, required: true, schema: {type: string}, example: shop}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/ConnectorConnection'}, example: {password: another secret}}
      responses:
        '200': {description: The changed connector., content: *connector}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *bodyErrors

  /api/v5/connectors/{name}/resync:
    post:
      operationId: resyncConnector
      tags: [connectors]
      summary: Compare all rows with their documents, and restart a halted connector
      x-manual: operations/postgres.md
      description: Where they differ, the side of `keep` wins, and the losing values become documents of `connector_rejections`.
      x-role: admin
      parameters: *connectorName
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [keep], additionalProperties: false, properties: {keep: {type: string, enum: [postgres, ibid]}}}
            example: {keep: postgres}
      responses:
        '202': {description: The resync has begun., content: *connector}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *bodyErrors

  /api/v5/connectors/{name}/retry:
    post:
      operationId: retryRejections
      tags: [connectors]
      summary: Write rejected values into their documents again
      x-manual: operations/postgres.md
      description: Each retry removes its rejection, so it applies once. If PostgreSQL refuses it again, it gets a new rejection.
      x-role: admin
      parameters: *connectorName
      requestBody: &rejectionChoice
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                rejection: {type: object, description: The `_id` of a document of `connector_rejections`.}
                all: {type: boolean, description: In place of `rejection`.}
            example: {all: true}
      responses:
        '200':
          description: How many were retried, and how many cannot be, which stay listed.
          content: {application/json: {schema: {type: object, required: [retried, skipped], properties: {retried: {type: integer}, skipped: {type: integer}}}}}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *bodyErrors

  /api/v5/connectors/{name}/give-up:
    post:
      operationId: giveUpWaitingWrites
      tags: [connectors]
      summary: End the wait of a connector's writes
      x-manual: operations/postgres.md
      description: Each gets a last attempt. If that fails, it is undone and listed as rejected.
      x-role: admin
      parameters: *connectorName
      requestBody: *rejectionChoice
      responses:
        '200':
          description: How many waits end.
          content: {application/json: {schema: {type: object, required: [ended], properties: {ended: {type: integer}}}}}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *bodyErrors

  /api/v5/connectors/{name}:
    get:
      operationId: getConnector
      tags: [connectors]
      summary: Show a connector
      x-manual: operations/postgres.md
      x-role: admin
      parameters: *connectorName
      responses:
        '200': {description: The connector., content: *connector}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *errors
    delete:
      operationId: deleteConnector
      tags: [connectors]
      summary: Delete a connector and its replication slot
      x-manual: operations/postgres.md
      description: Rows and documents stay. PostgreSQL must have confirmed all changes.
      x-role: admin
      parameters:
        - *connectorInPath
        - {name: force, in: query, description: List unconfirmed changes as rejected and leave a slot that cannot be dropped., schema: {type: boolean, default: false}}
      responses:
        '200': {description: The connector as it was., content: *connector}
        '404': {$ref: '#/components/responses/NotFound'}
        <<: *errors

  /api/v5/connector-diagnosis:
    get:
      operationId: diagnoseConnectors
      tags: [connectors]
      summary: List the connectors that have halted, fail, lag or retain much WAL, as `doctor` does
      x-manual: reference/postgres-connector.md#the-replication-slot
      description: The credential must be allowed to read all documents. Only an administrator gets the text of an error.
      x-role: read
      responses:
        '200': {description: What `doctor` reports., content: {application/json: {schema: {$ref: '#/components/schemas/ConnectorDiagnosis'}}}}
        <<: *errors

  # ---- databases

  /api/v5/databases:
    post:
      operationId: createDatabase
      tags: [databases]
      summary: Create a database
      x-manual: operations/deploying.md#host-several-databases
      x-role: operator
      x-server-only: true
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/DatabaseName'}, example: {id: shop}}
      responses:
        '201': {description: The database is served., content: {application/json: {schema: {$ref: '#/components/schemas/DatabaseName'}}}}
        '409': {description: '`http/conflict`: the id or its folder is taken, the id was dropped, or the server has too many databases.', content: *failure}
        <<: *bodyErrors
    get:
      operationId: listDatabases
      tags: [databases]
      summary: List the databases
      x-manual: operations/deploying.md#host-several-databases
      x-role: operator
      responses:
        '200': {description: The databases., content: {application/json: {schema: {$ref: '#/components/schemas/DatabaseList'}}}}
        <<: *errors

  /api/v5/databases/{id}:
    delete:
      operationId: dropDatabase
      tags: [databases]
      summary: Drop a database and delete its folder
      x-manual: operations/deploying.md#host-several-databases
      x-role: operator
      x-server-only: true
      parameters: [{name: id, in: path, required: true, schema: {type: string}, example: shop}]
      responses:
        '200':
          description: The database is gone.
          content:
            application/json:
              schema:
                type: object
                required: [id]
                properties:
                  id: {type: string}
                  warning: {type: string, description: 'Present if this server could not check for connectors, whose slots may remain.'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {description: '`http/conflict`: it is the main database, or it has a connector.', content: *failure}
        <<: *errors

  /api/v5/databases/{id}/recover:
    post:
      operationId: recoverDatabase
      tags: [databases]
      summary: Continue a database of a cluster that is halted because its log has lost records
      x-manual: operations/cluster.md#kafka-has-lost-records
      x-role: operator
      x-server-only: true
      parameters: [{name: id, in: path, required: true, schema: {type: string}, example: shop}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [keep]
              properties:
                keep: {type: string, enum: [replica, log], description: 'The store of the server that gets the request, or what is left of the log.'}
            example: {keep: replica}
      responses:
        '200':
          description: The database continues in a new topic, and every server sets its former store aside.
          content: {application/json: {schema: {type: object, required: [id, keep], properties: {id: {type: string}, keep: {type: string}}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {description: '`http/conflict`: the database is not halted, or this server lacks that history.', content: *failure}
        <<: *errors

  /api/v5/cluster:
    get:
      operationId: describeCluster
      tags: [databases]
      summary: List the servers of the cluster, the leader of each database, and the lag of its followers
      x-manual: reference/http.md#administration
      x-role: admin
      parameters:
        - {name: hashes, in: query, schema: {type: boolean}, description: Also hash every replica. Needs the operator key.}
      responses:
        '200': {description: 'The cluster; without one, `id` is null.', content: {application/json: {schema: {$ref: '#/components/schemas/Cluster'}}}}
        <<: *errors

  # ---- operations

  /health:
    get:
      operationId: getHealth
      tags: [operations]
      summary: Check that the process responds
      x-manual: operations/monitoring.md#the-server-is-down-or-not-ready
      x-role: none
      security: []
      responses:
        '200': {description: It does., content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}

  /ready:
    get:
      operationId: getReadiness
      tags: [operations]
      summary: Check that the server should get traffic
      x-manual: operations/monitoring.md#the-server-is-down-or-not-ready
      x-role: none
      security: []
      responses:
        '200': {description: It should., content: &readiness {application/json: {schema: {$ref: '#/components/schemas/Readiness'}}}}
        '503': {description: It should not., content: *readiness}

  /metrics:
    get:
      operationId: getMetrics
      tags: [operations]
      summary: Read the metrics
      x-manual: reference/metrics.md#servers
      description: The credential must be allowed to read all documents. Only the operator key sees other databases.
      x-role: read
      responses:
        '200': {description: Prometheus's text format., content: {text/plain: {schema: {type: string}}}}
        <<: *errors

  /api/v5/backup:
    get:
      operationId: downloadBackup
      tags: [operations]
      summary: Download a backup
      x-manual: reference/http.md#administration
      description: With the operator key it holds all databases, unless the URL names one. With another key it holds that key's database. The main database needs the operator key if its CA also signs the TLS certificate of other databases.
      x-role: admin
      parameters:
        - {name: scope, in: query, description: 'Only the addressed database, even with the operator key.', schema: {type: string, enum: [database]}, example: database}
        - name: errors
          in: query
          description: A failure half-way completes the response, with the message in place of the checksum. By default it breaks the connection.
          schema: {type: string, enum: [inline]}
      responses:
        '200': {description: The file for `ibid restore`., content: {application/zip: {schema: *bytes}}}
        '400': {$ref: '#/components/responses/Invalid'}
        <<: *errors

  /api/v5/backup-status:
    get:
      operationId: getBackupStatus
      tags: [operations]
      summary: Read the lag of the archive and the age of the last backup
      x-manual: operations/monitoring.md#the-archive-lags-or-is-damaged
      description: The credential must be allowed to read all documents.
      x-role: read
      responses:
        '200': {description: What a lost disk would lose., content: {application/json: {schema: {$ref: '#/components/schemas/BackupStatus'}}}}
        <<: *errors

  /api/v5/undo:
    post:
      operationId: undo
      tags: [operations]
      summary: Preview or apply the undo of a mistaken DELETE or UPDATE
      x-manual: operations/backup.md#undo-a-mistaken-delete-or-update
      description: The server reads the span from its archive. The request has no time limit, and can be repeated.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/UndoRequest'}, example: {from: 1, to: 1, collections: [cars]}}
      responses:
        '200':
          description: >-
            What was changed, or would be. With `Accept: text/event-stream`, events with `progress` come first, and the last event
            has this object as `report`, or has an `error`.
          content: {application/json: {schema: {$ref: '#/components/schemas/UndoReport'}}}
        '409': {description: '`http/conflict`: there is no archive, another undo is running, `apply` meets an `obstacle`, or PostgreSQL has not accepted the undo.', content: *failure}
        <<: *bodyErrors

  /api/v5/schema:
    get:
      operationId: describeSchema
      tags: [operations]
      summary: Describe the declared collections that the credential may read
      x-manual: reference/schema.md#a-servers-schema
      x-role: read
      responses:
        '200': {description: Both fields are empty without a schema., content: {application/json: {schema: {$ref: '#/components/schemas/DeclaredSchema'}}}}
        <<: *errors

  /api/v5/settings:
    get:
      operationId: listSettings
      tags: [operations]
      summary: Describe the system parameters
      x-manual: reference/settings.md
      description: The statement `SHOW ALL` reads their values, and `ALTER SYSTEM` changes them.
      x-role: admin
      responses:
        '200': {description: 'All parameters, by name.', content: {application/json: {schema: {$ref: '#/components/schemas/SettingList'}}}}
        <<: *errors

  /api/v5/limits:
    get:
      operationId: getLimits
      tags: [operations]
      summary: Read the limits of the database, and what it uses
      x-manual: reference/limits.md
      x-role: admin
      responses:
        '200': &limits {description: The limits in force., content: {application/json: {schema: {$ref: '#/components/schemas/LimitsReport'}}}}
        <<: *errors
    post:
      operationId: setLimits
      tags: [operations]
      summary: Change some limits of the database
      x-manual: reference/limits.md
      x-role: operator
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/Limits'}, example: {liveQueries: 100}}
      responses:
        '200': *limits
        <<: *bodyErrors

  /api/v5/audit:
    get:
      operationId: listAuditEntries
      tags: [operations]
      summary: Read the latest entries of the audit log
      x-manual: reference/metrics.md#the-audit-log
      description: Only the operator key sees the entries of other databases.
      x-role: admin
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 100}, example: 20}
        - {name: before, in: query, description: Only entries with a lower `id`., schema: {type: integer, format: int64, minimum: 1}}
      responses:
        '200': {description: The oldest comes first., content: {application/json: {schema: {$ref: '#/components/schemas/AuditPage'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        <<: *errors

  /openapi.json:
    get: &describe
      operationId: getOpenApi
      tags: [operations]
      summary: Read the OpenAPI document
      x-manual: reference/http.md#openapi
      x-role: none
      security: []
      responses:
        '200': {description: This document., content: {application/json: {schema: &object {type: object, additionalProperties: true}}}}
        default: {$ref: '#/components/responses/Failed'}

  # ---- demo

  /api/v5/demo:
    get:
      operationId: getDemo
      tags: [demo]
      summary: Describe the peers and links of the demo
      x-manual: reference/console.md#the-demo
      description: The credential must be allowed to read all documents.
      x-role: read
      x-demo-only: true
      responses:
        '200': {description: The server comes first among the peers., content: {application/json: {schema: {$ref: '#/components/schemas/Demo'}}}}
        <<: *errors

  /api/v5/demo/links/{id}:
    post:
      operationId: changeDemoLink
      tags: [demo]
      summary: Cut a link, or let it reconnect
      x-manual: reference/console.md#the-demo
      x-role: admin
      x-demo-only: true
      parameters: [{name: id, in: path, required: true, schema: {type: string}, example: anna-server}]
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [cut], properties: {cut: {type: boolean}}}, example: {cut: true}}
      responses:
        '200': {description: The link., content: {application/json: {schema: {$ref: '#/components/schemas/DemoLink'}}}}
        '404': {description: The demo has no such link., content: *failure}
        <<: *bodyErrors

  /api/v5/demo/peers/{name}/note:
    post:
      operationId: writeDemoNote
      tags: [demo]
      summary: Write the note on one peer, also while its links are cut
      x-manual: reference/console.md#the-demo
      x-role: admin
      x-demo-only: true
      parameters: [{name: name, in: path, required: true, schema: {type: string}, example: anna}]
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [text], properties: {text: {type: string}}}, example: {text: Sushi}}
      responses:
        '200': {description: The peer., content: {application/json: {schema: {$ref: '#/components/schemas/DemoPeer'}}}}
        '404': {description: The demo has no such peer., content: *failure}
        <<: *bodyErrors

  /api/v5/demo/cabin:
    get:
      operationId: getDemoCabin
      tags: [demo]
      summary: Describe the flight attendants of the radio demo
      x-manual: reference/console.md#the-radio-demo
      description: The credential must be allowed to read all documents.
      x-role: read
      x-demo-only: true
      responses:
        '200': {description: The cabin., content: {application/json: {schema: {$ref: '#/components/schemas/DemoCabin'}}}}
        <<: *errors

  /api/v5/demo/cabin/{name}/move:
    post:
      operationId: moveDemoAttendant
      tags: [demo]
      summary: Move an attendant and its simulated radio
      x-manual: reference/console.md#the-radio-demo
      x-role: admin
      x-demo-only: true
      parameters: [{name: name, in: path, required: true, schema: {type: string}, example: Economy}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DemoPosition'}
            example: {x: 55, y: 0}
      responses:
        '200': {description: The cabin., content: {application/json: {schema: {$ref: '#/components/schemas/DemoCabin'}}}}
        '404': {description: There is no such attendant., content: *failure}
        <<: *bodyErrors

  /api/v5/demo/cabin/{name}/order:
    post:
      operationId: takeDemoOrder
      tags: [demo]
      summary: Take an order on one tablet
      x-manual: reference/console.md#the-radio-demo
      x-role: admin
      x-demo-only: true
      parameters: [{name: name, in: path, required: true, schema: {type: string}, example: Economy}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [seat, item], properties: {seat: {type: string}, item: {type: string}}}
            example: {seat: 12C, item: Coffee}
      responses:
        '200': {description: The cabin., content: {application/json: {schema: {$ref: '#/components/schemas/DemoCabin'}}}}
        '404': {description: There is no such attendant., content: *failure}
        <<: *bodyErrors

  /api/v5/demo/cabin/{name}/serve:
    post:
      operationId: serveDemoOrder
      tags: [demo]
      summary: Mark an order as served on one tablet
      x-manual: reference/console.md#the-radio-demo
      x-role: admin
      x-demo-only: true
      parameters: [{name: name, in: path, required: true, schema: {type: string}, example: Economy}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [id], properties: {id: {description: The order's `_id`.}}}
            example: {id: order-1}
      responses:
        '200': {description: The cabin., content: {application/json: {schema: {$ref: '#/components/schemas/DemoCabin'}}}}
        '404': {description: There is no such attendant or order., content: *failure}
        <<: *bodyErrors

  # ---- aliases

  /api/v4/store/execute:
    post: {<<: *execute, operationId: executeV4, tags: [aliases], summary: Run one DQL statement in strict mode}
  /api/v4/store/observe:
    post: {<<: *observe, operationId: observeV4, tags: [aliases], summary: Stream the results of a SELECT in strict mode}
  /api/v4/sync/remote_execute:
    post: {<<: *remoteExecute, operationId: remoteExecuteV4, tags: [aliases], summary: Run a SELECT on connected devices in strict mode}
  /api/v4/attachments/upload: {post: {<<: *upload, operationId: uploadAttachmentV4, tags: [aliases]}}
  /api/v4/attachments/{id}: {get: {<<: *download, operationId: downloadAttachmentV4, tags: [aliases]}, delete: {<<: *erase, operationId: eraseAttachmentV4, tags: [aliases]}}
  /api/v4/auth/revocations:
    post: {<<: *revokeLogins, operationId: revokeLoginsV4, tags: [aliases]}
    get: {<<: *listRevocations, operationId: listRevocationsV4, tags: [aliases]}
  /api/v5/store/write: {post: {<<: *write, operationId: writeV5, tags: [aliases]}}
  /api/v5/store/find: {post: {<<: *find, operationId: findV5, tags: [aliases]}}
  /api/v5/store/findbyid: {post: {<<: *findById, operationId: findByIdV5, tags: [aliases]}}
  /api/v5/store/count: {post: {<<: *count, operationId: countV5, tags: [aliases]}}
  /execute: {post: {<<: *execute, operationId: executeUnversioned, tags: [aliases]}}
  /attachments/upload: {post: {<<: *upload, operationId: uploadAttachmentUnversioned, tags: [aliases]}}
  /attachments/{id}: {get: {<<: *download, operationId: downloadAttachmentUnversioned, tags: [aliases]}, delete: {<<: *erase, operationId: eraseAttachmentUnversioned, tags: [aliases]}}
  /api/v2/swagger.json: {get: {<<: *describe, operationId: getOpenApiV2, tags: [aliases]}}
  /api/v4/swagger.json: {get: {<<: *describe, operationId: getOpenApiV4, tags: [aliases]}}
  /api/v5/swagger.json: {get: {<<: *describe, operationId: getOpenApiV5, tags: [aliases]}}

components:
  securitySchemes:
    key: {type: http, scheme: bearer, description: "The operator key, an API key of the addressed database, or the `jwt` of a device's login."}

  parameters:
    TransactionId:
      name: X-DITTO-TXN-ID
      in: header
      description: The request waits up to 5 s until this commit is visible, and otherwise gets 404.
      schema: &int64 {type: integer, format: int64}
      example: 0
    RequestId:
      name: X-Ibid-Request-Id
      in: header
      description: A random text. If the server has seen it before, the request is not run and gets 409 `http/repeated-request`. Every route accepts it.
      schema: {type: string}

  headers:
    TransactionId: {description: 'The commit that a write made, or at which a read ran.', required: true, schema: *int64}

  responses:
    Invalid: {description: 'The request, its statement or its arguments are invalid, or the result is too large.', content: *failure}
    Unauthorized:
      description: The credential is missing, wrong, expired or revoked, or its role or permissions do not allow the request.
      headers: {WWW-Authenticate: {required: true, schema: {type: string}}}
      content: *failure
    NotFound: {description: 'There is no such database, key, feed or connector, or the commit of `X-DITTO-TXN-ID` did not arrive in time.', content: *failure}
    TimedOut: {description: '`query/execution`: the request exceeded its time limit. A mutation was not applied.', content: *failure}
    TooLarge: {description: '`http/body-too-large`: the body exceeds its limit.', content: *failure}
    UnsupportedMediaType: {description: '`http/unsupported-media-type`: the body has another type or encoding.', content: *failure}
    TooManyRequests:
      description: '`http/too-many-requests`: a rate limit is reached, or the credential has used up its share of the server.'
      headers: &retryAfter {Retry-After: {description: Seconds to wait., schema: {type: integer}}}
      content: *failure
    Unavailable: {description: 'The server is busy or stopping, or the database is not open or has no leader.', headers: *retryAfter, content: *failure}
    QuotaExceeded: {description: '`store/quota-exceeded`: the write would exceed the disk quota of the database.', content: *failure}
    Failed: {description: 'Any other failure. After `store/backend` or `cluster/outcome-unknown` (504), a write may or may not have happened.', content: *failure}

  schemas:

    # ---- store

    Statement:
      type: object
      required: [statement]
      properties:
        statement: {type: string, description: One DQL statement.}
        args: {<<: *object, description: 'A value for each `:parameter`.'}
    Result:
      type: object
      required: &resultFields [queryType, items, mutatedDocumentIds, error, warnings, totalWarningsCount]
      properties: &resultProperties
        transactionId: {<<: *int64, description: 'The commit that a mutation made, or at which a read ran. Absent if nothing ran.'}
        commitId: {<<: *int64, description: 'The same number, with mutations only.'}
        queryType: {type: string, enum: [select, mutation, unknown]}
        items: {type: array, items: *object, description: 'The rows. For a mutation, those of `RETURNING`.'}
        mutatedDocumentIds: {type: array, items: &any {nullable: true}, description: The `_id` of each document that was written.}
        error: {$ref: '#/components/schemas/OptionalProblem'}
        warnings: &warnings {type: array, items: {$ref: '#/components/schemas/Warning'}, description: At most ten.}
        totalWarningsCount: *int64
    Failure:
      description: A `Result` with an `error`.
      type: object
      required: *resultFields
      properties: {<<: *resultProperties, error: {$ref: '#/components/schemas/Problem'}}
    Problem:
      type: object
      required: [code, description]
      properties: &problem
        code: {type: string, description: 'Stable, unlike the description.', example: query/invalid}
        description: {type: string}
        tooLarge: {type: boolean, description: 'True if the statement or its result has exceeded a limit of memory or size, and otherwise absent.'}
    OptionalProblem: {description: Empty after a success., type: object, properties: *problem}
    Warning:
      type: object
      required: [description]
      properties: {_id: *any, description: {type: string}}
    Attachment:
      type: object
      required: [id, len]
      properties:
        id: {type: string, description: A hash of the content.}
        len: {<<: *int64, description: Bytes.}

    # ---- legacy

    CountRequest:
      type: object
      required: [collection, query]
      properties: &selection
        collection: {type: string}
        query: {type: string, description: A condition in the legacy query language. `true` selects all documents.}
        args: {<<: *object, description: A value for each `$args.name`.}
    CountResponse:
      type: object
      required: [count, txnId]
      properties: {count: *int64, txnId: *int64}
    FindRequest:
      type: object
      required: [collection, query]
      properties:
        <<: *selection
        sort: {type: array, items: {$ref: '#/components/schemas/SortTerm'}}
        limit: {type: integer, minimum: 0, default: 1000}
        offset: {type: integer, minimum: 0, default: 0}
        describe: {type: boolean, default: false, description: Returns one document `query_details` that names the scan.}
        serializedAs: &serializedAs
          type: string
          enum: [latestValues, latestValuesAndTypes]
          default: latestValues
          description: With types, each field is wrapped in `register`, `map`, `counter` or `attachment`.
        formatAttachment: &formatAttachment {type: boolean, description: 'Accepted for compatibility. A token always has `id`, `len` and `metadata`.'}
    SortTerm:
      type: object
      required: [property]
      properties: {property: {type: string}, direction: {type: string, enum: [asc, desc], default: asc}}
    FindResponse:
      type: object
      required: [documents, txnId]
      properties: {documents: {type: array, items: {$ref: '#/components/schemas/Document'}}, txnId: *int64}
    Document:
      type: object
      required: [id, fields]
      properties: {id: *any, fields: *object}
    FindByIdRequest:
      type: object
      required: [collection, id]
      properties: {collection: {type: string}, id: *any, serializedAs: *serializedAs, formatAttachment: *formatAttachment}
    FindByIdResponse:
      type: object
      required: [id, fields, txnId]
      properties:
        id: *any
        fields: {<<: *object, nullable: true, description: Null if there is no such document that the credential may read.}
        txnId: *int64
    WriteRequest:
      type: object
      required: [commands]
      properties: {commands: {type: array, items: {$ref: '#/components/schemas/WriteCommand'}}}
    WriteCommand:
      description: '`upsert` needs `value`, `update` needs `query` and `commands`, and `remove` needs `query`.'
      type: object
      required: [method, collection]
      properties:
        method: &writeMethod {type: string, enum: [upsert, update, remove]}
        <<: *selection
        id: {<<: *any, description: 'The id for `upsert`. Without it and `value._id`, one is generated.'}
        value: {<<: *object, description: The fields for `upsert`.}
        valueTypeOverrides: {type: object, additionalProperties: {type: string, enum: [counter, register, attachment]}, description: Types by path.}
        commands: {type: array, items: {$ref: '#/components/schemas/FieldChange'}}
    FieldChange:
      type: object
      required: [method, path]
      properties:
        method: {type: string, enum: [set, setAttachment, increment, replaceWithCounter]}
        path: {type: string}
        value: {<<: *any, description: 'Only `replaceWithCounter` may omit it, and then starts at 0.'}
    WriteResponse:
      type: object
      required: [results]
      properties: {results: {type: array, items: {$ref: '#/components/schemas/WriteResult'}, description: One for each command.}}
    WriteResult:
      type: object
      required: [method, transactionId]
      properties:
        method: *writeMethod
        transactionId: *int64
        id: {<<: *any, description: The document of `upsert`.}
        updated: *int64
        deleted: *int64
        permissionDenied: {<<: *int64, description: Matches that were skipped because the credential may not write them.}
        error: &alwaysZero {<<: *int64, description: 'Always 0, since an error fails the request.'}
        internalError: *alwaysZero
    LegacyFailure:
      type: object
      required: [message]
      properties: {message: {type: string}}

    # ---- devices

    Challenge:
      type: object
      required: [challenge]
      properties: {challenge: {type: string, description: Valid for one login within a minute.}}
    LoginRequest:
      type: object
      required: [challenge, signature, peerKey]
      properties:
        databaseID: {type: string, description: Required unless `appID` is given.}
        appID: {type: string, description: An older name of `databaseID`.}
        provider: {type: string}
        token: {type: string, description: What the provider verifies.}
        exchange: {type: string, description: 'In place of `provider` and `token`: a `jwt` with sets, which is exchanged for one with their present values.'}
        challenge: {type: string}
        signature: {type: string, description: "The challenge, signed with the device's key: ECDSA over SHA-256, DER, base64url without padding."}
        peerKey: {type: string}
        storeId: {type: string, description: "The id of the device's store, as hex."}
        followsSets: {type: boolean, description: Whether the device follows its sets within a session.}
        revocationsDigest: {type: string, description: 'The SHA-256 of the ids of the revocations that the device has, in ascending order, as hex.'}
        revocationsBytes: {type: integer, format: int64, description: 'The most bytes of revocations that the device wants: 8 KiB by default, and at most 256 KiB.'}
    LoginResponse:
      type: object
      required: [jwt, userID, expirationSeconds, permissions, caCertificates, requiresCredentials]
      properties:
        jwt: {type: string, description: The credential for this server.}
        userID: {type: string}
        expirationSeconds: *int64
        permissions: {$ref: '#/components/schemas/Permissions'}
        clientInfo: &clientInfo {<<: *any, description: What the provider has for the application.}
        certificate: {type: string, description: 'The credential for other devices, as PEM. A peer issues none.'}
        grant: {type: string, format: byte, description: The identity and permissions that belong to the certificate.}
        sets: {type: object, additionalProperties: true, description: 'With `followsSets`: the rules that name the sets, and the values of the credential.'}
        caCertificates: {type: array, items: {type: string}, description: 'The authorities that the device should trust, as PEM.'}
        discoverySecrets: {type: array, items: {type: string}, description: 'For each authority, the secret by which its devices find each other, as base64.'}
        revocations: {type: array, items: {type: string, format: byte}, description: 'The signed revocations, newest first. Empty if `revocationsDigest` matches.'}
        requiresCredentials: {type: boolean, description: 'Whether the server has a provider, so that no peer may sync without a credential.'}
    LoginFailure:
      type: object
      required: [error]
      properties:
        error: {type: object, required: [description], properties: {description: {type: string}, code: {type: string, enum: [unknown-database]}}}
        clientInfo: *clientInfo
    Permissions:
      description: Whatever is not listed is denied.
      type: object
      nullable: true
      additionalProperties: false
      properties:
        read: {$ref: '#/components/schemas/Rules'}
        write: {$ref: '#/components/schemas/Rules'}
        remoteQuery: {type: boolean, nullable: true}
        qlVersion: &qlVersion {type: integer, nullable: true, minimum: 0, maximum: 1, description: 0 for the legacy query language and 1 for DQL. By default either.}
    Rules:
      type: object
      nullable: true
      additionalProperties: false
      properties:
        everything: {type: boolean, nullable: true}
        queriesByCollection:
          description: Conditions on `_id`. A document is covered if one of its collection's conditions holds.
          type: object
          nullable: true
          additionalProperties: {type: array, items: {type: string}}
        qlVersion: *qlVersion
    Presence:
      type: object
      required: [localPeer, remotePeers]
      properties:
        localPeer: {$ref: '#/components/schemas/Peer'}
        remotePeers: {type: array, items: {$ref: '#/components/schemas/Peer'}}
    Peer:
      type: object
      required: [peerKey, deviceName, os, dittoSdkVersion, isConnectedToDittoServer, isCompatible, peerMetadata, identityServiceMetadata, connections]
      properties:
        peerKey: {type: string}
        deviceName: {type: string}
        os: {type: string, nullable: true}
        dittoSdkVersion: {type: string, nullable: true}
        isConnectedToDittoServer: {type: boolean}
        isCompatible: {type: boolean, nullable: true}
        peerMetadata: *object
        identityServiceMetadata: *object
        connections: {type: array, items: {$ref: '#/components/schemas/PeerConnection'}}
    PeerConnection:
      type: object
      required: [id, peer1, peer2, connectionType]
      properties: {id: {type: string}, peer1: {type: string}, peer2: {type: string}, connectionType: {type: string, example: WebSocket}}
    Mesh:
      type: object
      required: [self, nodes, links]
      properties:
        self: {type: string, description: The peer key of the node that responds.}
        nodes: {type: array, items: {$ref: '#/components/schemas/MeshNode'}}
        links: {type: array, items: {$ref: '#/components/schemas/MeshLink'}}
    MeshNode:
      type: object
      required: [peerKey, role, status, deviceName, os, platform, version, hops, serverHops, syncGroup, userID, peerMetadata, identityServiceMetadata, lastReportedAt, sync]
      properties:
        peerKey: {type: string}
        role: {type: string, enum: [server, device]}
        status: {type: string, enum: [self, connected, relayed, offline]}
        deviceName: {type: string, nullable: true}
        os: {type: string, nullable: true}
        version: {type: string, nullable: true}
        hops: {type: integer, nullable: true, description: Links between the responding node and this one; null if it is offline.}
        serverHops: {type: integer, nullable: true, description: Links between this node and the nearest server; null if it reaches none.}
        syncGroup: {type: integer, format: int64, nullable: true}
        userID: {type: string, nullable: true, description: 'Who has logged in on the device, or had at its last session if it is offline. Verified.'}
        peerMetadata: *object
        identityServiceMetadata: *object
        platform: {type: string, nullable: true, description: 'What the app runs on, such as `Chrome on Linux`, from its small peer info.'}
        lastReportedAt: {type: string, nullable: true, description: When the device last wrote its small peer info.}
        sync: {type: object, nullable: true, additionalProperties: true, description: 'Its row of `system:sync_peers`, if it has synced directly with the responding node.'}
    MeshLink:
      type: object
      description: A live link. Only those of the responding node have `sent`, `received` and `lag`, and that node is then `from`.
      required: [id, from, to, transport, connectionType]
      properties:
        id: {type: string}
        from: {type: string}
        to: {type: string}
        transport: {type: string, example: tls}
        connectionType: {type: string, example: AccessPoint}
        sent: *int64
        received: *int64
        lag: {type: object, required: [commits], properties: {commits: *int64, documents: *int64, bytes: *int64}}
    RemoteResult:
      type: object
      required: [result, error]
      properties:
        result: {type: array, items: {$ref: '#/components/schemas/DeviceResult'}}
        error: {$ref: '#/components/schemas/OptionalProblem'}
    DeviceResult:
      type: object
      required: [peer, items, error, warnings, totalWarningsCount, elapsedMilliseconds]
      properties:
        peer: {type: string, description: The device's peer key.}
        items: {type: array, items: *object}
        error: {$ref: '#/components/schemas/OptionalProblem'}
        warnings: *warnings
        totalWarningsCount: *int64
        elapsedMilliseconds: *int64
    DeclaredSchema:
      type: object
      required: [text, collections]
      properties:
        text: {type: string, description: The definitions.}
        collections:
          type: object
          description: The outline of each collection. An outline has a `type`, and may have the outlines of its `fields` or of its `element`.
          additionalProperties: true
    Identity:
      type: object
      required: [name, role, isRestricted, database, isDatabaseInPath, kind, peerKey, version]
      properties:
        name: {type: string, description: Of the key or the user.}
        role: {type: string, enum: [read, write, admin, operator]}
        isRestricted: {type: boolean, description: Whether permissions exclude any document.}
        mayDiagnose: {type: boolean, description: 'Whether it may query devices, and read their reports and logs.'}
        database: {type: string}
        permissions: {type: object, description: What it may read and write.}
        hasFurtherPermissions: {type: boolean, description: Present if the sets have more values than `permissions` lists.}
        maxAttachmentBytes: {type: integer, format: int64, description: The limit of an upload.}
        hasArchive: {type: boolean, description: 'Whether the server keeps an archive, which an undo needs.'}
        isRadioDemo: {type: boolean, description: Only `ibid demo --radio` sends it.}
        isDatabaseInPath: {type: boolean, description: Whether the path that reached the server begins with the database's id.}
        kind: {type: string, enum: [server, peer]}
        peerKey: {type: string, description: Of this database on this server or peer.}
        version: {type: string, description: Of Ibid.}
    Authority:
      type: object
      required: [state, generation, rotatedAt, fingerprint, previousFingerprint, certificate]
      properties:
        state: {type: string, enum: [stable, overlap]}
        generation: {type: integer, description: The number of rotations.}
        rotatedAt: {type: string, format: date-time, nullable: true}
        fingerprint: {type: string, description: The SHA-256 of the current certificate.}
        previousFingerprint: {type: string, nullable: true}
        certificate: {type: string, description: The current CA as PEM.}

    ProviderList:
      type: object
      required: [providers]
      properties:
        providers: {type: array, items: {$ref: '#/components/schemas/Provider'}}
        warnings: {type: array, items: {type: string}, description: 'After a change: which providers have ceased or begun to serve the database.'}
    ProviderRequest:
      type: object
      required: [type]
      additionalProperties: false
      properties:
        type: {type: string, enum: [webhook, oidc, development]}
        name: {type: string, description: 'Required, except for `development`, whose name is `__playgroundProvider`.'}
        url: {type: string, description: Required for a webhook.}
        secret: {oneOf: &oneOrMoreStrings [{type: string}, {type: array, items: {type: string}}], description: 'Of a webhook: each signs the requests.'}
        issuer: {type: string, description: Required for OpenID Connect.}
        audience: {oneOf: *oneOrMoreStrings, description: 'Required for OpenID Connect: a token must have one of them.'}
        permissions: {<<: *object, description: 'Required for OpenID Connect: the template.'}
        audienceClaim: {type: string, default: aud}
        userClaim: {type: string, default: sub}
        discoveryUrl: {type: string, description: "Of the issuer's discovery document or key set, if that is not below its URL."}
        lifetimeSeconds: {type: integer, description: 'Of an OpenID Connect login. Default: until the token expires.'}
        token: {type: string, description: Required for development logins.}
    Provider:
      type: object
      required: [name, type]
      properties:
        name: {type: string}
        type: {type: string, enum: [webhook, oidc, development]}
        source: {type: string, enum: [server, database], description: "Whether it comes from the server's options, or is the database's own."}
        origin: {type: string, description: "A webhook's URL, or an issuer's `discoveryUrl`, without the path."}
        secretCount: {type: integer, description: 'Of a webhook: how many secrets sign each request.'}
        issuer: {type: string, description: Of OpenID Connect.}
        audience: {oneOf: *oneOrMoreStrings, description: 'Of OpenID Connect: a list only if there are several.'}
        audienceClaim: {type: string, description: Of OpenID Connect.}
        userClaim: {type: string, description: Of OpenID Connect.}
        lifetimeSeconds: {type: integer, description: Of OpenID Connect.}
        permissions: {<<: *object, description: 'Of OpenID Connect: the template.'}
        requiresToken: {type: boolean, description: 'Of development logins: whether `--dev-token` is set.'}
    RevocationRequest:
      type: object
      required: [filter]
      additionalProperties: false
      properties: &revocation
        filter: {type: string, description: 'A DQL condition on `userID`, `identityServiceMetadata`, `provider` and `peerKey`.'}
        args: *object
        reason: {type: string}
    Revocation:
      type: object
      required: [_id, createdAt, filter, args, reason]
      properties:
        <<: *revocation
        _id: {type: string}
        createdAt: &time {type: string, format: date-time}
        matchedDevices: {type: integer, description: 'Only when it is created: how many known devices, connected or not, the filter selects.'}
        warnings: &creationWarnings {type: array, items: {type: string}, description: Only when it is created.}
    RevocationList:
      type: object
      required: [revocations]
      properties: {revocations: {type: array, items: {$ref: '#/components/schemas/Revocation'}}}

    # ---- feeds

    FeedRequest:
      type: object
      required: [name, sink]
      additionalProperties: false
      properties:
        name: {type: string, pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$'}
        collection: {type: string, nullable: true, description: The default is all collections.}
        condition: {type: string, nullable: true, description: 'DQL, as in a subscription. It needs a collection.'}
        backfill: {type: boolean, description: Whether the existing documents are sent too.}
        authors: {type: boolean, description: Whether events say who made the change and when. The default is true.}
        retentionBytes: {type: integer, format: int64, minimum: 1024, description: The size that pending events may reach. The default is 1 GiB.}
        sink: {$ref: '#/components/schemas/SinkRequest'}
    SinkRequest:
      description: A new sink needs `type`, and `url` for a webhook or `topic` for Kafka.
      type: object
      additionalProperties: false
      properties:
        type: {type: string, enum: [webhook, kafka]}
        url: {type: string}
        secret: {description: 'Signs the requests to a webhook: a string of base64, or a list of up to four. The default is a generated one.'}
        concurrency: {type: integer, minimum: 1, maximum: 64, description: Requests to a webhook in flight at once. The default is 1.}
        topic: {type: string}
        brokers: {type: string, nullable: true, description: "`HOST:PORT[,...]`. The default is the cluster's own, which needs the operator key."}
        partitions: {type: integer, minimum: 1, maximum: 1000, description: Used if the topic does not exist. The default is 10.}
        properties: {type: object, nullable: true, additionalProperties: {type: string}, description: Settings of Kafka's client. They need the operator key.}
    Sink:
      description: A sink without its secrets.
      type: object
      required: [type]
      properties:
        type: {type: string}
        origin: {type: string, description: The scheme and authority of a webhook's URL.}
        secretCount: {type: integer}
        concurrency: {type: integer}
        topic: {type: string}
        brokers: {type: string, nullable: true}
        propertyNames: {type: array, items: {type: string}}
    Feed:
      type: object
      required: [name, collection, condition, retentionBytes, createdAt, sink, state, error, failingSince, lagEvents, lagBytes, lagSeconds, deliveredEvents, droppedEvents]
      properties:
        name: {type: string}
        collection: {type: string, nullable: true}
        condition: {type: string, nullable: true}
        authors: {type: boolean}
        retentionBytes: *int64
        createdAt: *time
        sink: {$ref: '#/components/schemas/Sink'}
        state: {type: string, enum: [streaming, backfilling, failing]}
        error: {type: string, nullable: true, description: Why the last attempt to deliver failed.}
        failingSince: {<<: *time, nullable: true}
        failedEvent: &feedEvent
          type: object
          nullable: true
          description: The event that the sink has not taken. `requeryRequired` has neither `collection` nor `_id`.
          required: [sequence, txnId, bytes]
          properties: {sequence: *int64, txnId: *int64, collection: {type: string}, _id: {}, bytes: *int64}
        skippedEvent: {<<: *feedEvent, description: Only in the response to a skip.}
        lagEvents: {<<: *int64, description: Events that the sink has not confirmed.}
        lagBytes: *int64
        lagSeconds: {type: number, description: The age of the oldest of them.}
        deliveredEvents: *int64
        droppedEvents: {<<: *int64, description: Pending events that were skipped or that `requeryRequired` has replaced.}
        secret: {type: string, description: Only in the response to the request for which the server generated it.}
    FeedHosts:
      type: object
      required: [hosts]
      additionalProperties: false
      properties:
        hosts: {type: array, maxItems: 256, items: {type: string}, description: 'Each is `HOST`, `*.DOMAIN` or `*`, and may end with `:PORT`.'}
        operatorOnly: {type: boolean, readOnly: true, description: 'Present until a list is set. Until then, only the operator key sets a destination.'}
    FeedList:
      type: object
      required: [feeds]
      properties: {feeds: {type: array, items: {$ref: '#/components/schemas/Feed'}}}

    # ---- connectors

    ConnectorConnection:
      type: object
      additionalProperties: false
      properties: &connectorConnection
        postgres: {type: string, description: '`postgresql://USER@HOST[:PORT]/DATABASE[?sslmode=MODE]`, without the password.'}
        password: {type: string, description: No response shows it.}
        ca: {type: string, description: 'The CA to trust, as PEM.'}
        name: {type: string, pattern: '^[a-z][a-z0-9_]{0,39}$'}
        readOnly: &tableNames {type: array, items: {type: string}, description: Tables that devices only read. They need not be in `tables`.}
        tables:
          description: A list in which each is `TABLE` or `SCHEMA.TABLE`, or an object with the options of each such table.
          oneOf: [{type: array, items: {type: string}}, &tableOptions {type: object, description: 'The options of each table by its name, as in the file of `connectors create --config`.'}]
        keep: {type: string, enum: [postgres, ibid], description: The side that wins where a new table has rows and its collection has documents.}
        counters: {<<: *tableNames, description: 'Integer columns whose concurrent changes add up, as `TABLE.COLUMN`.'}
        retentionBytes: {<<: *int64, description: How much may wait for PostgreSQL before the connector halts. The default is 1 GiB.}
        waitSeconds: {type: integer, minimum: 1, maximum: 7776000, description: How long a refused write waits before it is rejected. The default is 7 days.}
    ConnectorRequest:
      type: object
      required: [name, postgres]
      additionalProperties: false
      properties:
        <<: *connectorConnection
        unlimitedWal: {type: boolean, description: Accept a PostgreSQL without `max_slot_wal_keep_size`.}
    Connector:
      type: object
      required: [name, postgres, tables, readOnly, counters, createdAt, state, error, remedy, failingSince, pendingEvents, pushLagSeconds, pullLagSeconds, rejections]
      properties:
        name: {type: string}
        type: {type: string}
        postgres: {type: string}
        tables: *tableNames
        tableOptions: *tableOptions
        readOnly: *tableNames
        counters: {type: array, items: {type: string}}
        warnings: {type: array, items: {type: string}, description: 'After a creation or a change of the tables: what may go wrong, such as a grant that a trigger lacks. After a deletion: how many changes PostgreSQL may lack.'}
        slot: {type: string, description: Its replication slot in PostgreSQL.}
        retentionBytes: *int64
        createdAt: *time
        state: {type: string, enum: [copying, streaming, failing, halted, paused], description: 'A failing connector retries, and a halted one waits for a resync. A paused one cannot follow some tables, and streams the others.'}
        error: {type: string, nullable: true}
        remedy: {type: string, nullable: true}
        failingSince: {<<: *time, nullable: true}
        pendingEvents: {<<: *int64, description: Changes that PostgreSQL has not confirmed.}
        pendingBytes: *int64
        pushLagSeconds: {type: number, description: The age of the oldest of them.}
        waitSeconds: *int64
        waitingWrites: {<<: *int64, description: 'Writes that are set aside until they can pass. They do not count as pending.'}
        waitingBytes: *int64
        waitingSince: {<<: *time, nullable: true}
        missingTables: {type: array, items: {type: string}, description: The tables that no longer exist. The others stream.}
        keyWarnings: {type: array, items: {type: string}, description: Keys of devices that a sequence may give out too. Absent if there are none.}
        newColumns:
          type: array
          description: The new columns that do not sync, and the undecided ones that look like secrets. Absent if there are none.
          items:
            type: object
            required: [column, state, message, remedy]
            properties: {column: {type: string}, state: {type: string, enum: [heldBack, unlisted, syncs]}, message: {type: string}, remedy: {type: string}}
        waitingCause: {type: string, nullable: true, description: Why PostgreSQL refuses the oldest one that it refuses.}
        waitingRemedy: {type: string, nullable: true}
        pullLagSeconds: {type: number, description: How long after its commit the newest transaction of PostgreSQL was stored.}
        retainedWalBytes: {<<: *int64, nullable: true, description: The WAL that PostgreSQL keeps for the slot.}
        copiedRows: {<<: *int64, description: 'Counted since this server opened the connector, as are the next two.'}
        pulledRows: *int64
        pushedEvents: *int64
        rejections: {<<: *int64, description: Counted since the connector was created.}
    ConnectorList:
      type: object
      required: [connectors]
      properties: {connectors: {type: array, items: {$ref: '#/components/schemas/Connector'}}}
    ConnectorDiagnosis:
      type: object
      required: [findings]
      properties: {findings: {type: array, items: *object, description: In the form of the rows of `system:sync_diagnosis`.}}

    # ---- keys and databases

    UserPermissions:
      type: object
      required: [userID, logins, warnings]
      properties:
        userID: {type: string}
        document:
          type: object
          required: [collection, id, exists]
          properties: {collection: {type: string}, id: {}, exists: {type: boolean}}
        logins: {type: array, items: {$ref: '#/components/schemas/UserLogin'}}
        warnings: {type: array, items: {type: string}}
    UserLogin:
      type: object
      required: [provider, state, devices, sets, rules]
      properties:
        provider: {type: string}
        state: {type: string, enum: [valid, possible, failing, expired, revoked]}
        note: {type: string}
        devices:
          type: array
          items:
            type: object
            required: [peerKey, isConnected, issuedAt, expiresAt]
            properties: {peerKey: {type: string}, isConnected: {type: boolean}, issuedAt: *time, expiresAt: *time}
        sets:
          type: array
          items:
            type: object
            required: [name, query]
            properties:
              name: {type: string}
              query: {type: string}
              values: {type: array, items: {}, description: The first 128 KiB of the values.}
              count: *int64
              inCredential: *int64
              isTruncated: {type: boolean, description: Whether further values give this login no access.}
              skipped: *int64
              husks: {type: array, items: {}, description: The ids of up to 20 husks that the set has skipped.}
              notes: {type: array, items: {type: string}}
        rules:
          type: array
          items:
            type: object
            required: [access, rule]
            properties:
              access: {type: string, enum: [read, write]}
              collection: {type: string, description: The rule `everything` has none.}
              rule: {type: string}
              filled: {type: string}
              holds: {type: boolean}
        read: {$ref: '#/components/schemas/Verdict'}
        write: {$ref: '#/components/schemas/Verdict'}
    LoginHold:
      type: object
      required: [isHeld]
      properties:
        database: {type: string}
        isHeld: {type: boolean}
        since: *time
        logins: {type: string, enum: [none, withSets, all]}
        memberships: {type: array, items: {type: string}, description: The collections that the sets of the held logins read.}
        keys: {type: array, items: {type: string}, description: The names of the held API keys.}
        feeds: &heldDestinations
          type: array
          items: {type: object, properties: {name: {type: string}, destination: {type: object, additionalProperties: true}}}
        connectors: *heldDestinations
        upstream: {type: array, items: {type: string}, description: The addresses that a held regional server does not dial.}
    Verdict:
      type: object
      required: [isAllowed, reason]
      properties: {isAllowed: {type: boolean}, rule: {type: string, description: The first rule that holds.}, reason: {type: string}}

    KeyRole: {type: string, enum: [read, write, admin]}
    KeyRequest:
      description: A key with `permissions` administers nothing, so the role `admin` becomes `write`.
      type: object
      required: [name, role]
      additionalProperties: false
      properties:
        name: {type: string, minLength: 1, maxLength: 64, description: Begins with a letter or a digit.}
        role: {$ref: '#/components/schemas/KeyRole'}
        permissions: {$ref: '#/components/schemas/Permissions'}
        expires: {type: string, description: 'A duration (`90d`, `12h`, `30m`, `45s`), a date, a time or `never`. The default is one year. The expiry of the creating key caps it.'}
    ApiKey:
      description: A key whose `permissions` are null covers all documents.
      type: object
      required: [name, role, permissions, createdAt, expiresAt]
      properties:
        name: {type: string}
        role: {$ref: '#/components/schemas/KeyRole'}
        permissions: {$ref: '#/components/schemas/Permissions'}
        createdAt: *time
        expiresAt: {<<: *time, nullable: true, description: Null for never.}
        createdBy: {type: string, nullable: true, description: '`operator` or `key:NAME`; null for a key of an earlier release.'}
        lastUsedAt: {<<: *time, nullable: true, description: Null if no use was recorded.}
        alsoRevoked: {type: array, items: {type: string}, description: 'Only when it is revoked: the keys that were created with it, directly or not.'}
        warnings: *creationWarnings
        key: {type: string, description: 'The secret, only when the key is created.'}
        expired: {type: boolean, description: Only in the list.}
    ApiKeyList:
      type: object
      required: [keys]
      properties: {keys: {type: array, items: {$ref: '#/components/schemas/ApiKey'}}}
    DatabaseName:
      type: object
      required: [id]
      additionalProperties: false
      properties:
        id: {type: string, pattern: '^[A-Za-z0-9_-]{1,64}$'}
        restore: {type: boolean, description: 'In a creation: allows the id of a dropped database, whose devices then send their copies to it.'}
    DatabaseList:
      type: object
      required: [databases]
      properties: {databases: {type: array, items: {$ref: '#/components/schemas/Database'}}}
    Database:
      type: object
      required: [id, main, error]
      properties:
        id: {type: string}
        main: {type: boolean}
        error: {type: string, nullable: true, description: Why the database could not be opened.}
    Cluster:
      type: object
      required: [id, warnings, servers, databases]
      properties:
        id: {type: string, nullable: true}
        kafka:
          type: object
          required: [brokers, error]
          properties:
            brokers: {type: string}
            error: {type: string, nullable: true, description: Why Kafka did not respond to the last check.}
        objectStore: {type: string, nullable: true}
        warnings: {type: array, items: {type: string}}
        servers: {type: array, items: {$ref: '#/components/schemas/ClusterServer'}}
        databases: {type: array, items: {$ref: '#/components/schemas/ClusterDatabase'}}
    ClusterServer:
      type: object
      required: [name, address, url, version, database, self, leads, error]
      properties:
        name: {type: string}
        address: {type: string, description: 'Its port for the other servers, by which other fields name it.'}
        url: {type: string}
        version: {type: string}
        database: {type: string, description: Its main database.}
        self: {type: boolean}
        leads: {type: array, items: {type: string}}
        error: {type: string, nullable: true, description: Why it could not be asked.}
    ClusterDatabase:
      type: object
      required: [id, topic, leader, term, replicas]
      properties:
        id: {type: string}
        topic: {type: string}
        leader: {type: string, nullable: true}
        term: {type: integer, format: int64}
        replicas: {type: array, items: {$ref: '#/components/schemas/ClusterReplica'}}
    ClusterReplica:
      type: object
      required: [server, role, lag, error]
      properties:
        server: {type: string}
        role: {type: string, enum: [leader, follower, catching-up, diverged, failed]}
        lag: {type: integer, format: int64, description: Records of the log that it has yet to apply.}
        error: {type: string, nullable: true}
        hash: {type: string}
        hashOffset: {type: integer, format: int64, description: Replicas with equal offsets must have equal hashes.}

    # ---- operations

    Health:
      type: object
      required: [status]
      properties: {status: {type: string, enum: [ok]}}
    Readiness:
      type: object
      required: [status]
      properties: {status: {type: string, enum: [ready, starting, no-leader, draining, read-only]}}
    Limits:
      type: object
      description: Null stands for the default.
      properties:
        diskBytes: {type: integer, format: int64, nullable: true, description: 'The quota for documents, indexes and attachments. Beyond it, a write that adds data gets 507.'}
        statementMemoryBytes: {type: integer, format: int64, nullable: true, description: Memory for all running statements.}
        runningStatements: {type: integer, format: int64, nullable: true, description: Statements that run at once.}
        liveQueries: {type: integer, format: int64, nullable: true, description: Open live queries.}
        writeLockMs: {type: integer, format: int64, nullable: true, description: How long a restricted credential may keep other writes waiting.}
        requestRate: {type: string, nullable: true, description: 'Requests of all credentials together, such as `1000/s`.'}
        keyRate: {type: string, nullable: true, description: Requests of each credential.}
    LimitsReport:
      type: object
      required: [limits, used]
      properties:
        limits: {$ref: '#/components/schemas/Limits'}
        used: {type: object, additionalProperties: {type: integer, format: int64}, description: 'What the database uses now, by the name of the limit.'}
    BackupStatus:
      type: object
      required: [monitored, backupAgeMs, archiveLagMs, findings]
      properties:
        monitored: {type: boolean, description: 'False on a peer and in a cluster without an archive, which report nothing.'}
        recordsBackups: {type: boolean, description: 'False on a peer and in a cluster, where `backupAgeMs` means nothing.'}
        archiveVerificationAgeMs: {type: integer, format: int64, nullable: true, description: The time since the archive was last read back intact.}
        backupAgeMs: {type: integer, format: int64, nullable: true, description: The time since the server last sent a complete backup; null if it never has.}
        archiveLagMs: {type: integer, format: int64, nullable: true, description: The age of the oldest write that is not archived; null without an archive.}
        findings: {type: array, items: *object, description: In the form of the rows of `system:sync_diagnosis`.}
    UndoRequest:
      type: object
      required: [from]
      additionalProperties: false
      properties:
        from: {description: 'The first commit of the span as a number, or a time before it as a string with a zone.'}
        to: {description: 'The last commit, or a time after it. The default is the newest commit, but `apply` needs it.'}
        collections: {type: array, items: {type: string}, description: The default is all that no set of a login reads.}
        origins: {type: array, items: {type: string}, description: 'Whose commits are mistaken, or `all`. Needed if the span has several origins.'}
        force: {type: array, items: {type: string}, description: The connected collections to undo although their rows may not return as they were.}
        erasedAttachments: {type: string, enum: [restore, omit], description: Needed if the server has erased attachments that the mistake has removed.}
        apply: {type: boolean, default: false}
    UndoReport:
      type: object
      required: [applied, span, commits, collections, changed, examples, erasedAttachments, obstacle]
      properties:
        applied: {type: boolean}
        span:
          type: object
          description: The commits that have changed documents of the collections, and the documents that they have inserted and evicted.
          properties:
            from: {type: integer, format: int64, nullable: true}
            to: {type: integer, format: int64, nullable: true}
            commits: {type: integer, format: int64}
            inserted: {type: integer, format: int64}
            evicted: {type: integer, format: int64}
        commits:
          type: array
          description: At most 100. Of more, the selected and the largest are listed.
          items:
            type: object
            properties:
              commit: {type: integer, format: int64}
              time: {type: string, format: date-time}
              origin: {type: string, description: '`server`, `connector`, or the name of the store that has sent the commit.'}
              peerKey: {type: string, nullable: true, description: 'The device of that store, if it is known.'}
              collections: {type: array, items: {type: string}, description: The first 20.}
              deleted: {type: integer, format: int64}
              updated: {type: integer, format: int64}
              inserted: {type: integer, format: int64}
              evicted: {type: integer, format: int64}
              selected: {type: boolean, description: Whether it has updates or deletions of a chosen origin.}
        collections:
          type: array
          description: The numbers of documents. Only the restored and the reverted ones are written.
          items:
            type: object
            properties:
              collection: {type: string}
              restored: {type: integer, format: int64}
              reverted: {type: integer, format: int64}
              alreadyUndone: {type: integer, format: int64}
              overwrittenSince: {type: integer, format: int64}
              deletedSince: {type: integer, format: int64}
              evictedSince: {type: integer, format: int64}
              tooManyWriters: {type: integer, format: int64}
        changed: {type: integer, format: int64, description: The documents that are written.}
        examples:
          type: array
          description: The first 10 of them.
          items:
            type: object
            properties:
              collection: {type: string}
              id: {description: Any value.}
              before: {type: object, nullable: true, additionalProperties: true, description: The fields that change; null if the document is deleted.}
              after: {type: object, nullable: true, additionalProperties: true}
        erasedAttachments: {type: integer, format: int64, description: The removed attachments whose data the server has erased since.}
        obstacle: {type: string, nullable: true, description: Why the request cannot be applied as it is.}
        refused: {type: array, items: {type: string}, description: The connected collections whose undo would not be right. `obstacle` has the reasons.}
        memberships: {type: array, items: {type: string}, description: The changed collections that the sets of logins read. Removed members can regain access.}
        skippedMemberships: {type: array, items: {type: string}, description: The changed collections that are left out because sets read them. Name them to undo them.}
        unselectedChildren: {type: array, items: {type: string}, description: The collections to which a deletion cascades and that the request leaves out.}
        unaccepted: {type: string, nullable: true, description: The writes of an earlier run that PostgreSQL has not accepted. With `apply` they are an error.}
    SettingList:
      type: object
      required: [settings]
      properties: {settings: {type: array, items: {$ref: '#/components/schemas/Setting'}}}
    Setting:
      type: object
      required: [name, description, default, values, effect]
      properties:
        name: {type: string}
        description: {type: string, description: What it does. Names stand in backticks.}
        default: {description: Any value.}
        values: {type: string, description: 'The values that it takes, in words.'}
        effect: {type: string, enum: [immediate, start, none], description: 'A change applies at once, can only be made at the start, or does nothing.'}
    AuditPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/AuditEntry'}}
        unreachableServers: {type: array, items: {type: string}, description: 'The servers of a cluster whose entries are missing, if any.'}
    AuditEntry:
      type: object
      required: [id, time, actor, address, database, action, outcome, details]
      properties:
        id: {<<: *int64, description: 'Ascends, with gaps.'}
        time: *time
        actor: {type: string}
        address: {type: string}
        database: {type: string}
        action: {type: string, example: key.create}
        outcome: {type: string, enum: [ok, failed, refused]}
        details: *object

    # ---- demo

    Demo:
      type: object
      required: [peers, links]
      properties:
        peers: {type: array, items: {$ref: '#/components/schemas/DemoPeer'}}
        links: {type: array, items: {$ref: '#/components/schemas/DemoLink'}}
    DemoCabin:
      type: object
      required: [rangeMetres, bytesPerSecond, rearGalley, attendants]
      properties:
        rangeMetres: {type: number}
        bytesPerSecond: {type: integer}
        rearGalley: {$ref: '#/components/schemas/DemoPosition'}
        attendants:
          type: array
          items:
            type: object
            required: [name, peerKey, position, station, hops, sent, orders]
            properties:
              name: {type: string}
              peerKey: {type: string}
              position: {$ref: '#/components/schemas/DemoPosition'}
              station: {$ref: '#/components/schemas/DemoPosition'}
              hops: {type: object, additionalProperties: {type: integer}, description: The links to each reachable peer by its key.}
              sent: {type: object, additionalProperties: {type: integer}, description: The bytes sent to each peer by its key.}
              orders: {type: array, items: {type: object, additionalProperties: true}, description: The newest 100 on this tablet.}
    DemoPosition:
      type: object
      description: In metres from the nose and from the middle of the cabin.
      required: [x, y]
      properties:
        x: {type: number, minimum: 0, maximum: 60}
        y: {type: number, minimum: -3, maximum: 3}
    DemoPeer:
      type: object
      required: [name, peerKey, url, note, error]
      properties:
        name: {type: string}
        peerKey: {type: string}
        url: {type: string, description: Its own HTTP port.}
        note: {<<: *object, nullable: true, description: 'The field `lunch` of the document `today` in `notes` at this peer: its `text`, and its concurrent values as `siblings`.'}
        error: {type: string, nullable: true, description: Why the peer could not be read.}
    DemoLink:
      type: object
      required: [id, from, to, cut, connected, sent, received]
      properties:
        id: {type: string}
        from: {type: string, description: The key of the peer that dials.}
        to: {type: string}
        cut: {type: boolean}
        connected: {type: boolean, description: 'After a cut, this is false until the peer has dialled again.'}
        sent: {<<: *int64, description: Bytes from `from` to `to`.}
        received: *int64
