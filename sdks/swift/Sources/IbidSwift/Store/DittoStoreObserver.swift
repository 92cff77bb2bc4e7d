import Foundation

/// Allows the next result of an observer. Any thread may call it, and a second call does nothing.
public typealias DittoSignalNext = @Sendable () -> Void
/// Gets the results of an observer.
public typealias DittoStoreObservationHandler = @Sendable (DittoQueryResult) -> Void
/// Gets a result of an observer, and the next one only after it has signalled.
public typealias DittoStoreObservationHandlerWithSignalNext = @Sendable (DittoQueryResult, @escaping DittoSignalNext) ->
    Void

/// Follows the result of a query until it is cancelled or the database closes, also if the app does not retain it.
public final class DittoStoreObserver: Hashable, Sendable {
    enum Event {
        /// Only a query of the builder has a diff.
        case result(DittoQueryResult, DittoDiff?, signalNext: DittoSignalNext)
        /// The query has failed, and runs again after the next change.
        case failed(DittoError)
        case ended(DittoError)
    }

    /// Either an error, or the way from the last result to the next.
    private struct Patch: Decodable {
        let error: DittoError.Report?
        let rows: Data?
        let base: Int?
        let runs: [Int]?
        let diff: DittoDiff.Report?

        func apply(to last: [DittoQueryResultItem]) throws -> [DittoQueryResultItem] {
            let (added, base, runs) = (try DittoQueryResultItem.split(rows ?? Data()), base ?? 0, runs ?? [])
            var next: [DittoQueryResultItem] = []
            next.reserveCapacity(base + added.count)
            for run in stride(from: 0, to: runs.count, by: 2) {
                let (start, end) = (runs[run], runs[run] + runs[run + 1])
                next += last[min(start, base)..<min(end, base)]
                next += added[max(start - base, 0)..<max(end - base, 0)]
            }
            return next
        }
    }

    let watch: Watch
    private let query: Query

    /// `receive` runs on the client's thread.
    init(_ store: DittoStore, _ query: Query, receive: @escaping @Sendable (Event, Watch) -> Void) throws {
        let (watch, last) = (Watch(store.client), Locked<[DittoQueryResultItem]>([]))
        (self.watch, self.query) = (watch, query)
        var request = query.fields
        request["isNested"] = store.isInTransaction
        request["withDiff"] = query.isFromBuilder
        let owner = query.isFromBuilder ? nil : self
        try watch.start("store.observe", request, owner: owner) { (event: Result<Patch, DittoError>) in
            do {
                let patch = try event.get()
                if let failure = patch.error { return receive(.failed(failure.error), watch) }
                let items = try patch.apply(to: last.value)
                last.replace(with: items)
                let hasSignalled = Locked(false)
                let signalNext: DittoSignalNext = {
                    if !hasSignalled.replace(with: true) { watch.client.post("store.next", ["observer": watch.id]) }
                }
                receive(.result(DittoQueryResult(items: items), patch.diff?.diff, signalNext: signalNext), watch)
            } catch {
                watch.cancel()
                receive(.ended(DittoError(error)), watch)
            }
        }
    }

    public var queryString: String { query.text }

    public var queryArguments: [String: Any?]? { query.arguments }

    /// Whether it has ended, for any reason.
    public var isCancelled: Bool { !watch.isActive }

    /// Ends it, without waiting for a handler that is running. Idempotent.
    public func cancel() { watch.cancel() }

    public static func == (a: DittoStoreObserver, b: DittoStoreObserver) -> Bool { a === b }
    public func hash(into hasher: inout Hasher) { hasher.combine(watch) }
}

extension DittoStore {
    /// The observers that have not ended.
    public var observers: Set<DittoStoreObserver> { client.owners() }

    /// Calls the handler on the main queue with the result of a SELECT, and again whenever that changes.
    ///
    /// A handler that is slower than the changes gets the newest result next. A later failure of the query is logged,
    /// and the query runs again after the next change.
    @discardableResult
    public func registerObserver(
        query: String, arguments: [String: Any?]? = nil, handler: @escaping @MainActor (DittoQueryResult) -> Void
    ) throws -> DittoStoreObserver {
        try registerObserver(query: query, arguments: arguments, deliverOn: .main, handler: onMain(handler))
    }

    /// Calls the handler on the given queue with the result of a SELECT, and again whenever that changes.
    @discardableResult
    public func registerObserver(
        query: String, arguments: [String: Any?]? = nil, deliverOn queue: DispatchQueue,
        handler: @escaping DittoStoreObservationHandler
    ) throws -> DittoStoreObserver {
        try registerObserver(query: query, arguments: arguments, deliverOn: queue) { result, signalNext in
            handler(result)
            signalNext()
        }
    }

    /// Calls the handler on the main queue with the result of a SELECT, and with the newest after a signal and a change.
    @discardableResult
    public func registerObserver(
        query: String, arguments: [String: Any?]? = nil,
        handlerWithSignalNext handler: @escaping @MainActor (DittoQueryResult, @escaping DittoSignalNext) -> Void
    ) throws -> DittoStoreObserver {
        try registerObserver(query: query, arguments: arguments, deliverOn: .main) { result, signalNext in
            MainActor.assumeIsolated { handler(result, signalNext) }
        }
    }

    /// Calls the handler on the given queue with the result of a SELECT, and with the newest after a signal and a change.
    @discardableResult
    public func registerObserver(
        query: String, arguments: [String: Any?]? = nil, deliverOn queue: DispatchQueue,
        handlerWithSignalNext handler: @escaping DittoStoreObservationHandlerWithSignalNext
    ) throws -> DittoStoreObserver {
        try DittoStoreObserver(self, Query(query, arguments)) { event, watch in
            switch event {
            case .result(let result, _, let signalNext):
                queue.async { if watch.isActive { handler(result, signalNext) } }
            case .failed(let error), .ended(let error): logFailure(of: "The observer of \"\(query)\"", error)
            }
        }
    }

    /// Returns the results of a SELECT: the present one, and then the newest whenever the loop asks and it has changed.
    public func observe(query: String, arguments: [String: Any?]? = nil) -> DittoQueryResults {
        DittoQueryResults(store: self, query: Result { try Query(query, arguments) })
    }
}

/// The results of a query. Each loop has an observer of its own, which ends with the loop or its task.
///
/// The sequence throws if the query fails or the database closes.
public struct DittoQueryResults: AsyncSequence, Sendable {
    let store: DittoStore
    let query: Result<Query, any Error>

    fileprivate typealias Stream = AsyncThrowingStream<(DittoQueryResult, DittoSignalNext), any Error>

    /// Asks the library for a result only in `next()`, so no result grows old while it waits.
    public struct AsyncIterator: AsyncIteratorProtocol {
        fileprivate let sequence: DittoQueryResults
        /// Nil until the first result is asked for.
        fileprivate var results: Stream.Iterator?
        fileprivate var signalNext: DittoSignalNext?

        public mutating func next() async throws -> DittoQueryResult? {
            if results == nil { results = sequence.start().makeAsyncIterator() }
            signalNext?()
            let next = try await results?.next()
            signalNext = next?.1
            return next?.0
        }
    }

    public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(sequence: self) }

    private func start() -> Stream {
        // The library sends one result for each signal, so the stream never holds more.
        let (stream, results) = AsyncThrowingStream.makeStream(of: (DittoQueryResult, DittoSignalNext).self)
        do {
            let observer = try DittoStoreObserver(store, query.get()) { event, watch in
                switch event {
                case .result(let result, _, let signalNext): results.yield((result, signalNext))
                case .failed(let error), .ended(let error):
                    watch.cancel()
                    results.finish(throwing: error)
                }
            }
            results.onTermination = { _ in observer.cancel() }
        } catch {
            results.finish(throwing: error)
        }
        return stream
    }
}
