import IbidSwift
import XCTest

/// The calls that Ditto's guides on syncing data, on sync scopes and on the sync status show.
final class DittoGuideTests: DatabaseTestCase {
    /// Keeps its subscriptions and live queries as the guide does.
    private final class Screen {
        let ditto: Ditto
        var query: DittoSubscription? = nil
        var liveQuery: DittoLiveQuery? = nil
        var subscriptions = [DittoSubscription]()
        var liveQueries = [DittoLiveQuery]()

        init(_ ditto: Ditto) { self.ditto = ditto }

        func showOpenOrders(in counts: Log<Int>) {
            self.query = self.ditto.collection("orders").find("status != 'COMPLETE'").subscribe()
            self.ditto.collection("orders").find("status == 'COMPLETE'").evict()
            liveQuery = ditto.collection("orders").find("status != 'COMPLETE'").observeLocal { orders, _ in
                counts.add(orders.count)
            }
        }

        func complete(_ id: String) { self.ditto.collection("orders").upsert(["_id": id, "status": "COMPLETE"]) }
    }

    /// Opens a device, and a hub that it dials.
    private func openSyncingPair() async throws -> (ditto: Ditto, hub: Ditto) {
        let port = try XCTUnwrap(ProcessInfo.processInfo.environment["IBID_TEST_PORT"].flatMap { UInt16($0) })
        let (ditto, hub) = (try await open(), try await open(config("hub")))
        hub.updateTransportConfig {
            ($0.listen.tcp.isEnabled, $0.listen.tcp.interfaceIP, $0.listen.tcp.port) = (true, "127.0.0.1", port)
        }
        try hub.startSync()
        ditto.updateTransportConfig { $0.connect.tcpServers = ["127.0.0.1:\(port)"] }
        try ditto.startSync()
        XCTAssertTrue(ditto.isSyncActive)
        return (ditto, hub)
    }

    /// Waits for a later write of one peer, which proves that its earlier writes have arrived at the other.
    private func awaitMark(from sender: Ditto, at receiver: Ditto) async throws {
        let (marks, mark) = (receiver.store["marks"].findAll(), try sender.store["marks"].upsert([:]))
        let subscription = marks.subscribe()
        try await until { marks.exec().contains { $0.id == mark } }
        subscription.cancel()
    }

    func testALiveQueryShowsWhatASubscriptionReceives() async throws {
        let ((ditto, hub), models) = (try await openSyncingPair(), Log<[String]>())
        let screen = Screen(ditto)
        screen.subscriptions.append(ditto.store.collection("cars").find("color == 'red'").subscribe())
        let liveQuery = ditto.store.collection("cars").find("color == 'red'")
            .observeLocal { cars, event in models.add(cars.map { $0["model"].stringValue }) }
        screen.liveQueries.append(liveQuery)

        _ = try? hub.store.collection("cars").upsert(["model": "Ford", "color": "black"] as [String: Any?])
        try hub.store.collection("cars").upsert(["model": "Fiat", "color": "red"])
        try await until { models.entries.last == ["Fiat"] }

        for subscription in screen.subscriptions { subscription.cancel() }
        screen.subscriptions.removeAll()
        try hub.store.collection("cars").upsert(["model": "Seat", "color": "red"])
        try await awaitMark(from: hub, at: ditto)
        expect(ditto.ids(in: "cars").count, 1)
    }

    func testADroppedSubscriptionGoesOn() async throws {
        let (ditto, hub) = try await openSyncingPair()
        let screen = Screen(ditto)
        screen.query = ditto.store.collection("cars").findAll().subscribe()
        screen.query = nil
        try hub.store["cars"].upsert(["_id": "a"])
        try await until { ditto.ids(in: "cars") == ["a"] }
    }

    func testAnEvictionIsLocalUnlikeARemoval() async throws {
        let (ditto, hub) = try await openSyncingPair()
        let collection = ditto.store.collection("cars")
        hub.store["cars"].findAll().subscribe()
        let subscription = collection.findAll().subscribe()
        try hub.store["cars"].upsert(["_id": "a", "owner": "Bob"])
        try hub.store["cars"].upsert(["_id": "b", "isDeleted": true])
        try hub.store["cars"].upsert(["_id": "c", "owner": "Ann"])
        try await until { ditto.ids(in: "cars") == ["a", "b", "c"] }

        subscription.cancel()
        collection.find("owner == 'Bob'").evict()
        collection.find("isDeleted == true").evict()
        collection.find("owner == 'Ann'").remove()

        expect(ditto.ids(in: "cars"), [])
        try await until { hub.ids(in: "cars") == ["a", "b"] }
    }

    func testAFlagKeepsADocumentFromSyncing() async throws {
        let (ditto, hub) = try await openSyncingPair()
        let collection = ditto.store.collection("cars")
        collection.find("createdAt > '2023-05-22T22:24:24.217Z' && isSafeToEvict == false").subscribe()
        for (id, day, isSafeToEvict) in [("old", 22, false), ("done", 23, true), ("new", 23, false)] {
            let createdAt = "2023-05-\(day)T22:24:24.217Z"
            try hub.store["cars"].upsert(["_id": id, "createdAt": createdAt, "isSafeToEvict": isSafeToEvict])
        }
        try await until { ditto.ids(in: "cars") == ["new"] }
    }

    func testOnlyTheFlightsOfADayAreKept() async throws {
        let (ditto, hub) = try await openSyncingPair()
        var now = Date(timeIntervalSince1970: 1_663_444_846)
        func yesterday() -> Date { now - 24 * 3600 }
        func fly(_ id: String, at time: Date) throws {
            try hub.store["flights"].upsert(["_id": id, "createdAt": time])
        }
        var subscription = ditto.store.collection("flights")
            .find("createdAt > $args.yesterday", args: ["yesterday": yesterday()]).subscribe()
        try fly("DIT100", at: yesterday())
        try fly("DIT101", at: now)
        try await until { ditto.ids(in: "flights") == ["DIT101"] }

        now += 24 * 3600
        subscription.cancel()
        ditto.store.collection("flights").find("createdAt <= $args.yesterday", args: ["yesterday": yesterday()]).evict()
        subscription = ditto.store.collection("flights")
            .find("createdAt > $args.yesterday", args: ["yesterday": yesterday()]).subscribe()
        try fly("DIT102", at: now)

        try await until { ditto.ids(in: "flights") == ["DIT102"] }
        expect(hub.ids(in: "flights").count, 3)
    }

    func testACompletedOrderLeavesTheScreen() async throws {
        let ((ditto, hub), counts) = (try await openSyncingPair(), Log<Int>())
        hub.collection("orders").findAll().subscribe()
        hub.collection("orders").upsert(["_id": "a", "status": "OPEN"])
        let screen = Screen(ditto)
        screen.showOpenOrders(in: counts)
        try await until { counts.entries.last == 1 }

        screen.complete("a")

        try await until { counts.entries.last == 0 }
        try await until { hub.collection("orders").find("status == 'COMPLETE'").exec().count == 1 }
    }

    func testASyncScopeIsSetBeforeTheStart() async throws {
        let ditto = try await open()
        let syncScopes = ["local_mesh_orders": "SmallPeersOnly"]
        try await ditto.store.execute(
            query: "ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = :syncScopes", arguments: ["syncScopes": syncScopes])
        try ditto.sync.start()

        let shown = try await ditto.store.execute(query: "SHOW USER_COLLECTION_SYNC_SCOPES")
        expect(shown.items.first?.value["user_collection_sync_scopes"] as? [String: String], syncScopes)
    }

    func testTheSyncStatusIsReadAndObserved() async throws {
        let ((ditto, hub), observed) = (try await openSyncingPair(), Log<[String]>())
        let describe: @Sendable (DittoQueryResult) -> [String] = { result in
            result.items.map { item in
                let peer = item.value
                let status = (peer["documents"] as? [String: Any])?["sync_session_status"] as? String ?? "Unknown"
                return "\(peer["_id"] as? String ?? ""): \(status)"
            }
        }
        let expected = ["\(hub.presence.graph.localPeer.peerKey): Connected"]

        let observer = try ditto.store.registerObserver(query: "SELECT * FROM system:data_sync_info") { result in
            observed.add(describe(result))
        }
        try await until { observed.entries.last == expected }
        observer.cancel()
        expect(describe(try await ditto.store.execute(query: "SELECT * FROM system:data_sync_info")), expected)
    }

    func testAMutationHasACommitID() async throws {
        let ditto = try await open()
        let earlier = try await ditto.store.insert(Car(id: "123", color: "red"))
        let result = try await ditto.store.execute(query: "UPDATE cars SET color = 'blue' WHERE _id = '123'")
        XCTAssertGreaterThan(result.commitID ?? -1, earlier.commitID ?? .max)
    }
}

extension Ditto {
    fileprivate func ids(in collection: String) -> [String] { store[collection].findAll().exec().map(\.id.stringValue) }
}
