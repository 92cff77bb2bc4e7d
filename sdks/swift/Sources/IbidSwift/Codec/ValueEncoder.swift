import Foundation

/// Turns an `Encodable` into maps, arrays and plain values. Unlike JSON, that keeps bytes, and keeps 1.0 a float.
final class ValueEncoder: Encoder {
    private enum Shape {
        case map
        case array
        case single(Any?)
    }

    let codingPath: [any CodingKey]
    var userInfo: [CodingUserInfoKey: Any] { coding.encoder.userInfo }

    private let coding: DittoCoding
    private let omitsNil: Bool
    private var shape = Shape.map
    private var fields: [String: ValueEncoder] = [:]
    private var elements: [ValueEncoder] = []
    /// The type of the set or dictionary that this encoder holds, if it holds one.
    private var collection: (any UnorderedCollection.Type)?
    /// Whether this field has replaced that of another key with the same name.
    private var hasCollided = false
    private var isNull: Bool { if case .single(.none) = shape { true } else { false } }

    private init(codingPath: [any CodingKey], coding: DittoCoding, omitsNil: Bool) {
        (self.codingPath, self.coding, self.omitsNil) = (codingPath, coding, omitsNil)
    }

    static func encode(_ value: some Encodable, coding: DittoCoding, omitsNil: Bool) throws -> Any? {
        let encoder = ValueEncoder(codingPath: [], coding: coding, omitsNil: omitsNil)
        try encoder.encode(value)
        return try encoder.value()
    }

    private func value() throws -> Any? {
        if hasCollided { throw Unencodable(Unencodable("two keys have the same text"), at: codingPath) }
        switch shape {
        case .map: return try fields.mapValues { try $0.value() }
        case .array where fields.isEmpty:
            let values = try elements.map { try $0.value() }
            guard let collection else { return values }
            return UnorderedArray(elements: values, elementsPerEntry: collection.elementsPerEntry)
        case .single(let value) where fields.isEmpty && elements.isEmpty: return value
        default: throw Unencodable(Unencodable("it has used containers of two kinds"), at: codingPath)
        }
    }

    func container<Key>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
        KeyedEncodingContainer(Keyed(parent: self))
    }

    func unkeyedContainer() -> any UnkeyedEncodingContainer {
        shape = .array
        return Unkeyed(parent: self)
    }

    func singleValueContainer() -> any SingleValueEncodingContainer { self }

    /// Returns the stored name of a key. As in `JSONEncoder`, the strategy spares the keys of a dictionary of strings.
    private func name(of key: any CodingKey) -> String {
        if collection?.hasStringKeys == true { return key.stringValue }
        switch coding.encoder.keyEncodingStrategy {
        case .convertToSnakeCase: return SnakeCase.encode(key.stringValue)
        case .custom(let convert): return convert(codingPath + [key]).stringValue
        default: return key.stringValue
        }
    }

    /// Replaces the field, if the key has been used before.
    private func newField(_ key: any CodingKey) -> ValueEncoder {
        let name = name(of: key)
        let field = ValueEncoder(codingPath: codingPath + [key], coding: coding, omitsNil: omitsNil || name == "_id")
        if let former = fields.updateValue(field, forKey: name) {
            let isOtherKey = collection != nil || former.codingPath.last?.stringValue != key.stringValue
            field.hasCollided = !former.isNull && (former.hasCollided || isOtherKey)
        }
        return field
    }

    private func field(_ key: any CodingKey) -> ValueEncoder { fields[name(of: key)] ?? newField(key) }

    /// Writes null for a property that is nil, unless the field has a value already or cannot be null.
    private func clearField(_ key: any CodingKey, of type: Any.Type) {
        guard !omitsNil, type != DittoAttachment.self, type != DittoAttachmentToken.self else { return }
        let name = name(of: key)
        if name != "_id", fields[name] == nil { newField(key).encodeNil() }
    }

    private func nextElement() -> ValueEncoder {
        let path = codingPath + [PathKey(intValue: elements.count)]
        let element = ValueEncoder(codingPath: path, coding: coding, omitsNil: omitsNil)
        elements.append(element)
        return element
    }

    private struct Keyed<Key: CodingKey>: KeyedEncodingContainerProtocol {
        let parent: ValueEncoder
        var codingPath: [any CodingKey] { parent.codingPath }

        func encodeNil(forKey key: Key) { parent.newField(key).encodeNil() }
        func encode<T: Encodable>(_ value: T, forKey key: Key) throws { try put(value, key) }
        func superEncoder() -> any Encoder { parent.newField(PathKey(stringValue: "super")) }
        func superEncoder(forKey key: Key) -> any Encoder { parent.newField(key) }

        func nestedContainer<Nested>(keyedBy type: Nested.Type, forKey key: Key) -> KeyedEncodingContainer<Nested> {
            parent.field(key).container(keyedBy: type)
        }

        func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer {
            parent.field(key).unkeyedContainer()
        }

        // The protocol's defaults for these types take precedence over a generic method.
        func encode(_ value: Int128, forKey key: Key) throws { try put(value, key) }
        func encode(_ value: UInt128, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: Bool?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: String?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: Double?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: Float?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: Int?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: Int8?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: Int16?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: Int32?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: Int64?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: Int128?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: UInt?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: UInt8?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: UInt16?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: UInt32?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: UInt64?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent(_ value: UInt128?, forKey key: Key) throws { try put(value, key) }
        func encodeIfPresent<T: Encodable>(_ value: T?, forKey key: Key) throws { try put(value, key) }

        private func put<T: Encodable>(_ value: T?, _ key: Key) throws {
            guard let value else { return parent.clearField(key, of: T.self) }
            try parent.newField(key).put(value)
        }
    }

    private struct Unkeyed: UnkeyedEncodingContainer {
        let parent: ValueEncoder
        var codingPath: [any CodingKey] { parent.codingPath }
        var count: Int { parent.elements.count }

        func encodeNil() { parent.nextElement().encodeNil() }
        func encode<T: Encodable>(_ value: T) throws { try parent.nextElement().put(value) }
        func encode(_ value: Int128) throws { try parent.nextElement().put(value) }
        func encode(_ value: UInt128) throws { try parent.nextElement().put(value) }
        func superEncoder() -> any Encoder { parent.nextElement() }
        func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { parent.nextElement().unkeyedContainer() }

        func nestedContainer<Nested>(keyedBy type: Nested.Type) -> KeyedEncodingContainer<Nested> {
            parent.nextElement().container(keyedBy: type)
        }
    }
}

extension ValueEncoder: SingleValueEncodingContainer {
    func encodeNil() { shape = .single(nil) }

    func encode<T: Encodable>(_ value: T) throws { try put(value) }
    func encode(_ value: Int128) throws { try put(value) }
    func encode(_ value: UInt128) throws { try put(value) }

    private func put<T: Encodable>(_ value: T) throws {
        do {
            guard codingPath.count <= CBORWriter.depthMax else {
                throw Unencodable(Unencodable.tooDeep, at: codingPath)
            }
            switch T.self {
            case is String.Type, is Bool.Type, is any BinaryInteger.Type, is any BinaryFloatingPoint.Type, is URL.Type,
                is Decimal.Type, is DittoAttachment.Type, is DittoAttachmentToken.Type:
                shape = .single(value)
            default:
                if T.self == Date.self, let date = value as? Date { return try put(date: date) }
                if T.self == Data.self, let data = value as? Data { return try put(data: data) }
                collection = T.self as? any UnorderedCollection.Type
                try value.encode(to: self)
            }
        } catch let error where !(error is Unencodable) {
            throw Unencodable(error, at: codingPath)
        }
    }

    private func put(date: Date) throws {
        switch coding.encoder.dateEncodingStrategy {
        case .deferredToDate: shape = .single(date)
        case .custom(let encode): try encode(date, self)
        default: shape = .single(try EncodedValue(json: String(decoding: coding.encoder.encode(date), as: UTF8.self)))
        }
    }

    private func put(data: Data) throws {
        switch coding.encoder.dataEncodingStrategy {
        case .base64: shape = .single(data)
        case .custom(let encode): try encode(data, self)
        default: try data.encode(to: self)
        }
    }
}

/// A set or a dictionary, whose order means nothing.
protocol UnorderedCollection {
    /// How many elements an entry has, if the collection is encoded as an array.
    static var elementsPerEntry: Int { get }
    static var hasStringKeys: Bool { get }
}

extension Set: UnorderedCollection {
    static var elementsPerEntry: Int { 1 }
    static var hasStringKeys: Bool { false }
}

extension Dictionary: UnorderedCollection {
    static var elementsPerEntry: Int { 2 }
    static var hasStringKeys: Bool { Key.self == String.self }
}

/// The array that an ``UnorderedCollection`` has encoded.
struct UnorderedArray {
    let elements: [Any?]
    let elementsPerEntry: Int
}

/// A step of a coding path that has no key of the app.
struct PathKey: CodingKey {
    let stringValue: String
    let intValue: Int?

    init(stringValue: String) { (self.stringValue, intValue) = (stringValue, nil) }
    init(intValue: Int) { (stringValue, self.intValue) = (String(intValue), intValue) }
}
