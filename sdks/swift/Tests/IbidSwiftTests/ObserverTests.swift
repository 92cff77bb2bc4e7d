import IbidSwift
import Observation
import XCTest

final class ObserverTests: DatabaseTestCase {
    private let allCars = "SELECT * FROM cars ORDER BY _id"

    func testAHandlerRunsOnTheMainQueueAndMayCallTheDatabase() async throws {
        let (ditto, names) = (try await open(), Log<String>())
        ditto.deviceName = "till"
        try ditto.store.registerObserver(query: allCars) { _ in
            dispatchPrecondition(condition: .onQueue(.main))
            for observer in ditto.store.observers { observer.cancel() }
            names.add(ditto.deviceName)
        }
        try await until { names.entries == ["till"] }
        expect(ditto.store.observers, [])
    }

    func testABlockedHandlerDelaysNoOtherQueueAndThenGetsTheNewestResult() async throws {
        let (store, slow, fast) = (try await open().store, Log<Int>(), Log<Int>())
        let release = DispatchSemaphore(value: 0)
        try store.registerObserver(query: allCars, deliverOn: DispatchQueue(label: "slow")) { result in
            slow.add(result.items.count)
            if result.items.isEmpty { release.wait() }
        }
        try store.registerObserver(query: allCars) { fast.add($0.items.count) }
        try await until { slow.entries == [0] }
        for id in ["a", "b", "c"] { try await store.insert(Car(id: id)) }
        try await until { fast.entries.last == 3 }
        release.signal()
        try await until { slow.entries == [0, 3] }
    }

    func testALoopGetsEachResultAndItsEndCancelsTheObserver() async throws {
        let (store, differ) = (try await open().store, DittoDiffer())
        var insertions: [[Int]] = []
        for try await result in store.observe(query: allCars) {
            insertions.append(Array(differ.diff(result.items).insertions))
            if result.items.count == 2 { break }
            try await store.insert(Car(id: "\(result.items.count)"))
        }
        expect(insertions, [[], [0], [1]])
        expect(store.observers, [])
    }

    func testAnIteratorGetsTheResultOfTheMomentAtWhichItAsks() async throws {
        let store = try await open().store
        var results = store.observe(query: allCars).makeAsyncIterator()
        expect(store.observers, [])
        for ids in [["a", "b"], ["c", "d"]] {
            for id in ids { try await store.insert(Car(id: id)) }
            expect(try await results.next()?.decode(Car.self).last?.id, ids.last)
        }
    }

    func testAnObserverThatIsReleasedBeforeItsFirstResultIsLogged() async throws {
        let (ditto, lines) = (try await open(), Log<String>())
        DittoLogger.setCustomLogCallback { _, message in if message.contains("first result") { lines.add(message) } }
        defer { DittoLogger.setCustomLogCallback(nil) }
        await MainActor.run {
            ditto.diskUsage.observe { _ in }.stop()
            _ = ditto.presence.observe { _ in }
        }
        try await until { !lines.entries.isEmpty }
        expect(lines.entries.map { $0.contains("presence") }, [true])
    }

    func testALoopEndsWithItsTaskAnInvalidQueryOrTheDatabase() async throws {
        let (ditto, seen) = (try await open(), Log<Int>())
        let loop = { @Sendable (query: String) in
            for try await result in ditto.store.observe(query: query) { seen.add(result.items.count) }
        }
        expect(await failure { try await loop("SELEKT") }?.code, "query/invalid")

        let (cancelled, closed) = (
            Task { try await loop("SELECT * FROM a") }, Task { try await loop("SELECT * FROM b") }
        )
        try await until { seen.entries.count == 2 }
        cancelled.cancel()
        try await cancelled.value
        expect(ditto.store.observers.map(\.queryString), ["SELECT * FROM b"])
        await ditto.close()
        expect(await failure { try await closed.value }?.code, "store/closed")
    }

    func testAnObservableQueryNotifiesAViewAndSkipsABadRow() async throws {
        let (store, changes) = (try await open().store, Log<Bool>())
        do {
            let cars = await DittoObservableQuery<Car>(store, query: "SELECT * FROM cars")
            try await until { await !cars.isLoading }
            await MainActor.run {
                withObservationTracking {
                    _ = cars.items
                } onChange: {
                    changes.add(true)
                }
            }
            try await store.execute(
                query: "INSERT INTO cars DOCUMENTS ({'_id': 'a', 'color': 'blue'}), ({'_id': 'bad'})")
            try await until { await cars.items == [Car(id: "a")] }
            expect(changes.entries, [true])
            expect(await cars.error is DecodingError, true)

            try await store.execute(query: "DELETE FROM cars WHERE _id = 'bad'")
            try await until { await cars.error == nil }
            expect(await cars.items, [Car(id: "a")])
        }
        try await until { store.observers.isEmpty }

        let invalid = await DittoObservableQuery<Car>(store, query: "SELEKT")
        expect((await invalid.error as? DittoError)?.code, "query/invalid")
    }
}
