#include "support.h"

#include <atomic>
#include <csignal>
#include <thread>

TEST_CASE("the heap's limit cannot change once the library runs") {
    CHECK_FALSE(Ditto::get_version().empty());
    CHECK_FAILS("validation/invalid", Ditto::set_heap_limit(77U << 20U));
}

TEST_CASE("a database is opened with its configuration") {
    const DittoConfig config = new_config().set_system_parameter("DQL_STRICT_MODE", true);
    const auto ditto = Ditto::open_async(config).get();

    CHECK(ditto->get_absolute_persistence_directory() == config.persistence_directory);
    CHECK(ditto->get_config().database_id == DittoConfig::default_database_id());
    CHECK(ditto->get_store().execute("SHOW DQL_STRICT_MODE").get_item(0).json_string() ==
          R"({"dql_strict_mode":true})");
    CHECK_FALSE(ditto->get_auth());
    CHECK_FAILS("activation/license-token-verification-failed", ditto->set_offline_only_license_token(""));
    CHECK_FAILS("validation/invalid", Ditto::open(new_config().set_system_parameter("unknown", 1)));
    CHECK_FAILS("validation/invalid", Ditto::open(new_config().set_server_ca_file("ca.pem")));
    CHECK_FAILS("validation/invalid", new_config().set_encryption_key({}));
}

TEST_CASE("a closed database can be encrypted and deleted") {
    const DittoConfig plain = new_config();
    const DittoConfig encrypted = DittoConfig(plain).set_encryption_key(std::vector<std::uint8_t>(32, 7));
    insert_car(open_database(plain)->get_store(), {{"_id", "a"}});

    Ditto::change_encryption_key(plain, encrypted.encryption_key);
    CHECK_FAILS("encryption/key-required", open_database(plain));
    auto ditto = open_database(encrypted);
    CHECK(ditto->get_store().execute("SELECT * FROM cars").item_count() == 1);
    CHECK_FAILS("store/persistence-directory-locked", Ditto::delete_store(plain));
    ditto.reset();

    Ditto::delete_store(plain);
    CHECK(open_database(plain)->get_store().execute("SELECT * FROM cars").item_count() == 0);
}

TEST_CASE("the transport configuration has the library's defaults, and keeps every field") {
    const auto ditto = Ditto::open(new_config());
    TransportConfig config;
    config.enable_all_peer_to_peer();
    CHECK(ditto->get_transport_config() == config);

    config.peer_to_peer = {{true, AdvertisementPower::VeryLow, AdvertisementInterval::Medium, 200},
                           {false, false, false},
                           {false},
                           {true}};
    config.connect = {{"127.0.0.1:1"}, {"ws://127.0.0.1:2"}, std::chrono::seconds(7)};
    config.listen = {{true, "127.0.0.1", 3}, {false, "127.0.0.2", 4, true, "key", "certificate", "content"}};
    config.global = {0xffffffff, 5};
    ditto->set_transport_config(config);

    CHECK(ditto->get_transport_config() == config);
    CHECK(ditto->get_transport_config() != TransportConfig());
}

TEST_CASE("a busy port is a condition while sync is active") {
    const auto ditto = open_database();
    const SilentPort busy;
    const Channel<std::pair<ConditionSource, TransportCondition>> conditions;
    ditto->set_transport_condition_changed_cb([conditions](auto source, auto condition) {
        conditions.put({source, condition});
    });
    ditto->get_sync().start();

    ditto->update_transport_config([&](TransportConfig &config) {
        config.listen.tcp = {true, "127.0.0.1", busy.number};
    });

    CHECK_NOTHROW(conditions.await({ConditionSource::Tcp, TransportCondition::TcpListenFailure}));
}

TEST_CASE("a connection request handler denies by throwing, and then allows a peer to sync") {
    const auto till = open_database();
    const auto kitchen = open_database();
    const std::uint16_t port = SilentPort().number;
    const Texts roles;
    till->update_transport_config([&](TransportConfig &config) { config.listen.tcp = {true, "127.0.0.1", port}; });
    till->get_presence().set_connection_request_handler(
        [roles](const ConnectionRequest &request) -> ConnectionRequestAuthorization {
            roles.put(request.peer_metadata().at("role").get<std::string>());
            throw std::runtime_error("undecided");
        });
    till->get_sync().register_subscription("SELECT * FROM cars");
    till->get_sync().start();
    kitchen->get_presence().set_peer_metadata_json_string(R"({"role":"kitchen"})");
    kitchen->update_transport_config([&](TransportConfig &config) {
        config.connect = {{"127.0.0.1:" + std::to_string(port)}, {}, std::chrono::milliseconds(100)};
    });
    const std::uint64_t commit = insert_car(kitchen->get_store(), {{"_id", "a"}}).commitID();
    const std::string till_key = till->get_presence().graph().local_peer.peer_key;
    kitchen->get_sync().start();
    CHECK(roles.take() == "kitchen");
    CHECK_FALSE(kitchen->get_sync().wait_until_synced(commit, std::chrono::milliseconds(50), till_key));

    till->get_presence().set_connection_request_handler(
        [](const ConnectionRequest &, const auto &decide) { decide(ConnectionRequestAuthorization::Allow); });
    kitchen->get_sync().stop();
    kitchen->get_sync().start();

    CHECK(kitchen->get_sync().wait_until_synced(commit, LIMIT, till_key));
    CHECK(till->get_store().execute("SELECT * FROM cars").item_count() == 1);
}

TEST_CASE("the small peer info keeps its settings") {
    const auto ditto = open_database();
    const SmallPeerInfo &info = ditto->get_small_peer_info();
    info.set_metadata({{"shop", 7}});
    CHECK(info.get_metadata_json_string() == R"({"shop":7})");
    info.set_metadata_json_string(R"({"shop":8})");
    CHECK(info.get_metadata().at("shop").get<int>() == 8);
    info.set_metadata({});
    CHECK(info.get_metadata_json_string() == "{}");
    CHECK_FAILS("presence/metadata-invalid", info.set_metadata_json_string("[]"));

    info.set_sync_scope(SmallPeerInfoSyncScope::LocalPeerOnly);
    CHECK(info.get_sync_scope() == SmallPeerInfoSyncScope::LocalPeerOnly);
    info.set_enabled(false);
    CHECK_FALSE(info.get_is_enabled());
}

TEST_CASE("the disk usage lists the folder") {
    const auto ditto = open_database();
    const DiskUsageChild folder = ditto->get_disk_usage().exec();
    CHECK(folder.fs_type == FileSystemType::Directory);
    CHECK_FALSE(folder.children.empty());

    const Numbers sizes;
    const auto observer =
        ditto->get_disk_usage().observe([sizes](const auto &usage) { sizes.put(usage.size_in_bytes); });
    CHECK(sizes.take() > 0);
}

TEST_CASE("signals that interrupt the caller's system calls fail no call") {
    struct sigaction without_restart = {};
    without_restart.sa_handler = [](int) {};
    REQUIRE(sigaction(SIGALRM, &without_restart, nullptr) == 0);
    std::atomic<bool> is_done(false);
    std::thread timer([&is_done, caller = pthread_self()] {
        while (!is_done) {
            pthread_kill(caller, SIGALRM);
            std::this_thread::sleep_for(std::chrono::microseconds(200));
        }
    });
    const DittoConfig config = new_config();
    const std::string outcome = code_of([&config] {
        for (std::size_t count = 1; count <= 3; count++) {
            const auto ditto = open_database(config);
            insert_car(ditto->get_store(), {{"_id", count}});
            CHECK(ditto->get_store().execute("SELECT * FROM cars").item_count() == count);
            ditto->close();
        }
    });
    is_done = true;
    timer.join();
    CHECK(outcome == "no error");
}
