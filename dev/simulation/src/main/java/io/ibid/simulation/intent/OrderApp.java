package io.ibid.simulation.intent;

import io.ibid.core.value.Value;

/** The versions of the app, which differ in what they declare. The old and the new one hide some of each other's values. */
enum OrderApp {
    OLD("""
            note STRING, guests COUNTER, seats MAP OF STRING, position REGISTER (lat INTEGER), \
            lines LIST (dish STRING, served BOOLEAN, qty COUNTER), \
            rows ARRAY (_id STRING, sku STRING, shelf INTEGER, weight INTEGER)"""),
    NEW("""
            note STRING, guests COUNTER, tips COUNTER, seats MAP OF STRING, \
            position REGISTER (lat INTEGER, floor INTEGER), \
            lines LIST (dish STRING, served BOOLEAN, qty COUNTER, cook STRING), \
            rows ARRAY (_id STRING, sku STRING, shelf INTEGER, weight NUMBER, unit STRING REQUIRED)"""),

    /** Hides nothing. The oracle reads through it. */
    WHOLE("""
            note STRING, guests COUNTER, tips COUNTER, seats MAP OF STRING, position REGISTER OF INTEGER, \
            lines LIST (dish STRING, served BOOLEAN, qty COUNTER, cook STRING), rows ARRAY"""),

    /** An app whose INSERT restarts the counters that it declares. */
    RESTARTING(WHOLE.definitions),

    /** An app without a schema, whose statements declare the types. */
    INLINE(WHOLE.definitions),

    /** An app or a backend that declares nothing. */
    UNDECLARED("");

    private final String definitions;

    OrderApp(String definitions) {
        this.definitions = definitions;
    }

    String schema() {
        return this == RESTARTING || this == INLINE || this == UNDECLARED ? "" : declaration();
    }

    /** Returns the collection as the app's statements name it. */
    String collection() {
        return this == RESTARTING || this == INLINE ? declaration() : "orders";
    }

    String insertDirective() {
        return this == RESTARTING ? "/*+ {\"#restart_counters\": true} */ " : "";
    }

    private String declaration() {
        return "COLLECTION orders (" + definitions + ")";
    }

    /** Whether an INSERT sets the counters. Such an app saves no forms. */
    boolean restartsCounters() {
        return this == RESTARTING;
    }

    /** Returns what the app should show of a stored row, which is empty if it hides the row. */
    Value.Struct visiblePart(Value.Struct row) {
        if (this == OLD) {
            Value weight = row.get("weight");
            return row.with("unit", Value.MISSING).with("weight", weight instanceof Value.Int ? weight : Value.MISSING);
        }
        return this == NEW && row.indexOf("unit") < 0 ? Value.Struct.EMPTY : row;
    }
}
