import Foundation

/// Reads the library's CBOR, which has definite lengths, text keys, no tags and at most 256 levels.
struct CBORReader {
    private static let malformed = DittoError(code: "internal", message: "The library has sent malformed CBOR")

    private let bytes: UnsafeRawBufferPointer
    private var offset = 0

    /// Returns nil, or a `Bool`, `Int`, `Double`, `String`, `Data`, `[Any?]` or `[String: Any?]`.
    static func decode(_ bytes: some ContiguousBytes) throws -> Any? {
        try bytes.withUnsafeBytes {
            var reader = CBORReader(bytes: $0)
            return try reader.readValue()
        }
    }

    private init(bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

    private mutating func readValue() throws -> Any? {
        let (head, argument) = try readHead()
        switch head {
        case 0xf4: return false
        case 0xf5: return true
        case 0xf6: return nil
        case 0xf9: return Self.half(UInt16(argument))
        case 0xfa: return Double(Float(bitPattern: UInt32(argument)))
        case 0xfb: return Double(bitPattern: argument)
        default: break
        }
        guard let number = Int(exactly: argument) else { throw Self.malformed }
        switch head >> 5 {
        case 0: return number
        case 1: return ~number
        case 2: return Data(try take(number))
        case 3: return String(decoding: try take(number), as: UTF8.self)
        case 4 where number <= bytes.count: return try (0..<number).map { _ in try readValue() } as [Any?]
        case 5 where number <= bytes.count: return try readMap(count: number)
        default: throw Self.malformed
        }
    }

    private mutating func readMap(count: Int) throws -> [String: Any?] {
        var map = [String: Any?](minimumCapacity: count)
        for _ in 0..<count {
            let (head, argument) = try readHead()
            guard head >> 5 == 3, let length = Int(exactly: argument) else { throw Self.malformed }
            let key = String(decoding: try take(length), as: UTF8.self)
            map.updateValue(try readValue(), forKey: key)
        }
        return map
    }

    private mutating func readHead() throws -> (head: UInt8, argument: UInt64) {
        let head = try take(1)[0]
        switch head & 31 {
        case ..<24: return (head, UInt64(head & 31))
        case ..<28: return (head, try take(1 << Int(head & 3)).reduce(0) { $0 << 8 | UInt64($1) })
        default: throw Self.malformed
        }
    }

    private mutating func take(_ count: Int) throws -> UnsafeRawBufferPointer {
        guard count <= bytes.count - offset else { throw Self.malformed }
        defer { offset += count }
        return UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + count])
    }

    /// Converts a float of 16 bits. `Float16` is not on every platform.
    private static func half(_ bits: UInt16) -> Double {
        let (exponent, fraction) = (Int(bits >> 10 & 31), Double(bits & 1023))
        let sign: FloatingPointSign = bits >> 15 == 0 ? .plus : .minus
        switch exponent {
        case 0: return Double(sign: sign, exponent: -24, significand: fraction)
        case 31: return fraction == 0 ? Double(signOf: sign == .plus ? 1 : -1, magnitudeOf: .infinity) : .nan
        default: return Double(sign: sign, exponent: exponent - 25, significand: fraction + 1024)
        }
    }
}

/// A value of any type that is `Sendable` and `Hashable`, because it stays encoded.
struct EncodedValue: Hashable, Sendable, Decodable {
    let bytes: [UInt8]

    init(bytes: [UInt8]) { self.bytes = bytes }

    init(from decoder: any Decoder) throws {
        guard let decoder = decoder as? ValueDecoder else { throw Unencodable("only the library has such values") }
        bytes = try CBORWriter.encode(decoder.value)
    }

    var value: Any? { logFailure(of: "Decoding a value") { try CBORReader.decode(bytes) } ?? nil }

    var map: [String: Any?] { value as? [String: Any?] ?? [:] }

    /// The library writes the JSON, so that it is the same in all SDKs.
    var json: String {
        logFailure(of: "Writing JSON") { try Client.process.call("json.write", ["cbor": Data(bytes)]).decode() } ?? ""
    }
}

extension EncodedValue {
    init(argument: Any?, coding: DittoCoding = .shared) throws {
        bytes = try CBORWriter.encode(argument, coding: coding, code: "query/arguments-invalid")
    }

    init(metadata: Fields) throws { bytes = try CBORWriter.encode(metadata, coding: .shared) }

    init(json: String) throws {
        bytes = Array(try Client.process.call("json.parse", ["json": json]).decode(Data.self))
    }
}
