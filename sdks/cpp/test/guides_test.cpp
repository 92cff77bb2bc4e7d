// The calls that Ditto's guides on sync scopes and on the sync status show.

#include "support.h"

#include <any>
#include <map>

static std::string describe_peers(const QueryResult &result) {
    std::string peers;
    for (const auto &item : result.items()) {
        const auto &peer = item.value();
        const auto &documents = peer.at("documents").get<std::map<std::string, std::any>>();
        const auto &status = std::any_cast<std::string>(documents.at("sync_session_status"));
        peers += std::any_cast<std::string>(peer.at("_id")) + ": " + status;
    }
    return peers;
}

TEST_CASE("a sync scope is set before the start") {
    const auto ditto = open_database();
    std::map<std::string, std::map<std::string, std::string>> args;
    args["syncScopes"] = {{"local_mesh_orders", "SmallPeersOnly"}};
    ditto->get_store().execute("ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = :syncScopes", args);
    ditto->get_sync().start();

    CHECK(ditto->get_store().execute("SHOW USER_COLLECTION_SYNC_SCOPES").get_item(0).json_string() ==
          R"({"user_collection_sync_scopes":{"local_mesh_orders":"SmallPeersOnly"}})");
}

TEST_CASE("the sync status is read and observed") {
    const auto hub = open_database();
    const auto till = open_database();
    const std::uint16_t port = SilentPort().number;
    hub->update_transport_config([&](TransportConfig &config) { config.listen.tcp = {true, "127.0.0.1", port}; });
    till->update_transport_config(
        [&](TransportConfig &config) { config.connect.tcp_servers = {"127.0.0.1:" + std::to_string(port)}; });
    hub->get_sync().start();
    till->get_sync().start();

    const std::string expected = hub->get_presence().graph().local_peer.peer_key + ": Connected";
    const Texts observed;
    const auto observer =
        till->get_store().register_observer("SELECT * FROM system:data_sync_info",
                                            [observed](const auto &result) { observed.put(describe_peers(result)); });
    CHECK_NOTHROW(observed.await(expected));
    CHECK(describe_peers(till->get_store().execute("SELECT * FROM system:data_sync_info")) == expected);
}

TEST_CASE("a mutation has a commit id") {
    const auto ditto = open_database();
    const std::uint64_t earlier = insert_car(ditto->get_store(), {{"_id", "123"}}).commitID();
    CHECK(ditto->get_store().execute("UPDATE cars SET color = 'blue' WHERE _id = '123'").commitID() > earlier);
}
