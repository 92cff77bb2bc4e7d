/// A document that the query builder has read. It is a copy, and outlasts its database.
public struct DittoDocument: Sendable {
    private let item: DittoQueryResultItem

    init(_ item: DittoQueryResultItem) { self.item = item }

    public var id: DittoDocumentID {
        logFailure(of: "Reading an id") { try DittoDocumentID(of: value) }
            ?? DittoDocumentID(encoded: EncodedValue(bytes: []))
    }

    /// The fields, with the types of ``DittoQueryResultItem/value``.
    public var value: [String: Any?] { item.value }

    /// Returns a field.
    public subscript(key: String) -> DittoDocumentPath { DittoDocumentPath(value: value[key] ?? nil) }
}

/// A value within a document. An optional getter is nil for an absent value or another type, and its twin is then empty.
public struct DittoDocumentPath {
    public let value: Any?

    /// Returns a field of this object.
    public subscript(key: String) -> DittoDocumentPath { DittoDocumentPath(value: dictionary?[key] ?? nil) }

    /// Returns an element of this array.
    public subscript(index: Int) -> DittoDocumentPath {
        DittoDocumentPath(value: arrayValue.indices.contains(index) ? arrayValue[index] : nil)
    }

    public var string: String? { value as? String }
    public var stringValue: String { string ?? "" }
    public var bool: Bool? { value as? Bool }
    public var boolValue: Bool { bool ?? false }
    /// An integer, or a float without a fraction.
    public var int: Int? { value as? Int ?? (value as? Double).flatMap { Int(exactly: $0) } }
    public var intValue: Int { int ?? 0 }
    /// Any number.
    public var double: Double? { value as? Double ?? (value as? Int).map { Double($0) } }
    public var doubleValue: Double { double ?? 0 }
    public var array: [Any?]? { value as? [Any?] }
    public var arrayValue: [Any?] { array ?? [] }
    public var dictionary: [String: Any?]? { value as? [String: Any?] }
    public var dictionaryValue: [String: Any?] { dictionary ?? [:] }
}

extension DittoDocumentID {
    init(of document: Fields) throws { self.init(encoded: try EncodedValue(argument: document["_id"] ?? nil)) }
}
