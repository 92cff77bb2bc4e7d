import Foundation

/// A named collection of documents, in the API from before DQL. The library translates each operation to DQL.
///
/// Its reads and writes block their thread, and a write is durable when it returns.
public class DittoCollection: @unchecked Sendable {
    public let name: String

    private let store: DittoStore

    init(_ store: DittoStore, _ name: String) { (self.store, self.name) = (store, name) }

    /// Inserts a document, or merges it into the one with its `_id`, and returns that id.
    @discardableResult
    @_disfavoredOverload  // Otherwise a call on the subclass would be ambiguous.
    public func upsert(_ content: [String: Any?]) throws -> DittoDocumentID {
        let text: String = try Client.process.call("builder.upsert", ["collection": name] as Fields).decode()
        let result = try store.run(Query(fromBuilder: text, EncodedValue(argument: ["value": content] as Fields)))
        // An attachment in the content keeps its data until the write has ended.
        withExtendedLifetime(content) {}
        // A write that changes nothing reports no id, but then the content has one.
        return try result.mutatedDocumentIDs().first ?? DittoDocumentID(of: content)
    }

    /// Selects all documents.
    public func findAll() -> DittoPendingCursorOperation { DittoPendingCursorOperation(store, name, nil, nil) }

    /// Selects the documents that match a condition, such as `color == 'red' && mileage > $args.least`.
    public func find(_ query: String, args: [String: Any?]? = nil) -> DittoPendingCursorOperation {
        DittoPendingCursorOperation(store, name, query, args)
    }
}

/// A collection whose `upsert` needs no `try`, as in the guide that calls ``Ditto/collection(_:)``.
public final class DittoNonThrowingCollection: DittoCollection, @unchecked Sendable {
    /// Inserts a document, or merges it into the one with its `_id`. It logs a failure, and then returns nil.
    @discardableResult
    public func upsert(_ content: [String: Any?]) -> DittoDocumentID? {
        logFailure(of: "An upsert into \(name)") { try (self as DittoCollection).upsert(content) }
    }
}

extension Ditto {
    /// Like ``DittoStore/collection(_:)``, but a failed upsert returns nil instead of throwing.
    public func collection(_ name: String) -> DittoNonThrowingCollection { DittoNonThrowingCollection(store, name) }
}

extension DittoStore {
    /// Returns a collection for the query builder. It exists as soon as it has a document.
    public func collection(_ name: String) -> DittoCollection { DittoCollection(self, name) }

    /// The same as ``collection(_:)``.
    public subscript(name: String) -> DittoCollection { collection(name) }

    /// Runs a statement of the query builder on this thread.
    func run(_ query: Query) throws -> DittoQueryResult {
        var request = query.fields
        // An open transaction may need the main actor to end. So a write on the main thread counts as nested, and
        // fails once that transaction is idle. In the transaction's own scope it fails at once.
        let mayBlockTransaction = Thread.isMainThread && !isInTransaction
        request["isNested"] = isInTransaction || mayBlockTransaction
        request["isAwaited"] = !mayBlockTransaction
        defer { withExtendedLifetime(self) {} }
        return try DittoQueryResult(client.call("store.execute", request))
    }
}
