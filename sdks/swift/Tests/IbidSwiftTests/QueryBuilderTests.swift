import IbidSwift
import XCTest

/// The query builder on one device.
final class QueryBuilderTests: DatabaseTestCase {
    private static func describe(_ cars: [DittoDocument], _ event: DittoLiveQueryEvent) -> String {
        let shown = cars.map(\.id.stringValue).joined()
        switch event {
        case .initial: return "initial \(shown)"
        case .update(let update):
            let old = update.oldDocuments.map(\.id.stringValue).joined()
            let moves = update.moves.map { [$0.from, $0.to] }
            return "\(old) to \(shown): +\(update.insertions) -\(update.deletions) ~\(update.updates) moved \(moves)"
        }
    }

    func testEventsNameTheChanges() async throws {
        let (cars, events) = (try await open().store.collection("cars"), Log<String>())
        try cars.upsert(["_id": "a", "miles": 1])
        try cars.upsert(["_id": "b", "miles": 2])
        let liveQuery = cars.findAll().sort("miles", direction: .ascending).observeLocal { cars, event in
            MainActor.assertIsolated()
            events.add(Self.describe(cars, event))
        }
        let changes: [() throws -> Void] = [
            {},
            { try cars.upsert(["_id": "c", "miles": 3]) },
            { try cars.upsert(["_id": "b", "color": "red"]) },
            { try cars.upsert(["_id": "a", "miles": 4]) },
            { cars.find("color == 'red'").remove() },
        ]
        for (done, change) in changes.enumerated() {
            try change()
            try await until { events.entries.count > done }
        }
        liveQuery.stop()

        XCTAssertTrue(liveQuery.isStopped)
        expect(
            events.entries,
            [
                "initial ab",
                "ab to abc: +[2] -[] ~[] moved []",
                "abc to abc: +[] -[] ~[1] moved []",
                "abc to bca: +[] -[] ~[2] moved [[0, 2]]",
                "bca to ca: +[] -[0] ~[] moved []",
            ])
    }

    func testAnUpsertMergesAndReturnsTheID() async throws {
        let cars = try await open().store["cars"]
        let id = try cars.upsert(["owner": ["name": "Bob"], "tags": ["new"], "miles": 2])
        for _ in 0..<2 { expect(try cars.upsert(["_id": id, "owner": ["age": 7]]), id) }

        let car = try XCTUnwrap(cars.find("_id == $args.id", args: ["id": id]).exec().first)
        expect(car.id, id)
        expect(car["owner"]["name"].stringValue, "Bob")
        expect(car["owner"]["age"].intValue, 7)
        expect(car["miles"].double, 2)
        expect([car["tags"][0].string, car["tags"][1].string, car["absent"]["name"].string], ["new", nil, nil])
    }

    func testALimitBoundsARemoval() async throws {
        let cars = try await open().store.collection("cars")
        for id in ["a", "b", "c"] { try cars.upsert(["_id": id]) }
        let removed = cars.findAll().sort("_id", direction: .descending).offset(2).limit(1).remove()
        expect(removed.map(\.stringValue), ["a"])
        expect(cars.findAll().exec().map(\.id.stringValue), ["b", "c"])
    }

    func testAnInvalidSelectionIsLoggedAndDoesNothing() async throws {
        let (ditto, lines) = (try await open(), Log<String>())
        DittoLogger.setCustomLogCallback { _, line in if line.contains("The operation") { lines.add(line) } }
        defer { DittoLogger.setCustomLogCallback(nil) }
        let cars = ditto.store.collection("cars")
        try cars.upsert(["_id": "a"])

        for invalid in [cars.find("miles >"), cars.find("_id != $args.id", args: ["id": Mishap()])] {
            expect(invalid.remove(), [])
            XCTAssertTrue(invalid.subscribe().isCancelled)
            XCTAssertTrue(invalid.observeLocal { _, _ in XCTFail("The query is invalid") }.isStopped)
        }

        try await until { lines.entries.count == 6 }
        expect(cars.findAll().exec().count, 1)
    }

    func testAFailedUpsertThrowsOrReturnsNil() async throws {
        let ditto = try await open()
        let error = await failure { try ditto.store.collection("cars").upsert(["a": Mishap()]) }
        expect(error?.code, "query/arguments-invalid")
        XCTAssertNil(ditto.collection("cars").upsert(["a": Mishap()]))
    }

    func testAnUpsertInsideATransactionFails() async throws {
        let store = try await open().store
        let error = await failure { try await store.transaction { _ in try store["cars"].upsert(["_id": "a"]) } }
        expect(error?.code, "query/execution")
    }

    func testAnUpsertOnTheMainThreadCannotDeadlockWithATransaction() async throws {
        let store = try await open().store
        let outcome = try await store.transaction { _ in
            await Task.detached { @MainActor in Result { try store["cars"].upsert(["_id": "a"]) } }.value
        }
        expect(await failure { try outcome.get() }?.code, "query/execution")
        expect(try await store.carIDs(), [])
    }
}
