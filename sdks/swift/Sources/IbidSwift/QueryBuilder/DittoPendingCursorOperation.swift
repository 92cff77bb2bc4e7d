import Foundation

/// The order of a sort.
public enum DittoSortDirection: Sendable {
    case ascending
    case descending
}

/// The documents that a collection's `find` selects, in the order of their ids unless they are sorted.
///
/// No method throws. One that fails logs its error, and returns no documents or an object that has ended.
public struct DittoPendingCursorOperation: Sendable {
    private let store: DittoStore
    private let collection: String
    private let condition: String?
    private let arguments: Result<EncodedValue, any Error>
    private var order: [(path: String, direction: DittoSortDirection)] = []
    private var most: Int32?
    private var skipped: UInt32?

    init(_ store: DittoStore, _ collection: String, _ condition: String?, _ arguments: Fields?) {
        (self.store, self.collection, self.condition) = (store, collection, condition)
        self.arguments = Result { try EncodedValue(argument: arguments) }
    }

    /// Sorts by a path, such as `owner.name`. A later sort breaks the ties of this one.
    public func sort(_ query: String, direction: DittoSortDirection) -> DittoPendingCursorOperation {
        var sorted = self
        sorted.order.append((query, direction))
        return sorted
    }

    /// Limits the number of documents. A negative limit means all.
    public func limit(_ limit: Int32) -> DittoPendingCursorOperation {
        var limited = self
        limited.most = limit
        return limited
    }

    /// Skips this many documents.
    public func offset(_ offset: UInt32) -> DittoPendingCursorOperation {
        var rest = self
        rest.skipped = offset
        return rest
    }

    /// Returns the documents that match.
    public func exec() -> [DittoDocument] { run("Select")?.items.map(DittoDocument.init) ?? [] }

    /// Deletes the documents on all peers, and returns their ids.
    @discardableResult
    public func remove() -> [DittoDocumentID] { run("Remove")?.mutatedDocumentIDs() ?? [] }

    /// Evicts the documents from this device, and returns their ids. Cancel a subscription that selects them first.
    @discardableResult
    public func evict() -> [DittoDocumentID] { run("Evict")?.mutatedDocumentIDs() ?? [] }

    /// Asks other peers for the documents. It ignores sort, limit and offset.
    @discardableResult
    public func subscribe() -> DittoSubscription {
        let (watch, subject) = (Watch(store.client), subject(of: "Subscribe"))
        logFailure(of: subject) {
            try watch.start("sync.subscribe", translate("Subscribe").fields) {
                (event: Result<EncodedValue, DittoError>) in
                logFailure(of: subject) { try event.get() }
            }
        }
        return DittoSubscription(watch, query: condition ?? "", collectionName: collection)
    }

    /// Calls the handler on the main queue with the documents, and again after each local or remote change of them.
    @discardableResult
    public func observeLocal(eventHandler: @escaping @MainActor ([DittoDocument], DittoLiveQueryEvent) -> Void)
        -> DittoLiveQuery
    {
        observeLocal(deliverOn: .main) { documents, event in
            MainActor.assumeIsolated { eventHandler(documents, event) }
        }
    }

    /// Calls the handler on the given queue with the documents, and again after each local or remote change of them.
    ///
    /// A handler that is slower than the changes gets the newest documents next.
    @discardableResult
    public func observeLocal(
        deliverOn queue: DispatchQueue, eventHandler: @escaping @Sendable ([DittoDocument], DittoLiveQueryEvent) -> Void
    ) -> DittoLiveQuery {
        let (subject, shown) = (subject(of: "Observe"), Locked<[DittoDocument]?>(nil))
        let observer = logFailure(of: subject) {
            try DittoStoreObserver(store, translate("Select")) { event, watch in
                switch event {
                case .result(let result, let diff, let signalNext):
                    let (documents, diff) = (result.items.map(DittoDocument.init), diff ?? DittoDiff())
                    let old = shown.replace(with: documents)
                    if old != nil, diff.isEmpty { return signalNext() }
                    queue.async {
                        guard watch.isActive else { return }
                        eventHandler(documents, old.map { .update(DittoLiveQueryUpdate($0, diff)) } ?? .initial)
                        signalNext()
                    }
                case .failed(let error), .ended(let error): logFailure(of: subject, error)
                }
            }
        }
        return DittoLiveQuery(observer?.watch, query: condition ?? "", collectionName: collection)
    }

    private func run(_ action: String) -> DittoQueryResult? {
        logFailure(of: subject(of: action)) { try store.run(translate(action)) }
    }

    private func translate(_ action: String) throws -> Query {
        let encoded = try arguments.get()
        let sort: [Fields] = order.map { ["path": $0.path, "isDescending": $0.direction == .descending] }
        let request: Fields = [
            "action": action, "collection": collection, "condition": condition, "args": encoded, "sort": sort,
            "limit": most, "offset": skipped,
        ]
        return Query(fromBuilder: try Client.process.call("builder.find", request).decode(), encoded)
    }

    private func subject(of action: String) -> String {
        "The operation \(action) of \"\(condition ?? "true")\" in \(collection)"
    }
}

/// A subscription of the query builder. It lasts until it is cancelled or the database closes, also if the app does not
/// retain it.
public final class DittoSubscription: Sendable {
    /// The condition as it was given, or empty if there is none.
    public let query: String
    public let collectionName: String

    private let watch: Watch

    fileprivate init(_ watch: Watch, query: String, collectionName: String) {
        (self.watch, self.query, self.collectionName) = (watch, query, collectionName)
    }

    /// Whether it has ended, for any reason.
    public var isCancelled: Bool { !watch.isActive }

    /// Ends it, and keeps the documents that have arrived. Idempotent.
    public func cancel() { watch.cancel() }
}
