#include "support.h"

#include <fstream>
#include <limits>

TEST_CASE("every code of the shared table has its category") {
    const std::map<std::string, ErrorCategory> categories = {{"Unknown", ErrorCategory::Unknown},
                                                             {"Activation", ErrorCategory::Activation},
                                                             {"Authentication", ErrorCategory::Authentication},
                                                             {"Encryption", ErrorCategory::Encryption},
                                                             {"Io", ErrorCategory::Io},
                                                             {"Presence", ErrorCategory::Presence},
                                                             {"Store", ErrorCategory::Store},
                                                             {"Transport", ErrorCategory::Transport},
                                                             {"Unsupported", ErrorCategory::Unsupported},
                                                             {"Validation", ErrorCategory::Validation}};
    std::ifstream table(std::getenv("IBID_ERROR_CODES"));
    std::string code, category, rest;
    std::getline(table, code);
    int rows = 0;
    for (; std::getline(table >> code >> category, rest); rows++) {
        CAPTURE(code);
        CHECK(DittoError("", code).category() == categories.at(category));
    }
    CHECK(rows > 40);
    CHECK(DittoError("", "future/code").category() == ErrorCategory::Unknown);
}

TEST_CASE("arguments that CBOR would change are rejected, and write nothing") {
    const auto ditto = open_database();
    const Store &store = ditto->get_store();
    const std::uint64_t largest = std::numeric_limits<std::int64_t>::max();
    Json deep = 1;
    for (int i = 0; i < 600; i++) {
        deep = Json::array({std::move(deep)});
    }

    CHECK_FAILS("query/arguments-invalid", insert_car(store, {{"n", largest + 1}}));
    CHECK_FAILS("query/arguments-invalid", insert_car(store, {{"n", Json::binary({1}, 7)}}));
    CHECK_FAILS("query/arguments-invalid", insert_car(store, {{"n", Json(Json::value_t::discarded)}}));
    CHECK_FAILS("query/arguments-invalid", insert_car(store, {{"n", deep}}));
    CHECK_FAILS("query/arguments-invalid", store.execute("SELECT * FROM cars WHERE _id = :id", {"id", 7}));
    CHECK_FAILS("query/arguments-invalid", insert_car(store, {{"n", "\xff"}}));
    CHECK_THROWS_AS(store.execute("SELECT * FROM cars WHERE n = '\xff'"), DittoError);

    insert_car(store, {{"n", largest}});
    const QueryResult cars = store.execute("SELECT n FROM cars");
    REQUIRE(cars.item_count() == 1);
    CHECK(cars.get_item(0).value().at("n").get<std::uint64_t>() == largest);
}

TEST_CASE("rows of every size arrive whole, and outlive their database") {
    auto ditto = open_database();
    std::map<std::size_t, QueryResultItem> rows;
    for (const std::size_t size : {0, 100, 1000, 70000}) {
        insert_car(ditto->get_store(), {{"_id", size}, {"t", std::string(size, 'x')}});
        rows.emplace(size,
                     ditto->get_store().execute("SELECT t FROM cars WHERE _id = :id", {{"id", size}}).get_item(0));
    }
    CHECK_THROWS_AS(ditto->get_store().execute("SELECT * FROM none").get_item(0), std::out_of_range);
    ditto.reset();

    for (auto &[size, row] : rows) {
        const std::string text(size, 'x');
        CHECK(row.json_string() == "{\"t\":\"" + text + "\"}");
        CHECK(row.cbor_data() == Json::to_cbor({{"t", text}}));
        row.materialize();
        CHECK(row.is_materialized());
        CHECK(row.value().at("t").get<std::string>() == text);
        row.dematerialize();
        CHECK_FALSE(row.is_materialized());
    }
}

TEST_CASE("an id prints as its string or as JSON, and serves as an argument") {
    const auto ditto = open_database();
    const Store &store = ditto->get_store();
    CHECK(insert_car(store, {{"_id", "a"}}).mutated_document_ids().at(0).to_string() == "a");

    const DocumentId id = insert_car(store, {{"_id", {{"shop", 7}}}}).mutated_document_ids().at(0);
    CHECK(id.to_string() == R"({"shop":7})");
    CHECK(store.execute("SELECT * FROM cars WHERE _id = :id", {{"id", id}}).item_count() == 1);
}

TEST_CASE("values can be read through std::any") {
    const Json row = {{"_id", "a"}, {"parts", {{"name", "door"}, {"count", 4}, {"sizes", {1.5}}, {"note", nullptr}}}};
    const auto parts = row.at("parts").get<std::map<std::string, std::any>>();

    CHECK(std::any_cast<std::string>(row.at("_id")) == "a");
    CHECK(std::any_cast<std::string>(parts.at("name")) == "door");
    CHECK(std::any_cast<std::int64_t>(parts.at("count")) == 4);
    CHECK(std::any_cast<double>(std::any_cast<std::vector<std::any>>(parts.at("sizes")).at(0)) == 1.5);
    CHECK_FALSE(parts.at("note").has_value());

    CHECK(std::any_cast<int>(Json(3.0)) == 3);
    CHECK(std::any_cast<std::int64_t>(Json(INT64_MAX)) == INT64_MAX);
    for (const Json &misfit : {Json(1.5), Json(-1), Json(256), Json(1e300)}) {
        CHECK_FAILS("validation/type-mismatch", std::any_cast<std::uint8_t>(misfit));
    }
}

TEST_CASE("a write in a transaction has its commit id after the commit") {
    const auto ditto = open_database();
    const auto written = ditto->get_store().execute_transaction_returning<QueryResult>(
        TransactionOptions().set_hint("sale"), [](Transaction &transaction) {
            CHECK(transaction.get_info().hint == "sale");
            QueryResult result = transaction.execute("INSERT INTO cars DOCUMENTS ({'_id': 'a'})");
            CHECK(result.commitID() == 0);
            return result;
        });

    CHECK(written.commitID() > 0);
    CHECK(insert_car(ditto->get_store(), {{"_id", "b"}}).commitID() > written.commitID());
}

TEST_CASE("a transaction says that it has ended after its rollback, and a trim of the memory loses nothing") {
    const auto ditto = open_database();
    insert_car(ditto->get_store(), {{"_id", "a"}});
    ditto->get_store().execute_transaction([](Transaction &transaction) {
        transaction.rollback();
        CHECK_FAILS("query/execution", transaction.execute("INSERT INTO cars DOCUMENTS ({'_id': 'b'})"));
    });

    Ditto::trim_memory();

    CHECK(ditto->get_store().execute("SELECT * FROM cars").item_count() == 1);
}

TEST_CASE("a read-only transaction throws its own type of error, and may write beside itself") {
    const auto ditto = open_database();
    ditto->get_store().execute_transaction(TransactionOptions().set_read_only(true), [](Transaction &transaction) {
        CHECK_THROWS_AS(transaction.execute("INSERT INTO cars DOCUMENTS ({'_id': 'a'})"), TransactionReadOnlyError);
        insert_car(transaction.get_store(), {{"_id", "b"}});
        CHECK(transaction.execute("SELECT * FROM cars").item_count() == 0);
    });
}

TEST_CASE("a differ reports the changes between results") {
    const auto ditto = open_database();
    const Store &store = ditto->get_store();
    const auto cars = [&] { return store.execute("SELECT * FROM cars ORDER BY place").items(); };
    for (int i = 0; i < 4; i++) {
        insert_car(store, {{"_id", i}, {"place", i}});
    }
    Differ differ;
    CHECK(differ.diff(cars()).insertions == Diff::IndexSet{0, 1, 2, 3});

    store.execute("DELETE FROM cars WHERE _id = 0");
    store.execute("UPDATE cars SET place = 9 WHERE _id = 1");
    const Diff diff = differ.diff(cars());

    CHECK(diff.insertions.empty());
    CHECK(diff.deletions == Diff::IndexSet{0});
    CHECK(diff.updates == Diff::IndexSet{2});
    REQUIRE(diff.moves.size() == 1);
    CHECK(diff.moves[0].from == 1);
    CHECK(diff.moves[0].to == 2);

    const auto items = cars();
    differ.diff(items);
    CHECK(differ.diff({items[0], items[2]}).deletions == Diff::IndexSet{1});
    CHECK(differ.diff(items).insertions == Diff::IndexSet{1});
}

TEST_CASE("an attachment of more than one part is read whole, by a fetch that nobody keeps") {
    const auto ditto = open_database();
    const Store &store = ditto->get_store();
    std::vector<std::uint8_t> data((4U << 20U) + 1, 7);
    data.back() = 9;
    store.execute("INSERT INTO COLLECTION cars (photo ATTACHMENT) DOCUMENTS (:car)",
                  {{"car", {{"photo", store.new_attachment_from_bytes(data, {{"name", "front"}})}}}});
    const Json row = store.execute("SELECT * FROM COLLECTION cars (photo ATTACHMENT)").get_item(0).value();

    const Channel<Attachment> fetched;
    store.fetch_attachment(std::make_shared<AttachmentToken>(row.at("photo")), [fetched](auto event) {
        if (event->type == AttachmentFetchEventType::Completed) {
            fetched.put(static_cast<AttachmentFetchEventCompleted &>(*event).attachment);
        }
    });
    const Attachment photo = fetched.take();

    CHECK(photo.get_data() == data);
    CHECK(photo.get_metadata().at("name") == "front");
    CHECK(store.get_attachment_fetchers().empty());
    CHECK_FAILS("store/attachment-token-invalid", AttachmentToken(row.at("_id")));
    CHECK_FAILS("store/attachment-token-invalid", store.fetch_attachment(row.at("_id"), [](auto) {}));
}
