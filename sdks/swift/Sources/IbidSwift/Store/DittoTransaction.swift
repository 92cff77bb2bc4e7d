/// How a transaction ends.
public enum DittoTransactionCompletionAction: Sendable {
    case commit
    case rollback
}

/// Describes a transaction.
public struct DittoTransactionInfo: Hashable, Sendable {
    public let id: String
    /// Names the transaction in the log if it is slow.
    public let hint: String?
    public let isReadOnly: Bool
}

/// Statements that see each other's writes, and take effect together or not at all.
public final class DittoTransaction: DittoQueryExecuting {
    fileprivate enum Phase {
        case running
        case ended(commitID: Int64?)
    }

    /// The read-write transactions whose scopes the current task is in, or was started in.
    @TaskLocal fileprivate static var enclosing: [DittoTransaction] = []

    public let info: DittoTransactionInfo

    fileprivate let client: Client
    fileprivate let number: Int
    fileprivate let phase = Locked(Phase.running)
    /// The arguments of its writes. An attachment among them would otherwise lose its data before the commit.
    fileprivate let writtenArguments = Locked<[Fields]>([])

    fileprivate init(_ client: Client, number: Int, hint: String?, isReadOnly: Bool) {
        (self.client, self.number) = (client, number)
        info = DittoTransactionInfo(id: String(number, radix: 16), hint: hint, isReadOnly: isReadOnly)
    }

    /// The commit, once a read-write transaction has committed.
    public var commitID: Int64? { if case .ended(let commitID) = phase.value { commitID } else { nil } }

    fileprivate var isRunning: Bool { if case .running = phase.value { true } else { false } }

    /// Runs a DQL statement. One that fails leaves the transaction as it was.
    @discardableResult
    public func execute(query: String, arguments: [String: Any?]?, isolation: isolated (any Actor)?) async throws
        -> DittoQueryResult
    {
        let request = try encodeStatement(query, arguments, with: ("transaction", number))
        let result = try DittoQueryResult(await client.send("transaction.execute", request: request))
        if let arguments, result.isMutation { writtenArguments.withLock { $0.append(arguments) } }
        return result
    }

    fileprivate func commit() async throws {
        struct Reply: Decodable {
            let commit: Int64?
        }
        phase.replace(with: .ended(commitID: nil))
        let reply = try await client.send("transaction.commit", ["transaction": number]).decode(Reply.self)
        phase.replace(with: .ended(commitID: reply.commit))
    }

    fileprivate func rollBack() {
        phase.replace(with: .ended(commitID: nil))
        client.tell("transaction.rollback", ["transaction": number])
    }
}

extension DittoStore {
    /// Runs a transaction, and ends it as the scope says. An error of the scope rolls it back.
    ///
    /// If the task is cancelled before the commit begins, the transaction stops waiting or is rolled back, and throws
    /// `CancellationError`. A commit that has begun reports its outcome.
    ///
    /// One read-write transaction runs at a time, and all other writes wait for it. So if the scope awaits a write
    /// through the store, or another read-write transaction, that fails after 3 seconds with `query/execution`.
    @discardableResult
    @_disfavoredOverload  // Otherwise a scope with several statements would have to return an action.
    public func transaction(
        hint: String? = nil, isReadOnly: Bool = false, isolation: isolated (any Actor)? = #isolation,
        with scope: (DittoTransaction) async throws -> DittoTransactionCompletionAction
    ) async throws -> DittoTransactionCompletionAction {
        try await transact(hint, isReadOnly, scope) { $0 == .commit }
    }

    /// Runs a transaction, which commits unless the scope throws or the task is cancelled, and returns the scope's value.
    @discardableResult
    public func transaction<T>(
        hint: String? = nil, isReadOnly: Bool = false, isolation: isolated (any Actor)? = #isolation,
        with scope: (DittoTransaction) async throws -> T
    ) async throws -> T {
        try await transact(hint, isReadOnly, scope) { $0 as? DittoTransactionCompletionAction != .rollback }
    }

    /// Whether the current task belongs to the scope of a read-write transaction of this store.
    var isInTransaction: Bool { DittoTransaction.enclosing.contains { $0.client === client && $0.isRunning } }

    private func transact<T>(
        _ hint: String?, _ isReadOnly: Bool, _ scope: (DittoTransaction) async throws -> T,
        isolation: isolated (any Actor)? = #isolation, commits: (T) -> Bool
    ) async throws -> T {
        let options: Fields = ["hint": hint, "isReadOnly": isReadOnly, "isNested": isInTransaction]
        let number = try await begin(request: CBORWriter.encode(options))
        let transaction = DittoTransaction(client, number: number, hint: hint, isReadOnly: isReadOnly)
        defer { transaction.writtenArguments.replace(with: []) }
        let enclosing = DittoTransaction.enclosing.filter(\.isRunning) + (isReadOnly ? [] : [transaction])
        do {
            try Task.checkCancellation()
            let value = try await DittoTransaction.$enclosing.withValue(enclosing) { try await scope(transaction) }
            if commits(value) {
                try Task.checkCancellation()
                try await transaction.commit()
            } else {
                transaction.rollBack()
            }
            withExtendedLifetime(self) {}
            return value
        } catch {
            transaction.rollBack()
            throw error
        }
    }

    /// Waits for the number of a new transaction, until the task is cancelled.
    ///
    /// The request itself is not cancelled, because its reply may be in flight already, and nobody would then release the
    /// write lock. So a reply that comes too late is rolled back.
    private func begin(request: [UInt8], isolation: isolated (any Actor)? = #isolation) async throws -> Int {
        let waiting = Locked<CheckedContinuation<Int, any Error>?>(nil)
        let giveUp: @Sendable () -> Void = { waiting.replace(with: nil)?.resume(throwing: CancellationError()) }
        return try await withTaskCancellationHandler(
            operation: {
                try await withCheckedThrowingContinuation { continuation in
                    waiting.replace(with: continuation)
                    guard !Task.isCancelled else { return giveUp() }
                    client.start("transaction.begin", request: request) { [client] reply in
                        let number = Result { try reply.get().decode(Int.self) }
                        if let caller = waiting.replace(with: nil) {
                            caller.resume(with: number)
                        } else if case .success(let unwanted) = number {
                            client.post("transaction.rollback", ["transaction": UInt64(unwanted)])
                        }
                    }
                }
            }, onCancel: giveUp)
    }
}
