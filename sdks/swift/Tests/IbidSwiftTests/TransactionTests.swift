import IbidSwift
import XCTest

final class TransactionTests: DatabaseTestCase {
    func testATransactionReturnsItsValueOrEndsAsItsScopeSays() async throws {
        let store = try await open().store
        let committed = try await store.transaction(hint: "sale") { transaction in
            try await transaction.insert(Car(id: "a"))
            return transaction
        }
        expect(committed.info.hint, "sale")
        XCTAssertNotNil(committed.commitID)
        let action = try await store.transaction { transaction in
            try await transaction.insert(Car(id: "b"))
            return .rollback
        }
        expect(action, .rollback)
        try await store.transaction { transaction in
            try await transaction.insert(Car(id: "c"))
        }
        expect(try await store.carIDs(), ["a", "c"])
        expect(await failure { try await committed.insert(Car(id: "late")) }?.code, "query/execution")
    }

    func testATransactionKeepsTheAttachmentsOfItsWritesUntilItsEnd() async throws {
        let store = try await open().store
        let statement = "INSERT INTO COLLECTION cars (photo ATTACHMENT) DOCUMENTS ({'photo': :photo})"
        weak var written: DittoAttachment?
        let ended = try await store.transaction { transaction in
            do {
                let photo = try await store.newAttachment(data: Data([1]))
                written = photo
                try await transaction.execute(query: statement, arguments: ["photo": photo])
            }
            XCTAssertNotNil(written)
            return transaction
        }
        XCTAssertNil(written)
        XCTAssertNotNil(ended.commitID)
    }

    func testATaskThatAScopeStartsWritesAfterTheTransaction() async throws {
        let store = try await open().store
        let later = try await store.transaction { transaction in
            try await transaction.insert(Car(id: "a"))
            return Task { try await store.execute(query: "UPDATE cars SET color = 'red'") }
        }
        expect(try await later.value.mutatedDocumentIDs().map(\.string), ["a"])
    }

    @MainActor
    private static func transactOnMainActor(_ store: DittoStore, _ started: Log<String>) async throws {
        started.add("task")
        try await store.transaction { _ in started.add("scope") }
    }

    func testACancelledTaskStopsWaitingForAnotherWriterAndReleasesTheLock() async throws {
        let (store, started) = (try await open().store, Log<String>())
        try await store.transaction { transaction in
            try await transaction.insert(Car(id: "first"))
            let waiting = Task { try await TransactionTests.transactOnMainActor(store, started) }
            // The task holds the main actor until it has asked for the lock.
            try await until { await MainActor.run { !started.entries.isEmpty } }
            waiting.cancel()
            let outcome = await waiting.result
            XCTAssertThrowsError(try outcome.get()) { XCTAssertTrue($0 is CancellationError) }
        }
        try await store.insert(Car(id: "last"))
        expect(try await store.carIDs(), ["first", "last"])
        expect(started.entries, ["task"])
    }

    func testATransactionCommitsExactlyIfItDoesNotReportACancellation() async throws {
        let store = try await open().store
        var committed: [String] = []
        for delay in 100..<200 {
            let task = Task { _ = try await store.transaction { try await $0.insert(Car(id: "\(delay)")) } }
            try await Task.sleep(for: .microseconds((delay - 100) * 30))
            task.cancel()
            do {
                try await task.value
                committed.append("\(delay)")
            } catch is CancellationError {}
        }
        expect(try await store.carIDs(), committed)
    }

    func testTheMainActorCanBlockOnADetachedTask() async throws {
        let (config, ids) = (config(), Log<[String]>())
        let hasEnded = await MainActor.run {
            let done = DispatchSemaphore(value: 0)
            Task.detached {
                defer { done.signal() }
                let ditto = try await Ditto.open(config: config)
                try await ditto.store.transaction { try await $0.insert(Car(id: "a")) }
                var results = ditto.store.observe(query: "SELECT * FROM cars").makeAsyncIterator()
                ids.add(try await results.next()?.decode(Car.self).map(\.id) ?? [])
                await ditto.close()
            }
            return done.wait(timeout: .now() + 300) == .success
        }
        expect(hasEnded, true)
        expect(ids.entries, [["a"]])
    }

    func testACancelledTaskStillLearnsThatItsWriteHasHappened() async throws {
        let store = try await open().store
        let task = Task {
            withUnsafeCurrentTask { $0?.cancel() }
            return try await store.insert(Car(id: "a")).commitID
        }
        expect(try await task.value != nil, true)
        expect(try await store.carIDs(), ["a"])
    }
}
