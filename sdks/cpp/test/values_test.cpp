// Compares what Ibid stores with what nlohmann::json writes, in every position.

#include "support.h"

#include <locale>
#include <optional>

#ifdef IBID_LONG_TESTS
// RapidJSON 1.1.0 assigns to a constant in a template that nothing instantiates. GCC rejects that since version 15.
#pragma GCC diagnostic push
#if __GNUC__ >= 15
#pragma GCC diagnostic ignored "-Wtemplate-body"
#endif
#include <rapidjson/document.h>
#include <rapidjson/writer.h>
#pragma GCC diagnostic pop
#endif

namespace shop {

enum class Size { small, large };
NLOHMANN_JSON_SERIALIZE_ENUM(Size, {{Size::small, "small"}, {Size::large, "large"}})

struct Animal {
    std::string name;
    bool operator==(const Animal &) const = default;
};

struct Dog : Animal {
    int legs = 0;
    std::optional<Size> size;
    bool operator==(const Dog &) const = default;
};

template <class Tree> void to_json(Tree &value, const Dog &dog) {
    value = {{"name", dog.name}, {"legs", dog.legs}, {"size", dog.size}};
}

template <class Tree> void from_json(const Tree &value, Dog &dog) {
    value.at("name").get_to(dog.name);
    value.at("legs").get_to(dog.legs);
    value.at("size").get_to(dog.size);
}

} // namespace shop

/// The app's converters for types that it does not own.
template <> struct nlohmann::adl_serializer<std::optional<shop::Size>> {
    template <class Tree> static void to_json(Tree &value, const std::optional<shop::Size> &size) {
        value = size ? Tree(*size) : Tree();
    }
    template <class Tree> static void from_json(const Tree &value, std::optional<shop::Size> &size) {
        size = value.is_null() ? std::nullopt : std::optional(value.template get<shop::Size>());
    }
};

template <> struct nlohmann::adl_serializer<std::chrono::minutes> {
    template <class Tree> static void to_json(Tree &value, std::chrono::minutes time) { value = time.count(); }
    template <class Tree> static void from_json(const Tree &value, std::chrono::minutes &time) {
        time = std::chrono::minutes(value.template get<std::int64_t>());
    }
};

namespace {

/// Returns the value's field, once the value is stored as that JSON in each position, and found by it.
template <class Tree> Tree stored(const Ditto &ditto, const Tree &value, const std::string &json) {
    CAPTURE(json);
    const Store &store = ditto.get_store();
    // Unlike values, texts tell 2 from 2.0.
    const std::string expected = Json::parse(json).dump();
    store.execute("EVICT FROM cars WHERE true");
    store.execute("INSERT INTO cars DOCUMENTS (:car)",
                  {{"car", {{"field", value}, {"elements", Tree::array({value})}}}});
    store.execute("UPDATE cars SET bare = :v", Tree{{"v", value}});
    const std::string condition =
        value.is_null() ? "field IS NULL" : "field = :v AND elements[0] = :v AND bare = deserialize_json(:json)";
    const Json row =
        store.execute("SELECT * FROM cars WHERE " + condition, {{"v", value}, {"json", json}}).get_item(0).value();
    CHECK(row.at("field").dump() == expected);
    CHECK(row.at("elements").at(0).dump() == expected);
    CHECK(row.at("bare").dump() == expected);

    ditto.get_presence().set_peer_metadata({{"v", value}});
    CHECK(ditto.get_presence().peer_metadata().at("v").dump() == expected);

    if (value.is_object()) {
        store.execute("EVICT FROM cars WHERE true");
        insert_car(store, value);
        Json whole = store.execute("SELECT * FROM cars").get_item(0).value();
        whole.erase("_id");
        CHECK(whole.dump() == expected);
    }
    return Tree(row.at("field"));
}

template <class Tree, class T> void check_same(const Ditto &ditto, const T &value) {
    const Tree tree(value);
    const bool is_read_back = stored(ditto, tree, tree.dump()).template get<T>() == value;
    CHECK_MESSAGE(is_read_back, tree.dump());
}

template <class Tree> void check_values() {
    const auto ditto = open_database();
    check_same<Tree>(*ditto, std::numeric_limits<std::int64_t>::min());
    check_same<Tree>(*ditto, 19.99);
    check_same<Tree>(*ditto, 2.0);
    check_same<Tree>(*ditto, 0.1F);
    check_same<Tree>(*ditto, shop::Size::large);
    check_same<Tree>(*ditto, std::optional<shop::Size>());
    check_same<Tree>(*ditto, shop::Dog{{"r\xc3\xa9x"}, 4, shop::Size::small});
    check_same<Tree>(*ditto, std::chrono::minutes(90));
    check_same<Tree>(*ditto, std::map<int, bool>{{1, true}});

    const Tree raw = Tree::parse(R"({"z": 12, "rate": 1e2, "tags": ["a", null], "none": {}, "empty": []})");
    stored(*ditto, raw, raw.dump());
    const Timestamp time = Timestamp::now();
    CHECK(stored(*ditto, Tree(time), Json(time).dump()).template get<Timestamp>().time == time.time);
    stored(*ditto, Tree(DocumentId(7)), "7");
    const Attachment photo = ditto->get_store().new_attachment_from_bytes({1});
    CHECK(Json(Tree(photo)) == Json(photo));

    // Bytes stay bytes, where nlohmann prints an object.
    const Tree bytes = Tree::binary({0, 255});
    CHECK(ditto->get_store().execute("SELECT :v AS v", {{"v", bytes}}).get_item(0).value().at("v") ==
          Json::binary({0, 255}));
}

std::string message_of(const Store &store, const Json &value) {
    try {
        insert_car(store, {{"list", Json::array({0, value})}});
    } catch (const DittoError &error) {
        return error.code() + ": " + error.what();
    }
    return "no error";
}

} // namespace

TEST_CASE("values are stored as nlohmann::json writes them") { check_values<Json>(); }

#ifdef IBID_LONG_TESTS
TEST_CASE("values are stored as nlohmann::ordered_json writes them") { check_values<nlohmann::ordered_json>(); }

TEST_CASE("a tree of RapidJSON is stored as that library writes it, and reads back from a row's JSON") {
    const auto ditto = open_database();
    for (const char *json : {"null", "2.0", "-9223372036854775808", "9007199254740993", "0.30000000000000004", "1e300",
                             R"("\u0000\u00e9\ud83d\ude00")", R"({"z": [12, 19.99, true], "a": {}, "b": []})"}) {
        rapidjson::Document given;
        given.Parse<rapidjson::kParseFullPrecisionFlag>(json);
        rapidjson::StringBuffer text;
        rapidjson::Writer<rapidjson::StringBuffer> writer(text);
        given.Accept(writer);
        const Json field = stored(*ditto, Json::parse(text.GetString()), json);

        const QueryResult result = ditto->get_store().execute("SELECT :v AS v", {{"v", field}});
        rapidjson::Document row;
        row.Parse<rapidjson::kParseFullPrecisionFlag>(result.get_item(0).json_string().c_str());
        const rapidjson::Value &read = row["v"];
        const rapidjson::Value &expected = given;
        CHECK_MESSAGE((read.operator==(expected) && read.IsDouble() == expected.IsDouble()), json);
    }
}
#endif

TEST_CASE("values do not depend on the global locale") {
    struct German : std::numpunct<char> {
        char do_decimal_point() const override { return ','; }
        char do_thousands_sep() const override { return '.'; }
        std::string do_grouping() const override { return "\3"; }
    };
    const std::locale former = std::locale::global(std::locale(std::locale::classic(), new German));
    check_values<Json>();
    std::locale::global(former);
}

TEST_CASE("a timestamp has the date of the C library in the years 0 to 9999") {
    const auto at = [](std::int64_t ms) { return Timestamp{decltype(Timestamp::time)(std::chrono::milliseconds(ms))}; };
    const std::int64_t first = -62167219200000, last = 253402300799999;
    for (std::int64_t ms = first; ms <= last; ms += 97531246801) {
        const Json text = at(ms);
        std::tm utc{};
        REQUIRE(strptime(text.get<std::string>().c_str(), "%Y-%m-%dT%H:%M:%S", &utc) != nullptr);
        CHECK(timegm(&utc) * 1000 + (ms - first) % 1000 == ms);
        CHECK(text.get<Timestamp>().time == at(ms).time);
    }
    CHECK(Json(at(-1)) == "1969-12-31T23:59:59.999Z");
    CHECK(Json(at(951782400000)) == "2000-02-29T00:00:00.000Z");
    CHECK(Json(at(last)) == "9999-12-31T23:59:59.999Z");
    CHECK_FAILS("query/arguments-invalid", Json(at(first - 1)).dump());
    CHECK_FAILS("query/arguments-invalid", Json(at(last + 1)).dump());
    for (const char *text : {"", "2026", "1900-02-29T00:00:00Z", "2026-13-01T00:00:00Z", "2026-03-15 10:30:45Z"}) {
        CHECK_FAILS("validation/type-mismatch", Json(text).get<Timestamp>());
    }
}

TEST_CASE("a value that cannot be stored is rejected with its path") {
    const auto ditto = open_database();
    for (const Json &value : {Json(std::numeric_limits<std::uint64_t>::max()), Json("\xff"), Json({{"\xff", 1}})}) {
        CHECK(message_of(ditto->get_store(), value)
                  .starts_with("query/arguments-invalid: Cannot encode the arguments of the statement: the field "
                               "car.list[1] has "));
    }
    CHECK_FAILS("presence/metadata-invalid", ditto->get_presence().set_peer_metadata({{"n", "\xff"}}));
}

TEST_CASE("an upsert clears an optional, and a number is read by the rules of nlohmann") {
    const auto ditto = open_database();
    const Store &store = ditto->get_store();
    for (const auto &size : {std::optional(shop::Size::large), std::optional<shop::Size>()}) {
        const Json car = {{"_id", "a"}, {"size", size}, {"whole", 3.0}, {"half", 1.5}};
        store.execute("INSERT INTO cars DOCUMENTS (:car) ON ID CONFLICT DO UPDATE", {{"car", car}});
    }
    const Json car = store.execute("SELECT * FROM cars").get_item(0).value();

    CHECK(car.at("size").is_null());
    CHECK(car.at("whole").get<std::uint8_t>() == 3);
    // Unlike in the other SDKs, a fraction is no error: `get` belongs to nlohmann, which truncates.
    CHECK(car.at("half").get<int>() == 1);
    CHECK_FAILS("validation/type-mismatch", Json(1773570645000).get<Timestamp>());
}
