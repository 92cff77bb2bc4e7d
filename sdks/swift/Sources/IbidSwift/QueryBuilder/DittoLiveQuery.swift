/// An observer of the query builder. It lasts until it is stopped or the database closes, also if the app does not
/// retain it.
public final class DittoLiveQuery: Sendable {
    /// The condition as it was given, or empty if there is none.
    public let query: String
    public let collectionName: String

    /// Nil if the query was invalid.
    private let watch: Watch?

    init(_ watch: Watch?, query: String, collectionName: String) {
        (self.watch, self.query, self.collectionName) = (watch, query, collectionName)
    }

    /// Whether it has ended, for any reason.
    public var isStopped: Bool { watch?.isActive != true }

    /// Ends it, without waiting for a handler that is running. Idempotent.
    public func stop() { watch?.cancel() }
}

/// The reason for a call of a live query's handler.
public enum DittoLiveQueryEvent: Sendable {
    /// The first call, which has the documents that matched at the start.
    case initial
    /// Each later call.
    case update(DittoLiveQueryUpdate)
}

/// The changes since the previous call of a live query's handler. The indices are in ascending order.
public struct DittoLiveQueryUpdate: Sendable {
    /// The documents of the previous call.
    public let oldDocuments: [DittoDocument]
    /// The indices of the inserted documents in the new list.
    public let insertions: [Int]
    /// The indices of the deleted documents in the old list.
    public let deletions: [Int]
    /// The indices in the new list of the documents whose content has changed, including those that have moved.
    public let updates: [Int]
    /// The documents whose relative order has changed. One that only shifts because of others has not moved.
    public let moves: [(from: Int, to: Int)]

    init(_ oldDocuments: [DittoDocument], _ diff: DittoDiff) {
        (self.oldDocuments, moves) = (oldDocuments, diff.moves)
        (insertions, deletions, updates) = (Array(diff.insertions), Array(diff.deletions), Array(diff.updates))
    }
}
