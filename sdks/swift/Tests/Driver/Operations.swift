import Foundation
import IbidSwift

extension Driver {
    static func run(_ command: JSON, in transaction: DittoTransaction?) async throws -> JSON {
        let id = command["id"].int
        switch command["op"].text {
        case "open": databases[id] = try await open(command)
        case "signal": try require(signals[command["target"].int], "signal")()
        case "cancel": try require(cancellations[command["target"].int], "target")()
        case "wait":
            let (signalled, signal) = AsyncStream.makeStream(of: Void.self)
            signals[id] = { signal.finish() }
            send(command, "event", .null)
            for await _ in signalled {}
        case "repeat": try await repeatedly(command["command"], times: command["times"].int)
        case "execute":
            let target: any DittoQueryExecuting =
                try command["inTransaction"].isTrue
                ? require(transaction, "transaction") : keptStores[command["db"].int] ?? database(of: command).store
            return describe(try await target.execute(query: command["query"].text, arguments: arguments(of: command)))
        case "executeLate":
            let ended = try require(transactions[command["target"].int], "transaction")
            return describe(try await ended.execute(query: command["query"].text))
        case "keepOnlyStore":
            keptStores[command["db"].int] = try database(of: command).store
            databases[command["db"].int] = nil
        case "close":
            // A store has no `close`, and closes when it is released.
            keptStores[command["db"].int] = nil
            await databases[command["db"].int]?.close()
        case "listen": try listen(command)
        default: return try await run(command, on: database(of: command))
        }
        return .null
    }

    private static func run(_ command: JSON, on ditto: Ditto) async throws -> JSON {
        let (id, query, store) = (command["id"].int, command["query"].text, ditto.store)
        switch command["op"].text {
        case "resave":
            let item = try require(await store.execute(query: query).items.first, "item")
            return describe(try await store.execute(query: command["statement"].text, arguments: ["doc": item.value]))
        case "transaction" where command["cancellable"].isTrue:
            let task = Task {
                send(command, "event", .null)
                try await transact(command, store)
            }
            cancellations[id] = task.cancel
            try await task.value
        case "transaction" where command["blocksUi"].isTrue: try await blockThread(on: command, store)
        case "transaction": try await transact(command, store)
        case "stream": streams[id] = store.observe(query: query)
        case "observe": cancellations[id] = try observe(command, store).cancel
        case "observeOnce": return try await rows(of: observeOnce(store, query, arguments(of: command)))
        case "subscribe":
            let name = command["priority"].optionalText?.lowercased()
            let priority = name.flatMap(DittoSyncSubscriptionPriority.init(rawValue:)) ?? .normal
            let subscription = try ditto.sync.registerSubscription(
                query: query, arguments: arguments(of: command), options: .init(priority: priority))
            cancellations[id] = subscription.cancel
        case "transports":
            var config = ditto.transportConfig
            config.peerToPeer.lan.isEnabled = command["lan"].isTrue
            config.listen.tcp.isEnabled = command["listen"].optionalInt != nil
            config.listen.tcp.interfaceIP = "127.0.0.1"
            config.listen.tcp.port = command["listen"].optionalInt.map(UInt16.init) ?? config.listen.tcp.port
            config.connect.tcpServers = Set(command["connect"].elements.map(\.text))
            try ditto.setTransportConfig(config)
        case "sync": if command["active"].isTrue { try ditto.sync.start() } else { ditto.sync.stop() }
        case "awaitComplete": try await ditto.sync.whenSubscriptionsComplete()
        case "awaitSynced": try await ditto.sync.whenSyncedToServer(commitID: Int64(command["commit"].int))
        case "login": return ["clientInfo": .optional(try await login(ditto, command["token"], command))]
        case "onExpiration": try handleExpiration(command, ditto)
        case "logout": try require(ditto.auth, "server").logout()
        case "remember": try await require(ditto.auth, "server").remember(secret: command["secret"].text)
        case "lock": try require(ditto.auth, "server").lock()
        case "switchTo":
            try await require(ditto.auth, "server")
                .switchTo(userID: command["user"].text, secret: command["secret"].text)
        case "remembered":
            let users = try require(ditto.auth, "server").rememberedUsers
            return ["users": .array(users.map { .text($0) })]
        case "status":
            return ["userID": .optional(ditto.auth?.status.userID), "isSyncActive": .bool(ditto.sync.isActive)]
        case "attach":
            let metadata = command["metadata"].fields.mapValues(\.text)
            let attachment = try await store.newAttachment(path: command["path"].text, metadata: metadata)
            attachments[id] = attachment
            return ["id": .text(attachment.id), "len": .int(attachment.len)]
        case "fetch": cancellations[id] = try await fetch(command, store).stop
        case "describe":
            ditto.deviceName = command["name"].text
            try ditto.presence.setPeerMetadata(command["metadata"].fields.mapValues(\.text))
        case "presence":
            let observer = ditto.presence.observe { graph in
                send(
                    command, "event",
                    ["local": describe(graph.localPeer), "remote": .array(graph.remotePeers.map { describe($0) })])
            }
            cancellations[id] = observer.stop
        case let other: throw Failure(code: "driver", message: "There is no command \(other)")
        }
        return .null
    }

    private static func open(_ command: JSON) async throws -> Ditto {
        var config = DittoConfig(
            databaseID: command["databaseID"].text,
            connect: command["url"].optionalText.flatMap { URL(string: $0) }.map { .server(url: $0) }
                ?? .smallPeersOnly(privateKey: command["privateKey"].optionalText),
            persistenceDirectory: URL(fileURLWithPath: command["directory"].text),
            encryptionKey: command["encryptionKey"].optionalText.map(Data.init(hex:)))
        config.serverCAFile = command["caFile"].optionalText.map { URL(fileURLWithPath: $0) }
        let ditto = try await Ditto.open(config: config)
        ditto.updateTransportConfig { $0.setAllPeerToPeer(enabled: false) }
        return ditto
    }

    private static func repeatedly(_ command: JSON, times: Int) async throws {
        let (store, query, arguments) = try (database(of: command).store, command["query"].text, arguments(of: command))
        let observes = command["op"].text == "observeOnce"
        for _ in 0..<times {
            if observes {
                _ = try await observeOnce(store, query, arguments)
            } else {
                try await store.execute(query: query, arguments: arguments)
            }
        }
    }

    private static func transact(_ command: JSON, _ store: DittoStore) async throws {
        try await store.transaction(isReadOnly: command["readOnly"].isTrue) { try await runScope(command, $0) }
    }

    private static func runScope(_ command: JSON, _ transaction: DittoTransaction) async throws
        -> DittoTransactionCompletionAction
    {
        transactions[command["id"].int] = transaction
        for step in command["steps"].elements { await answer(step, in: transaction) }
        if command["end"].text == "throw" { throw Failure(code: "app", message: "The scope has thrown") }
        return command["end"].text == "commit" ? .commit : .rollback
    }

    /// The driver needs the main thread for other commands. `TransactionTests` blocks that thread itself.
    private static func blockThread(on command: JSON, _ store: DittoStore) async throws {
        send(command, "event", .null)
        let ended = await withCheckedContinuation { continuation in
            Thread.detachNewThread {
                let done = DispatchSemaphore(value: 0)
                let task = Task.detached {
                    defer { done.signal() }
                    try await transact(command, store)
                }
                done.wait()
                continuation.resume(returning: task)
            }
        }
        try await ended.value
    }

    private static func listen(_ command: JSON) throws {
        let results = try require(streams[command["target"].int], "stream")
        let (signalled, signal) = AsyncStream.makeStream(of: Void.self)
        signals[command["id"].int] = { signal.yield() }
        let task = Task {
            for try await result in results {
                send(command, "event", rows(of: result))
                for await _ in signalled { break }
            }
        }
        cancellations[command["id"].int] = task.cancel
    }

    private static func observe(_ command: JSON, _ store: DittoStore) throws -> DittoStoreObserver {
        let (query, arguments) = (command["query"].text, try arguments(of: command))
        guard command["manual"].isTrue else {
            return try store.registerObserver(query: query, arguments: arguments) {
                send(command, "event", rows(of: $0))
            }
        }
        return try store.registerObserver(query: query, arguments: arguments) { result, signalNext in
            signals[command["id"].int] = signalNext
            send(command, "event", rows(of: result))
        }
    }

    private static func observeOnce(_ store: DittoStore, _ query: String, _ arguments: [String: Any?]) async throws
        -> DittoQueryResult
    {
        for try await result in store.observe(query: query, arguments: arguments) { return result }
        throw Failure(code: "driver", message: "The results have ended")
    }

    private static func login(_ ditto: Ditto, _ token: JSON, _ command: JSON) async throws -> String? {
        try await require(ditto.auth, "server").login(token: token.text, provider: .init(command["provider"].text))
    }

    private static func handleExpiration(_ command: JSON, _ ditto: Ditto) throws {
        var tokens = command["tokens"].elements
        let handle: @MainActor (Ditto, TimeInterval) async -> Void = { ditto, secondsLeft in
            var failure: String?
            do {
                if let token = tokens.count > 1 ? tokens.removeFirst() : tokens.first {
                    _ = try await login(ditto, token, command)
                }
            } catch {
                failure = code(of: error)
            }
            send(command, "event", ["secondsLeft": .float(secondsLeft), "error": .optional(failure)])
        }
        try require(ditto.auth, "server").expirationHandler = { await handle($0, $1) }
    }

    private static func fetch(_ command: JSON, _ store: DittoStore) async throws -> DittoAttachmentFetcher {
        let item = try require(await store.execute(query: command["query"].text).items.first, "item")
        let token = try require(item.value[command["field"].text] as? [String: Any?], "token")
        return try store.fetchAttachment(token: token) { event in
            send(command, "event", save(event, to: command["path"].text))
        }
    }

    private static func save(_ event: DittoAttachmentFetchEvent, to path: String) -> JSON {
        switch event {
        case .progress(let downloaded, let total):
            return ["type": .text("progress"), "downloaded": .int(Int(downloaded)), "total": .int(Int(total))]
        case .deleted: return ["type": .text("deleted")]
        case .completed(let attachment):
            do {
                try attachment.copy(toPath: path)
                return ["type": .text("completed"), "metadata": .object(attachment.metadata.mapValues(JSON.text))]
            } catch {
                return ["type": .text("failed"), "code": .text(code(of: error))]
            }
        }
    }

    private static func database(of command: JSON) throws -> Ditto {
        try require(databases[command["db"].int], "database")
    }

    private static func arguments(of command: JSON) throws -> [String: Any?] {
        try command["args"].fields.mapValues { try $0.value { try require(attachments[$0], "attachment") } }
    }

    private static func rows(of result: DittoQueryResult) -> JSON {
        ["rows": .array(result.items.map { JSON(value: $0.value) })]
    }

    private static func describe(_ result: DittoQueryResult) -> JSON {
        [
            "rows": rows(of: result)["rows"],
            "json": .array(result.items.map { .text($0.jsonString()) }),
            "ids": .array(result.mutatedDocumentIDs().map { JSON(value: $0.value) }),
            "commit": result.commitID.map { .int(Int($0)) } ?? .null,
        ]
    }

    private static func describe(_ peer: DittoPeer) -> JSON {
        [
            "key": .text(peer.peerKey), "name": .text(peer.deviceName), "metadata": JSON(value: peer.peerMetadata),
            "isConnectedToServer": .bool(peer.isConnectedToDittoServer),
        ]
    }
}
