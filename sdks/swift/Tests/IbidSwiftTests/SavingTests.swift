import IbidSwift
import XCTest

final class SavingTests: DatabaseTestCase {
    private struct Line: Codable {
        var id: String
        var dish: String

        enum CodingKeys: String, CodingKey {
            case id = "_id"
            case dish
        }
    }

    private struct Order: Codable {
        var guests: Int
        var lines: [Line]
        var seats: [String: String]
        var note: String?
        var tip: Int?
        var due: Date
        var price: Double
        var photo: DittoAttachmentToken
    }

    private let schema = """
        ALTER SYSTEM SET schema = 'COLLECTION orders (guests COUNTER, lines LIST (dish STRING),
            seats MAP OF STRING, note STRING, tip INTEGER, due STRING, price NUMBER, photo ATTACHMENT)'
        """
    private let insert = """
        INSERT INTO orders DOCUMENTS ({'_id': 'o1', 'guests': 2, 'lines': [{'_id': 'a', 'dish': 'pie'}],
            'seats': {'a': 'ann', 'b': 'ben'}, 'note': 'window', 'due': '2026-03-15T10:30:45Z',
            'price': 10.0, 'photo': :photo})
        """
    private let colleague = """
        UPDATE orders APPLY guests INCREMENT BY 5
            SET lines = array_append(lines, {'_id': 'b', 'dish': 'tea'}), seats.c = 'cy', tip = 3
        """
    private let save = "UPDATE orders APPLY CHANGES FROM :read TO :edited WHERE _id = :id"
    private let saved = """
        SELECT [guests, lines[0].dish, lines[1].dish, seats, coalesce(note, 'none'), tip, due, price / 4,
            photo.len] AS saved FROM orders
        """

    func testASaveWritesOnlyWhatDiffersBetweenTwoStructs() async throws {
        let store = try await open().store
        let photo = try await store.newAttachment(data: Data([1]))
        let retaken = try await store.newAttachment(data: Data([1, 2]))
        try await store.execute(query: schema)
        try await store.execute(query: insert, arguments: ["photo": photo])

        let read = try await store.execute(query: "SELECT * FROM orders").decode(Order.self)[0]
        var edited = read
        edited.guests += 1
        edited.lines[0].dish = "tart"
        edited.seats["b"] = nil
        edited.note = nil
        edited.photo = retaken.token

        try await store.execute(query: colleague)
        try await store.execute(query: save, arguments: ["read": read, "edited": edited, "id": "o1"])

        let expected = #"{"saved":[8,"tart","tea",{"a":"ann","c":"cy"},"none",3,"2026-03-15T10:30:45Z",2.5,2]}"#
        expect(try await store.execute(query: saved).items.map { $0.jsonString() }, [expected])
    }
}
