import Foundation

/// Writes Swift values as CBOR. Equal values have equal bytes.
struct CBORWriter {
    /// The library's limit. It also ends a value that contains itself.
    static let depthMax = 256

    private(set) var bytes: [UInt8] = []

    /// The name of the innermost field that is being written.
    private var fieldName = ""

    /// Whether that field is an `_id`, or a part of one.
    private var isInID = false

    /// Nil stands for the shared coding, which is looked up only for a value that it can change.
    private let chosenCoding: DittoCoding?

    private var coding: DittoCoding { chosenCoding ?? .shared }

    init(coding: DittoCoding? = .library) {
        chosenCoding = coding
        bytes.reserveCapacity(128)
    }

    /// Encodes a value, and fails with the error `code` if that has no CBOR.
    static func encode(_ value: Any?, coding: DittoCoding = .library, code: String = "validation/invalid") throws
        -> [UInt8]
    {
        var writer = CBORWriter(coding: coding)
        try writer.append(value, code: code)
        return writer.bytes
    }

    mutating func append(_ value: Any?, code: String) throws {
        do {
            try append(value, depth: 0)
        } catch {
            throw DittoError(code: code, message: Unencodable(error).message)
        }
    }

    mutating func beginMap(count: Int) { appendHead(5, UInt64(count)) }

    mutating func append(text: String) {
        appendHead(3, UInt64(text.utf8.count))
        bytes.append(contentsOf: text.utf8)
    }

    private mutating func append(_ value: Any?, depth: Int) throws {
        guard depth <= Self.depthMax else { throw Unencodable.tooDeep }
        guard let value else { return bytes.append(0xf6) }
        // Comparing types is faster than casting, and a cast would also turn an NSNumber of 1 into true.
        let type = type(of: value)
        if type == String.self, let text = value as? String {
            append(text: text)
        } else if type == Int.self, let integer = value as? Int {
            appendHead(integer < 0 ? 1 : 0, UInt64(integer < 0 ? ~integer : integer))
        } else if type == Bool.self, let flag = value as? Bool {
            bytes.append(flag ? 0xf5 : 0xf4)
        } else if type == Double.self, let float = value as? Double {
            if !float.isFinite, let text = text(ofNonFinite: float) { return append(text: text) }
            bytes.append(0xfb)
            appendBigEndian(float.bitPattern, count: 8)
        } else if type == [String: Any?].self, let map = value as? [String: Any?] {
            try append(map: map, depth: depth)
        } else if type == [Any?].self, let array = value as? [Any?] {
            appendHead(4, UInt64(array.count))
            try append(elements: array[...], depth: depth)
        } else if type == Data.self, let data = value as? Data, case .base64 = coding.encoder.dataEncodingStrategy {
            appendHead(2, UInt64(data.count))
            bytes.append(contentsOf: data)
        } else if type == UnorderedArray.self, let array = value as? UnorderedArray {
            try append(unordered: array, depth: depth)
        } else if type == EncodedValue.self, let encoded = value as? EncodedValue {
            bytes += encoded.bytes
        } else {
            try append(simplify(value), depth: depth)
        }
    }

    private mutating func append(map: [String: Any?], depth: Int) throws {
        beginMap(count: map.count)
        let outer = (fieldName: fieldName, isInID: isInID)
        for (key, field) in map.sorted(by: { $0.key < $1.key }) {
            (fieldName, isInID) = (key, outer.isInID || key == "_id")
            append(text: key)
            do {
                try append(field, depth: depth + 1)
            } catch {
                throw Unencodable(error, at: [PathKey(stringValue: key)])
            }
        }
        (fieldName, isInID) = outer
    }

    private mutating func append(elements: ArraySlice<Any?>, depth: Int) throws {
        for index in elements.indices {
            do {
                try append(elements[index], depth: depth + 1)
            } catch {
                throw Unencodable(error, at: [PathKey(intValue: index)])
            }
        }
    }

    /// Sorts the entries by their bytes. Swift's own order differs between equal sets, so no query would find one.
    private mutating func append(unordered array: UnorderedArray, depth: Int) throws {
        appendHead(4, UInt64(array.elements.count))
        let start = bytes.count
        var entries: [[UInt8]] = []
        for first in stride(from: 0, to: array.elements.count, by: array.elementsPerEntry) {
            try append(elements: array.elements[first..<first + array.elementsPerEntry], depth: depth)
            entries.append(Array(bytes[start...]))
            bytes.removeSubrange(start...)
        }
        bytes += entries.sorted { $0.lexicographicallyPrecedes($1) }.joined()
    }

    private func text(ofNonFinite float: Double) -> String? {
        guard
            case .convertToString(let positive, let negative, let nan) = coding.encoder
                .nonConformingFloatEncodingStrategy
        else { return nil }
        return float.isNaN ? nan : float > 0 ? positive : negative
    }

    /// Converts a value of any other type, one step toward those that `append` writes.
    private func simplify(_ value: Any) throws -> Any? {
        if let optional = type(of: value) as? any OptionalType.Type { return optional.unwrap(value) }
        if type(of: value) is NSNumber.Type, let number = value as? NSNumber { return try simplify(number: number) }
        switch value {
        case let hashable as AnyHashable where type(of: value) == AnyHashable.self: return hashable.base
        case let integer as any BinaryInteger:
            guard let exact = Int(exactly: integer) else { throw Unencodable("\(integer) needs more than 64 bits") }
            return exact
        case let number as any BinaryFloatingPoint: return Double(number)
        case let decimal as Decimal: return try decimal.storedNumber()
        case let text as String: return text
        case let text as Substring: return String(text)
        case let data as Data: return try simplify(encodable: data)
        case let date as Date:
            guard case .deferredToDate = coding.encoder.dateEncodingStrategy else {
                return try simplify(encodable: date)
            }
            return try DateText.format(date, field: fieldName)
        case let url as URL: return url.absoluteString
        case let id as DittoDocumentID: return id.encoded
        case let attachment as DittoAttachment: return attachment.token
        case let token as DittoAttachmentToken:
            return ["id": token.id, "len": token.len, "metadata": token.metadata] as Fields
        case is NSNull: return nil
        // An empty dictionary passes this cast whatever its keys are, but with some keys it is an array.
        case let map as [String: Any?] where !map.isEmpty || !(value is any Encodable): return map
        case let array as [Any?]: return array
        case let encodable as any Encodable: return try simplify(encodable: encodable)
        case let map as [AnyHashable: Any?]: return try simplify(map: map)
        default: throw Unencodable("the type \(type(of: value)) is not Encodable")
        }
    }

    private func simplify(encodable: some Encodable) throws -> Any? {
        let coding = coding
        return try ValueEncoder.encode(encodable, coding: coding, omitsNil: coding.omitsNil || isInID)
    }

    private func simplify(map: [AnyHashable: Any?]) throws -> [String: Any?] {
        let fields: [(String, Any?)] = try map.map { key, value in
            guard let name = key.base as? any CodingKeyRepresentable else {
                throw Unencodable("the key type \(type(of: key.base)) is not CodingKeyRepresentable")
            }
            return (name.codingKey.stringValue, value)
        }
        return try Dictionary(fields) { _, _ in throw Unencodable("two of its keys have the same text") }
    }

    private func simplify(number: NSNumber) throws -> Any? {
        if let decimal = (number as? NSDecimalNumber)?.decimalValue {
            // JSONSerialization parses a float that was printed with 17 digits as a decimal.
            let float = Double(decimal.description) ?? .nan
            let isFloat = float.rounded() != float && Decimal(string: String(format: "%.17g", float)) == decimal
            return isFloat ? float : try decimal.storedNumber()
        }
        if type(of: number) == type(of: NSNumber(value: true)) { return number.boolValue }
        switch String(cString: number.objCType) {
        case "f", "d": return number.doubleValue
        case "Q", "L": return number.uint64Value
        default: return number.intValue
        }
    }

    private mutating func appendHead(_ major: UInt8, _ argument: UInt64) {
        guard argument >= 24 else { return bytes.append(major << 5 | UInt8(argument)) }
        let width: UInt8 = argument <= 0xff ? 0 : argument <= 0xffff ? 1 : argument <= 0xffff_ffff ? 2 : 3
        bytes.append(major << 5 | (24 + width))
        appendBigEndian(argument, count: 1 << Int(width))
    }

    private mutating func appendBigEndian(_ number: UInt64, count: Int) {
        withUnsafeBytes(of: number.bigEndian) { bytes.append(contentsOf: $0.suffix(count)) }
    }
}

/// Why a value has no CBOR, and where it stands.
struct Unencodable: Error {
    static let tooDeep = Unencodable("it has more than \(CBORWriter.depthMax) levels")

    /// Bounds the path in a message, since a value that contains itself has a very long one.
    private static let shownStepsMax = 32

    private let cause: String
    private var path: [any CodingKey] = []

    init(_ cause: String) { self.cause = cause }

    /// Wraps an error, and puts steps before its path.
    init(_ error: any Error, at steps: [any CodingKey] = []) {
        self = error as? Unencodable ?? Unencodable("\(error)")
        path = steps + path
    }

    var message: String {
        let steps = path.prefix(Self.shownStepsMax).enumerated().map { position, step in
            (step as? PathKey)?.intValue.map { "[\($0)]" } ?? (position == 0 ? "" : ".") + step.stringValue
        }
        return "\(path.isEmpty ? "A value" : "The field " + steps.joined()) cannot be encoded: \(cause)"
    }
}

/// Reaches an optional that hides in an `Any`.
private protocol OptionalType {
    static func unwrap(_ value: Any) -> Any?
}

extension Optional: OptionalType {
    fileprivate static func unwrap(_ value: Any) -> Any? {
        guard let optional = value as? Self, let wrapped = optional else { return nil }
        return wrapped
    }
}
