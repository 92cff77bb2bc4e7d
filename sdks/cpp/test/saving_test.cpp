// APPLY CHANGES with structs.

#include "support.h"

#include <fstream>

namespace saving {

struct Line {
    std::string _id;
    std::string dish;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Line, _id, dish)

struct Order {
    std::string _id;
    int guests = 0;
    std::vector<Line> lines;
    std::map<std::string, std::string> seats;
    Json note;
    int tip = 0;
    Timestamp due;
    double price = 0;
    Json photo;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Order, _id, guests, lines, seats, note, tip, due, price, photo)

} // namespace saving

TEST_CASE("a save writes only what differs between two structs") {
    const auto ditto = open_database();
    const Store &store = ditto->get_store();
    std::ofstream("order.jpg") << "1";
    std::ofstream("retaken.jpg") << "12";
    const Attachment photo = store.new_attachment("order.jpg");
    const Attachment retaken = store.new_attachment("retaken.jpg");
    store.execute(R"(ALTER SYSTEM SET schema = 'COLLECTION orders (guests COUNTER, lines LIST (dish STRING),
        seats MAP OF STRING, note STRING, tip INTEGER, due STRING, price NUMBER, photo ATTACHMENT)')");
    store.execute(R"(INSERT INTO orders DOCUMENTS ({'_id': 'o1', 'guests': 2, 'lines': [{'_id': 'a', 'dish': 'pie'}],
        'seats': {'a': 'ann', 'b': 'ben'}, 'note': 'window', 'due': '2026-03-15T10:30:45Z',
        'price': 10.0, 'photo': :photo}))",
                  {{"photo", photo}});

    const auto read = store.execute("SELECT * FROM orders").get_item(0).value().get<saving::Order>();
    saving::Order edited = read;
    edited.guests++;
    edited.lines.at(0).dish = "tart";
    edited.seats.erase("b");
    edited.note = nullptr;
    edited.photo = retaken;

    store.execute(R"(UPDATE orders APPLY guests INCREMENT BY 5
        SET lines = array_append(lines, {'_id': 'b', 'dish': 'tea'}), seats.c = 'cy', tip = 3)");
    store.execute("UPDATE orders APPLY CHANGES FROM :read TO :edited WHERE _id = :id",
                  {{"read", read}, {"edited", edited}, {"id", read._id}});

    const auto saved = store.execute(R"(
        SELECT [guests, lines[0].dish, lines[1].dish, seats, coalesce(note, 'none'), tip, due, price / 4,
            photo.len] AS saved FROM orders)");
    const std::string expected =
        R"({"saved":[8,"tart","tea",{"a":"ann","c":"cy"},"none",3,"2026-03-15T10:30:45Z",2.5,2]})";
    CHECK(saved.get_item(0).value().dump() == expected);
}
