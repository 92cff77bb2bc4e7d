import Foundation

/// How the app's types become stored values, and are read back.
///
/// It applies the strategies for dates, data, keys and floats of a `JSONEncoder` and a `JSONDecoder`, and their
/// `userInfo`. With the default strategies, a `Date` is a sortable instant and `Data` is bytes.
public final class DittoCoding: Sendable {
    /// The coding of the library's own requests and replies, which the app's strategies must not change.
    static let library = DittoCoding(omitsNil: true)

    private static let current = Locked(DittoCoding())

    /// The coding of all arguments, metadata and decoded rows. Set it before the first statement.
    public static var shared: DittoCoding {
        get { current.value }
        set { current.replace(with: newValue) }
    }

    let encoder: JSONEncoder
    let decoder: JSONDecoder
    let omitsNil: Bool

    /// Creates a coding.
    ///
    /// A property that is nil is stored as null, so that an upsert clears its field. With `omitsNil` it is left out, as
    /// by `JSONEncoder`. It is always left out in an `_id` and in place of an attachment, neither of which can be null.
    public init(encoder: JSONEncoder = JSONEncoder(), decoder: JSONDecoder = JSONDecoder(), omitsNil: Bool = false) {
        (self.encoder, self.decoder, self.omitsNil) = (encoder, decoder, omitsNil)
    }

    /// Returns an argument that has the value in this coding, whatever ``shared`` is. Retain the attachments in the
    /// value until the statement or its transaction has ended.
    public func encode(_ value: Any?) throws -> any Sendable {
        try EncodedValue(argument: value, coding: self)
    }
}

/// Converts field names by asking Foundation, whose functions for that are private.
enum SnakeCase {
    /// Bounds each cache, which starts anew when it is full.
    private static let cachedNamesMax = 1024

    private static let encoded = Locked<[String: String]>([:])
    private static let decoded = Locked<[String: String]>([:])

    /// An object with one field.
    private struct Probe: Codable {
        let name: String

        init(name: String) { self.name = name }

        init(from decoder: any Decoder) throws {
            name = try decoder.container(keyedBy: PathKey.self).allKeys[0].stringValue
        }

        func encode(to encoder: any Encoder) throws {
            var fields = encoder.container(keyedBy: PathKey.self)
            try fields.encodeNil(forKey: PathKey(stringValue: name))
        }
    }

    static func encode(_ name: String) -> String {
        convert(name, cache: encoded) { encoder, _ in encoder.keyEncodingStrategy = .convertToSnakeCase }
    }

    static func decode(_ name: String) -> String {
        convert(name, cache: decoded) { _, decoder in decoder.keyDecodingStrategy = .convertFromSnakeCase }
    }

    private static func convert(
        _ name: String, cache: Locked<[String: String]>, configure: (JSONEncoder, JSONDecoder) -> Void
    ) -> String {
        if let known = cache.withLock({ $0[name] }) { return known }
        let (encoder, decoder) = (JSONEncoder(), JSONDecoder())
        configure(encoder, decoder)
        guard let probe = try? decoder.decode(Probe.self, from: encoder.encode(Probe(name: name))) else {
            preconditionFailure("Foundation cannot read its own JSON for the name \(name)")
        }
        cache.withLock { names in
            if names.count == cachedNamesMax { names.removeAll() }
            names[name] = probe.name
        }
        return probe.name
    }
}
