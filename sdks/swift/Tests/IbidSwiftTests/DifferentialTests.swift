import IbidSwift
import XCTest

/// Compares what Ibid stores with what `JSONEncoder` and `JSONSerialization` write. These differences are deliberate:
///
/// - A property that is nil is null, and not left out.
/// - With the default strategies, a `Date` is an instant and not a number, and `Data` is bytes, which JSON shows alike.
/// - A `Float` keeps its exact value, and a `Decimal` that was converted from a `Double` is that `Double`.
/// - A set is sorted, and so is a dictionary that becomes an array.
final class DifferentialTests: DatabaseTestCase {
    override func tearDown() async throws {
        DittoCoding.shared = DittoCoding()
        try await super.tearDown()
    }

    func testNumbersAndTexts() async throws {
        let check = try await Comparison(ditto: open())
        try await check([Int64.min, .max, 0])
        try await check(UInt64(Int64.max))
        try await check(Int128(-7))
        try await check(UInt128(7))
        try await check(UInt8.max)
        try await check([1.0, 0.1, 1e300, 0.1 + 0.2])
        try await check(Float(0.5))
        try await check(Float(0.1), stored: "0.10000000149011612")
        try await check(Decimal(string: "19.99"))
        try await check(Decimal(string: "9007199254740993"))
        try await check(true)
        try await check("a\u{0}é😀")
        try await check(URL(string: "https://example.com/a?b=c"))
        try await check(UUID())
        try await check(Data([0, 255]))
        try await check(Date(timeIntervalSince1970: 1_700_000_000.25), stored: #""2023-11-14T22:13:20.250Z""#)
        try await check(Duration.seconds(3))
        try await check(1...5)
    }

    func testOptionalsEnumsAndHierarchies() async throws {
        let check = try await Comparison(ditto: open())
        try await check(Int?.none)
        try await check(["a", nil])
        try await check(Visit(guestName: "ann", tableNumber: 4))
        try await check(Visit(guestName: "ann"), stored: #"{"guestName":"ann","tableNumber":null}"#)
        try await check(Size.small)
        try await check([Shape.dot, .line(length: 2), .path([.dot], true)])
        try await check(Shape.line(length: 2))
        try await check(Animal(name: "rex"))
        try await check(Dog(name: "rex", tricks: 2))
        try await check(Cat(name: "tom", lives: 9))
        try await check(Overwriting())
    }

    func testCollections() async throws {
        let check = try await Comparison(ditto: open())
        try await check([1: "a", -2: "b"])
        try await check([Size.small: 1, .large: 2])
        try await check([UUID(): 1])
        try await check([UUID: Int]())
        try await check([Int: Int]())
        try await check([String: Int]())
        try await check(Set<Int>())
        try await check(["a": ["b": [1: [Size.large]]]])
        try await check(Set(1...6), stored: "[1,2,3,4,5,6]")
        try await check([true: "b", false: "a"], stored: #"[false,"a",true,"b"]"#)
    }

    func testTrees() async throws {
        let ditto = try await open()
        let check = Comparison(ditto: ditto)
        let texts = [
            "true", "0", "1", "null", "[]", "{}", "[true,1,false,0,1.5,null,9223372036854775807,-9007199254740993]",
            #"{"tags":["a","b"],"owner":{"isActive":true,"visits":1,"note":null}}"#,
            "[19.99,19.989999999999998,0.10000000000000001,0.30000000000000004,1e-7,1.5e300]",
        ]
        for text in texts {
            let tree = try Tree(text)
            let parsed = try JSONSerialization.jsonObject(with: Data(text.utf8), options: .fragmentsAllowed)
            try await check(tree)
            try await check.stores(parsed, as: tree)
        }
        let objects = NSDictionary(dictionary: ["a": NSArray(array: [NSNumber(value: true), NSNull(), NSString("b")])])
        try await check.stores(objects, as: Tree(#"{"a":[true,null,"b"]}"#))
        try await check.stores([1: "a", 2: 2] as [Int: Any], as: Tree(#"{"1":"a","2":2}"#))
    }

    func testTheStrategiesOfTheApp() async throws {
        let ditto = try await open()
        let date = Date(timeIntervalSince1970: 1_700_000_000)
        let format = DateFormatter()
        (format.dateFormat, format.timeZone) = ("yyyyMMdd HHmmss", .gmt)
        let dates: [(JSONEncoder.DateEncodingStrategy, JSONDecoder.DateDecodingStrategy)] = [
            (.secondsSince1970, .secondsSince1970), (.millisecondsSince1970, .millisecondsSince1970),
            (.iso8601, .iso8601), (.formatted(format), .formatted(format)),
            (
                .custom { try [$0.timeIntervalSince1970].encode(to: $1) },
                .custom { Date(timeIntervalSince1970: try [Double](from: $0)[0]) }
            ),
        ]
        for strategies in dates {
            let check = Comparison(ditto: ditto) { ($0.dateEncodingStrategy, $1.dateDecodingStrategy) = strategies }
            try await check(date)
        }
        let data: [(JSONEncoder.DataEncodingStrategy, JSONDecoder.DataDecodingStrategy)] = [
            (.deferredToData, .deferredToData),
            (
                .custom { try String(decoding: $0, as: UTF8.self).encode(to: $1) },
                .custom { Data(try String(from: $0).utf8) }
            ),
        ]
        for strategies in data {
            let check = Comparison(ditto: ditto) { ($0.dataEncodingStrategy, $1.dataDecodingStrategy) = strategies }
            try await check(Data("abc".utf8))
        }
        let check = Comparison(ditto: ditto) { encoder, decoder in
            (encoder.keyEncodingStrategy, decoder.keyDecodingStrategy) = (.convertToSnakeCase, .convertFromSnakeCase)
            encoder.nonConformingFloatEncodingStrategy = .convertToString(
                positiveInfinity: "+", negativeInfinity: "-", nan: "?")
            decoder.nonConformingFloatDecodingStrategy = .convertFromString(
                positiveInfinity: "+", negativeInfinity: "-", nan: "?")
            (encoder.userInfo[Scaled.factor], decoder.userInfo[Scaled.factor]) = (100, 100)
        }
        try await check(Visit(guestName: "ann", tableNumber: 4))
        try await check(["keptName": ["kept_too": Visit(guestName: "ann", tableNumber: 4)]])
        try await check([Double.infinity, -.infinity])
        try await check(Scaled(number: 3))
    }

    func testTwoKeysWithOneTextAreRefused() async throws {
        struct Row: Encodable {
            var userID: Int?
            var userId: Int?
        }
        let ditto = try await open()
        let check = Comparison(ditto: ditto) { encoder, _ in encoder.keyEncodingStrategy = .convertToSnakeCase }
        for row in [Row(userID: 1), Row(userId: 1)] {
            try await check.stores(row, as: .object(["user_id": .integer(1)]))
        }
        let error = await failure {
            try await ditto.store.execute(query: "SELECT :row AS v", arguments: ["row": Row(userID: 1, userId: 2)])
        }
        expect(error?.code, "query/arguments-invalid")
    }

    func testAStrategySparesTheLibraryAndReadsEarlierValues() async throws {
        struct Row: Codable {
            let photo: DittoAttachmentToken
            let at: Date
            let bytes: Data
        }
        let ditto = try await open()
        let photo = try await ditto.store.newAttachment(data: Data([1]))
        let row = Row(photo: photo.token, at: Date(timeIntervalSince1970: 1.5), bytes: Data([2]))
        let earlier = try DittoCoding().encode(["PHOTO": row.photo, "AT": row.at, "BYTES": row.bytes] as [String: Any])
        _ = Comparison(ditto: ditto) { encoder, decoder in
            encoder.keyEncodingStrategy = .custom { Name(stringValue: $0[$0.count - 1].stringValue.uppercased()) }
            decoder.keyDecodingStrategy = .custom { Name(stringValue: $0[$0.count - 1].stringValue.lowercased()) }
            (encoder.dateEncodingStrategy, decoder.dateDecodingStrategy) = (.secondsSince1970, .secondsSince1970)
            (encoder.dataEncodingStrategy, decoder.dataDecodingStrategy) = (.deferredToData, .deferredToData)
        }
        try await ditto.store.execute(
            query: "INSERT INTO COLLECTION rows (PHOTO ATTACHMENT) DOCUMENTS (:earlier), (:row)",
            arguments: ["earlier": earlier, "row": row])

        let rows = try await ditto.store.execute(query: "SELECT * FROM rows").decode(Row.self)
        expect(rows.map(\.at), [row.at, row.at])
        expect(rows.map(\.bytes), [row.bytes, row.bytes])
        for read in rows { expect(try await ditto.store.fetchAttachment(token: read.photo).data(), Data([1])) }
        try ditto.setTransportConfig(DittoTransportConfig())
        expect(ditto.transportConfig, DittoTransportConfig())
    }
}

/// Sets the shared coding, and checks values in every position against its `JSONEncoder`.
private struct Comparison {
    private struct Holder<Value: Codable>: Codable {
        var v: Value
        var list: [Value]
    }

    private let ditto: Ditto
    private let encoder = JSONEncoder()

    init(ditto: Ditto, configure: (JSONEncoder, JSONDecoder) -> Void = { _, _ in }) {
        let decoder = JSONDecoder()
        self.ditto = ditto
        configure(encoder, decoder)
        DittoCoding.shared = DittoCoding(encoder: encoder, decoder: decoder)
    }

    /// Checks a value. `stored` is Ibid's JSON where that differs deliberately.
    func callAsFunction<Value: Codable & Equatable>(_ value: Value, stored: String? = nil, line: UInt = #line)
        async throws
    {
        let expected = try Tree(stored ?? String(decoding: encoder.encode(value), as: UTF8.self))
        let item = try await stores(value, as: expected, typed: Holder(v: value, list: [value]), line: line)
        let read = try item.decode(Holder<Value>.self)
        expect([read.v] + read.list, [value, value], line: line)
    }

    /// Checks a value as a bare argument, a field, an element, a document and metadata, and returns a row that has it.
    @discardableResult
    func stores(_ value: Any, as expected: Tree, typed: (any Encodable)? = nil, line: UInt = #line) async throws
        -> DittoQueryResultItem
    {
        let (store, untyped) = (ditto.store, ["v": value, "list": [value]] as [String: Any?])
        let holder = Tree.object(["v": expected, "list": .array([expected])])
        let arguments: [String: Any?] = ["v": value, "untyped": untyped, "typed": typed ?? untyped as Any]
        try await store.execute(query: "EVICT FROM things WHERE true")
        try await store.execute(
            query: "INSERT INTO things DOCUMENTS ({'v': :v, 'list': [:v]}), (:untyped), (:typed)", arguments: arguments)

        // In an array, a null equals a null.
        let query = "SELECT v, list FROM things WHERE [v] = [:v] AND list = [:v]"
        let items = try await store.execute(query: query, arguments: ["v": value]).items
        expect(try items.map { try Tree($0.jsonString()) }, [holder, holder, holder], line: line)
        expect(Set(items.map { $0.cborData() }).count, 1, line: line)

        if case .object(var fields) = expected {
            let ids = try await store.execute(query: "INSERT INTO things DOCUMENTS (:v)", arguments: ["v": value])
                .mutatedDocumentIDs()
            let found = try await store.execute(
                query: "SELECT * FROM things WHERE _id = :id", arguments: ["id": ids[0]])
            fields["_id"] = .text(ids[0].stringValue)
            expect(try found.items.map { try Tree($0.jsonString()) }, [.object(fields)], line: line)
        }
        // Metadata is JSON, and so rejects bytes.
        if value is Data, case .base64 = encoder.dataEncodingStrategy {
            expect(await failure { try ditto.presence.setPeerMetadata(untyped) }?.code, "presence/metadata-invalid")
            return try XCTUnwrap(items.first, line: line)
        }
        try ditto.presence.setPeerMetadata(untyped)
        expect(try Tree(String(decoding: ditto.presence.peerMetadataJSONData, as: UTF8.self)), holder, line: line)
        try ditto.smallPeerInfo.setMetadata(untyped)
        expect(try Tree(ditto.smallPeerInfo.metadataJSONString), holder, line: line)
        return try XCTUnwrap(items.first, line: line)
    }
}

/// A tree of JSON, as apps define it.
private enum Tree: Codable, Equatable {
    case null
    case bool(Bool)
    case integer(Int)
    case float(Double)
    case text(String)
    case array([Tree])
    case object([String: Tree])

    init(_ json: String) throws { self = try JSONDecoder().decode(Tree.self, from: Data(json.utf8)) }

    init(from decoder: any Decoder) throws {
        let value = try decoder.singleValueContainer()
        if value.decodeNil() {
            self = .null
        } else if let flag = try? value.decode(Bool.self) {
            self = .bool(flag)
        } else if let number = try? value.decode(Int.self) {
            self = .integer(number)
        } else if let number = try? value.decode(Double.self) {
            self = .float(number)
        } else if let text = try? value.decode(String.self) {
            self = .text(text)
        } else if let elements = try? value.decode([Tree].self) {
            self = .array(elements)
        } else {
            self = .object(try value.decode([String: Tree].self))
        }
    }

    func encode(to encoder: any Encoder) throws {
        var value = encoder.singleValueContainer()
        switch self {
        case .null: try value.encodeNil()
        case .bool(let flag): try value.encode(flag)
        case .integer(let number): try value.encode(number)
        case .float(let number): try value.encode(number)
        case .text(let text): try value.encode(text)
        case .array(let elements): try value.encode(elements)
        case .object(let fields): try value.encode(fields)
        }
    }
}

private struct Name: CodingKey {
    let stringValue: String
    var intValue: Int? { nil }

    init(stringValue: String) { self.stringValue = stringValue }
    init?(intValue: Int) { nil }
}

private struct Visit: Codable, Equatable {
    var guestName: String
    var tableNumber: Int?
}

private enum Size: String, Codable, CodingKeyRepresentable {
    case small, large
}

private enum Shape: Codable, Equatable {
    case dot
    case line(length: Double)
    case path([Shape], Bool)
}

private class Animal: Codable, Equatable {
    let name: String
    var summary: String { name }

    init(name: String) { self.name = name }

    static func == (a: Animal, b: Animal) -> Bool { a.summary == b.summary }
}

/// Has the fields of its base class in an object of their own.
private final class Dog: Animal {
    private let tricks: Int
    override var summary: String { "\(name) knows \(tricks)" }

    init(name: String, tricks: Int) {
        self.tricks = tricks
        super.init(name: name)
    }

    required init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: Name.self)
        tricks = try fields.decode(Int.self, forKey: Name(stringValue: "tricks"))
        try super.init(from: fields.superDecoder())
    }

    override func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Name.self)
        try fields.encode(tricks, forKey: Name(stringValue: "tricks"))
        try super.encode(to: fields.superEncoder())
    }
}

/// Has the fields of its base class beside its own.
private final class Cat: Animal {
    private let lives: Int
    override var summary: String { "\(name) has \(lives)" }

    init(name: String, lives: Int) {
        self.lives = lives
        super.init(name: name)
    }

    required init(from decoder: any Decoder) throws {
        lives = try decoder.container(keyedBy: Name.self).decode(Int.self, forKey: Name(stringValue: "lives"))
        try super.init(from: decoder)
    }

    override func encode(to encoder: any Encoder) throws {
        try super.encode(to: encoder)
        var fields = encoder.container(keyedBy: Name.self)
        try fields.encode(lives, forKey: Name(stringValue: "lives"))
    }
}

/// Writes one key several times, as a subclass may.
private struct Overwriting: Codable, Equatable {
    var tags = ["b"]

    func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(["a"], forKey: .tags)
        try fields.encode(tags, forKey: .tags)
        try fields.encodeIfPresent(String?.none, forKey: .tags)
    }
}

private struct Scaled: Equatable {
    static let factor = CodingUserInfoKey(rawValue: "factor")!

    let number: Int
}

extension Scaled: Codable {
    init(from decoder: any Decoder) throws {
        number = try Int(from: decoder) / (decoder.userInfo[Self.factor] as? Int ?? 1)
    }

    func encode(to encoder: any Encoder) throws {
        try (number * (encoder.userInfo[Self.factor] as? Int ?? 1)).encode(to: encoder)
    }
}
