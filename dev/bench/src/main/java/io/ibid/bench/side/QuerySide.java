package io.ibid.bench.side;

/**
 * A store of orders under measurement, in a folder of its own, with two indexes: on {@code quantity}, {@code rating},
 * {@code price}, and on {@code price}. Each query method returns a checksum of all results. Only the methods of
 * {@link StoreSide} are thread-safe.
 */
public interface QuerySide extends StoreSide {

    /** Creates both indexes. */
    void index();

    /** Reads one whole document. */
    long byId(String id);

    /** Reads the whole documents of one quantity and rating, about a hundredth of all. */
    long equal(int quantity, int rating);

    /** Reads the 20 cheapest whole documents from the given price upwards. */
    long cheapest(double price);

    /** Reads the ids of the documents of a city whose zip is below a bound. No index serves this query. */
    long filtered(String city, int zip);

    /** Computes the count, the total price and the mean weight of the documents of each state. */
    long grouped();

    /** Joins each id of one quantity and rating with the price and weight of every document of the same price. */
    long joined(int quantity, int rating);

    /**
     * Sets the note of the documents of one quantity and rating in one durable transaction, and returns their number.
     */
    long update(int quantity, int rating, String note);

    /** Returns the contribution of one whole document to a checksum. */
    static long document(int fields, double price, long weight) {
        return fields * 1_000_000_000L + weight * 100_000 + cents(price);
    }

    /** Rounds to cents, because sums of prices are not exact beyond that. */
    static long cents(double amount) {
        return Math.round(amount * 100);
    }

    /** Returns the contribution of one group to a checksum. */
    static long group(String state, long count, double total, double mean) {
        return state.hashCode() + 31 * (count + cents(total) + Math.round(mean * 1000));
    }
}
