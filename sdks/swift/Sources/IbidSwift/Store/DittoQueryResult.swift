import Foundation

/// The result of a statement. It is a copy, and outlasts its database.
public struct DittoQueryResult: Sendable {
    public let items: [DittoQueryResultItem]
    /// The commit of a write outside a transaction, and otherwise nil.
    public let commitID: Int64?

    private let ids: Data?

    init(items: [DittoQueryResultItem]) { (self.items, commitID, ids) = (items, nil, nil) }

    init(_ reply: Message) throws {
        let fields = try CBORReader.decode(reply.bytes) as? Fields ?? [:]
        items = try DittoQueryResultItem.split(fields["rows"] as? Data ?? Data())
        // Only a write has further fields, and a read should not pay for looking them up.
        commitID = fields.count > 1 ? (fields["commit"] as? Int).map(Int64.init) : nil
        ids = fields.count > 1 ? fields["ids"] as? Data : nil
    }

    var isMutation: Bool { ids != nil }

    /// Returns the ids of the documents that the statement has written.
    public func mutatedDocumentIDs() -> [DittoDocumentID] {
        guard let ids else { return [] }
        let decoded = logFailure(of: "Decoding ids") { try Message(bytes: Array(ids)).decode([EncodedValue].self) }
        return (decoded ?? []).map(DittoDocumentID.init)
    }

    /// Decodes each item.
    public func decode<T: Decodable>(_ type: T.Type = T.self) throws -> [T] { try decode(type, using: .shared) }

    /// Decodes each item in another coding than the shared one.
    public func decode<T: Decodable>(_ type: T.Type = T.self, using coding: DittoCoding) throws -> [T] {
        try items.map { try $0.decode(type, using: coding) }
    }
}

/// A row of a result, which is decoded on demand.
public final class DittoQueryResultItem: @unchecked Sendable {
    /// Guards `materialized` of all items, since a lock for each would cost more than the item.
    private static let lock = Locked(())

    private let row: EncodedValue
    private var materialized: [String: Any?]?

    private init(_ bytes: [UInt8]) { row = EncodedValue(bytes: bytes) }

    /// The fields, each nil or a `Bool`, `Int`, `Double`, `String`, `Data`, `[Any?]` or `[String: Any?]`.
    public var value: [String: Any?] {
        if let kept = Self.lock.withLock({ _ in materialized }) { return kept }
        let decoded = row.map
        Self.lock.withLock { _ in materialized = decoded }
        return decoded
    }

    /// Whether the item keeps its decoded ``value``.
    public var isMaterialized: Bool { Self.lock.withLock { _ in materialized != nil } }

    /// Decodes the ``value`` now, and keeps it.
    public func materialize() { _ = value }

    /// Frees the decoded ``value``.
    public func dematerialize() { Self.lock.withLock { _ in materialized = nil } }

    /// Decodes the row without a detour through JSON, or throws a `DecodingError`.
    public func decode<T: Decodable>(_ type: T.Type = T.self) throws -> T { try decode(type, using: .shared) }

    /// Decodes the row in another coding than the shared one.
    public func decode<T: Decodable>(_ type: T.Type = T.self, using coding: DittoCoding) throws -> T {
        try ValueDecoder(value: CBORReader.decode(row.bytes), coding: coding).decode(type)
    }

    public func cborData() -> Data { Data(row.bytes) }

    public func jsonString() -> String { row.json }

    public func jsonData() -> Data { Data(row.json.utf8) }

    /// Splits the library's rows, each of which follows 4 bytes with its length.
    static func split(_ rows: Data) throws -> [DittoQueryResultItem] {
        try rows.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) in
            var (items, offset) = ([DittoQueryResultItem](), 0)
            while offset + 4 <= bytes.count {
                let end = offset + 4 + Int(bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self).bigEndian)
                guard end <= bytes.count else { break }
                items.append(DittoQueryResultItem(Array(UnsafeRawBufferPointer(rebasing: bytes[offset + 4..<end]))))
                offset = end
            }
            guard offset == bytes.count else { throw DittoError(code: "internal", message: "A row is cut short") }
            return items
        }
    }

    static func join(_ items: ArraySlice<DittoQueryResultItem>) -> Data {
        items.reduce(into: Data()) { rows, item in
            withUnsafeBytes(of: UInt32(item.row.bytes.count).bigEndian) { rows.append(contentsOf: $0) }
            rows.append(contentsOf: item.row.bytes)
        }
    }
}

/// The `_id` of a document. It may be an argument of a statement.
public struct DittoDocumentID: Hashable, Sendable, CustomStringConvertible {
    let encoded: EncodedValue

    public var value: Any? { encoded.value }

    /// The id if it is a string.
    public var string: String? { value as? String }

    /// The id if it is a string, and otherwise empty.
    public var stringValue: String { string ?? "" }

    /// The id if it is a string, and otherwise its JSON.
    public var description: String { string ?? encoded.json }

    /// Returns the ``description``.
    public func toString() -> String { description }
}
