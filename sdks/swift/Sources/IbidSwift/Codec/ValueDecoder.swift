import Foundation

/// Turns the values of `CBORReader` into a `Decodable`.
struct ValueDecoder: Decoder {
    let value: Any?
    var coding = DittoCoding.library
    var codingPath: [any CodingKey] = []
    /// The type that is being decoded, if a container has asked for it.
    var target: Any.Type?
    var userInfo: [CodingUserInfoKey: Any] { coding.decoder.userInfo }

    func container<Key>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
        KeyedDecodingContainer(Keyed(parent: self, fields: renamed(try require(value as? [String: Any?]))))
    }

    func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
        Unkeyed(parent: self, elements: try require(value as? [Any?]))
    }

    func singleValueContainer() -> any SingleValueDecodingContainer { self }

    private func child(_ value: Any?, at key: any CodingKey) -> ValueDecoder {
        ValueDecoder(value: value, coding: coding, codingPath: codingPath + [key])
    }

    /// Applies the strategy for keys. As in `JSONDecoder`, that spares the keys of a dictionary of strings.
    private func renamed(_ fields: [String: Any?]) -> [String: Any?] {
        let rename: (String) -> String
        switch coding.decoder.keyDecodingStrategy {
        case .convertFromSnakeCase: rename = SnakeCase.decode
        case .custom(let convert): rename = { convert(codingPath + [PathKey(stringValue: $0)]).stringValue }
        default: return fields
        }
        if (target as? any UnorderedCollection.Type)?.hasStringKeys == true { return fields }
        return Dictionary(fields.sorted { $0.key < $1.key }.map { (rename($0.key), $0.value) }) { _, last in last }
    }

    private func require<T>(_ converted: T?) throws -> T {
        if let converted { return converted }
        let found = value.map { "a value of the type \(type(of: $0))" } ?? "null"
        let context = DecodingError.Context(codingPath: codingPath, debugDescription: "\(T.self) cannot hold \(found)")
        throw value == nil ? DecodingError.valueNotFound(T.self, context) : DecodingError.typeMismatch(T.self, context)
    }

    private struct Keyed<Key: CodingKey>: KeyedDecodingContainerProtocol {
        let parent: ValueDecoder
        let fields: [String: Any?]
        var codingPath: [any CodingKey] { parent.codingPath }
        var allKeys: [Key] { fields.keys.compactMap(Key.init(stringValue:)) }

        func contains(_ key: Key) -> Bool { fields.keys.contains(key.stringValue) }
        func decodeNil(forKey key: Key) throws -> Bool { try field(key).decodeNil() }
        func decode<T: Decodable>(_ type: T.Type, forKey key: Key) throws -> T { try field(key).decode(type) }
        func decode(_ type: Int128.Type, forKey key: Key) throws -> Int128 { try field(key).read(type) }
        func decode(_ type: UInt128.Type, forKey key: Key) throws -> UInt128 { try field(key).read(type) }
        func superDecoder() -> any Decoder { fieldOrNull(PathKey(stringValue: "super")) }
        func superDecoder(forKey key: Key) -> any Decoder { fieldOrNull(key) }

        func nestedContainer<Nested>(keyedBy type: Nested.Type, forKey key: Key) throws -> KeyedDecodingContainer<
            Nested
        > {
            try field(key).container(keyedBy: type)
        }

        func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
            try field(key).unkeyedContainer()
        }

        private func fieldOrNull(_ key: any CodingKey) -> ValueDecoder {
            parent.child(fields[key.stringValue] ?? nil, at: key)
        }

        private func field(_ key: any CodingKey) throws -> ValueDecoder {
            guard let value = fields[key.stringValue] else {
                let problem = "The field \(key.stringValue) is missing"
                throw DecodingError.keyNotFound(key, .init(codingPath: codingPath, debugDescription: problem))
            }
            return parent.child(value, at: key)
        }
    }

    private struct Unkeyed: UnkeyedDecodingContainer {
        let parent: ValueDecoder
        let elements: [Any?]
        var currentIndex = 0
        var codingPath: [any CodingKey] { parent.codingPath }
        var count: Int? { elements.count }
        var isAtEnd: Bool { currentIndex == elements.count }

        mutating func decodeNil() -> Bool {
            guard !isAtEnd, elements[currentIndex] == nil else { return false }
            currentIndex += 1
            return true
        }

        mutating func decode<T: Decodable>(_ type: T.Type) throws -> T { try next { try $0.decode(type) } }
        mutating func decode(_ type: Int128.Type) throws -> Int128 { try next { try $0.read(type) } }
        mutating func decode(_ type: UInt128.Type) throws -> UInt128 { try next { try $0.read(type) } }
        mutating func superDecoder() throws -> any Decoder { try next { $0 } }

        mutating func nestedContainer<Nested>(keyedBy type: Nested.Type) throws -> KeyedDecodingContainer<Nested> {
            try next { try $0.container(keyedBy: type) }
        }

        mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
            try next { try $0.unkeyedContainer() }
        }

        /// An element that fails stays the current one, so that the app can try another type.
        private mutating func next<T>(_ decode: (ValueDecoder) throws -> T) throws -> T {
            guard !isAtEnd else {
                let problem = "The array has only \(elements.count) elements"
                throw DecodingError.valueNotFound(T.self, .init(codingPath: codingPath, debugDescription: problem))
            }
            let element = try decode(parent.child(elements[currentIndex], at: PathKey(intValue: currentIndex)))
            currentIndex += 1
            return element
        }
    }
}

extension ValueDecoder: SingleValueDecodingContainer {
    func decodeNil() -> Bool { value == nil }

    func decode<T: Decodable>(_ type: T.Type) throws -> T { try read(type) }
    func decode(_ type: Int128.Type) throws -> Int128 { try read(type) }
    func decode(_ type: UInt128.Type) throws -> UInt128 { try read(type) }

    private func read<T: Decodable>(_ type: T.Type) throws -> T {
        let converted: Any?
        switch type {
        case is String.Type, is Bool.Type: converted = value
        case is Data.Type: converted = try data()
        case let integer as any FixedWidthInteger.Type: converted = number(as: integer)
        case let float as any BinaryFloatingPoint.Type: converted = number(as: float)
        case is Date.Type: converted = try date()
        case is URL.Type: converted = (value as? String).flatMap { URL(string: $0) }
        case is Decimal.Type: converted = (value as? any Numeric).flatMap { Decimal(string: "\($0)") }
        case is DittoAttachmentToken.Type: return try T(from: ValueDecoder(value: value, codingPath: codingPath))
        default: return try T(from: ValueDecoder(value: value, coding: coding, codingPath: codingPath, target: type))
        }
        return try require(converted as? T)
    }

    private func data() throws -> Data? {
        if let bytes = value as? Data { return bytes }
        switch coding.decoder.dataDecodingStrategy {
        case .base64: return nil
        case .custom(let decode): return try decode(self)
        default: return try Data(from: self)
        }
    }

    /// A number is a time only if the app's strategy names its unit. Foundation's strategies also accept an instant.
    private func date() throws -> Date? {
        var instant: Date? { (value as? String).flatMap(DateText.parse) }
        switch coding.decoder.dateDecodingStrategy {
        case .deferredToDate: return instant
        case .custom(let decode): return try decode(self)
        default:
            let json = Data(EncodedValue(bytes: try CBORWriter.encode(value)).json.utf8)
            return (try? coding.decoder.decode(Date.self, from: json)) ?? instant
        }
    }

    /// A whole float counts as an integer, since JavaScript and JSON do not keep the two apart.
    private func number<T: FixedWidthInteger>(as type: T.Type) -> Any? {
        (value as? Int).flatMap { T(exactly: $0) } ?? (value as? Double).flatMap { T(exactly: $0) }
    }

    private func number<T: BinaryFloatingPoint>(as type: T.Type) -> Any? {
        if let float = value as? Double { return T(float).isFinite == float.isFinite ? T(float) : nil }
        if let integer = value as? Int { return T(integer).isFinite ? T(integer) : nil }
        let strategy = coding.decoder.nonConformingFloatDecodingStrategy
        guard let text = value as? String, case .convertFromString(let positive, let negative, let nan) = strategy
        else {
            return nil
        }
        let float: T? = text == positive ? .infinity : text == negative ? -.infinity : text == nan ? .nan : nil
        return float
    }
}
