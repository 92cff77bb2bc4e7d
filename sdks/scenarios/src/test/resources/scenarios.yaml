# The scenarios that every SDK runs. A step's first key is a command of the drivers (see the module's README), and its value is the command's main field.
# A command goes to the database that was opened last, unless it names a `db`. Paths are relative to a folder of the scenario's own.
#
#   as: LABEL          names the command. $LABEL is its id, and $LABEL.FIELD a field of its answer
#   ok: PATTERN        the answer must match. Without any expectation, the command must succeed
#   error: CODE        the command must fail with this code, and with a message that contains `message`
#   either: [CODE...]  the command must end in one of these ways, of which `ok` is a success
#   until: PATTERN     the command is repeated until its answer matches
#   async: true        the scenario does not wait for the answer
#   except: {SDK: WHY} an SDK that lawfully differs leaves this step or scenario out; `only: [SDK]` then says what it does instead
#
# The runner has steps of its own:
#
#   await: LABEL       waits for the answer of an async command, and takes the expectations above
#   event: LABEL       the next event `is` this pattern; or events are skipped `until` one matches
#   noEvent, noAnswer  nothing further has come for the label. An earlier step must have waited for something later
#   logged: TEXT       waits until the driver's log has the text
#   onServer: DQL      runs a statement on the server, with `args` and `ok`
#   photo: PATH        writes a file of `length` random bytes
#   file: PATH         has the same bytes as the file that it `equals`
#
# An answer or an event may have more fields than its pattern. Everything inside must be equal, so 1 differs from 1.0, apart from "*", which is anything but
# null, and these operators: $having (some fields), $contains (a substring), $json (a string of JSON), $count, $each and $some (of an array), $oneOf, $not,
# $above and $below.
#
# All scenarios share one server, whose users ShopServer describes. $url and $caFile lead to it. $port is free, $address is that port on loopback, and
# $sharedKey is a new key.

# --- Values ---------------------------------------------------------------------------------------------------------

- name: integers keep all 64 bits
  steps:
    - open: till
    - execute: INSERT INTO things DOCUMENTS (:doc)
      args:
        doc: &integers
          _id: a
          small: [0, 1, -1, 23, 24, -24, -25, 255, 256, 65535, 65536, 2147483648, 4294967296, -4294967297]
          large: [9007199254740991, 9007199254740993, -9007199254740993, 9223372036854775807, -9223372036854775808]
    - {execute: SELECT * FROM things, ok: {rows: [*integers], json: [{$json: *integers}]}}
    - {execute: "SELECT :n - 1 AS n FROM things", args: {n: 9223372036854775807}, ok: {rows: [{n: 9223372036854775806}]}}

- name: floats keep their bits
  steps:
    - open: till
    - execute: INSERT INTO things DOCUMENTS (:doc)
      args:
        doc: &floats
          _id: a
          of16Bits: [1.5, -0.25, 5.960464477539063e-8, -0.0]
          of32Bits: [100000.5, 3.4028234663852886e38]
          of64Bits: [0.1, -3.141592653589793, 5.0e-324, 1.7976931348623157e308, 9.223372036854776e18]
    - {execute: SELECT * FROM things, ok: {rows: [*floats]}}

- name: a whole float is not an integer
  except: {js: JavaScript has one type for both}
  steps:
    - open: till
    - {execute: INSERT INTO things DOCUMENTS (:doc), args: {doc: &whole {_id: a, floats: [1.0, 0.0, -7.0, 4294967296.0], integer: 1}}}
    - {execute: SELECT * FROM things, ok: {rows: [*whole], json: [{$json: *whole}]}}

- name: a float that is not finite is rejected
  steps:
    - open: till
    - {execute: INSERT INTO things DOCUMENTS (:doc), args: {doc: {_id: a, floats: [.nan]}}, error: query/arguments-invalid}
    - {execute: INSERT INTO things DOCUMENTS (:doc), args: {doc: {_id: a, floats: [.inf]}}, error: query/arguments-invalid}
    - {execute: INSERT INTO things DOCUMENTS (:doc), args: {doc: {_id: a, floats: [-.inf]}}, error: query/arguments-invalid}
    - {execute: SELECT * FROM things, ok: {rows: []}}

- name: text keeps NUL, emoji and quotes, also in a name and in a statement
  steps:
    - open: till
    - execute: INSERT INTO things DOCUMENTS (:doc)
      args:
        doc: &text
          _id: "a\0b"
          plain: ["", " ", "null", "1", "it's \"so\" \\ <&>", "\0", "line\r\nbreak\t\x7f\u2028"]
          wide: ["é", "e\u0301", "日本語", "👩‍✈️🍰", "\uFEFFmark", "\uFFFD"]
          "naïve 🍰": 1
          "a\0b": 2
          "a.b": 3
    - {execute: SELECT * FROM things, ok: {rows: [*text], json: [{$json: *text}]}}
    - {execute: "SELECT _id FROM things WHERE _id = :id AND wide[3] = '👩‍✈️🍰'", args: {id: "a\0b"}, ok: {rows: [{_id: "a\0b"}]}}
    - {execute: "SELECT _id FROM things WHERE _id = :id", args: {id: a}, ok: {rows: []}}

- name: bytes are neither text nor an array
  steps:
    - open: till
    - execute: INSERT INTO things DOCUMENTS (:doc)
      args: {doc: &bytes {_id: a, empty: {$bytes: ""}, some: {$bytes: 00ff80c328}, inArray: [{$bytes: "61"}, a, [97]]}}
    - execute: SELECT * FROM things
      ok: {rows: [*bytes], json: [{$json: {_id: a, empty: "", some: AP+Awyg=, inArray: [YQ==, a, [97]]}}]}

- name: nested values, null and empty containers stay as they are
  steps:
    - open: till
    - execute: INSERT INTO things DOCUMENTS (:doc)
      args:
        doc: &nested
          _id: a
          nothing: null
          flags: [true, false, null]
          empty: {array: [], inArray: [{}, []]}
          deep: {a: {b: {c: {d: {e: [[[[[[{f: [{g: {h: null, i: [1, two, 3.5]}}]}]]]]]]}}}}}
    - {execute: SELECT * FROM things, ok: {rows: [*nested], json: [{$json: *nested}]}}
    - {execute: "SELECT nothing, absent FROM things", ok: {rows: [{nothing: null}]}}

- name: reading a document and saving it again changes nothing
  steps:
    - open: till
    - execute: INSERT INTO things DOCUMENTS (:doc)
      args: {doc: &everything {_id: {shop: 7, key: k}, integers: *integers, floats: *floats, text: *text, bytes: *bytes, nested: *nested}}
    - {resave: SELECT * FROM things, statement: INSERT INTO things DOCUMENTS (:doc) ON ID CONFLICT DO UPDATE_LOCAL_DIFF, ok: {ids: []}}
    - {resave: SELECT * FROM things, statement: INSERT INTO copies DOCUMENTS (:doc), ok: {ids: [{shop: 7, key: k}]}}
    - {execute: SELECT * FROM copies, ok: {rows: [*everything]}}

- name: saving a document again keeps its whole floats
  steps:
    - open: till
    - execute: "INSERT INTO things DOCUMENTS ({'_id': 'a', 'price': 10.0, 'qty': 4})"
    - {resave: SELECT * FROM things, statement: INSERT INTO things DOCUMENTS (:doc) ON ID CONFLICT DO UPDATE_LOCAL_DIFF, ok: {ids: []}}
    - {resave: SELECT * FROM things, statement: INSERT INTO things DOCUMENTS (:doc) ON ID CONFLICT DO UPDATE}
    - {execute: SELECT price / qty AS unit FROM things, ok: {rows: [{unit: 2.5}]}}

- name: a save keeps the value that it has not read, and returns what it could not apply
  steps:
    - open: till
    - execute: "ALTER SYSTEM SET schema = 'COLLECTION lists (title STRING, items LIST (text STRING))'"
    - execute: "INSERT INTO lists DOCUMENTS ({'_id': 'l', 'title': 'tea', 'items': []})"
    - execute: UPDATE lists APPLY CHANGES FROM :read TO :edited WHERE _id = 'l' RETURNING unsaved() AS unsaved
      args:
        read: {title: milk, items: [{_id: a, text: valve}]}
        edited: {title: oat milk, items: [{_id: a, text: new valve}]}
      ok: {ids: [l], rows: [{unsaved: [{path: [items, a], reason: removed, edited: {_id: a, text: new valve}}]}]}
    - execute: SELECT items, ARRAY s.value FOR s IN siblings(title) END AS titles FROM lists
      ok: {rows: [{items: [], titles: [oat milk, tea]}]}

- name: a save fails if its document is gone
  steps:
    - open: till
    - execute: UPDATE lists APPLY CHANGES FROM :read TO :edited WHERE _id = 'l'
      args: {read: {title: milk}, edited: {title: oat milk}}
      error: store/document-not-found

- name: an argument of an UPDATE keeps an equal float, and a literal changes its type
  steps:
    - open: till
    - execute: "INSERT INTO things DOCUMENTS ({'_id': 'a', 'a': 10.0, 'b': {'c': 10.0}, 'd': 10.0})"
    - {execute: "UPDATE things SET a = :n, b.c = :form.n, d = 10", args: {n: 10, form: {n: 10}}}
    - {execute: "SELECT a / 4 AS a, b.c / 4 AS c, d / 4 AS d, d * 1.0 / 4 AS e FROM things", ok: {rows: [{a: 2.5, c: 2.5, d: 2, e: 2.5}]}}

- name: an instant is the text of JavaScript, and so compares with that of any SDK
  steps:
    - open: till
    - execute: INSERT INTO things DOCUMENTS (:doc)
      args: {doc: {_id: a, at: &whole_second {$instant: "1773570645000000"}, others: [{$instant: "1773570645120000"}, {$instant: "-1000"}]}}
    - execute: SELECT * FROM things
      ok: {rows: [{_id: a, at: "2026-03-15T10:30:45.000Z", others: ["2026-03-15T10:30:45.120Z", "1969-12-31T23:59:59.999Z"]}]}
    - execute: "INSERT INTO things DOCUMENTS ({'_id': 'b', 'at': '2026-03-15T10:30:45.001Z'}), ({'_id': 'c', 'at': '2026-03-15T10:30:44.999Z'})"
    - {execute: "SELECT _id FROM things WHERE at >= :date ORDER BY at", args: {date: *whole_second}, ok: {rows: [{_id: a}, {_id: b}]}}

- name: an instant loses its fraction of a millisecond with a line in the log
  steps:
    - open: till
    - {execute: INSERT INTO things DOCUMENTS (:doc), args: {doc: {_id: a, takenAt: {$instant: "1773570645120999"}}}}
    - {execute: SELECT takenAt FROM things, ok: {rows: [{takenAt: "2026-03-15T10:30:45.120Z"}]}}
    - logged: takenAt
      except: {js: a Date has whole milliseconds, cpp: &truncates the app calls truncate itself, rust: *truncates}

- name: a float of 32 bits keeps its exact value
  except: {js: &noFloat32 the language has no such type, dart: *noFloat32, python: only NumPy has such a type}
  steps:
    - open: till
    - {execute: "SELECT :n AS n FROM system:dual", args: {n: {$float32: "0.1"}}, ok: {rows: [{n: 0.10000000149011612}]}}

- name: a wide integer is stored if it fits, and is otherwise named in an error
  steps:
    - open: till
    - {execute: "SELECT :n AS n FROM system:dual", args: {n: {$wide: "9223372036854775807"}}, ok: {rows: [{n: 9223372036854775807}]}}
    - execute: INSERT INTO things DOCUMENTS (:doc)
      args: {doc: {_id: a, serial: [{$wide: "9223372036854775808"}]}}
      error: query/arguments-invalid
      message: serial

- name: a number of JavaScript beyond its exact integers has a warning
  only: [js]
  steps:
    - open: till
    - {execute: INSERT INTO things DOCUMENTS (:doc), args: {doc: {_id: a, barcode: 9007199254740992.0}}}
    - logged: doc.barcode

- name: a decimal is a float, and is not rounded in silence
  only: [java, kotlin, csharp, swift, python]
  steps:
    - open: till
    - {execute: "SELECT :n AS n FROM system:dual", args: {n: {$decimal: "19.990"}}, ok: {rows: [{n: 19.99}]}}
    - execute: INSERT INTO things DOCUMENTS (:doc)
      args: &long_decimal {doc: {_id: a, grandTotal: {$decimal: "12345678901234567.89"}}}
      error: query/arguments-invalid
      message: grandTotal
      only: [csharp, swift, python]
    - {execute: INSERT INTO things DOCUMENTS (:doc), args: *long_decimal, only: [java, kotlin]}
    - {logged: grandTotal, only: [java, kotlin]}

- name: a whole float that is read and copied stays a float
  except: {js: JavaScript has one type for both}
  steps:
    - open: till
    - execute: "INSERT INTO things DOCUMENTS ({'_id': 'a', 'price': 2.0, 'count': 2})"
    - {resave: SELECT * FROM things, statement: INSERT INTO copies DOCUMENTS (:doc)}
    - {execute: SELECT * FROM copies, ok: {json: ['{"_id":"a","count":2,"price":2.0}']}}

- name: the JSON string of a row is compact, sorted and the same everywhere
  steps:
    - open: till
    - {execute: INSERT INTO things DOCUMENTS (:doc), args: {doc: {z: [0.1, null, true], _id: a, n: -9007199254740993, t: "é\"\n<"}}}
    - {execute: SELECT * FROM things, ok: {json: ['{"_id":"a","n":-9007199254740993,"t":"é\"\n<","z":[0.1,null,true]}']}}

- name: a mutation has its ids and a growing commit id, and a read has neither
  steps:
    - open: till
    - {execute: "INSERT INTO things DOCUMENTS ({'_id': 'a'})", as: first, ok: {rows: [], ids: [a], commit: {$above: 0}}}
    - {execute: "INSERT INTO things DOCUMENTS ({'_id': 9223372036854775807})", ok: {ids: [9223372036854775807], commit: {$above: $first.commit}}}
    - {execute: UPDATE things SET seen = true, ok: {ids: {$count: 2, $some: a}}}
    - {execute: "DELETE FROM things WHERE _id = 'a'", ok: {ids: [a]}}
    - {execute: SELECT seen FROM things, ok: {rows: [{seen: true}], ids: [], commit: null}}

- name: a large result arrives whole, also at an observer
  steps:
    - open: till
    - {repeat: 10, command: {execute: "INSERT INTO things DOCUMENTS ({'text': repeat('x', 40000) || 'end'})"}}
    - {execute: SELECT text FROM things, ok: &large {rows: {$count: 10, $each: {text: {$contains: xend}}}}}
    - {observeOnce: SELECT text FROM things, ok: *large}

- name: MATCH and RANK search words, with the same floats everywhere
  steps:
    - open: till
    - execute: INSERT INTO products DOCUMENTS (:a), (:b), (:c)
      args:
        a: {_id: a, name: Crème brûlée, description: with green tea}
        b: {_id: b, name: Green tea, description: Tea from Japan}
        c: {_id: c, name: 東京の寿司}
    - {execute: &search "SELECT _id FROM products WHERE MATCH([name, description], :typed || '*')", args: {typed: creme BRU}, ok: {rows: [{_id: a}]}}
    - {execute: *search, args: {typed: 寿司}, ok: {rows: [{_id: c}]}}
    - {execute: *search, args: {typed: '"tea green'}, ok: {rows: []}}
    - execute: SELECT _id, RANK([name, description], :typed, [2, 1]) AS rank FROM products WHERE MATCH([name, description], :typed) ORDER BY rank DESC
      args: {typed: tea}
      ok: {rows: [{_id: b, rank: 1.9915638315627207}, {_id: a, rank: 0.5773502691896258}]}
    - {observe: "SELECT _id FROM products WHERE MATCH(name, :typed) ORDER BY RANK(name, :typed) DESC", args: {typed: tea}, as: teas}
    - {event: teas, is: {rows: [{_id: b}]}}
    - execute: "UPDATE products SET name = 'Tea' WHERE MATCH(name, '寿司')"
    - {event: teas, is: {rows: [{_id: c}, {_id: b}]}}
    - {subscribe: "SELECT * FROM products WHERE MATCH(name, 'tea')", error: query/unsupported}

# --- Errors ---------------------------------------------------------------------------------------------------------

- name: a failed statement has a code and a message, and harms nothing
  steps:
    - open: till
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a'})"
    - {execute: SELEKT * FROM cars, error: query/invalid, message: SELEKT}
    - {execute: "", error: query/invalid}
    - {execute: "SELECT * FROM cars WHERE color = :color", error: query/parameter, message: color}
    - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'b'}), ({'_id': 'a'})", error: query/evaluation}
    - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 1.5})", error: store/document-id}
    - {execute: ALTER SYSTEM SET no_such_setting = 1, error: query/evaluation, message: no_such_setting}
    - {execute: SELECT * FROM cars, ok: {rows: [{_id: a}]}}

- name: an invalid query fails its observer or subscription
  steps:
    - open: till
    - {observe: SELEKT * FROM cars, error: query/invalid}
    - {observe: "DELETE FROM cars WHERE true", error: query/unsupported}
    - {subscribe: SELEKT * FROM cars, error: query/invalid}
    - {subscribe: SELECT * FROM cars WHERE seen < clock(), error: query/unsupported}

- name: the priority of a subscription reaches the engine
  steps:
    - open: till
    - {subscribe: "SELECT * FROM alerts WHERE level > :level", args: {level: 2}, priority: High}
    - {subscribe: SELECT * FROM bills, priority: Normal}
    - {subscribe: SELECT * FROM cars, priority: Low}
    - {subscribe: SELECT * FROM dishes, priority: Bulk}
    - subscribe: SELECT * FROM events
    # The types of the other languages cannot hold an unknown priority.
    - {subscribe: SELECT * FROM flights, priority: Urgent, error: validation/invalid, message: priority, only: [cpp, csharp, go, js]}
    - execute: SELECT priority FROM system:sync_subscriptions ORDER BY query
      ok: {rows: [{priority: high}, {priority: normal}, {priority: low}, {priority: bulk}, {priority: normal}]}

- name: an invalid database id is rejected
  steps:
    - {open: till, databaseID: no/slash, error: validation/invalid}

# --- Observers ------------------------------------------------------------------------------------------------------

- name: an observer gets the present result, and then each change
  steps:
    - open: till
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a', 'price': 1}), ({'_id': 'c', 'price': 3}), ({'_id': 'x', 'price': 99})"
    - {observe: "SELECT * FROM cars WHERE price < :limit ORDER BY price", args: {limit: 10}, as: cars}
    - {event: cars, is: {rows: [{_id: a, price: 1}, {_id: c, price: 3}]}}
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 'b', 'price': 2})"
    - {event: cars, is: {rows: [{_id: a, price: 1}, {_id: b, price: 2}, {_id: c, price: 3}]}}
    - execute: "UPDATE cars SET price = 4 WHERE _id = 'a'"
    - {event: cars, is: {rows: [{_id: b, price: 2}, {_id: c, price: 3}, {_id: a, price: 4}]}}
    - execute: "UPDATE cars SET price = 98 WHERE _id = 'x'"
    - execute: "DELETE FROM cars WHERE _id = 'c'"
    - {event: cars, is: {rows: [{_id: b, price: 2}, {_id: a, price: 4}]}}
    - execute: EVICT FROM cars WHERE true
    - {event: cars, is: {rows: []}}

- name: an observer with backpressure waits for its signal, and then skips to the newest result
  steps:
    - open: till
    - {observe: SELECT * FROM cars ORDER BY _id, manual: true, as: slow}
    - {event: slow, is: {rows: []}}
    - {observe: SELECT * FROM cars ORDER BY _id, as: witness}
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 1})"
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 2})"
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 3})"
    - {event: witness, until: {rows: {$count: 3}}}
    - noEvent: slow
    - signal: $slow
    - {event: slow, is: {rows: [{_id: 1}, {_id: 2}, {_id: 3}]}}
    - signal: $slow
    - execute: DELETE FROM cars WHERE _id = 2
    - {event: slow, is: {rows: [{_id: 1}, {_id: 3}]}}

- name: a late or resumed listener of a stream gets the present result
  steps:
    - open: till
    - {stream: SELECT COUNT(*) AS n FROM cars, as: counts}
    - {observe: SELECT COUNT(*) AS n FROM cars, as: witness}
    - {repeat: 3, command: &newCar {execute: "INSERT INTO cars DOCUMENTS ({'doors': 4})"}}
    - {event: witness, until: {rows: [{n: 3}]}}
    - {listen: $counts, as: late}
    - {event: late, is: {rows: [{n: 3}]}}
    - *newCar
    - {event: witness, until: {rows: [{n: 4}]}}
    - *newCar
    - {event: witness, until: {rows: [{n: 5}]}}
    - signal: $late
    - {event: late, is: {rows: [{n: 5}]}}
    - cancel: $late
    - *newCar
    - {event: witness, until: {rows: [{n: 6}]}}
    - {listen: $counts, as: later}
    - {event: later, is: {rows: [{n: 6}]}}

- name: a cancelled observer is not called again, and cancelling twice does nothing
  steps:
    - open: till
    - {observe: SELECT * FROM cars, as: cancelled}
    - {observe: SELECT * FROM cars, manual: true, as: paused}
    - {observe: SELECT * FROM cars, as: witness}
    - {event: cancelled, is: {rows: []}}
    - {event: paused, is: {rows: []}}
    - cancel: $cancelled
    - cancel: $cancelled
    - cancel: $paused
    - signal: $paused
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 1})"
    - {event: witness, until: {rows: {$count: 1}}}
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 2})"
    - {event: witness, until: {rows: {$count: 2}}}
    - noEvent: cancelled
    - noEvent: paused

- name: observers come and go while others write
  steps:
    - open: till
    - {repeat: 20, command: {observeOnce: SELECT * FROM cars}, async: true, as: observers}
    - {repeat: 10, command: {execute: "INSERT INTO cars DOCUMENTS ({'by': 1})"}, async: true, as: writer}
    - {repeat: 10, command: {execute: "INSERT INTO cars DOCUMENTS ({'by': 2})"}}
    - await: writer
    - await: observers
    - {observeOnce: SELECT COUNT(*) AS n FROM cars, ok: {rows: [{n: 20}]}}

# --- Transactions ---------------------------------------------------------------------------------------------------

- name: a transaction sees its own writes, and others see them together after its commit
  steps:
    - open: till
    - {observe: SELECT * FROM cars ORDER BY _id, as: cars}
    - {event: cars, is: {rows: []}}
    - transaction: commit
      async: true
      as: transaction
      steps:
        - {execute: INSERT INTO cars DOCUMENTS (:car), args: {car: {_id: a}}, inTransaction: true, ok: {ids: [a]}}
        - {execute: SELECT * FROM cars, inTransaction: true, ok: {rows: [{_id: a}]}}
        - {wait: null, as: pause}
        - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'b'})", inTransaction: true}
    - event: pause
    - {execute: SELECT * FROM cars, ok: {rows: []}}
    - signal: $pause
    - await: transaction
    - {event: cars, is: {rows: [{_id: a}, {_id: b}]}}

- name: a rollback or a failure of the callback undoes a transaction
  steps:
    - open: till
    - {transaction: rollback, steps: [{execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a'})", inTransaction: true}]}
    - {transaction: throw, steps: [{execute: "INSERT INTO cars DOCUMENTS ({'_id': 'b'})", inTransaction: true}], error: app}
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 'c'})"
    - {execute: SELECT * FROM cars, ok: {rows: [{_id: c}]}}

- name: a failed statement leaves its transaction as it was
  steps:
    - open: till
    - transaction: commit
      steps:
        - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a'})", inTransaction: true}
        - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'b'}), ({'_id': 'a'})", inTransaction: true, error: query/evaluation}
        - {execute: SELEKT, inTransaction: true, error: query/invalid}
    - {execute: SELECT * FROM cars, ok: {rows: [{_id: a}]}}

- name: a read-only transaction keeps its snapshot, delays no write and makes none
  steps:
    - open: till
    - transaction: commit
      readOnly: true
      async: true
      as: reader
      steps:
        - {execute: SELECT * FROM cars, inTransaction: true, ok: {rows: []}}
        - {wait: null, as: pause}
        - {execute: SELECT * FROM cars, inTransaction: true, ok: {rows: []}}
        - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'b'})", inTransaction: true, error: store/transaction-read-only}
    - event: pause
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a'})"
    - signal: $pause
    - await: reader
    - {execute: SELECT * FROM cars, ok: {rows: [{_id: a}]}}

- name: a write from elsewhere waits for a transaction
  steps:
    - open: till
    - transaction: commit
      async: true
      as: transaction
      steps:
        - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a', 'doors': 2})", inTransaction: true}
        - {wait: null, as: pause}
        - {execute: UPDATE cars SET doors = doors + 1, inTransaction: true}
    - event: pause
    - {execute: UPDATE cars SET doors = doors * 10, async: true, as: write}
    - {status: null}
    - noAnswer: write
    - signal: $pause
    - await: transaction
    - {await: write, ok: {ids: [a]}}
    - {execute: SELECT doors FROM cars, ok: {rows: [{doors: 30}]}}

- name: a nested write or transaction fails instead of hanging, and a nested read works
  steps:
    - open: till
    - transaction: commit
      steps:
        - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a'})", inTransaction: true}
        - {execute: SELECT * FROM cars, ok: {rows: []}}
        - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'nested'})", error: query/execution}
        - {transaction: commit, steps: [], error: query/execution}
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 'b'})"
    - {execute: SELECT * FROM cars ORDER BY _id, ok: {rows: [{_id: a}, {_id: b}]}}

- name: a transaction that has ended says so, and does not ask to be run again
  except: {rust: the compiler rejects a transaction that outlives its scope, cpp: a transaction is destroyed when its function returns}
  steps:
    - open: till
    - {transaction: commit, as: committed, steps: [{execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a'})", inTransaction: true}]}
    - {transaction: rollback, as: undone, steps: []}
    - {transaction: commit, readOnly: true, as: read, steps: []}
    - {executeLate: "INSERT INTO cars DOCUMENTS ({'_id': 'b'})", target: $committed, error: query/execution, message: has ended}
    - {executeLate: "INSERT INTO cars DOCUMENTS ({'_id': 'c'})", target: $undone, error: query/execution, message: has ended}
    - {executeLate: SELECT * FROM cars, target: $read, error: query/execution, message: has ended}
    - {execute: SELECT * FROM cars, ok: {rows: [{_id: a}]}}

- name: a cancelled transaction does not commit, whether it waits or runs
  except: {cpp: a blocking call has no cancellation, dart: a future has no cancellation, js: a promise has no cancellation}
  steps:
    - open: till
    - transaction: commit
      cancellable: true
      async: true
      as: running
      steps:
        - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'running'})", inTransaction: true}
        - {wait: null, as: pause}
    - event: running
    - event: pause
    - transaction: commit
      cancellable: true
      async: true
      as: waiting
      steps: [{execute: "INSERT INTO cars DOCUMENTS ({'_id': 'waiting'})", inTransaction: true}]
    - event: waiting
    - cancel: $waiting
    - {await: waiting, error: cancelled}
    - cancel: $running
    - signal: $pause
    - {await: running, error: cancelled}
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 'after'})"
    - {execute: SELECT * FROM cars, ok: {rows: [{_id: after}]}}

- name: a thread of a user interface can block on a transaction, also behind another writer
  except: {dart: an isolate cannot block on a future, js: a thread cannot block on a promise}
  steps:
    - open: till
    - {transaction: commit, async: true, as: first, steps: [{wait: null, as: pause}]}
    - event: pause
    - transaction: commit
      blocksUi: true
      async: true
      as: blocking
      steps: [{execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a'})", inTransaction: true}]
    - event: blocking
    - {status: null}
    - signal: $pause
    - await: first
    - await: blocking
    - {execute: SELECT * FROM cars, ok: {rows: [{_id: a}]}}

# --- Logins and sync ------------------------------------------------------------------------------------------------

- name: a login has a user and client info, and outlasts a restart
  steps:
    - {open: till, url: $url, caFile: $caFile, as: till}
    - {status: null, ok: {userID: null, isSyncActive: false}}
    - {login: ann, ok: {clientInfo: {$json: {name: ann}}}}
    - {status: null, ok: {userID: ann, isSyncActive: false}}
    - close: $till
    - {open: till, url: $url, caFile: $caFile}
    - {status: null, ok: {userID: ann}}

- name: a login fails with a wrong token, an unknown provider or an untrusted server
  steps:
    - {open: till, url: $url, caFile: $caFile}
    - {login: stranger, error: authentication/failed-to-authenticate}
    - {login: ann, provider: nobody, error: authentication/failed-to-authenticate}
    - {status: null, ok: {userID: null}}
    - {open: wary, url: $url}
    - {login: ann, error: authentication/failed-to-authenticate}

- name: sync with a server needs an expiration handler, which sees a rejection
  steps:
    - {open: till, url: $url, caFile: $caFile}
    - {sync: true, error: authentication/expiration-handler-missing}
    - {status: null, ok: {isSyncActive: false}}
    - {onExpiration: [stranger], as: handler}
    - sync: true
    - {event: handler, is: {secondsLeft: &zero {$oneOf: [0, 0.0]}, error: authentication/failed-to-authenticate}}
    - {status: null, ok: {userID: null, isSyncActive: true}}

- name: the expiration handler logs in, and renews the login
  steps:
    - {open: till, url: $url, caFile: $caFile}
    - {onExpiration: ["eve:3", eve], as: handler}
    - sync: true
    # On a busy machine the short login may expire before it takes effect, or before its renewal.
    - {event: handler, is: {secondsLeft: *zero}}
    - {event: handler, is: {secondsLeft: {$below: 4}, error: null}}
    - {execute: "INSERT INTO eve DOCUMENTS ({'_id': 'renewed'})", as: written}
    - awaitSynced: $written.commit
    - {status: null, ok: {userID: eve}}

- name: a store that keeps its database open keeps its logins too
  except: {cpp: &closes dropping the Ditto closes its database, rust: *closes}
  steps:
    - {open: till, url: $url, caFile: $caFile, as: till}
    - {onExpiration: ["eve:2", eve], as: handler}
    - sync: true
    - keepOnlyStore: $till
    - {event: handler, is: {secondsLeft: *zero}}
    - {event: handler, is: {error: null}}
    - {execute: SELECT COUNT(*) AS n FROM cars, ok: {rows: [{n: 0}]}}

- name: writes reach the server, and a subscription brings what it selects until it is cancelled
  steps:
    - {open: till, url: $url, caFile: $caFile}
    - {execute: INSERT INTO uploads DOCUMENTS (:doc), args: {doc: *everything}, as: offline}
    - onExpiration: [manager]
    - sync: true
    - awaitSynced: $offline.commit
    - {onServer: SELECT * FROM uploads, ok: {rows: [*everything]}}
    - {onServer: "INSERT INTO dishes DOCUMENTS ({'_id': 'soup', 'price': 4}), ({'_id': 'lobster', 'price': 40})"}
    - {subscribe: "SELECT * FROM dishes WHERE price < :limit", args: {limit: 10}, as: cheap}
    - subscribe: SELECT * FROM notes
    - {observe: SELECT _id FROM dishes ORDER BY _id, as: dishes}
    - {event: dishes, until: {rows: [{_id: soup}]}}
    - {onServer: "INSERT INTO dishes DOCUMENTS ({'_id': 'tea', 'price': 2})"}
    - {event: dishes, until: {rows: [{_id: soup}, {_id: tea}]}}
    - cancel: $cheap
    - cancel: $cheap
    - {execute: SELECT query FROM system:sync_subscriptions, until: {rows: [{query: {$contains: notes}}]}}
    - sync: false
    - {status: null, ok: {userID: manager, isSyncActive: false}}
    - {execute: "SELECT * FROM system:data_sync_info WHERE documents.sync_session_status = 'Connected'", until: {rows: []}}
    - {onServer: "INSERT INTO dishes DOCUMENTS ({'_id': 'pie', 'price': 3})"}
    - {onServer: "INSERT INTO notes DOCUMENTS ({'_id': 'later'})"}
    - sync: true
    - {execute: SELECT * FROM notes, until: {rows: [{_id: later}]}}
    - {execute: SELECT _id FROM dishes ORDER BY _id, ok: {rows: [{_id: soup}, {_id: tea}]}}

- name: a logout stops sync and keeps the documents, and the next login resumes it
  steps:
    - {open: till, url: $url, caFile: $caFile}
    - onExpiration: []
    - login: lou
    - {execute: "INSERT INTO lou DOCUMENTS ({'_id': 'before'})", as: before}
    - sync: true
    - awaitSynced: $before.commit
    - {logout: null}
    - {status: null, ok: {userID: null, isSyncActive: false}}
    - {execute: SELECT * FROM lou, ok: {rows: [{_id: before}]}}
    - {onExpiration: [lou], as: handler}
    - sync: true
    - {event: handler, is: {error: null}}
    - {execute: "INSERT INTO lou DOCUMENTS ({'_id': 'later'})", as: later}
    - awaitSynced: $later.commit
    - {onServer: SELECT * FROM lou ORDER BY _id, ok: {rows: [{_id: before}, {_id: later}]}}

- name: remembered users switch by their secrets, and a logout erases only the own login
  steps:
    - {open: till, url: $url, caFile: $caFile}
    - onExpiration: []
    - {remember: "1111", error: authentication/failed-to-authenticate}
    - login: manager
    - remember: "1111"
    - login: lou
    - remember: "2222"
    - sync: true
    - {lock: null}
    - {status: null, ok: {userID: null, isSyncActive: false}}
    - {remembered: null, ok: {users: [lou, manager]}}
    - {execute: "INSERT INTO switches DOCUMENTS ({'_id': 'locked'})", error: query/permission-denied}
    - {switchTo: manager, secret: "2222", error: authentication/failed-to-authenticate, message: "attempts left: 9"}
    - {switchTo: manager, secret: "1111"}
    - {status: null, ok: {userID: manager, isSyncActive: false}}
    - {execute: "INSERT INTO switches DOCUMENTS ({'_id': 'offline'})", as: offline}
    - sync: true
    - awaitSynced: $offline.commit
    - {switchTo: lou, secret: "2222"}
    - {status: null, ok: {userID: lou, isSyncActive: true}}
    - {logout: null}
    - {remembered: null, ok: {users: [manager]}}
    - {switchTo: lou, secret: "2222", error: authentication/failed-to-authenticate}

- name: permissions limit what arrives, and a refused write is listed until the app gives it up
  steps:
    - {onServer: "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'south'}}), ({'_id': {'shop': 'north'}})"}
    - {open: till, url: $url, caFile: $caFile}
    - onExpiration: []
    - login: ann
    - subscribe: SELECT * FROM orders
    - sync: true
    - awaitComplete: null
    - {execute: SELECT state FROM system:sync_subscriptions, until: {rows: [{state: complete}]}}
    - {execute: SELECT * FROM orders, ok: {rows: [{_id: {shop: north}}]}}
    - {execute: "INSERT INTO menu DOCUMENTS ({'_id': 'free lunch'})", error: query/permission-denied}
    - execute: ALTER SYSTEM SET forbidden_writes = 'WARN'
    - {execute: "INSERT INTO menu DOCUMENTS ({'_id': 'free lunch'})", as: refused}
    - {awaitSynced: $refused.commit, async: true, as: arrival}
    - execute: SELECT document_id, reason, user_id FROM system:undelivered
      until: {rows: [{document_id: free lunch, reason: permissionDenied, user_id: ann}]}
    - {await: arrival, error: sync/undelivered}
    - {execute: DELETE FROM system:undelivered WHERE true, as: givenUp}
    - awaitSynced: $givenUp.commit
    - {awaitSynced: $refused.commit, error: sync/undelivered}
    - {onServer: SELECT * FROM menu, ok: {rows: []}}

# --- Attachments ----------------------------------------------------------------------------------------------------

- name: a photo travels through the server to another device, although its document was evicted offline
  steps:
    - {photo: pie.jpg, length: 700000}
    - {open: camera, url: $url, caFile: $caFile, as: camera}
    - {attach: pie.jpg, metadata: &metadata {name: pie 🍰.jpg}, as: pie, ok: {id: "*", len: 700000}}
    - {execute: INSERT INTO COLLECTION photos (image ATTACHMENT) DOCUMENTS (:doc), args: {doc: {_id: pie, image: {$attachment: $pie}}}, as: written}
    - execute: EVICT FROM photos WHERE true
    - onExpiration: [manager]
    - sync: true
    - awaitSynced: $written.commit
    - close: $camera
    - {open: viewer, url: $url, caFile: $caFile}
    - onExpiration: [manager]
    - subscribe: SELECT * FROM photos
    - sync: true
    - {execute: SELECT * FROM photos, until: {rows: [{_id: pie, image: {id: $pie.id, len: 700000, metadata: *metadata}}]}}
    - sync: false
    - {execute: "SELECT * FROM system:data_sync_info WHERE documents.sync_session_status = 'Connected'", until: {rows: []}}
    - {fetch: SELECT * FROM photos, field: image, path: never.jpg, as: cancelled}
    - cancel: $cancelled
    - {fetch: SELECT * FROM photos, field: image, path: fetched.jpg, as: fetch}
    - sync: true
    - {event: fetch, until: {type: completed, metadata: *metadata}}
    - {file: fetched.jpg, equals: pie.jpg}
    - {fetch: SELECT * FROM photos, field: image, path: never.jpg, as: again}
    - {event: again, until: {type: completed}}

- name: a photo, also an empty one, outlasts a restart
  steps:
    - {photo: pie.jpg, length: 70000}
    - {photo: empty.jpg, length: 0}
    - {open: till, as: till}
    - {attach: pie.jpg, as: pie}
    - {attach: empty.jpg, as: empty, ok: {len: 0}}
    - execute: "INSERT INTO COLLECTION photos (pie ATTACHMENT, blank ATTACHMENT) DOCUMENTS ({'pie': :pie, 'blank': :empty})"
      args: {pie: {$attachment: $pie}, empty: {$attachment: $empty}}
    - close: $till
    - open: till
    - {fetch: SELECT * FROM photos, field: pie, path: pie-copy.jpg, as: first}
    - {event: first, until: {type: completed, metadata: {}}}
    - {file: pie-copy.jpg, equals: pie.jpg}
    - {fetch: SELECT * FROM photos, field: blank, path: empty-copy.jpg, as: second}
    - {event: second, until: {type: completed}}
    - {file: empty-copy.jpg, equals: empty.jpg}

- name: a fetch waits for absent data, until the last document with its token is deleted or the database is closed
  steps:
    - {photo: pie.jpg, length: 10}
    - open: camera
    - {attach: pie.jpg, as: pie}
    - {open: viewer, as: viewer}
    - &insertToken
      execute: INSERT INTO COLLECTION photos (image ATTACHMENT) DOCUMENTS (:doc)
      args: {doc: {image: {id: $pie.id, len: 10, metadata: {}}}}
    - {fetch: SELECT * FROM photos, field: image, path: never.jpg, as: fetch}
    - &awaitFetching {execute: SELECT is_fetching FROM system:missing_attachments, until: {rows: [{is_fetching: true}]}}
    - execute: DELETE FROM photos WHERE true
    - {event: fetch, until: {type: deleted}}
    - *insertToken
    - {fetch: SELECT * FROM photos, field: image, path: never.jpg, as: inFlight}
    - *awaitFetching
    - close: $viewer
    - cancel: $inFlight

- name: a missing file is no attachment
  steps:
    - open: till
    - {attach: missing.jpg, error: store/attachment-file-not-found, message: missing.jpg}

# --- Presence -------------------------------------------------------------------------------------------------------

- name: presence shows the device's name and metadata, and its link to the server
  steps:
    - {open: till, url: $url, caFile: $caFile}
    - {describe: Front till, metadata: {role: cashier 🍰}}
    - {presence: null, as: presence}
    - {event: presence, is: {local: {$having: {key: "*", isConnectedToServer: false}}, remote: []}}
    - onExpiration: [ann]
    - sync: true
    - {event: presence, until: {local: {key: "*", name: Front till, metadata: {role: cashier 🍰}, isConnectedToServer: true}, remote: []}}
    - cancel: $presence
    - cancel: $presence

- name: two peers with a shared key sync directly, and see each other come and go
  except: {wasm: it neither listens nor dials TCP}
  steps:
    - {open: kitchen, privateKey: $sharedKey, as: kitchen}
    - {transports: null, listen: $port}
    - subscribe: SELECT * FROM orders
    - {presence: null, as: presence}
    - sync: true
    - {open: till, privateKey: $sharedKey, as: till}
    - {describe: Front till, metadata: {role: cashier}}
    - execute: "INSERT INTO orders DOCUMENTS ({'_id': 'soup'})"
    - sync: true
    - {transports: null, connect: [$address]}
    - {execute: SELECT * FROM orders, db: $kitchen, until: {rows: [{_id: soup}]}}
    - {event: presence, until: {remote: [{key: "*", name: Front till, metadata: {role: cashier}, isConnectedToServer: false}]}}
    - close: $till
    - {event: presence, until: {remote: []}}

# --- Opening and closing --------------------------------------------------------------------------------------------

- name: an encrypted database opens only with its key
  steps:
    - {open: safe, encryptionKey: &key 000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1eff, as: safe}
    - execute: "INSERT INTO cars DOCUMENTS ({'_id': 'secret'})"
    - close: $safe
    - {open: safe, encryptionKey: 000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1efe, error: encryption/key-invalid}
    - {open: safe, error: encryption/key-required}
    - {open: safe, encryptionKey: *key}
    - {execute: SELECT * FROM cars, ok: {rows: [{_id: secret}]}}
    - {open: plain, as: plain}
    - close: $plain
    - {open: plain, encryptionKey: *key, error: encryption/key-unexpected}

- name: a folder is locked until its database is closed, and other folders are apart
  steps:
    - {open: till 🍰, as: till}
    - {open: till 🍰, error: store/persistence-directory-locked, except: {js: the instances of one process share a database}}
    - {open: till 🍰, as: shared, only: [js]}
    - {close: $shared, only: [js]}
    - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a'})", db: $till}
    - open: other
    - {execute: SELECT * FROM cars, ok: {rows: []}}
    - close: $till
    - open: till 🍰
    - {execute: SELECT * FROM cars, ok: {rows: [{_id: a}]}}

- name: closing ends the calls in flight, and keeps what was written
  steps:
    - {open: till, url: $url, caFile: $caFile, as: till}
    - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'kept'})", as: written}
    - {awaitSynced: $written.commit, async: true, as: arrival}
    - {observe: SELECT * FROM cars, manual: true, as: paused}
    - {event: paused, is: {rows: [{_id: kept}]}}
    - {observe: SELECT COUNT(*) AS n FROM ticks, as: ticks}
    - {repeat: 1000000000, command: {execute: "INSERT INTO ticks DOCUMENTS ({'n': 1})"}, async: true, as: writer}
    - {repeat: 1000000000, command: {execute: SELECT * FROM cars}, async: true, as: reader}
    - {event: ticks, until: {rows: [{n: {$above: 2}}]}}
    - close: $till
    - {await: writer, error: store/closed}
    - {await: reader, error: store/closed}
    - {await: arrival, error: store/closed}
    - signal: $paused
    - {open: till, url: $url, caFile: $caFile}
    - {execute: SELECT * FROM cars, ok: {rows: [{_id: kept}]}}
    - {execute: SELECT COUNT(*) AS n FROM ticks, ok: {rows: [{n: {$above: 2}}]}}
    - noEvent: paused

- name: closing during a transaction keeps all of it or nothing
  steps:
    - {open: till, as: till}
    - transaction: commit
      async: true
      as: transaction
      steps:
        - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a'})", inTransaction: true}
        - {wait: null, as: pause}
        - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'b'})", inTransaction: true}
    - event: pause
    - {close: $till, async: true, as: closing}
    - signal: $pause
    - {await: transaction, either: [ok, store/closed]}
    - await: closing
    - open: till
    - {execute: SELECT COUNT(*) AS n FROM cars, ok: {rows: [{n: {$oneOf: [0, 2]}}]}}

- name: a closed database rejects calls, and its handles can still be cancelled
  steps:
    - {photo: pie.jpg, length: 10}
    - {open: till, url: $url, caFile: $caFile, as: till}
    - onExpiration: []
    - {observe: SELECT * FROM cars, as: observer}
    - {subscribe: SELECT * FROM cars, as: subscription}
    - {presence: null, as: presence}
    - close: $till
    - close: $till
    - {execute: SELECT * FROM cars, error: store/closed}
    - {execute: "INSERT INTO cars DOCUMENTS ({'_id': 'a'})", error: store/closed}
    - {transaction: commit, steps: [], error: store/closed}
    - {login: ann, error: store/closed}
    - observe: SELECT * FROM cars
      error: store/closed
      except: &illegalState {kotlin: its released calls that do not suspend throw IllegalStateException}
    - {subscribe: SELECT * FROM cars, error: store/closed, except: *illegalState}
    - {sync: true, error: store/closed, except: {kotlin: its released start does nothing on a closed database}}
    - {attach: pie.jpg, error: store/closed, except: *illegalState}
    - {observe: SELECT * FROM cars, error: driver, message: is closed, only: [kotlin]}
    - {subscribe: SELECT * FROM cars, error: driver, message: is closed, only: [kotlin]}
    - {attach: pie.jpg, error: driver, message: is closed, only: [kotlin]}
    - cancel: $observer
    - cancel: $subscription
    - cancel: $presence
