import IbidSwift
import XCTest

final class ValueTests: DatabaseTestCase {
    private struct Everything: Codable, Equatable {
        enum Shape: Codable, Equatable {
            case dot
            case line(length: Double)
        }

        var integers = [Int64.min, .max]
        var small: UInt8 = 255
        var whole = 1.0
        var single: Float = 0.1
        var price = Decimal(string: "19.99")
        var bytes = Data([0, 255])
        var date = Date(timeIntervalSince1970: 1_700_000_000.25)
        var url = URL(string: "https://example.com/a")
        var uuid = UUID()
        var holes: [String?] = ["a", nil]
        var absent: String?
        var shapes = [Shape.dot, .line(length: 2)]
        var tags: Set = ["a", "b"]
        var byNumber = [1: true]
    }

    private func store(_ value: Any?, in ditto: Ditto) async throws -> DittoQueryResultItem {
        let statement = "INSERT INTO things DOCUMENTS ({'_id': 'a', 'v': :v}) ON ID CONFLICT DO UPDATE"
        try await ditto.store.execute(query: "DELETE FROM things WHERE true")
        try await ditto.store.execute(query: statement, arguments: ["v": value])
        let items = try await ditto.store.execute(query: "SELECT v FROM things").items
        return try XCTUnwrap(items.first)
    }

    func testACodableComesBackEqualAndKeepsItsTypes() async throws {
        let written = Everything()
        let item = try await store(written, in: open())

        expect(try item.decode([String: Everything].self), ["v": written])
        let fields = try XCTUnwrap(item.value["v"] as? [String: Any?])
        expect(fields["whole"] as? Double, 1)
        expect(fields["small"] as? Int, 255)
        expect(fields["bytes"] as? Data, written.bytes)
        expect(fields["date"] as? String, "2023-11-14T22:13:20.250Z")
    }

    func testADateThatIsReadAndSavedAgainStaysTheSame() async throws {
        let ditto = try await open()
        for text in ["2023-11-14T22:13:20.001Z", "2023-11-14T22:13:20.123Z", "2023-11-14T22:13:20.999Z"] {
            let date = try await store(text, in: ditto).decode([String: Date].self)["v"]
            expect(try await store(date, in: ditto).value["v"] as? String, text)
        }
    }

    func testFoundationsObjectsAndHiddenOptionalsKeepTheirMeaning() async throws {
        let parsed = try JSONSerialization.jsonObject(with: Data("[1, true, 0, 1.5, null, {\"a\": \"b\"}]".utf8))
        let hidden: [Any] = [Int?.none as Any, Int?.some(1) as Any, AnyHashable("a"), "abc".dropFirst(), UInt16(7)]
        let item = try await store([parsed, hidden], in: open())

        expect(item.jsonString(), #"{"v":[[1,true,0,1.5,null,{"a":"b"}],[null,1,"a","bc",7]]}"#)
    }

    func testAValueWithoutCBORIsAnError() async throws {
        final class Loop: Encodable {
            func encode(to encoder: any Encoder) throws { try [self].encode(to: encoder) }
        }
        let ditto = try await open()
        func nested(_ levels: Int) -> Any { (0..<levels).reduce(1 as Any) { inner, _ in [inner] } }
        for (value, cause) in [
            (UInt64.max, "64 bits"), (Mishap(), "Mishap"), (Loop(), "levels"), (nested(256), "levels"),
        ] as [(Any, String)] {
            let error = await failure { try await store(value, in: ditto) }
            expect(error?.code, "query/arguments-invalid")
            expect(error?.message.contains(cause), true)
        }
        expect(try await store(nested(20), in: ditto).jsonString().filter { $0 == "[" }.count, 20)
        expect(try await store(UInt64(Int64.max), in: ditto).value["v"] as? Int, .max)
    }

    func testAnErrorNamesThePathOfTheValue() async throws {
        struct Line<Value: Encodable>: Encodable {
            let serial: Value
        }
        struct Failing: Encodable {
            func encode(to encoder: any Encoder) throws { throw Mishap() }
        }
        struct Mixed: Encodable {
            func encode(to encoder: any Encoder) throws {
                try ["kind": "note"].encode(to: encoder)
                try "text".encode(to: encoder)
            }
        }
        let ditto = try await open()
        let lines: [Any] = [
            Line(serial: UInt64.max), Line(serial: Failing()), Line(serial: Mixed()), ["serial": (1, 2)],
            Line(serial: Decimal(string: "12345678901234567.89")), Line(serial: Date.distantFuture + 1e12),
            ["serial": [1.5: 1] as [Double: Any]], ["serial": [1: 1, "1": 2] as [AnyHashable: Any]],
        ]
        for line in lines {
            let error = await failure { try await store(["lines": [0, line]], in: ditto) }
            expect(error?.code, "query/arguments-invalid")
            expect(error?.message.components(separatedBy: " cannot").first, "The field v.lines[1].serial")
        }
    }

    func testADecimalThatWasAFloatIsThatFloat() async throws {
        let ditto = try await open()
        let floats = (1...2000).map { Double($0) / 100 } + [-19.99, 1234567.89, 1e-9, 0.000123, 7.7e25]
        expect(try await store(floats.map { Decimal($0) }, in: ditto).value["v"] as? [Double], floats)
        let price: Decimal = 19.99
        expect(try await store(price, in: ditto).decode([String: Decimal].self)["v"], Decimal(string: "19.99"))
        for digits in ["0.1000000000000000001", "19.98999999999999489", "9223372036854775809"] {
            let error = await failure { try await store(Decimal(string: digits), in: ditto) }
            expect(error?.code, "query/arguments-invalid")
        }
    }

    func testANumberIsReadOnlyIntoATypeThatHoldsIt() async throws {
        let ditto = try await open()
        func read<T: Decodable>(_ value: Any, as type: T.Type) async throws -> T? {
            let item = try await store(value, in: ditto)
            return try? item.decode([String: T].self)["v"]
        }
        expect(try await read(10.0, as: UInt8.self), 10)
        expect(try await read(10.0, as: Int128.self), 10)
        expect(try await read(10.5, as: Int.self), nil)
        expect(try await read(1e300, as: Float.self), nil)
        expect(try await read(1, as: Bool.self), nil)
        expect(try await read(1_773_570_645_000, as: Date.self), nil)
        expect(try await read("1970-01-01T02:00:01+02:00", as: Date.self), Date(timeIntervalSince1970: 1))
    }

    func testADecodingErrorNamesTheField() async throws {
        let item = try await store([256], in: open())
        expect(try item.decode([String: [Double]].self), ["v": [256]])
        XCTAssertThrowsError(try item.decode([String: [UInt8]].self)) { error in
            guard case DecodingError.typeMismatch(_, let context) = error else { return XCTFail("\(error)") }
            expect(context.codingPath.map(\.stringValue), ["v", "0"])
        }
    }

    func testAnIDIsAnArgumentAndAnItemCanBeDematerialized() async throws {
        let store = try await open().store
        let ids = try await store.execute(query: "INSERT INTO cars DOCUMENTS ({'_id': {'n': 1}})").mutatedDocumentIDs()
        expect(ids.map(\.description), [#"{"n":1}"#])
        expect(ids.map(\.stringValue), [""])

        let item = try await store.execute(query: "SELECT * FROM cars WHERE _id = :id", arguments: ["id": ids[0]])
            .items[0]
        item.materialize()
        expect(item.isMaterialized, true)
        item.dematerialize()
        expect(item.isMaterialized, false)
        expect(item.value["_id"] as? [String: Int], ["n": 1])
    }

    func testAPatternMatchesTheKindOfAnError() async throws {
        do {
            try await open().store.execute(query: "SELEKT")
            XCTFail("The statement has run")
        } catch DittoError.storeError(reason: .closed) {
            XCTFail("The wrong pattern has matched")
        } catch DittoError.storeError(reason: .queryInvalid) {
        }
        let error = await failure { try await open(config("other").updating { $0.databaseID = "a/b" }) }
        guard case .validationError(let reason) = error else { return XCTFail("\(String(describing: error))") }
        expect(error?.localizedDescription, reason.message)
    }

    func testAnAttachmentOfSeveralChunksComesBack() async throws {
        struct Row: Decodable {
            let photo: DittoAttachmentToken
        }
        let store = try await open().store
        let bytes = Data(repeating: 7, count: 1 << 20) + [1]
        let photo = try await store.newAttachment(data: bytes, metadata: ["name": "a"])
        try await store.execute(
            query: "INSERT INTO COLLECTION cars (photo ATTACHMENT) DOCUMENTS (:car)",
            arguments: ["car": ["photo": photo]])

        let token = try await store.execute(query: "SELECT * FROM cars").decode(Row.self)[0].photo
        let fetched = try await store.fetchAttachment(token: token)
        expect(fetched, photo)
        expect(try fetched.data(), bytes)
        expect(store.attachmentFetchers, [])
        let publisher = store.fetchAttachmentPublisher(attachmentToken: [
            "id": token.id, "len": token.len, "metadata": token.metadata,
        ])
        var last: DittoAttachmentFetchEvent?
        for try await event in publisher.values { last = event }
        guard case .completed(photo) = last else { return XCTFail("\(String(describing: last))") }
        expect(try await store.newAttachment(data: Data()).data(), Data())
        expect(await failure { try store.fetchAttachment(token: [:]) { _ in } }?.code, "store/attachment-token-invalid")
    }
}
