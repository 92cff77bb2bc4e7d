import IbidSwift
import XCTest

final class UpsertTests: DatabaseTestCase {
    private struct Chore: Codable, Equatable {
        struct Place: Codable, Equatable {
            var room: String?
        }

        var id: String? = "a"
        var due: String?
        var minutes: Int?
        var place: Place?

        enum CodingKeys: String, CodingKey {
            case id = "_id"
            case due, minutes, place
        }
    }

    private let full = Chore(due: "friday", minutes: 5, place: .init(room: "hall"))

    @discardableResult
    private func save(_ chore: Any, in store: DittoStore, policy: String = "UPDATE") async throws -> [Chore] {
        let statement = "INSERT INTO chores DOCUMENTS (:chore) ON ID CONFLICT DO \(policy)"
        try await store.execute(query: statement, arguments: ["chore": chore])
        return try await store.execute(query: "SELECT * FROM chores").decode()
    }

    func testANilClearsItsField() async throws {
        let store = try await open().store
        for policy in ["UPDATE", "UPDATE_LOCAL_DIFF"] {
            for chore in [full, Chore(place: .init()), full, Chore(), Chore(place: .init())] {
                expect(try await save(chore, in: store, policy: policy), [chore])
            }
        }
    }

    func testACodingThatOmitsNilKeepsTheOtherFields() async throws {
        let store = try await open().store
        try await save(full, in: store)
        let patch = try DittoCoding(omitsNil: true).encode(Chore(minutes: 7))
        expect(try await save(patch, in: store), [Chore(due: "friday", minutes: 7, place: full.place)])
    }

    func testTheNullOfASeedClearsNothing() async throws {
        let store = try await open().store
        try await save(full, in: store)
        try await store.execute(query: "INSERT INTO chores INITIAL DOCUMENTS (:seed)", arguments: ["seed": Chore()])
        expect(try await store.execute(query: "SELECT * FROM chores").decode(), [full])
    }

    func testANilIsLeftOutOfAnIDAndInPlaceOfAnAttachment() async throws {
        struct Key: Encodable {
            var shop = "north"
            var till: Int?
        }
        struct Sale: Encodable {
            var key = Key()
            var photo: DittoAttachment?
            var receipt: DittoAttachmentToken?

            enum CodingKeys: String, CodingKey {
                case key = "_id"
                case photo, receipt
            }
        }
        let store = try await open().store
        expect(try await save(Chore(id: nil), in: store)[0].id?.isEmpty, false)

        let statement = "INSERT INTO COLLECTION sales (photo ATTACHMENT, receipt ATTACHMENT) DOCUMENTS (:sale)"
        try await store.execute(query: statement, arguments: ["sale": Sale()])
        let found = try await store.execute(query: "SELECT * FROM sales WHERE _id = :_id", arguments: ["_id": Key()])
        expect(found.items.map { $0.jsonString() }, [#"{"_id":{"shop":"north"}}"#])
    }

    func testARegisterReplacesTheCaseOfAnEnum() async throws {
        enum Payment: Codable, Equatable {
            case cash
            case card(number: Int)
        }
        let store = try await open().store
        let statement = """
            INSERT INTO COLLECTION sales (payment REGISTER) DOCUMENTS ({'_id': 'a', 'payment': :payment})
            ON ID CONFLICT DO UPDATE
            """
        for payment in [Payment.cash, .card(number: 7)] {
            try await store.execute(query: statement, arguments: ["payment": payment])
            expect(try await store.execute(query: "SELECT payment FROM sales").decode(), [["payment": payment]])
        }
    }
}
