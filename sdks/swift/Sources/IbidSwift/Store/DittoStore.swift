import Foundation

/// Something that runs statements: a store or a transaction.
public protocol DittoQueryExecuting: Sendable {
    /// Runs a DQL statement. An argument may be a plain value, a collection, an attachment or any `Encodable`.
    ///
    /// A statement runs to its end also if its task is cancelled, so the caller always learns the outcome of a write.
    @discardableResult
    func execute(query: String, arguments: [String: Any?]?, isolation: isolated (any Actor)?) async throws
        -> DittoQueryResult
}

extension DittoQueryExecuting {
    /// Runs a DQL statement. An argument may be a plain value, a collection, an attachment or any `Encodable`.
    @discardableResult
    public func execute(
        query: String, arguments: [String: Any?]? = nil, on actor: isolated (any Actor)? = #isolation
    ) async throws -> DittoQueryResult {
        try await execute(query: query, arguments: arguments, isolation: actor)
    }
}

/// The documents and attachments on this device.
public final class DittoStore: DittoQueryExecuting {
    let client: Client
    let parts: Ditto.Parts

    init(_ client: Client, parts: Ditto.Parts) { (self.client, self.parts) = (client, parts) }

    deinit { client.close() }

    /// Runs a DQL statement. A write is durable when this returns.
    @discardableResult
    public func execute(query: String, arguments: [String: Any?]?, isolation: isolated (any Actor)?) async throws
        -> DittoQueryResult
    {
        let request = try encodeStatement(query, arguments, with: isInTransaction ? ("isNested", true) : nil)
        let reply = try await client.send("store.execute", request: request)
        // The store keeps the database open, and an attachment among the arguments keeps its data.
        withExtendedLifetime((self, arguments)) {}
        return try DittoQueryResult(reply)
    }
}

/// Encodes the request of a statement, with at most one further field. A read by id is fast enough for that to matter.
func encodeStatement(_ query: String, _ arguments: Fields?, with field: (name: String, value: Any)?) throws -> [UInt8] {
    var writer = CBORWriter(coding: nil)
    writer.beginMap(count: field == nil ? 2 : 3)
    writer.append(text: "query")
    writer.append(text: query)
    writer.append(text: "args")
    do {
        try writer.append(arguments, code: "query/arguments-invalid")
    } catch {
        // A task may drop the error, and the engine logs only the statements that reach it.
        _ = try? Client.process.call("log.invalidArguments", ["query": query] as Fields)
        throw error
    }
    if let field {
        writer.append(text: field.name)
        try writer.append(field.value, code: "internal")
    }
    return writer.bytes
}

/// A query that outlasts its call, with its arguments.
struct Query: Sendable {
    let text: String
    /// Whether the query builder has made it. The library runs such a query without strict mode.
    let isFromBuilder: Bool
    private let encodedArguments: EncodedValue

    init(_ text: String, _ arguments: Fields?) throws {
        (self.text, isFromBuilder) = (text, false)
        encodedArguments = try EncodedValue(argument: arguments)
    }

    init(fromBuilder text: String, _ arguments: EncodedValue) {
        (self.text, isFromBuilder, encodedArguments) = (text, true, arguments)
    }

    var arguments: Fields? { encodedArguments.value as? Fields }

    var fields: Fields { ["query": text, "args": encodedArguments, "isFlexible": isFromBuilder] }
}
